# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cluster's DNS address is removed from a real host's resolv.conf."""

from __future__ import annotations

import pytest
import yaml
from conftest import ROOT, run

LAB = """\
name: reset-dns
hosts:
  - {name: n1, address: 10.94.2.2}
"""
BLOCK = "# Ansible entries BEGIN\n{}nameserver 10.94.2.1\n# Ansible entries END\nnameserver 10.233.0.3\n"


@pytest.mark.usefixtures("kubespray")
def test_nodelocaldns_address_is_removed_from_resolv_conf_only_if_the_kubelet_is_gone(
    boot, tmp_path
):
    state = boot(LAB)
    (tmp_path / "hosts").write_text("[kube_control_plane]\nn1 ansible_host=10.94.2.2\n[etcd]\nn1\n")
    (tmp_path / "__internal").symlink_to(ROOT / "playbooks/__internal")
    plays = yaml.safe_load((ROOT / "playbooks/kubespray.yml").read_text())
    (tmp_path / "last.yml").write_text(yaml.safe_dump(plays[-2:-1]))
    before = BLOCK.format("nameserver 169.254.25.10\n")

    def on_host(command):
        return run("ssh", "-F", str(state / "ssh_config"), "root@n1", command).output

    def cleaned():
        options = (
            "-i",
            "hosts",
            "-e",
            f"@{state}/vars.yml",
            "-e",
            "k8n_playbook=remove_node node=n1",
        )
        ran = run("ansible-playbook", "last.yml", *options, cwd=tmp_path)
        assert "ignored=0" in ran.output, ran.output
        return on_host("cat /etc/resolv.conf")

    on_host(f"printf '{before}' > /etc/resolv.conf; touch /etc/systemd/system/kubelet.service")
    assert cleaned() == before
    on_host("rm /etc/systemd/system/kubelet.service")
    assert cleaned() == BLOCK.format("")

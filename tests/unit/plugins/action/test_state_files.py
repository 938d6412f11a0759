# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the tasks of verify and adopt with unreadable state files, on an inventory in Kubespray's format."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from ansible_collections.k8n.cluster.tests.unit.plugins.action import kubespray_tree

PLAY = """
- hosts: a
  gather_facts: false
  tasks:
    - k8n.cluster.__internal.verify.deployed_check: {probes: {}}
      register: checked
    - debug: {msg: "{{ checked.cluster.problems }}"}
    - k8n.cluster.__internal.verify.host_drift: {probes: {}, installed: true, adopt: "{{ adopt }}"}
    - k8n.cluster.__internal.verify.cluster_record: {installed: true, adopt: "{{ adopt }}"}
"""


@pytest.mark.parametrize("name", ["deployed.json", "hosts.json", "settings.json"])
def test_corrupt_state_file_stops_verify_and_is_backed_up_and_replaced_by_adopt(tmp_path, name):
    def run(adopt):
        return isolated_ansible.ansible(
            tmp_path, "playbook", "-i", "hosts", "play.yml", "-e", f"adopt={adopt}"
        )

    kubespray_tree.install(tmp_path)
    (tmp_path / "hosts").write_text("[kube_control_plane]\na ip=192.0.2.2\n[etcd]\na\n")
    (tmp_path / "play.yml").write_text(PLAY)
    path = tmp_path / ".k8n" / name
    path.parent.mkdir()
    (path.parent / "init.json").touch()
    path.write_text("<<<<<<< ours\n")

    stopped = run(False)
    assert stopped.returncode == 2, stopped.stdout
    assert "state_unreadable" in stopped.stdout
    assert (
        f"{name} cannot be read: it has an unresolved merge conflict"
        in stopped.stdout.split("fatal:")[1]
    )
    assert path.read_text() == "<<<<<<< ours\n"

    adopted = run(True)
    assert adopted.returncode == 0, adopted.stdout
    assert '"version"' in path.read_text()
    assert next(path.parent.glob(f"{name}.damaged-*")).read_text() == "<<<<<<< ours\n"
    assert (path.parent / ".gitignore").exists()

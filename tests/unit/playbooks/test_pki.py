# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that a snapshot collects the Kubernetes keys although some control plane hosts are unhealthy.

All hosts are the local machine.
"""

from __future__ import annotations

import sys
from datetime import date
from pathlib import Path

import yaml
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible


def keep(folder: Path, *heads: str) -> str:
    """Copy the keys from these control plane hosts to the directory `kept`, and return Ansible's output."""
    (folder / "config/ssl").mkdir(parents=True)
    (folder / "config/ssl/sa.key").write_text("the key")
    here = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    hosts = {
        "member": here,
        "dead": {"ansible_host": "127.0.0.1", "ansible_port": 1},
        "ill": {**here, "ansible_python_interpreter": "/nowhere/python"},
        # Include a date variable as a regression test: with one, ansible-core before 2.19 converts all variables of the
        # host to a single string.
        "well": {**here, "kube_config_dir": f"{folder}/config", "until": date(2027, 1, 31)},
    }
    play = {
        "hosts": "member",
        "gather_facts": False,
        "vars": {"_k8n_heads": [*heads], "_k8n_pki": f"{folder}/kept"},
        "tasks": [
            {"import_tasks": str(isolated_ansible.CHECKOUT / "playbooks/__internal/tasks/pki.yml")}
        ],
    }
    (folder / "hosts.yml").write_text(yaml.safe_dump({"all": {"hosts": hosts}}))
    (folder / "site.yml").write_text(yaml.safe_dump([play]))
    done = isolated_ansible.ansible(folder, "playbook", "-i", "hosts.yml", "site.yml")
    assert done.returncode == 0, done.stdout
    return done.stdout


def test_snapshot_copies_the_pki_keys_from_the_first_healthy_control_plane_host(
    tmp_path: Path,
) -> None:
    keep(tmp_path, "dead", "ill", "well")
    (key,) = (tmp_path / "kept").iterdir()
    assert key.read_text() == "the key"


def test_snapshot_continues_without_pki_keys_if_no_control_plane_host_is_healthy(
    tmp_path: Path,
) -> None:
    keep(tmp_path, "ill", "dead")
    assert not (tmp_path / "kept").exists()

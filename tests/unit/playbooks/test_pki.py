# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The keys of Kubernetes beside a snapshot, where hosts of the control plane are ill; all hosts are this machine."""

from __future__ import annotations

import sys
from datetime import date
from pathlib import Path

import pytest
import yaml
from ansible_collections.k8n.cluster.tests.unit import apart

pytestmark = pytest.mark.kubespray_core


def keep(folder: Path, *heads: str) -> str:
    """What is said where a member keeps the keys of these hosts in the folder kept."""
    (folder / "config/ssl").mkdir(parents=True)
    (folder / "config/ssl/sa.key").write_text("the key")
    here = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    hosts = {
        "member": here,
        "dead": {"ansible_host": "127.0.0.1", "ansible_port": 1},
        "ill": {**here, "ansible_python_interpreter": "/nowhere/python"},
        # With a date among them, Ansible before 2.19 makes a text of all variables of a host.
        "well": {**here, "kube_config_dir": f"{folder}/config", "until": date(2027, 1, 31)},
    }
    play = {
        "hosts": "member",
        "gather_facts": False,
        "vars": {"_k8n_heads": [*heads], "_k8n_pki": f"{folder}/kept"},
        "tasks": [{"import_tasks": str(apart.CHECKOUT / "playbooks/tasks/pki.yml")}],
    }
    (folder / "hosts.yml").write_text(yaml.safe_dump({"all": {"hosts": hosts}}))
    (folder / "site.yml").write_text(yaml.safe_dump([play]))
    done = apart.ansible(folder, "playbook", "-i", "hosts.yml", "site.yml")
    assert done.returncode == 0, done.stdout
    return done.stdout


def test_they_come_from_the_first_host_that_answers(tmp_path: Path) -> None:
    keep(tmp_path, "dead", "ill", "well")
    (key,) = (tmp_path / "kept").iterdir()
    assert key.read_text() == "the key"


def test_the_snapshot_goes_on_where_none_does(tmp_path: Path) -> None:
    keep(tmp_path, "ill", "dead")
    assert not (tmp_path / "kept").exists()

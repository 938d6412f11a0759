# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test, with the installed Ansible, that the deployed state is recorded and the inventory follows it."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import operation
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.playbooks import AFTER_STEP
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from ansible_collections.k8n.cluster.tests.unit.plugins.action import kubespray_tree

PLAYBOOK = """\
- hosts: all
  gather_facts: false
  tasks:
    - k8n.cluster.__internal.verify.cluster_record:
      run_once: true
"""
# An inventory whose first zone (10.0.1.x) has only two hosts, so the third etcd member must come from another zone.
NODES = "plugin: k8n.cluster.ip_list\nnodes: [10.0.1.11, 10.0.1.12, 10.0.2.11{more}]\n"
MEMBERS = ["node-10-0-1-11", "node-10-0-1-12", "node-10-0-2-11"]


def ansible(folder: Path, program: str, *arguments: str) -> subprocess.CompletedProcess[str]:
    return isolated_ansible.ansible(folder, program, "-i", "cluster.k8n.yml", *arguments)


def etcd(folder: Path) -> list[str]:
    found: dict[str, Any] = json.loads(ansible(folder, "inventory", "--list").stdout)
    members: list[str] = found["etcd"]["hosts"]
    return members


@pytest.fixture
def directory(tmp_path: Path) -> Path:
    """A cluster directory with three hosts."""
    (tmp_path / ".k8n").mkdir()
    (tmp_path / ".k8n" / "init.json").write_text("{}")
    (tmp_path / "cluster.k8n.yml").write_text(NODES.format(more=""))
    (tmp_path / "play.yml").write_text(PLAYBOOK)
    return tmp_path


def test_etcd_members_saved_in_deployed_json_stay_the_same_after_a_host_is_added(
    directory: Path,
) -> None:
    path = directory / ".k8n" / "deployed.json"
    assert ansible(directory, "playbook", "play.yml", "--check", "--diff").returncode == 0
    assert not path.exists()

    ran = ansible(directory, "playbook", "play.yml")

    assert ran.returncode == 0, ran.stdout
    assert f"The deployed hosts and settings are recorded in {path}" in " ".join(ran.stdout.split())
    assert [each["name"] for each in json.loads(path.read_text())["etcd"]] == MEMBERS
    again = ansible(directory, "playbook", "play.yml")
    assert "changed=0" in again.stdout and "The deployed hosts and settings" not in again.stdout

    (directory / "cluster.k8n.yml").write_text(NODES.format(more=", 10.0.1.13"))
    assert etcd(directory) == MEMBERS
    path.unlink()
    # Without deployed.json nothing pins the members, so the inventory now picks the three hosts in the control plane's
    # zone.
    assert etcd(directory) == ["node-10-0-1-11", "node-10-0-1-12", "node-10-0-1-13"]


@pytest.mark.parametrize(
    "change",
    ["[kube_node]\nc", "[kube_control_plane]\nb", "[etcd]\nb"],
    ids=["worker", "control plane", "etcd"],
)
def test_during_an_unfinished_apply_only_its_own_step_updates_deployed_json(directory, change):
    inventory, path = directory / "cluster.k8n.yml", directory / ".k8n/deployed.json"
    inventory.write_text("[kube_control_plane]\na\n[etcd]\na\n[kube_node]\nb\n")
    ansible(directory, "playbook", "play.yml")
    before = path.read_text()
    inventory.write_text(inventory.read_text() + change)
    operation.begin(directory)

    assert ansible(directory, "playbook", "play.yml").returncode == 0
    assert path.read_text() == before
    ansible(directory, "playbook", "play.yml", *AFTER_STEP)
    assert path.read_text() != before


@pytest.mark.parametrize(
    ("state", "left"), [(operation.INTERRUPTED, [operation.UP]), (operation.FAILED, [])]
)
def test_deployed_json_is_written_after_a_failed_up_but_not_after_an_interrupted_one(
    directory, state, left
):
    with operation.editing(directory) as record:
        record.attempts = {
            operation.UP: operation.Attempt(state=state),
            operation.RESTORE: operation.Attempt(),
        }

    assert ansible(directory, "playbook", "play.yml").returncode == 0
    assert [*operation.read(directory).unfinished] == left
    assert (directory / ".k8n/deployed.json").exists() == (not left)


def test_settings_json_is_updated_only_after_a_kubespray_run_without_tags(directory: Path) -> None:
    kubespray_tree.install(directory)
    (directory / "group_vars").mkdir()
    settings = directory / "group_vars" / "all.yml"
    (directory / "deployed.yml").write_text(
        PLAYBOOK.replace("record:", "record: {installed: true}")
    )

    path = directory / ".k8n" / "settings.json"

    def ran(most: int, playbook: str, *options: str) -> str:
        settings.write_text(f"{{kubelet_max_pods: {most}, kubelet_password: '1234'}}")
        done = ansible(directory, "playbook", playbook, *options)
        assert done.returncode == 0, done.stdout
        return done.stdout

    def kept(most: int, playbook: str, *options: str) -> dict[str, str]:
        ran(most, playbook, *options)
        found = json.loads(path.read_text())["hosts"]
        assert [*found] == MEMBERS
        each: dict[str, str] = found[MEMBERS[0]]
        return each

    assert [*kept(100, "play.yml")] == ["kubelet_max_pods", "kubelet_password"]
    # If an existing cluster has no settings file, a run without a deployment must not create one, because it is unknown
    # whether the current settings are in effect.
    path.unlink()
    ran(150, "play.yml")
    assert not path.exists()
    first = kept(200, "deployed.yml")
    assert [*first] == ["kubelet_max_pods", "kubelet_password"]
    assert kept(250, "play.yml") == first
    # A run with --tags must not update the saved settings, because only part of Kubespray has run.
    assert kept(250, "deployed.yml", "--tags", "all,node") == first
    assert kept(250, "deployed.yml") != first

    path.unlink()
    path.mkdir()
    failed = ansible(directory, "playbook", "deployed.yml")
    assert failed.returncode == 2
    assert ".k8n/settings.json cannot be read: Is a directory" in failed.stdout


def test_no_state_file_is_written_outside_a_directory_created_by_init(directory: Path) -> None:
    (directory / ".k8n" / "init.json").unlink()

    ran = ansible(directory, "playbook", "play.yml")

    assert ran.returncode == 0, ran.stdout
    assert [path.name for path in (directory / ".k8n").iterdir()] == []
    assert "changed=0" in ran.stdout


def test_adopt_writes_deployed_json_for_an_existing_kubespray_inventory(directory: Path) -> None:
    (directory / ".k8n" / "init.json").unlink()
    (directory / "cluster.k8n.yml").write_text(
        "[kube_control_plane]\nb ansible_host=10.0.0.2\na ansible_host=10.0.0.1\n"
        "[etcd]\nb\n[kube_node]\nc ip=10.0.0.3 ansible_host=203.0.113.3\n"
    )
    given = "adopt: true, etcd_names: {b: etcd4}, settings: {kube_version: 1.35.4}"
    (directory / "play.yml").write_text(PLAYBOOK.replace("record:", f"record: {{{given}}}"))

    ran = ansible(directory, "playbook", "play.yml")

    assert ran.returncode == 0, ran.stdout
    found = json.loads((directory / ".k8n" / "deployed.json").read_text())
    assert found == {
        "version": 1,
        "control_plane": [
            {"name": "b", "address": "10.0.0.2"},
            {"name": "a", "address": "10.0.0.1"},
        ],
        "etcd": [{"name": "b", "address": "10.0.0.2"}],
        "workers": "exclude_control_plane",
        "hosts": [
            {"name": "b", "address": "10.0.0.2"},
            {"name": "a", "address": "10.0.0.1"},
            {"name": "c", "address": "10.0.0.3"},
        ],
        "ansible_host": {"c": "203.0.113.3"},
        "etcd_member_names": {"b": "etcd4"},
        "settings": {},
        "versions": {"kubernetes": "1.35.4"},
    }


def test_deployed_json_lists_control_plane_hosts_as_etcd_members_with_kubeadm_etcd(
    directory: Path,
) -> None:
    """Without deployed.json, plan would have no address for a leaving worker, and would refuse to remove it."""
    (directory / "cluster.k8n.yml").write_text(
        "[kube_control_plane]\na ip=10.0.0.1\n[kube_node]\nb ip=10.0.0.2\n"
        "[all:vars]\netcd_deployment_type=kubeadm\n"
    )

    ran = ansible(directory, "playbook", "play.yml")

    assert ran.returncode == 0, ran.stdout
    found = json.loads((directory / ".k8n" / "deployed.json").read_text())
    assert found["etcd"] == [{"name": "a", "address": "10.0.0.1"}]
    assert found["hosts"][1] == {"name": "b", "address": "10.0.0.2"}


def test_jinja_template_in_a_host_fact_is_not_saved_as_an_address_in_deployed_json(
    directory: Path,
) -> None:
    """A saved template would be executed, because a removed host's saved address becomes its ansible_host."""
    (directory / "cluster.k8n.yml").write_text(
        "[kube_control_plane]\na ip=10.0.0.1\n[etcd]\na\n"
        "[kube_node]\nb ip='{{ ansible_own }}' ansible_host='{{ ansible_own | default(\"b\") }}'\n"
    )
    says = """ansible_own: !unsafe "{{ lookup('pipe', 'evil') }}"\n"""
    (directory / "play.yml").write_text(
        PLAYBOOK.replace("- k8n", f"- set_fact:\n        {says}    - k8n")
    )

    ran = ansible(directory, "playbook", "play.yml")

    assert ran.returncode == 0, ran.stdout
    found = json.loads((directory / ".k8n" / "deployed.json").read_text())
    assert (found["hosts"][-1], found["ansible_host"]) == ({"name": "b", "address": "b"}, {})

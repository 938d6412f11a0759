# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the confirmation before a reset, with the installed Ansible."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

PLAY = [
    {
        "hosts": "all",
        "gather_facts": False,
        "tasks": [{"k8n.cluster.__internal.guards.cluster_reset": {}, "run_once": True}],
    }
]


@pytest.fixture
def directory(tmp_path: Path) -> Path:
    """A one-host cluster in the directory "prod", with k8n_reset set in group_vars."""
    tmp_path /= "prod"
    tmp_path.mkdir()
    (tmp_path / "hosts.ini").write_text("[kube_control_plane]\na ansible_host=192.0.2.1\n")
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars" / "all.yml").write_text("k8n_reset: prod\n")
    (tmp_path / "reset.yml").write_text(yaml.safe_dump(PLAY))
    groups = {"kube_control_plane": ["a"], "etcd": ["a"]}
    record = deployed.of_groups(groups, {"a": "192.0.2.1"})
    (tmp_path / ".k8n").mkdir()
    (tmp_path / deployed.FILE).write_text(record.text())
    return tmp_path


@pytest.mark.parametrize(
    ("more", "code", "said"),
    [
        ((), 2, "No terminal to confirm the reset. Nothing was changed. To reset it: -e k8n_reset=prod"),
        (("-e", "k8n_reset=cluster.local"), 2, "called prod, after its directory, not 'cluster.local'."),
        (("-e", "k8n_reset=prod", "--limit", "a"), 2, "A reset covers the whole cluster: remove --limit."),
        (("-e", "k8n_reset=prod"), 0, "RESET: the whole cluster prod. Its hosts are a."),
    ],
    ids=["nobody", "another", "limited", "named"],
)  # fmt: skip
def test_reset_is_confirmed_only_by_the_cluster_name_on_the_command_line(
    directory: Path, more: tuple[str, ...], code: int, said: str
) -> None:
    ran = isolated_ansible.ansible(directory, "playbook", "-i", "hosts.ini", *more, "reset.yml")
    assert (ran.returncode, said in " ".join(ran.stdout.split())) == (code, True), ran.stdout


def test_reset_lists_hosts_added_to_or_removed_from_the_inventory_since_deployment(
    directory: Path,
) -> None:
    """The user must be told: hosts that left the inventory keep running, and hosts that were added lose their data."""
    groups = {"kube_control_plane": ["a"], "etcd": ["a"], "kube_node": ["a", "gone"]}
    record = deployed.of_groups(groups, {"a": "192.0.2.1", "gone": "192.0.2.2"})
    (directory / deployed.FILE).write_text(record.text())
    (directory / "hosts.ini").write_text("[kube_control_plane]\na\n[kube_node]\nnew\n")
    ran = isolated_ansible.ansible(
        directory, "playbook", "-i", "hosts.ini", "-e", "k8n_reset=prod", "reset.yml"
    )
    said = " ".join(ran.stdout.split())
    assert (
        "Not reset, because no longer in the inventory: gone. These hosts keep running unmanaged. To reset them too, "
        "add them to the inventory first." in said
    )
    assert (
        "These hosts are also reset, although they were never verified as part of this cluster: new."
        in said
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test inventories that take a host's address from its facts, before any facts are gathered."""

from __future__ import annotations

from pathlib import Path

from ansible.errors import AnsibleUndefinedVariable
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

# A playbook that calls every action of verify, plan and preflight that reads host addresses from the inventory.
PLAYBOOK = """\
- hosts: all
  gather_facts: false
  tasks:
    - {k8n.cluster.__internal.verify.cluster_check: {probes: {}, left_out: [a, b]}, run_once: true}
    - {k8n.cluster.__internal.verify.deployed_check: {probes: {}}, run_once: true}
    - {k8n.cluster.__internal.verify.cluster_record: {adopt: true}, run_once: true}
    - {k8n.cluster.quorum: {}, run_once: true}
    - {k8n.cluster.__internal.preflight.between_check: {probes: {}}, run_once: true}
"""


class Lazy(dict[str, str]):
    """Variables that are templated on access, as in ansible-core 2.19 and later."""

    def __getitem__(self, name: str) -> str:
        if name == "ip":
            raise AnsibleUndefinedVariable("'ansible_default_ipv4' is undefined")
        return super().__getitem__(name)


def test_host_variable_that_references_an_undefined_fact_is_treated_as_unset() -> None:
    found = Settled(Lazy(ip="{{ ansible_default_ipv4.address }}", ansible_host="a.example"))
    assert (found.get("ip"), found.get("ip6"), found["ansible_host"]) == (None, None, "a.example")
    assert "ip" not in found


def test_action_plugins_succeed_if_ip_references_a_fact_that_is_not_gathered_yet(
    tmp_path: Path,
) -> None:
    ip = "ip='{{ ansible_default_ipv4.address }}'"
    (tmp_path / "hosts").write_text(
        f"[kube_control_plane]\na {ip}\n[etcd]\na\n[kube_node]\nb {ip}\n"
    )
    (tmp_path / "play.yml").write_text(PLAYBOOK)
    ran = isolated_ansible.ansible(tmp_path, "playbook", "-i", "hosts", "play.yml")
    assert ran.returncode == 0, ran.stdout

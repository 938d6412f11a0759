# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compare our groups, variables and addresses with the results of Kubespray's own roles, on local hosts."""

from __future__ import annotations

import json
import sys

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._host import network
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import addresses
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import groups
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import ROOT, needs_kubespray

LAYOUTS = {
    "sample": """
        [kube_control_plane]
        a ip=192.0.2.1 access_ip=203.0.113.1
        [etcd:children]
        kube_control_plane
        [kube_node]
        b ansible_host=192.0.2.2
    """,
    "dedicated etcd, route reflector, IPv6": """
        [kube_control_plane]
        a ip=192.0.2.1 ip6=fd00::1 enable_dual_stack_networks=True
        [etcd]
        c ip=192.0.2.3 ip6=fd00::3 access_ip6=fd01::3 ipv4_stack=False ipv6_stack=True
        [calico_rr]
        b ipv6_stack=True access_ip=203.0.113.2
    """,
    "old names, incomplete k8s_cluster": """
        [kube-master]
        a ip=192.0.2.1
        [k8s_cluster:children]
        kube-master
        [kube_node]
        b ip=192.0.2.2
        [no-floating]
        b
    """,
}
GROUPS = ("all", "etcd", "kube-master", *groups.DYNAMIC)
# Maps a variable name to a pair of groups that both set it. The variable's final value shows which of the two has
# precedence.
PAIRS = {
    f"pair_{one}_{other}": {GROUPS[one], GROUPS[other]}
    for one in range(len(GROUPS))
    for other in range(one)
}
DUMP = """
- hosts: b
  gather_facts: false
  tasks:
    - copy: {content: "{{ hostvars | to_json }}", dest: "{{ playbook_dir }}/seen.json"}
"""


def seen(folder, first, *options):
    (folder / "site.yml").write_text(first + DUMP)
    done = isolated_ansible.ansible(
        folder, "playbook", "-i", "hosts.ini", "-c", "local", "site.yml", *options,
        ANSIBLE_ROLES_PATH=str(ROOT / "roles"), ANSIBLE_PYTHON_INTERPRETER=sys.executable,
        ANSIBLE_PIPELINING="true",
    )  # fmt: skip
    assert done.returncode == 0, done.stdout
    hostvars = json.loads((folder / "seen.json").read_text())
    return {host: each for host, each in hostvars.items() if host != "localhost"}


def ours(folder, layout):
    (folder / "hosts.ini").write_text(LAYOUTS[layout])
    (folder / "group_vars").mkdir()
    for group in GROUPS:
        values = {name: group for name, pair in PAIRS.items() if group in pair}
        (folder / f"group_vars/{group}.yml").write_text(yaml.safe_dump(values))
    # Import dynamic_groups twice, as happens in most of this collection's playbooks. Use --limit to test that it does
    # not change the variables of the hosts outside the limit.
    return seen(folder, "- import_playbook: k8n.cluster.dynamic_groups\n" * 2, "--limit", "b")


@needs_kubespray
@pytest.mark.parametrize("layout", LAYOUTS)
def test_groups_variables_and_addresses_match_kubespray(tmp_path, layout):
    our = ours(tmp_path, layout)
    play = "- {hosts: all, gather_facts: false, roles: [dynamic_groups, network_facts]}"
    their = seen(tmp_path, play)
    assert our.keys() == their.keys() >= {"a", "b"}
    probed = {"network": network.collect({})}
    for host, expected in their.items():
        for name in ("group_names", *PAIRS):
            assert our[host].get(name) == expected.get(name), (host, name)
        node = addresses.Node(variables=our[host], probed=probed)
        for name, access in (("main_ips", False), ("main_access_ips", True)):
            assert [node.address(family, access) for family in node.families] == [
                None if each in ("127.0.0.1", "::1") else each for each in expected[name]
            ], (host, name)


@needs_kubespray
def test_dynamic_group_mapping_matches_kubespray():
    (task,) = yaml.safe_load((ROOT / "roles/dynamic_groups/tasks/main.yml").read_text())
    assert task["vars"]["group_mappings"] == {key: [*each] for key, each in groups.DYNAMIC.items()}


def test_k8s_cluster_group_vars_also_apply_to_hosts_outside_the_limit(tmp_path):
    name = next(name for name, pair in PAIRS.items() if pair == {"all", "k8s_cluster"})
    assert ours(tmp_path, "sample")["a"][name] == "k8s_cluster"


def test_host_only_in_the_old_kube_node_group_with_a_hyphen_is_not_added_to_other_groups():
    assert not groups.missing({"all": ["a"], "kube-node": ["a"]})

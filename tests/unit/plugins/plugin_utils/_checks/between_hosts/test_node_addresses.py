# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import addresses
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Unknown

NAT = "10.0.2.15"


def node(group="kube_node", source=NAT, more=(), boot=None, **variables):
    interfaces = [("eth0", f"{NAT}/24"), *more]
    network = {
        "interfaces": [{"name": name, "addresses": [cidr]} for name, cidr in interfaces],
        "routes": [],
        "default": {"dev": "eth0"},
        "sources": {"ipv4": source, "ipv6": None},
    }
    probed = {"network": network, "identity": {"boot_id": boot}}
    return addresses.Node(frozenset({group, "k8s_cluster"}), variables, probed)


def findings(*nodes):
    """Return the findings for the first node."""
    named = {f"n{number}": each for number, each in enumerate(nodes, 1)}
    return [each for host, each in addresses.judge(named) if host == "n1"]


def test_same_default_route_address_on_two_hosts_blocks_unless_the_ip_variable_is_set():
    (problem,) = findings(node("etcd"), node("etcd"))
    assert (problem["id"], problem["severity"]) == ("ip_duplicate", "block")
    assert problem["message"].startswith(f"Kubespray would use {NAT} as the ip of 2 hosts")
    assert not findings(node(ip="192.0.2.1"), node(ip="192.0.2.2"))


def test_address_of_a_host_outside_the_limit_is_normalised_and_compared():
    stacks = {"ipv4_stack": "false", "ipv6_stack": True}
    other = addresses.Node(variables={"ip6": "fd00:0::1", **stacks})
    (problem,) = findings(node(ip6="fd00::1", **stacks), other)
    assert problem["fix"].startswith("Set ip6 for each")


def test_only_workers_may_share_an_access_ip():
    other = node(ip="192.0.2.2", access_ip="203.0.113.1")
    assert not findings(node(access_ip="203.0.113.1"), other)
    (problem,) = findings(node("etcd", access_ip="203.0.113.1"), other)
    assert problem["fix"].startswith("Set access_ip for each")


@pytest.mark.parametrize("value", [None, "{{ ansible_eth1.ipv4.address }}"])
def test_duplicate_ip_check_is_unknown_if_the_ip_variable_depends_on_ungathered_facts(value):
    assert findings(node(ip=value), node(ip=value)) == [
        Unknown("ip_duplicate", "Cannot determine the node address of this host.")
    ]


def test_two_inventory_names_for_one_machine_are_not_reported_as_a_duplicate_ip():
    assert not findings(node(boot="a"), node(boot="a"))
    assert findings(node(boot="a"), node(boot="b"))


@pytest.mark.parametrize(
    "variables",
    [
        {"ip": "fd00::1"},
        {"access_ip": "fd00::1"},
        {"ip6": "192.0.2.1", "enable_dual_stack_networks": True},
    ],
)
def test_ipv6_address_in_an_ipv4_variable_or_vice_versa_blocks(variables):
    (problem,) = findings(node(**variables))
    assert (problem["id"], problem["severity"]) == ("ip_wrong_family", "block")
    assert problem["message"].split()[0] in variables


def test_ipv6_address_in_the_ip_variable_is_ignored_if_ipv4_stack_is_false():
    assert not findings(node(ip="fd00::1", ip6="fd00::1", ipv4_stack=False, ipv6_stack=True))


def test_host_on_two_networks_gets_a_warning_unless_the_ip_variable_is_set():
    more = [("eth1", "192.0.2.1/24")]
    (problem,) = findings(node(more=more))
    assert (problem["id"], problem["severity"]) == ("ip_not_set", "warn")
    assert problem["message"].endswith("The host also has 192.0.2.1/24 on eth1.")
    assert not findings(node(more=more, ip=NAT))


def test_container_bridges_and_virtual_ips_cause_no_warning_about_a_second_network():
    bridges = [(name, "172.17.0.1/16") for name in ("docker0", "cni0", "kube-bridge")]
    assert not findings(node(more=[*bridges, ("eth0", "192.0.2.9/32"), ("eth0", "fd00::1/64")]))


@pytest.mark.parametrize(("ipv4", "severity"), [(True, "warn"), (False, "block")])
def test_host_without_an_ipv6_address_warns_in_dual_stack_and_blocks_in_ipv6_only(ipv4, severity):
    problem, _unknown = findings(node(ipv4_stack=ipv4, ipv6_stack=True))
    assert (problem["id"], problem["severity"]) == ("ip_not_set", severity)


@pytest.mark.parametrize("variable", ["kube_override_hostname", "etcd_member_name"])
def test_duplicate_node_or_etcd_member_name_blocks(variable):
    (problem,) = findings(*(node("etcd", ip, **{variable: "a"}) for ip in (NAT, "192.0.2.2")))
    assert (problem["id"], problem["severity"]) == ("node_name_duplicate", "block")
    assert variable in problem["fix"]


def test_duplicate_etcd_member_name_is_allowed_if_kubeadm_deploys_etcd():
    same = {"etcd_member_name": "a", "etcd_deployment_type": "kubeadm"}
    assert not findings(node("etcd", **same), node("etcd", "192.0.2.2", **same))

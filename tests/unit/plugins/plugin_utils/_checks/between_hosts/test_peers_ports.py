# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host.ruleset import Place
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import ports
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts.answers import (
    Greeting,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts.measure import (
    Measured,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts.plan import (
    Peer,
    Port,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Skipped, Unknown

CLUSTER = "k8s_cluster"
ETCD = Port(2380, "tcp", "etcd", "etcd", "etcd peers")
CLIENTS = Port(2379, "tcp", "etcd", "kube_control_plane", "etcd clients")
KUBELET = Port(10250, "tcp", CLUSTER, "kube_control_plane", "kubelet")
VXLAN = Port(4789, "udp", CLUSTER, CLUSTER, "VXLAN")
PORTS = [ETCD, CLIENTS, KUBELET, VXLAN]


def measured(results, states=None, firewall=None, names="abcdef", drops=()):
    """Build a Measured from results keyed by pair, such as "a>b". By default every port is listening."""
    peers = {name: Peer(name, frozenset(), None, None, None, (), drops) for name in names}
    found = Measured(peers, PORTS)
    for number, name in enumerate(names, 1):
        found.addresses[name] = f"10.1.{number}.1"
        found.greetings[name] = Greeting(None, firewall, False)
        found.listening[name] = states or dict.fromkeys(PORTS, "listening")
    found.results = {tuple(pair.split(">")): each for pair, each in results.items()}
    return found


def judge(name, found):
    return ports.judge(name, found, ports.cut_off(found))


def problems(name, found):
    return [each for each in judge(name, found) if isinstance(each, dict)]


def lines(problem):
    return [each["line"] for each in problem["commands"]]


def test_open_ports_pass():
    found = measured({"a>b": {ETCD: "open"}, "b>a": {ETCD: "open"}})

    assert list(judge("a", found)) == []


def test_port_blocked_for_one_source_is_reported_on_the_target():
    found = measured(
        {"b>a": {ETCD: "timeout", VXLAN: "open"}, "c>a": {ETCD: "open"}, "a>b": {ETCD: "open"}}
    )

    assert list(judge("a", found)) == [
        {
            "id": "port_blocked",
            "severity": "block",
            "message": "TCP 2380 (etcd peers) on this host (10.1.1.1) cannot be reached from b: no response, "
            "possibly because a firewall drops the packets.",
            # No firewall chain on the host is known to drop the packets, so the fix has no command.
            "fix": "Allow 2380/tcp from 10.1.2.1 to 10.1.1.1 in security groups, in routers and firewalls on the "
            "path, and in the firewall of a. To find where, capture these ports on a with tcpdump during "
            "preflight: if the packets arrive, check its rules and its return route, otherwise the path.",
        }
    ]
    assert problems("b", found) == []


def test_several_ports_blocked_on_one_host_are_merged_into_one_finding():
    """The cause is one firewall, so one finding is enough, although each port is blocked for different sources."""
    dropped = dict.fromkeys(PORTS, "timeout")
    found = measured(
        {
            "b>a": dropped,
            "c>a": {VXLAN: "timeout"},
            "d>a": {VXLAN: "timeout"},
            "e>a": {VXLAN: "timeout"},
        },
        firewall="firewalld",
    )
    found.results["b", "c"] = {VXLAN: "open"}

    (problem,) = problems("a", found)

    assert problem["message"].startswith(
        "TCP 2380 (etcd peers), TCP 2379 (etcd clients), TCP 10250 (kubelet), UDP 4789 (VXLAN) on this host "
        "(10.1.1.1) cannot be reached from b, c, d and 1 more: no response"
    )
    assert lines(problem) == [
        "firewall-cmd --permanent --add-port=2379/tcp --add-port=2380/tcp --add-port=10250/tcp",
        "firewall-cmd --permanent --add-port=4789/udp",
        "firewall-cmd --reload",
    ]


def test_refused_unreachable_and_intercepted_connections_are_reported_as_separate_findings():
    found = measured(
        {"b>a": {ETCD: "refused", KUBELET: "unreachable", VXLAN: "open", CLIENTS: "other"}}
    )

    said = [problem["message"].partition("from b: ")[2] for problem in problems("a", found)]

    assert said == [
        "connection refused, possibly by a firewall.",
        "no route, as reported by a firewall or router.",
        "something other than this host answers, such as a proxy or a host with the same address.",
    ]


def test_unrecognised_error_is_shown_by_its_errno_name():
    (problem,) = problems("a", measured({"b>a": {ETCD: "ENOBUFS", VXLAN: "open"}}))

    assert "from b: the error ENOBUFS." in problem["message"]


def test_fix_uses_ufw_if_the_host_runs_ufw():
    (problem,) = problems(
        "a", measured({"b>a": {ETCD: "timeout", CLIENTS: "timeout", VXLAN: "open"}}, firewall="ufw")
    )

    assert lines(problem) == ["ufw allow proto tcp from 10.1.2.1 to any port 2379,2380"]


IPTABLES = Place("iptables", "ip", "filter", "INPUT")
NFT = Place("nftables", "inet", "own", "in")


def test_fix_adds_a_rule_to_each_chain_that_may_drop_the_port():
    drops = ((ETCD.key, IPTABLES), (ETCD.key, NFT), (VXLAN.key, Place("nftables", "ip", "x", "y")))

    (problem,) = problems("a", measured({"b>a": {ETCD: "timeout", VXLAN: "open"}}, drops=drops))

    assert lines(problem) == [
        "iptables -I INPUT -s 10.1.2.1 -p tcp -m multiport --dports 2380 -j ACCEPT",
        "nft insert rule inet own in ip saddr '{ 10.1.2.1 }' tcp dport '{ 2380 }' accept",
    ]
    assert "/etc/iptables/rules.v4" in problem["fix"]
    assert "/etc/nftables.conf" in problem["fix"]


def test_ipv4_chain_is_not_suggested_for_an_ipv6_source():
    found = measured({"b>a": {ETCD: "timeout", VXLAN: "open"}}, drops=((ETCD.key, IPTABLES),))
    found.addresses["b"] = "fd00::2"

    (problem,) = problems("a", found)

    assert problem["fix"].startswith("Allow 2380/tcp from fd00::2 to 10.1.1.1 in")


def test_suggested_firewall_rule_merges_many_source_addresses_into_subnets():
    names = "abcdefg"
    found = measured(
        {f"{name}>a": {VXLAN: "timeout"} for name in names[1:]},
        names=names,
        drops=((VXLAN.key, NFT),),
    )
    for number, name in enumerate(names):
        found.addresses[name] = f"10.1.{number % 2}.{number + 1}"

    (problem,) = problems("a", found)

    assert "ip saddr '{ 10.1.1.0/24, 10.1.0.0/24 }' udp dport '{ 4789 }' accept" in problem["fix"]


def test_nftables_fix_supports_ipv6_sources():
    found = measured({"b>a": {ETCD: "timeout", VXLAN: "open"}}, drops=((ETCD.key, NFT),))
    found.addresses["b"] = "fd00::2"

    (problem,) = problems("a", found)

    assert "ip6 saddr '{ fd00::2 }' tcp dport '{ 2380 }' accept" in problem["fix"]


def test_finding_names_eight_blocked_ports_and_counts_the_rest():
    many = [Port(number, "tcp", CLUSTER, CLUSTER, "x") for number in range(1001, 1021)]
    found = measured({"b>a": dict.fromkeys(many, "timeout") | {VXLAN: "open"}})

    (problem,) = problems("a", found)

    assert "TCP 1008 (x) and 12 more on this host" in problem["message"]


def test_host_that_cannot_connect_to_any_other_is_reported_instead_of_its_targets():
    blocked = {ETCD: "unreachable", VXLAN: "timeout"}
    fine = {ETCD: "open"}
    found = measured(
        {"a>b": blocked, "a>c": blocked, "b>c": fine, "c>b": fine, "b>a": fine, "c>a": fine},
        names="abc",
    )

    assert problems("b", found) == problems("c", found) == []
    (problem,) = problems("a", found)
    assert problem["message"] == (
        "This host (10.1.1.1) cannot reach any port on b, c, although other hosts can: no response, possibly because "
        "a firewall drops the packets; no route, as reported by a firewall or router."
    )
    assert problem["fix"].startswith("Fix the routes of a and allow its connections")


def test_network_partition_is_reported_on_both_hosts():
    blocked = {ETCD: "timeout"}
    found = measured({"a>b": blocked, "b>a": blocked}, names="ab")

    assert [len(problems(name, found)) for name in "ab"] == [1, 1]


def test_port_check_is_unknown_if_listening_fails_and_skipped_for_a_udp_port_in_use():
    states = {ETCD: "denied", CLIENTS: "EADDRNOTAVAIL", KUBELET: "in_use", VXLAN: "in_use"}
    found = measured({"b>a": {KUBELET: "open"}}, states=states)

    assert list(judge("a", found)) == [
        Unknown(
            "port_blocked",
            "TCP 2380 (etcd peers) could not be tested: listening on a privileged port requires root, and the SSH "
            "user has no passwordless sudo.",
        ),
        Unknown(
            "port_blocked",
            "TCP 2379 (etcd clients) could not be opened on this host: EADDRNOTAVAIL.",
        ),
        Skipped(
            "port_blocked",
            "UDP 4789 (VXLAN) is in use on this host, so it cannot be tested over UDP.",
        ),
    ]


def test_port_check_is_unknown_if_no_other_host_probed_the_ports():
    assert list(judge("a", measured({}))) == [
        Unknown("port_blocked", "No other host could test this host's ports.")
    ]


@pytest.mark.parametrize(
    ("names", "known", "reason"),
    [
        ("ab", [], "The required ports are unknown, because Kubespray's settings list none."),
        ("a", PORTS, "There is no other host."),
    ],
)
def test_check_is_skipped_without_ports_or_other_hosts(names, known, reason):
    found = measured({}, names=names)
    found.ports = known

    assert list(judge("a", found)) == [Skipped("port_blocked", reason)]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the firewall check, from a ruleset to the finding. tests/vm sends real packets."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._firewall.model import FirewallError
from ansible_collections.k8n.cluster.plugins.module_utils._host.firewall import closed
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.firewall_rules import rules
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import firewall
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Host,
    Skipped,
    Unknown,
)

RECORDED = Path(__file__).parents[3] / "module_utils/_host/recorded"
FIREWALLD = (RECORDED / "firewalld.json").read_text(encoding="utf-8")
PODS, PODS6 = "10.233.64.0/18", "fd00:64::/56"
DUAL = {"ipv6": True, "pods": [PODS, PODS6], "services": ["10.233.0.0/18", "fd00:5::/116"]}
OPEN_PORTS = """-A INPUT -p tcp -m multiport --dports 6443,10250 -j ACCEPT
-A INPUT -p udp -m udp --dport 4789 -j ACCEPT
"""
FROM_PODS = f"-A INPUT -s {PODS} -j ACCEPT\n"
# Samples of the iptables filter rules that Kubernetes components create on a live node.
KUBE_PROXY = """:KUBE-FORWARD - [0:0]
:KUBE-FIREWALL - [0:0]
:KUBE-NODE-PORT - [0:0]
:KUBE-SERVICES - [0:0]
:KUBE-IPVS-FILTER - [0:0]
-A INPUT -j KUBE-IPVS-FILTER
-A INPUT -j KUBE-NODE-PORT
-A INPUT -j KUBE-FIREWALL
-A FORWARD -j KUBE-FORWARD
-A FORWARD -m conntrack --ctstate NEW -j KUBE-SERVICES
-A KUBE-FIREWALL ! -s 127.0.0.0/8 -d 127.0.0.0/8 -m conntrack ! --ctstate RELATED,ESTABLISHED,DNAT -j DROP
-A KUBE-FORWARD -m conntrack --ctstate INVALID -j DROP
-A KUBE-FORWARD -m mark --mark 0x4000/0x4000 -j ACCEPT
-A KUBE-FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A KUBE-IPVS-FILTER -m set --match-set KUBE-CLUSTER-IP dst,dst -j RETURN
-A KUBE-IPVS-FILTER -m conntrack --ctstate NEW -m set --match-set KUBE-IPVS-IPS dst -j REJECT
-A KUBE-NODE-PORT -m set --match-set KUBE-HEALTH-CHECK-NODE-PORT dst -j ACCEPT
-A KUBE-SERVICES -d 10.233.0.9/32 -p tcp -m tcp --dport 443 -j REJECT
"""
FLANNEL = f""":FLANNEL-FWD - [0:0]
-A FORWARD -j FLANNEL-FWD
-A FLANNEL-FWD -s {PODS} -j ACCEPT
-A FLANNEL-FWD -d {PODS} -j ACCEPT
"""
CALICO = """:cali-FORWARD - [0:0]
:cali-from-wl-dispatch - [0:0]
-A FORWARD -j cali-FORWARD
-A FORWARD -m mark --mark 0x10000/0x10000 -j ACCEPT
-A cali-FORWARD -i cali+ -j cali-from-wl-dispatch
-A cali-from-wl-dispatch -j DROP
"""


def port(number, source, why, protocol="tcp", process="", on="k8s_cluster"):
    return {
        "port": number,
        "protocol": protocol,
        "on": on,
        "from": source,
        "why": why,
        "process": [process],
    }


def node(groups=("k8s_cluster", "kube_control_plane"), variables=None, **network):
    settings = {
        "ports": [
            port(6443, "k8s_cluster", "Kubernetes API", process="kube-apiserver", on="kube_control_plane"),
            port(10250, "kube_control_plane", "kubelet"),
            port(9254, None, "node-local DNS", process="node-cache"),
            port(4789, "k8s_cluster", "VXLAN for calico", "udp"),
            port(2380, "etcd", "etcd", on="etcd"),
        ],
        "network": {
            "plugin": "calico", "proxy_mode": "ipvs", "encapsulation": "vxlan", "ipv4": True, "pods": [PODS],
            "services": ["10.233.0.0/18"], **network,
        },
    }  # fmt: skip
    return Host("n1", frozenset(groups), variables or {}, settings)


def table(lines="", incoming="ACCEPT", forward="ACCEPT"):
    return f"*filter\n:INPUT {incoming} [0:0]\n:FORWARD {forward} [0:0]\n{lines}COMMIT\n"


def ufw(lines=""):
    text = (RECORDED / "ufw.txt").read_text(encoding="utf-8")
    return text.replace("COMMIT", f":FORWARD DROP [0:0]\n{lines}COMMIT")


def nft(hook, *matches, name="own"):
    """Return an nftables ruleset with one chain that drops every packet except those in `matches`."""
    base = {"family": "inet", "table": name}
    chain = {**base, "name": "c", "type": "filter", "hook": hook, "policy": "drop"}
    accepted = [
        {
            "rule": {
                **base,
                "chain": "c",
                "expr": [{"match": {"op": "==", "left": left, "right": right}}, {"accept": None}],
            }
        }
        for left, right in matches
    ]
    return json.dumps({"nftables": [{"chain": chain}, *accepted]})


def collected(host, **rulesets):
    wanted = firewall.wants(host)["firewall"]
    rulesets = {"iptables": "", "ip6tables": "", "nftables": "", **rulesets}
    return closed(rulesets, wanted["flows"], ["eth0"], wanted["subnets"])


def judged(host, **rulesets):
    return list(firewall.judge(collected(host, **rulesets), host))


def lines(problem):
    return [each["line"] for each in problem["commands"]]


def test_cluster_traffic_dropped_by_ufw_blocks_and_the_fix_lists_ufw_commands():
    (problem,) = judged(node(), iptables=ufw())

    assert problem["severity"] == "block"
    assert problem["message"] == (
        "ufw on this host drops traffic that the cluster needs: 6443/tcp (Kubernetes API), 10250/tcp (kubelet), "
        "4789/udp (VXLAN for calico), pods to pods, pods to Services, pods to nodelocaldns. Dropped by chain INPUT of "
        "iptables, whose policy is drop; chain FORWARD of iptables, whose policy is drop."
    )
    assert lines(problem) == [
        "ufw allow proto tcp to any port 6443,10250",
        "ufw allow proto udp to any port 4789",
        f"ufw allow from {PODS}",
        f"ufw route allow from {PODS}",
    ]


def test_firewalld_fix_uses_the_active_zone():
    (problem,) = judged(node(encapsulation="ipip"), nftables=FIREWALLD.replace("public", "work"))

    assert lines(problem) == [
        "firewall-cmd --permanent --zone=work --add-protocol=4",
        "firewall-cmd --permanent --zone=work --add-port=6443/tcp --add-port=10250/tcp",
        "firewall-cmd --permanent --zone=work --add-port=4789/udp",
        f"firewall-cmd --permanent --zone=trusted --add-source={PODS}",
        "firewall-cmd --reload",
    ]


@pytest.mark.parametrize("live", ["", KUBE_PROXY + FLANNEL], ids=["new", "live"])
def test_firewall_that_opens_the_ports_but_drops_pod_traffic_blocks_in_ipvs_mode(live):
    (problem,) = judged(node(), iptables=ufw(live + OPEN_PORTS))

    assert problem["severity"] == "block"
    assert lines(problem) == [f"ufw allow from {PODS}", f"ufw route allow from {PODS}"]


WORKER = ("k8s_cluster", "kube_node")
ALL_BUT_NODE_PORTS = KUBE_PROXY + FLANNEL + OPEN_PORTS + FROM_PODS


def test_closed_node_ports_warn_in_ipvs_mode_until_the_suggested_rules_are_added():
    host = node(WORKER, {"kube_apiserver_node_port_range": "20000-21000"})
    (problem,) = judged(host, iptables=table(ALL_BUT_NODE_PORTS, "DROP"))
    assert problem["severity"] == "warn"
    assert "drops 20000-21000/tcp (NodePorts), 20000-21000/udp (NodePorts)." in problem["message"]
    assert lines(problem) == [
        f"iptables -I INPUT -p {each} -m multiport --dports 20000:21000 -j ACCEPT"
        for each in ("tcp", "udp")
    ]
    added = "".join(f"{each.replace('iptables -I', '-A')}\n" for each in lines(problem))
    assert judged(host, iptables=table(added + ALL_BUT_NODE_PORTS, "DROP")) == []


@pytest.mark.parametrize(
    ("rulesets", "line"),
    [
        ({"iptables": ufw()}, "ufw allow proto udp to any port 30000:32767"),
        (
            {"nftables": FIREWALLD},
            "firewall-cmd --permanent --zone=public --add-port=30000-32767/udp",
        ),
        (
            {"nftables": nft("input")},
            "nft insert rule inet own c udp dport '{ 30000-32767 }' accept",
        ),
    ],
    ids=["ufw", "firewalld", "nftables"],
)
def test_fix_for_a_closed_firewall_also_opens_the_node_ports_in_ipvs_mode(rulesets, line):
    (problem,) = judged(node(WORKER), **rulesets)
    assert problem["severity"] == "block"
    assert line in lines(problem)


def test_node_ports_are_checked_for_each_ip_family():
    (problem,) = judged(node(WORKER, **DUAL), iptables=table(), ip6tables=table("", "DROP"))
    assert "30000-32767/tcp (NodePorts) over IPv6" in problem["message"]


@pytest.mark.parametrize(
    "host",
    [
        node(WORKER, proxy_mode="iptables"),
        node(WORKER, proxy_mode="nftables"),
        node(WORKER, kube_proxy=False),
        node(WORKER, {"kube_apiserver_node_port_range": "1; reboot"}),
        node(),
    ],
    ids=["iptables", "nftables", "no kube-proxy", "invalid range", "not a worker"],
)
def test_node_ports_need_an_input_rule_only_on_a_worker_in_ipvs_mode(host):
    assert judged(host, iptables=table(ALL_BUT_NODE_PORTS, "DROP")) == []


def test_prepare_opens_the_node_port_range_once_in_ipvs_mode():
    assert rules(node(WORKER), [], [])["ports"] == [
        "10250/tcp", "4789/udp", "30000-32767/tcp", "30000-32767/udp",
    ]  # fmt: skip


def test_ports_are_still_reported_closed_if_the_firewall_allows_only_the_pod_subnet():
    (problem,) = judged(node(), iptables=ufw(FROM_PODS + FLANNEL))

    assert "10250/tcp" in problem["message"]
    assert "pods" not in problem["message"]


@pytest.mark.parametrize("mode", ["ipvs", "iptables"])
@pytest.mark.parametrize("encapsulation", ["vxlan", "ipip", None])
@pytest.mark.parametrize("plugin", [FLANNEL, CALICO], ids=["flannel", "calico"])
def test_iptables_rules_created_by_kube_proxy_flannel_and_calico_cause_no_finding(
    mode, encapsulation, plugin
):
    host, own = node(proxy_mode=mode, encapsulation=encapsulation), KUBE_PROXY + plugin
    for text in (table(own), table(own, forward="DROP"), ufw(own + OPEN_PORTS + FROM_PODS)):
        assert judged(host, iptables=text) == []


def test_drop_rules_in_the_nftables_table_of_kube_proxy_are_ignored():
    found = collected(node(), nftables=nft("input", name="kube-proxy"))
    assert found["closed"] == found["perhaps"] == found["pods"] == []


@pytest.mark.parametrize(
    ("network", "rulesets", "severity"),
    [
        ({}, {"iptables": table("-A FORWARD -i docker0 -j ACCEPT\n", forward="DROP")}, "warn"),
        ({}, {"iptables": table(KUBE_PROXY + "-A FORWARD -j REJECT\n" + FLANNEL)}, "block"),
        ({}, {"iptables": table(FLANNEL), "nftables": nft("forward")}, "block"),
        ({"plugin": "cilium"}, {"nftables": nft("forward")}, "warn"),
        ({"proxy_mode": "iptables"}, {"iptables": ufw(OPEN_PORTS)}, "warn"),
    ],
)
def test_firewall_drop_only_warns_if_kube_proxy_or_the_cni_plugin_may_override_it(
    network, rulesets, severity
):
    assert [each["severity"] for each in judged(node(**network), **rulesets)] == [severity]


SADDR = {"payload": {"protocol": "ip", "field": "saddr"}}


@pytest.mark.parametrize(
    ("left", "right", "dropped"),
    [
        (SADDR, {"prefix": {"addr": "10.0.0.0", "len": 8}}, False),
        (SADDR, {"set": [{"prefix": {"addr": "10.233.65.0", "len": 24}}]}, False),
        (SADDR, {"range": ["10.233.0.0", "10.234.0.9"]}, False),
        (SADDR, {"prefix": {"addr": "10.244.0.0", "len": 16}}, True),
        ({"meta": {"key": "iifname"}}, "cali*", False),
        ({"meta": {"key": "oifname"}}, "eth0", True),
        ({"ct": {"key": "status"}}, "dnat", True),
    ],
)
def test_nftables_forward_chain_is_reported_unless_an_accept_rule_matches_pod_traffic(
    left, right, dropped
):
    assert bool(judged(node(), nftables=nft("forward", (left, right)))) is dropped


def test_worker_that_drops_forwarded_pod_traffic_to_the_api_server_is_reported():
    text = table(f"-A FORWARD -d {PODS} -j ACCEPT\n-A FORWARD -j DROP\n")
    (problem,) = judged(node(["k8s_cluster"], proxy_mode="iptables"), iptables=text)
    assert "needs: pods to the Kubernetes API." in problem["message"]


def test_traffic_dropped_by_ip6tables_is_reported_in_a_dual_stack_cluster():
    assert judged(node(**DUAL), iptables=table(), ip6tables=table()) == []
    (problem,) = judged(node(**DUAL), iptables=table(), ip6tables=table("", "DROP", "DROP"))

    assert "pods to pods over IPv6" in problem["message"]
    assert lines(problem) == [
        "ip6tables -I INPUT -p udp -m multiport --dports 4789 -j ACCEPT",
        f"ip6tables -I INPUT -s {PODS6} -j ACCEPT",
        f"ip6tables -I FORWARD -s {PODS6} -j ACCEPT",
        f"ip6tables -I FORWARD -d {PODS6} -j ACCEPT",
    ]


def test_ipv6_only_cluster_ignores_ipv4_rules():
    host = node(ipv4=False, ipv6=True, pods=[PODS6], services=["fd00:5::/116"])
    (problem,) = judged(host, iptables=ufw(), nftables=nft("input"))

    assert lines(problem) == [
        "nft insert rule inet own c tcp dport '{ 6443, 10250 }' accept",
        "nft insert rule inet own c udp dport '{ 4789 }' accept",
        f"nft insert rule inet own c ip6 saddr {PODS6} accept",
    ]


def test_etcd_only_host_needs_no_pod_rules():
    assert lines(*judged(node(["etcd"]), iptables=ufw())) == [
        "ufw allow proto tcp to any port 2380"
    ]
    assert rules(node(["etcd"]), [], [], [("n1", {"ip": "10.1.2.3"})]) == {
        "sources": ["10.1.2.0/24"],
        "ports": ["2380/tcp"],
        "pod_subnets": [],
        "ipip": False,
    }


def test_fix_points_to_an_explicit_ufw_deny_rule():
    (problem,) = judged(node(), iptables=ufw("-A ufw-user-input -p tcp -j DROP\n"))
    assert lines(problem)[-1] == "ufw status numbered"


def test_ufw_and_nftables_dropping_traffic_on_one_host_yield_separate_findings():
    found = judged(node(), iptables=ufw(), nftables=nft("input"))
    assert [each["message"].split()[0] for each in found] == ["ufw", "nftables"]


@pytest.mark.parametrize("key", ["chain", "table", "zone", "source", "port"])
def test_untrusted_text_from_the_host_never_appears_in_a_suggested_firewall_command(key):
    found = collected(node(), nftables=nft("input"))
    for kind in ("closed", "pods"):
        found[kind] = [{**each, key: "x; reboot"} for each in found[kind]]
    fixes = [each["fix"] for each in firewall.judge(found, node())]
    assert fixes == (
        [] if key in ("source", "port") else ["Allow this traffic in the host's firewall."]
    )


def test_firewall_check_is_unknown_if_rules_are_unreadable_and_skipped_if_no_port_is_needed():
    found = {"closed": None, "perhaps": None, "reason": "reading the firewall rules requires root"}

    assert list(firewall.judge(found, node())) == [
        Unknown(
            "firewall_active",
            "The firewall's rules are not known: reading the firewall rules requires root.",
        )
    ]
    assert list(firewall.judge(found, Host("n1", frozenset()))) == [
        Skipped("firewall_active", "No required Kubernetes ports are known for this host.")
    ]
    assert [type(each) for each in judged(node(pods=["10.233/x"]), iptables=table())] == [Unknown]


def test_firewall_rules_of_the_prepare_playbook_include_node_ports_and_pod_subnets():
    host = node(
        variables={"ip": "10.1.1.1", "kube_apiserver_node_port_range": "20000-21000"}, **DUAL
    )
    assert rules(host, ["10.1.0.0/16"], ["443/tcp"]) == {
        "sources": ["10.1.0.0/16"],
        "ports": ["6443/tcp", "10250/tcp", "4789/udp", "20000-21000/tcp", "20000-21000/udp"],
        "pod_subnets": [PODS, PODS6],
        "ipip": False,
    }


@pytest.mark.parametrize(
    ("host", "sources", "ports", "error"),
    [
        (node(), ["office"], ["443"], "ports contains '443'.*sources contains 'office'"),
        (node(), ["fe80::1%x"], ["9-1/tcp", "70000/udp"], "'9-1/tcp'.*'70000/udp'.*'fe80::1%x'"),
        (node(variables={"ip": "10.2.0.1"}), ["10.1.0.0/16"], [], "does not include 10.2.0.1"),
        (node(pods=["x"]), [], [], "kube_pods_subnets contains 'x'"),
        (Host("n1", frozenset()), [], [], "Kubespray, which is not installed"),
    ],
)
def test_invalid_ports_sources_or_pod_subnets_for_the_prepare_playbook_firewall_are_rejected(
    host, sources, ports, error
):
    with pytest.raises(FirewallError, match=error):
        rules(host, sources, ports)


def test_cluster_ports_are_open_only_to_the_networks_of_the_nodes():
    peers = [
        ("a", {"ip": "10.1.2.3", "ansible_host": "203.0.113.9"}),
        ("b", {"ansible_host": "10.7.0.1"}),
        ("10.1.2.4", {}),
    ]
    assert rules(node(["etcd"]), [], [], peers)["sources"] == ["10.1.2.0/24", "10.7.0.0/24"]
    with pytest.raises(FirewallError, match="does not have the addresses of c"):
        rules(node(["etcd"]), [], [], [*peers, ("c", {"ansible_host": "c.example"})])

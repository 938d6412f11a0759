# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, block, on_host
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import ports
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Host,
    Skipped,
    Unknown,
)


def port(number, on, source, why, *process, protocol="tcp"):
    return {
        "port": number, "protocol": protocol, "on": on, "from": source, "why": why, "process": list(process),
    }  # fmt: skip


SETTINGS = {
    "ports": [
        port(6443, "kube_control_plane", "k8s_cluster", "Kubernetes API", "kube-apiserver"),
        port(10257, "kube_control_plane", None, "health of the manager", "kube-controller-manager"),
        port(6443, "kube_node", None, "the local proxy", "nginx"),
        port(4789, "k8s_cluster", "k8s_cluster", "VXLAN for calico", protocol="udp"),
        port(2379, "etcd", "kube_control_plane", "etcd", "etcd"),
    ]
}
CONTROL_PLANE = frozenset({"kube_control_plane", "kube_node", "k8s_cluster"})


def taken(number, process=None, pid=None, unit=None, protocol="tcp", address="0.0.0.0"):
    return {
        "port": number, "protocol": protocol, "address": address, "process": process, "pid": pid, "unit": unit,
    }  # fmt: skip


def own(*arguments, **options):
    return {**taken(*arguments, **options), "own": True}


def judged(*entries, root=True, groups=CONTROL_PLANE, joined=True):
    host = Host("n1", groups, settings=SETTINGS)
    return list(
        ports.judge({"taken": list(entries), "root": root, "kubeadm": {"joined": joined}}, host)
    )


def test_free_ports_pass():
    assert judged() == []
    # The port is in use, but this host does not need it.
    assert judged(taken(2379, "etcd", 7)) == []


def test_worker_only_port_is_ignored_on_the_control_plane():
    api = port(6443, "k8s_cluster", None, "API", "kube-apiserver")
    health = {**port(8081, "k8s_cluster", None, "health", "nginx"), "not_on": "kube_control_plane"}
    worker, both = (
        Host("n1", groups, settings={"ports": [api, health]})
        for groups in (frozenset({"kube_node", "k8s_cluster"}), CONTROL_PLANE)
    )
    found = {"taken": [taken(8081, "python3", 7)], "root": True}

    assert [type(each) for each in ports.judge(found, worker)] == [dict]
    assert list(ports.judge(found, both)) == []


def test_only_ports_needed_by_the_inventory_groups_of_the_host_are_checked():
    assert ports.wants(Host("n1", CONTROL_PLANE, settings=SETTINGS)) == {
        "ports": [
            {"protocol": "tcp", "port": 6443},
            {"protocol": "tcp", "port": 10257},
            {"protocol": "udp", "port": 4789},
        ]
    }
    assert ports.wants(Host("n1", CONTROL_PLANE)) == {"ports": []}


def test_check_is_skipped_without_port_settings():
    found = {"taken": [taken(6443, "x", 1)], "root": True}

    for settings in ({}, {"ports": None}):
        assert list(ports.judge(found, Host("n1", CONTROL_PLANE, settings=settings))) == [
            Skipped("port_taken", "No required Kubernetes ports are known for this host.")
        ]


def test_port_used_by_a_service_blocks():
    assert judged(taken(10257, "haproxy", 257, "haproxy.service")) == [
        block(
            "port_taken",
            "Port 10257/tcp is in use on 0.0.0.0 by haproxy (pid 257, haproxy.service); it must be free for health "
            "of the manager.",
            Fix(
                "Disable that service, or move it to another port.",
                [on_host("systemctl disable --now haproxy.service")],
            ),
        )
    ]


def test_fix_names_the_process_on_the_port_and_replaces_unsafe_names_with_a_placeholder():
    (problem,) = judged(taken(10257, "python3", 300, "session-2.scope"))
    assert problem["message"].startswith(
        "Port 10257/tcp is in use on 0.0.0.0 by python3 (pid 300, session-2.scope);"
    )
    assert problem["fix"] == "Stop python3 (pid 300) on the host, or move it to another port."

    (problem,) = judged(taken(10257, "x; evil", "3; evil", "session-2.scope"))
    assert problem["fix"] == "Stop NAME (pid NAME) on the host, or move it to another port."
    (problem,) = judged(taken(10257, "x", 3, "x; evil; x.service"))
    assert problem["fix"].endswith("\n  systemctl disable --now NAME")

    (problem,) = judged(taken(4789, "openvpn", 9, protocol="udp"))
    assert problem["message"].startswith("Port 4789/udp is in use on 0.0.0.0 by openvpn (pid 9);")


def test_port_used_by_a_process_that_even_root_cannot_see_blocks():
    assert judged(taken(6443)) == [
        block(
            "port_taken",
            "Port 6443/tcp is in use on 0.0.0.0 by a process that root cannot see, probably in another container; it "
            "must be free for Kubernetes API and the local proxy.",
            Fix(
                "Find the process on the host or in its containers, and stop it.",
                [on_host("ss -lntup", purpose="To find the cause")],
            ),
        )
    ]


def test_process_listening_on_both_ipv4_and_ipv6_yields_one_finding():
    assert (
        len(judged(taken(6443, "k3s-server", 9), taken(6443, "k3s-server", 9, address="::"))) == 1
    )


def test_ports_used_by_the_existing_cluster_are_not_a_problem():
    assert judged(
        own(6443, "kube-apiserver", 7),
        own(6443, "kube-apiserver", 7, address="::"),
        # "kube-controller" is kube-controller-manager, whose process name the kernel truncates to 15 characters.
        own(10257, "kube-controller", 8),
        taken(4789, protocol="udp"),
    ) == [
        Skipped(
            "port_taken",
            "The existing cluster on this host uses these ports: kube-apiserver (6443/tcp), kube-controller "
            "(10257/tcp), the kernel (4789/udp).",
        )
    ]


def test_unrelated_process_on_a_required_port_is_reported_even_if_kubernetes_already_runs():
    (problem,) = judged(own(6443, "kube-apiserver", 7), taken(10257, "haproxy", 8))
    assert problem["message"].startswith("Port 10257/tcp is in use")


def test_port_check_is_unknown_if_identifying_the_listening_process_requires_root():
    assert judged(taken(6443), taken(6443, address="::"), root=False) == [
        Unknown(
            "port_taken",
            "Required ports are in use, possibly by Kubernetes itself; only root can see the process: 6443/tcp.",
        )
    ]


def test_check_is_unknown_if_proc_net_is_unreadable():
    host = Host("n1", CONTROL_PLANE, settings=SETTINGS)
    assert list(ports.judge({"taken": None, "root": True}, host)) == [
        Unknown("port_taken", "The host's /proc/net does not show which ports are in use.")
    ]


def test_process_with_the_name_of_a_component_blocks_without_proof_that_it_is_one():
    (problem,) = judged(taken(6443, "nginx", 7, "nginx.service"))
    assert problem["severity"] == "block"
    assert problem["fix"].endswith("systemctl disable --now nginx.service")


def test_tunnel_on_a_host_that_is_not_a_node_is_a_warning():
    (problem,) = judged(taken(4789, protocol="udp"), joined=False)
    assert problem["severity"] == "warn"
    assert problem["message"].startswith("A tunnel interface uses port 4789/udp")

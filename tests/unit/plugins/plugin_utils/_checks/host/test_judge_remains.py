# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host import remains as collector
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    block,
    on_control_node,
    on_host,
    warn,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import remains
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Host,
    Skipped,
    Unknown,
)

OF_KUBESPRAY = [
    "/etc/kubernetes/kubelet.conf",
    "/etc/kubernetes/kubelet.env",
    "/etc/kubernetes/ssl/ca.crt",
]


def judged(paths=(), units=(), node_name=None, engine="containerd", root=True):
    host = Host("n1", frozenset(), settings={"container_manager": engine} if engine else {})
    found = {
        "paths": list(paths),
        "units": None if units is None else list(units),
        "node_name": node_name,
        "root": root,
    }
    return list(remains.judge(found, host))


def test_fresh_host_passes():
    assert judged() == []
    # A running containerd is no problem, because Kubespray replaces the distribution's containerd with its own.
    assert judged(units=["containerd.service"]) == []


def test_leftover_check_is_unknown_if_nothing_was_found_without_root_privileges():
    assert judged(root=False) == [
        Unknown(
            "remains_of_cluster",
            "No leftovers were found, but some directories are readable only by root.",
        )
    ]
    assert [problem["id"] for problem in judged(["/var/lib/k0s"], root=False)] == [
        "remains_of_cluster"
    ]


def test_leftover_etcd_data_is_looked_up_in_the_configured_etcd_data_directory():
    directories = {"etcd": "/srv/etcd"}
    host = Host("n1", frozenset(), settings={"directories": directories})

    assert remains.wants(host) == {"etcd_data_dir": "/srv/etcd"}
    assert remains.wants(Host("n1", frozenset())) == {"etcd_data_dir": None}


@pytest.mark.parametrize(
    ("unit", "name", "remove"),
    [
        ("k3s.service", "k3s", "k3s-uninstall.sh || k3s-agent-uninstall.sh"),
        ("k3s-agent.service", "k3s", "k3s-uninstall.sh || k3s-agent-uninstall.sh"),
        ("rke2-server.service", "RKE2", "rke2-uninstall.sh"),
        ("rke2-agent.service", "RKE2", "rke2-uninstall.sh"),
        ("snap.microk8s.daemon-kubelite.service", "MicroK8s", "snap remove --purge microk8s"),
        ("k0scontroller.service", "k0s", "k0s stop && k0s reset"),
        ("k0sworker.service", "k0s", "k0s stop && k0s reset"),
    ],
)
def test_another_running_kubernetes_distribution_blocks(unit, name, remove):
    # These files get no separate finding, because the distribution's uninstaller removes them.
    paths = ["/var/lib/kubelet/pki", "/etc/cni/net.d/10-flannel.conflist"]

    assert judged(paths, [unit]) == [
        block(
            "remains_of_cluster",
            f"{name} runs on this host ({unit}); two Kubernetes installations on one host conflict over ports and "
            "networking.",
            f"Uninstall {name}, which deletes its workloads, or use another host.",
            [on_host(remove)],
        )
    ]


def test_leftovers_of_another_distribution_warn():
    assert judged(
        ["/var/lib/rancher/rke2", "/etc/rancher/rke2", "/etc/cni/net.d/10-canal.conflist"]
    ) == [
        warn(
            "remains_of_cluster",
            "RKE2 is not running, but an earlier installation left /var/lib/rancher/rke2, /etc/rancher/rke2.",
            Fix("If RKE2 is no longer needed, uninstall it.", [on_host("rke2-uninstall.sh")]),
        )
    ]


def test_leftovers_of_an_earlier_cluster_warn():
    assert judged(["/etc/kubernetes/ssl/ca.crt", "/var/lib/etcd/member"]) == [
        warn(
            "remains_of_cluster",
            "Neither kubelet nor etcd runs here, but a previous cluster left /etc/kubernetes/ssl/ca.crt, "
            "/var/lib/etcd/member: its certificates and data would conflict with a new cluster.",
            Fix(
                "If that cluster is no longer needed, delete its files.",
                [
                    on_host(
                        "rm -rf --one-file-system /etc/kubernetes /etc/cni/net.d /var/lib/kubelet /var/lib/etcd/member"
                    ),
                    on_control_node(
                        "ansible-playbook k8n.cluster.reset -b",
                        purpose="To remove the old cluster from all hosts in the inventory instead",
                    ),
                ],
            ),
        )
    ]


def test_leftovers_of_k0s_and_of_a_kubeadm_cluster_are_reported_separately():
    found = judged(["/var/lib/k0s", "/etc/kubernetes/pki/ca.crt"])

    assert [problem["message"].split()[0] for problem in found] == ["k0s", "Neither"]


@pytest.mark.parametrize("name", ["n1", None])
def test_running_kubespray_cluster_is_not_a_leftover(name):
    assert judged(
        OF_KUBESPRAY, ["containerd.service", "etcd.service", "kubelet.service"], name
    ) == [
        Skipped(
            "remains_of_cluster",
            "A cluster deployed by Kubespray is already running on this host (kubelet.service, etcd.service).",
        )
    ]


def test_running_etcd_member_without_kubelet_is_not_a_leftover():
    assert judged(["/etc/kubernetes/ssl/ca.crt", "/var/lib/etcd/member"], ["etcd.service"]) == [
        Skipped(
            "remains_of_cluster",
            "A cluster deployed by Kubespray is already running on this host (etcd.service).",
        )
    ]


def test_kubelet_whose_node_name_differs_from_the_inventory_name_warns():
    assert judged(OF_KUBESPRAY, ["kubelet.service"], "old-7") == [
        warn(
            "remains_of_cluster",
            "kubelet runs on this host as the node old-7, not as n1: it is a node of another cluster, or it was "
            "renamed in the inventory.",
            "Give the host its old name in the inventory, or first remove the node old-7.",
        )
    ]
    (problem,) = judged(OF_KUBESPRAY, ["kubelet.service"], "x. Then run: evil")
    assert problem["fix"].endswith("or first remove the node NAME.")


def test_node_of_a_kubeadm_cluster_that_kubespray_did_not_deploy_blocks():
    paths = ["/etc/kubernetes/kubelet.conf", "/etc/kubernetes/pki/ca.crt", "/var/lib/kubelet/pki"]

    assert judged(paths, ["kubelet.service"]) == [
        block(
            "remains_of_cluster",
            "kubelet runs on this host as a node of a cluster that Kubespray did not deploy.",
            Fix(
                "Drain the node and delete it from that cluster.",
                [on_host('PATH="$PATH":/usr/local/bin kubeadm reset', purpose="Then")],
            ),
        )
    ]


def test_checks_are_unknown_without_systemd():
    assert judged(OF_KUBESPRAY, None) == [
        Unknown(id_, "Cannot list the running services without systemd.")
        for id_ in ("remains_of_cluster", "container_engine_replaced")
    ]


def test_container_runtime_that_kubespray_would_replace_warns():
    assert judged(units=["containerd.service", "docker.service"]) == [
        warn(
            "container_engine_replaced",
            "docker runs on this host, but container_manager is containerd: Kubespray uninstalls docker and deletes "
            "its containers, images and volumes. If it has any, the run stops before Kubespray.",
            "Move that data elsewhere and stop docker, or set container_manager: docker.",
        )
    ]
    assert judged(units=["containerd.service"], engine="crio")[0]["message"].startswith(
        "containerd runs"
    )
    assert judged(units=["containerd.service", "docker.service"], engine="docker") == []
    assert judged(units=["docker.service"], engine=None) == [
        Skipped(
            "container_engine_replaced",
            "Cannot determine which container runtime Kubespray will install.",
        )
    ]


def test_running_etcd_counts_as_kubesprays_only_with_its_environment_file(tmp_path):
    def first_finding():
        found = {**collector.collect({}, tmp_path), "units": ["etcd.service"], "root": True}
        return next(iter(remains.judge(found, Host("n1", frozenset()))))

    (tmp_path / "var/lib/etcd/member/wal").mkdir(parents=True)
    assert first_finding()["message"].startswith(
        "This host runs etcd.service, which Kubespray did not install"
    )
    (tmp_path / "etc").mkdir()
    (tmp_path / "etc/etcd.env").touch()
    assert isinstance(first_finding(), Skipped)

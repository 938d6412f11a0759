# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""verify shows the evidence of faults, and apply restores deleted objects."""

import json

from _cluster import APPLY, PLAN, VERIFY, well
from _kubernetes import assert_ready, items, kubectl, settles

REPAIR = ("-e", "k8n_repair=true")
APPROVAL = "kubeadm:node-autoapprove-certificate-rotation"
KUBELET, CONTAINERD = "/etc/kubernetes/kubelet-config.yaml", "/etc/containerd/config.toml"


def last_screen(ran):
    """Return the last 24 lines as one, since they are wrapped."""
    return " ".join(" ".join(ran.output.splitlines()[-24:]).split())


def messages(cluster, check):
    report = json.loads((cluster.directory / "reports/verify.json").read_text())
    return " ".join(each["message"] for each in report["findings"] if each["check"] == check)


def evidence_of_hosts(cluster):
    _first, second, third = [*cluster.hosts][:3]
    cluster.said(
        second,
        f"sudo cp -p {KUBELET} /root/kubelet && sudo sed -i '$a containerLogMaxFiles: 1' {KUBELET}",
    )
    cluster.said(second, "sudo systemctl restart kubelet")
    cluster.said(
        third, f"sudo cp -p {CONTAINERD} /root/containerd && sudo sed -i '$a [broken' {CONTAINERD}"
    )
    try:
        ran = cluster.run(*VERIFY)
        assert "containerLogMaxFiles must be greater than 1" in last_screen(ran), ran.output
        assert "To find the cause" not in last_screen(ran), ran.output
        assert "toml: expected character ]" in messages(cluster, "configuration_not_loaded"), (
            ran.output
        )
        assert "Restart them" not in ran.output
    finally:
        cluster.said(
            second, f"sudo cp -p /root/kubelet {KUBELET} && sudo systemctl restart kubelet"
        )
        cluster.said(third, f"sudo cp -p /root/containerd {CONTAINERD}")
    # A restarted kubelet reports its pods as not ready until it has probed them again.
    well(cluster.run(*VERIFY, "-e", "k8n_verify_wait_seconds=120"))
    assert_ready(cluster)


def deleted_objects(cluster):
    kubectl(cluster, f"delete clusterrolebinding {APPROVAL}")
    assert APPROVAL in well(cluster.run(*PLAN))

    kubectl(cluster, "delete clusterrolebinding system:coredns")
    kubectl(cluster, "-n kube-system delete pods -l k8s-app=kube-dns --grace-period=1")
    assert settles(
        lambda: "Failed to watch" in kubectl(cluster, "-n kube-system logs -l k8s-app=kube-dns")
    )
    kubectl(cluster, "-n kube-system delete daemonset kube-proxy")
    ran = cluster.run(*VERIFY)
    assert ran.code == 2
    for name in ("ClusterRoleBinding system:coredns", "DaemonSet kube-proxy", APPROVAL):
        assert name in last_screen(ran), ran.output
    assert "Failed to watch" in messages(cluster, "system_pod_not_running"), ran.output

    well(cluster.run(*PLAN, *REPAIR))
    well(cluster.run(*APPLY, *REPAIR))
    assert len(items(cluster, f"clusterrolebinding {APPROVAL} system:coredns")) == 2
    assert len(items(cluster, "pods -n kube-system -l k8s-app=kube-proxy")) == len(cluster.hosts)
    assert_ready(cluster)

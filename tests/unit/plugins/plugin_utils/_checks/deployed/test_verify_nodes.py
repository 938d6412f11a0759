# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the node and pod checks. The input has the form that module_utils/_cluster/kubernetes.py returns."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    block,
    on_control_node,
    on_control_plane,
    on_host,
    problem_of,
    warn,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import (
    control_plane,
    nodes,
    pods,
    view,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import (
    CLUSTER,
    Cluster,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Host, Unknown
from healthy_cluster import TAINT, lose, node

RUN_AGAIN = Fix(
    "Deploy again, and check the output of Kubespray's role kubernetes/kubeadm for this host.",
    [on_control_node("ansible-playbook k8n.cluster.deploy -b -e k8n_unprotected=true")],
)


def kubernetes(cluster: Cluster) -> Any:
    return cluster.found["n1"]["kubernetes"]


def judged(cluster: Cluster) -> list[tuple[str, Any]]:
    # Work on a copy: a Cluster caches its parsed probe results, and would not see the edits that a test has made.
    cluster = replace(cluster)
    return [*nodes.judge(cluster), *pods.judge(cluster)]


def test_healthy_cluster_passes(cluster):
    assert judged(cluster) == []
    assert list(control_plane.judge(cluster)) == []


def test_control_plane_host_without_kubernetes_blocks(cluster):
    kubernetes(cluster).update(
        missing=["/usr/local/bin/kubectl", "/etc/kubernetes/admin.conf"],
        version=None,
        nodes=None,
        pods=None,
        daemonsets=None,
    )

    assert list(control_plane.judge(cluster)) == [
        (
            "n1",
            block(
                "control_plane_missing",
                "This host is in the group kube_control_plane, but Kubernetes is not installed on it: there is no "
                "/usr/local/bin/kubectl and no /etc/kubernetes/admin.conf.",
                Fix(
                    "Deploy again, and check the output of Kubespray's play 'Install the control plane' for this host.",
                    [
                        on_control_node(
                            "ansible-playbook k8n.cluster.deploy -b -e k8n_unprotected=true"
                        )
                    ],
                ),
            ),
        ),
        (
            "n1",
            Unknown("api_server_silent", "Kubernetes is not installed on this control plane host."),
        ),
        (CLUSTER, Unknown("api_servers_differ", "no API server reported its version.")),
    ]
    found = judged(cluster)
    # Every node and pod check is unknown.
    for judge in (nodes, pods):
        for host in ("n1", "n2", "n3"):
            assert {check.id for check in judge.HOST_CHECKS} <= {
                each.id for place, each in found if place == host
            }
    assert {each.id for place, each in found if place == CLUSTER} == {
        check.id for check in (*nodes.CLUSTER_CHECKS, *pods.CLUSTER_CHECKS)
    }
    assert {each.reason for _place, each in found} == {
        "no API server responded.",
        "could not list the pods in kube-system.",
        "could not list the nodes, or the DaemonSets and pods in kube-system.",
    }


def test_unresponsive_api_server_blocks(cluster):
    refused = "The connection to the server 127.0.0.1:6443 was refused"
    errors = dict.fromkeys(("version", "nodes", "pods"), refused)
    kubernetes(cluster).update(
        version=None, nodes=None, pods=None, errors=errors, last_words="Error: unknown flag: --x"
    )

    assert next(control_plane.judge(cluster)) == (
        "n1",
        block(
            "api_server_silent",
            f"The API server on this host does not respond to local requests with admin.conf: {refused}. Last log "
            "message: Error: unknown flag: --x",
            Fix(
                "Correct the error in the API server log or the kubelet log. The kubelet restarts the API server "
                "within five minutes of a change to /etc/kubernetes/manifests/kube-apiserver.yaml.",
                [
                    on_host(
                        "crictl logs --tail 50 $(crictl ps -a -q --name kube-apiserver | head -1)",
                        purpose="To find the cause",
                    ),
                    on_host("journalctl -u kubelet -n 50 --no-pager", purpose="To find the cause"),
                ],
            ),
        ),
    )
    assert judged(cluster)[0][1].reason == f"could not list the nodes (n1: {refused})."


def test_checks_are_unknown_for_an_unreachable_control_plane_host(cluster):
    lose(cluster, "n1")

    assert [each for place, each in control_plane.judge(cluster) if place == "n1"] == [
        Unknown("control_plane_missing", "the host could not be queried."),
        Unknown("api_server_silent", "the host could not be queried."),
    ]


def test_second_api_server_is_used_if_the_first_does_not_respond(cluster):
    host = cluster.hosts["n2"]
    cluster.hosts["n2"] = type(host)("n2", host.groups | {"kube_control_plane"}, host.variables)
    cluster.found["n2"]["kubernetes"] = {
        **kubernetes(cluster),
        "nodes": [node("n1", True), {**node("n2", True), "taints": []}, node("n3")],
    }
    kubernetes(cluster).update(version=None, nodes=None, pods=None, errors={"nodes": "refused"})

    assert judged(cluster) == []


def test_api_servers_two_minor_versions_apart_block(cluster):
    host = cluster.hosts["n2"]
    cluster.hosts["n2"] = type(host)("n2", host.groups | {"kube_control_plane"}, host.variables)
    cluster.found["n2"]["kubernetes"] = {**kubernetes(cluster), "version": "v1.33.1"}

    assert list(control_plane.judge(cluster)) == [
        (
            CLUSTER,
            block(
                "api_servers_differ",
                "The API servers are more than one minor version apart: n1 1.35, n2 1.33.",
                "Finish the upgrade with Kubespray's playbook upgrade_cluster, so that all control plane nodes run "
                "the same version.",
            ),
        )
    ]


def test_host_that_is_not_registered_as_a_node_blocks(cluster):
    kubernetes(cluster)["nodes"].pop()

    assert judged(cluster) == [
        (
            "n3",
            block(
                "node_missing",
                "This host is in the inventory, but is not registered as a node. Registered nodes (2): n1, n2.",
                Fix(
                    "Restart the kubelet: it registers its node only at startup. Then verify again, because the node "
                    "gets a new pod CIDR.",
                    [on_host("systemctl restart kubelet")],
                ),
            ),
        ),
        *[
            ("n3", Unknown(check.id, "the host is not a node."))
            for check in nodes.HOST_CHECKS
            if check.id != "node_missing"
        ],
    ]
    # If the host has never joined (it has no kubelet credentials), the fix is to run the deployment again.
    cluster.found["n3"]["kubelet"]["login"] = None
    assert judged(cluster)[0][1]["fix"] == RUN_AGAIN


def test_node_named_unlike_its_host_is_matched_by_address_or_kube_override_hostname(cluster):
    kubernetes(cluster)["nodes"][2]["name"] = "worker-3"
    assert judged(cluster) == []

    kubernetes(cluster)["nodes"][2]["addresses"] = ["192.0.2.3"]
    assert [found["id"] for _place, found in judged(cluster) if isinstance(found, dict)] == [
        "node_missing",
        "node_foreign",
    ]

    cluster.hosts["n3"].variables["kube_override_hostname"] = "Worker-3"
    assert judged(cluster) == []


def test_node_outside_the_inventory_warns(cluster):
    kubernetes(cluster)["nodes"].append(
        {**node("n3"), "name": "n9", "addresses": ["10.0.0.9"], "ready": "Unknown"}
    )

    assert judged(cluster) == [
        (
            CLUSTER,
            warn(
                "node_foreign",
                "The cluster has nodes that are not in the inventory: n9.",
                Fix(
                    "If a colleague has changed the cluster, this clone is out of date: run git pull. Otherwise add "
                    "the nodes to the inventory.",
                    [on_control_plane("kubectl delete node n9", purpose="If they no longer exist")],
                ),
            ),
        )
    ]


def test_not_ready_node_blocks(cluster):
    kubernetes(cluster)["nodes"][1].update(
        ready="Unknown", why="Kubelet stopped posting node status."
    )

    assert judged(cluster) == [
        (
            "n2",
            block(
                "node_not_ready",
                "The node is not Ready (its state is Unknown): Kubelet stopped posting node status.",
                Fix(
                    "Correct the error in the kubelet log.",
                    [
                        on_host(
                            "journalctl -u kubelet -n 50 --no-pager", purpose="To find the cause"
                        )
                    ],
                ),
            ),
        )
    ]


def test_node_role_that_differs_from_the_inventory_blocks(cluster):
    kubernetes(cluster)["nodes"] = [node("n1"), node("n2", True), node("n3")]

    assert judged(cluster) == [
        (
            "n1",
            block(
                "node_role_wrong",
                "This host is in the group kube_control_plane, but its node lacks the control-plane role.",
                RUN_AGAIN,
            ),
        ),
        (
            "n2",
            block(
                "node_role_wrong",
                "This node has the control-plane role, but the host is not in the group kube_control_plane.",
                "Add the host to the group kube_control_plane, or remove the node as described in Kubespray's "
                "docs/operations/nodes.md.",
            ),
        ),
    ]


def test_control_plane_taint_on_a_worker_or_missing_from_a_dedicated_control_plane_warns(cluster):
    kubernetes(cluster)["nodes"][0]["taints"] = []
    kubernetes(cluster)["nodes"][1]["taints"] = [TAINT]

    assert judged(cluster) == [
        (
            "n1",
            warn(
                "node_role_wrong",
                f"This host should run only the control plane, but it lacks the taint {TAINT}, so other pods can be "
                "scheduled on it.",
                "Add the taint, or add the host to the group kube_node.",
                [on_host(f"kubectl taint nodes n1 {TAINT}", "n1", purpose="To add the taint")],
            ),
        ),
        (
            "n2",
            warn(
                "node_role_wrong",
                f"This host should run workloads (group kube_node), but its taint {TAINT} prevents them from being "
                "scheduled.",
                "Remove the taint, or remove the host from the group kube_node.",
                [on_host(f"kubectl taint nodes n2 {TAINT}-", "n1", purpose="To remove the taint")],
            ),
        ),
    ]


def test_kubelet_version_skew_warns_if_supported_and_blocks_if_unsupported(cluster):
    expected = {
        "v1.36.0": ["block"], "v1.35.4": [], "v1.35.3": ["warn"], "v1.34.9": ["warn"], "v1.32.0": ["warn"],
        "v1.31.9": ["block"],
    }  # fmt: skip
    for version, severities in expected.items():
        kubernetes(cluster)["nodes"][1]["version"] = version
        found = judged(cluster)
        assert [each["severity"] for _place, each in found] == severities, version
        assert all((place, each["id"]) == ("n2", "version_skew") for place, each in found)

    assert judged(cluster) == [
        (
            "n2",
            block(
                "version_skew",
                "The kubelet version is v1.31.9, the oldest API server is 1.35 and the newest is 1.35: a kubelet "
                "must not be newer than any API server, and may be at most 3 minor releases older.",
                "Run Kubespray's playbook upgrade_cluster, control plane first.",
            ),
        )
    ]
    kubernetes(cluster)["nodes"][1]["version"] = "v1.34.3"
    assert judged(cluster)[0][1] == warn(
        "version_skew",
        "The kubelet version is v1.34.3, but the oldest API server is 1.35: this skew is supported, but the upgrade "
        "is incomplete.",
        "Finish the upgrade with Kubespray's playbook upgrade_cluster.",
    )
    kubernetes(cluster)["nodes"][1]["version"] = "v1.35.3"
    assert judged(cluster)[0][1] == warn(
        "version_skew",
        "The kubelet version is v1.35.3, but the control plane runs v1.35.4: an upgrade skipped this host, or its "
        "kubelet was replaced manually.",
        "Finish the upgrade with Kubespray's playbook upgrade_cluster.",
    )
    kubernetes(cluster)["nodes"][1]["version"] = "unknown"
    assert judged(cluster) == [
        (
            "n2",
            Unknown("version_skew", "the kubelet version or the API server version is unknown."),
        )
    ]


def test_cordoned_node_warns(cluster):
    kubernetes(cluster)["nodes"][1].update(
        cordoned=True,
        cordoned_since="2026-11-30T09:00:00Z",
        taints=["node.kubernetes.io/unschedulable:NoSchedule"],
    )

    assert judged(cluster) == [
        (
            "n2",
            warn(
                "node_cordoned",
                "The node is cordoned since 2026-11-30T09:00:00Z: no new pods are scheduled on it. It was cordoned "
                "manually or by an interrupted upgrade. Kubespray uncordons only the nodes it cordoned in the same "
                "run.",
                Fix("Uncordon the node.", [on_host("kubectl uncordon n2", "n1")]),
            ),
        )
    ]
    kubernetes(cluster)["nodes"][1]["cordoned_since"] = None
    assert judged(cluster)[0][1]["message"].startswith("The node is cordoned: no new")


def test_node_taint_that_is_not_listed_in_node_taints_warns(cluster):
    kubernetes(cluster)["nodes"][2]["taints"] = [
        "example.org/mine:NoExecute", "wanted:NoSchedule", "soft:PreferNoSchedule", "nvidia.com/gpu:NoSchedule",
        "node.kubernetes.io/disk-pressure:NoSchedule",
    ]  # fmt: skip
    cluster.hosts["n3"].variables["node_taints"] = ["wanted=yes:NoSchedule"]

    assert judged(cluster) == [
        (
            "n3",
            warn(
                "node_tainted",
                "Taints that are not in the inventory keep pods off this node: example.org/mine:NoExecute.",
                Fix(
                    "If the taints are intended, add them to node_taints.",
                    [
                        on_host(
                            "kubectl taint nodes n3 example.org/mine:NoExecute-",
                            "n1",
                            purpose="Otherwise",
                        )
                    ],
                ),
            ),
        )
    ]
    cluster.hosts["n3"].variables["node_taints"] = "{{ undefined }}"
    assert "wanted:NoSchedule" in judged(cluster)[0][1]["message"]


def test_control_plane_taint_is_accepted_if_listed_in_node_taints(cluster):
    """Kubespray applies the taints in node_taints even to a host in kube_node, so the taint is intended there."""
    taint = "node-role.kubernetes.io/control-plane"
    kubernetes(cluster)["nodes"][2]["taints"] = [f"{taint}:NoSchedule"]
    assert [finding["id"] for _host, finding in judged(cluster)] == ["node_role_wrong"]
    cluster.hosts["n3"].variables["node_taints"] = [f"{taint}=:NoSchedule"]
    assert judged(cluster) == []


def test_disk_pressure_blocks(cluster):
    kubernetes(cluster)["nodes"][2]["pressure"] = [
        {"type": "DiskPressure", "why": "kubelet has disk pressure"}, {"type": "Unheard", "why": ""},
    ]  # fmt: skip

    assert judged(cluster) == [
        (
            "n3",
            block(
                "node_pressure",
                "The node reports DiskPressure: kubelet has disk pressure",
                Fix(
                    "Free disk space in /var/lib/kubelet, /var/log and the container runtime's directory, or lower "
                    "kubelet_eviction_hard. The condition clears within minutes.",
                    [
                        on_host("df -h", purpose="To find the cause"),
                        on_host("crictl rmi --prune", purpose="To remove unused images"),
                    ],
                ),
            ),
        )
    ]


def test_node_name_with_shell_metacharacters_is_replaced_by_a_placeholder_in_fix_commands(cluster):
    kubernetes(cluster)["nodes"][1].update(
        name="n2'; rm -rf /; '", addresses=["10.0.0.2"], cordoned=True
    )

    assert judged(cluster)[0][1]["fix"] == (
        "Uncordon the node.\nRun on n1 as root:\n  kubectl uncordon NAME"
    )
    kubernetes(cluster)["nodes"][1].update(cordoned=False, taints=[TAINT])
    assert judged(cluster)[0][1]["fix"].endswith(f"\n  kubectl taint nodes NAME {TAINT}-")


def test_suggested_kubectl_commands_use_the_local_api_server_if_the_first_one_is_down(cluster):
    """Plain kubectl could fail, because root's kubeconfig points to the first control plane host, which is down."""
    lost = Host("n0", frozenset({"kube_control_plane"}))
    both = replace(cluster, hosts={"n0": lost, **cluster.hosts})

    assert view.on_admin(cluster, "kubectl get pods") == on_host("kubectl get pods", "n1")
    for port in (6443, 8443):
        own = f"kubectl -s https://localhost:{port}"
        assert view.on_admin(both, "kubectl get pods; kubectl get nodes") == (
            on_host(f"{own} get pods; {own} get nodes", "n1")
        )
        cluster.hosts["n1"].variables["kube_apiserver_port"] = 8443


def pod(name, node, state, why="", image=""):
    return {"name": name, "node": node, "state": state, "why": why, "image": image}


def test_unhealthy_system_pods_are_reported_by_cause(cluster):
    kubernetes(cluster)["pods"] = {
        "count": 20,
        "not_well": [
            pod("metrics-server-7", "n2", "CrashLoopBackOff"),
            pod("coredns-8", "n3", "CrashLoopBackOff", "it last exited with status 1 (Error)"),
            pod(
                "dns-autoscaler-1", "n3", "ImagePullBackOff", "no such host", "r:5000/autoscaler:1"
            ),
            pod("coredns-9", "", "Pending", "0/3 nodes are available."),
        ],
        "more": 2,
        "dns": {"count": 2, "ready": 1},
    }

    found = judged(cluster)

    assert [(place, each["id"], each["severity"]) for place, each in found] == [
        ("n2", "system_pod_not_running", "warn"),
        ("n3", "system_pod_not_running", "block"),
        ("n3", "system_image_not_pulled", "warn"),
        (CLUSTER, "system_pod_not_placed", "block"),
    ]
    assert found[1][1] == block(
        "system_pod_not_running",
        "Pods in kube-system are unhealthy: coredns-8 (CrashLoopBackOff). coredns-8: it last exited with status 1 "
        "(Error). The cluster has 2 more unhealthy system pods.",
        Fix(
            "Correct the error in the pod's events or log.",
            [
                on_host(
                    "kubectl -n kube-system describe pod coredns-8",
                    "n1",
                    purpose="To find the cause",
                ),
                on_host(
                    "kubectl -n kube-system logs coredns-8 --previous",
                    "n1",
                    purpose="To find the cause",
                ),
            ],
        ),
    )
    assert found[2][1] == warn(
        "system_image_not_pulled",
        "Images of kube-system pods cannot be pulled: r:5000/autoscaler:1 for dns-autoscaler-1 (ImagePullBackOff). "
        "no such host. The cluster has 2 more unhealthy system pods.",
        Fix(
            "Push the image to that registry, or correct the image name in the workload. The kubelet retries within "
            "five minutes.",
            [on_host("crictl pull r:5000/autoscaler:1", purpose="To find the cause")],
        ),
    )


@pytest.mark.parametrize(
    ("other", "waits", "described"),
    [("metrics-server-7", True, "kube-scheduler-n3"), ("coredns-8", False, "coredns-8")],
)
def test_fix_suggests_waiting_for_a_starting_pod_unless_an_essential_pod_is_crashing(
    cluster, other, waits, described
):
    starting = {**pod("kube-scheduler-n3", "n3", "Running, not ready"), "starting": True}
    kubernetes(cluster)["pods"]["not_well"] = [starting, pod(other, "n3", "CrashLoopBackOff")]

    ((_place, found),) = judged(cluster)

    assert found["severity"] == "block"
    assert "kube-scheduler-n3 (Running, not ready, just started)" in found["message"]
    assert ("-e k8n_verify_wait_seconds=120\n" in found["fix"]) is waits
    assert f"describe pod {described}\n" in found["fix"]


def test_suggested_kubectl_logs_command_omits_previous_for_a_running_but_unready_pod(cluster):
    kubernetes(cluster)["pods"] = {
        "count": 20,
        "not_well": [pod("coredns-8", "n3", "Running, not ready")],
        "more": 0,
        "dns": {"count": 2, "ready": 1},
    }

    assert judged(cluster)[0][1]["fix"] == (
        "Correct the error in the pod's events or log.\n"
        "To find the cause, run on n1 as root:\n"
        "  kubectl -n kube-system describe pod coredns-8\n"
        "  kubectl -n kube-system logs coredns-8"
    )


@pytest.mark.parametrize(
    ("missing", "severity", "said", "fix"),
    [
        (
            {"excluded": True},
            "block",
            "its template excludes this node by name",
            Fix(
                "Roll back the last change to the DaemonSet.",
                [on_host("kubectl -n kube-system rollout undo daemonset kube-proxy", "n1")],
            ),
        ),
        (
            {"excluded": False},
            "warn",
            "the controller has not created the pod",
            Fix(
                "Correct the error in the events of the DaemonSet.",
                [
                    on_host(
                        "kubectl -n kube-system describe daemonset kube-proxy",
                        "n1",
                        purpose="To find the cause",
                    )
                ],
            ),
        ),
    ],
)
def test_daemonset_pod_missing_on_a_node_is_reported(cluster, missing, severity, said, fix):
    kubernetes(cluster)["daemonsets"] = [
        {"name": "kube-proxy", "critical": severity == "block", "missing": [{"node": "n2", **missing}], "more": 0}
    ]  # fmt: skip

    ((place, found),) = judged(cluster)

    assert (place, found) == (
        "n2",
        problem_of(
            "daemonset_incomplete",
            severity,
            f"The DaemonSet kube-proxy in kube-system is missing its pod on this node: {said}.",
            fix,
        ),
    )
    # If many nodes lack the pod, the rest are only counted.
    kubernetes(cluster)["daemonsets"][0]["more"] = 480
    assert judged(cluster)[0][1]["message"].endswith(
        f"{said}. The pod is also missing on 480 more nodes."
    )


@pytest.mark.parametrize(
    ("name", "severity"),
    [
        ("ovn-central-5f-a", "block"), ("ovs-ovn-a", "block"), ("kube-ovn-cni-a", "block"),
        ("kube-ovn-controller-5f-a", "block"), ("kube-multus-ds-amd64-a", "block"),
        # These two pods only monitor the network, so their failure is just a warning.
        ("kube-ovn-pinger-a", "warn"), ("kube-ovn-monitor-5f-a", "warn"),
    ],
)  # fmt: skip
def test_crashing_cni_pod_blocks_but_a_crashing_network_monitoring_pod_only_warns(
    cluster, name, severity
):
    kubernetes(cluster)["pods"]["not_well"] = [
        {"name": name, "node": "n2", "state": "CrashLoopBackOff", "why": "", "image": ""}
    ]
    assert [found["severity"] for _host, found in judged(cluster)] == [severity]

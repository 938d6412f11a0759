# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the per-node checks: kubelet, container runtime, credentials, pod CIDR, clock and registries."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, block, on_host, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import (
    clock,
    kubelet,
    registries,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Skipped, Unknown
from healthy_cluster import ADDRESSES, NOW, lose


def judged(judge, cluster) -> list[tuple[str, Any]]:
    return list(judge.judge(cluster))


@pytest.mark.parametrize("judge", [kubelet, clock, registries])
def test_kubelet_clock_and_registry_checks_pass_if_healthy_and_are_unknown_if_unreachable(
    cluster, judge
):
    assert judged(judge, cluster) == []
    lose(cluster, "n3")
    assert judged(judge, cluster) == [
        ("n3", Unknown(check.id, "the host could not be queried.")) for check in judge.HOST_CHECKS
    ]


@pytest.mark.parametrize(
    ("changes", "message", "fix"),
    [
        (
            {"service": "inactive"},
            "kubelet.service is inactive: it was stopped, so the pods on this node are not managed.",
            Fix("Start the kubelet.", [on_host("systemctl start kubelet")]),
        ),
        (
            {"service": "masked"},
            "kubelet.service is masked: it cannot start, so the pods on this node are not managed.",
            Fix(
                "Unmask and start the kubelet.",
                [on_host("systemctl unmask kubelet && systemctl start kubelet")],
            ),
        ),
        (
            {"service": "activating", "said": "E1130 no such flag"},
            "kubelet.service keeps exiting (state: activating). Its last error: E1130 no such flag",
            Fix(
                "Correct the error in the kubelet log, then restart the kubelet. Its configuration is in "
                "/etc/kubernetes/kubelet-config.yaml and /etc/kubernetes/kubelet.env.",
                [
                    on_host("journalctl -u kubelet -n 50 --no-pager", purpose="To find the cause"),
                    on_host("systemctl restart kubelet", purpose="Then"),
                ],
            ),
        ),
        (
            {"health": "no answer within 3 s"},
            "kubelet.service is active, but its health check fails (/healthz): no answer within 3 s.",
            Fix(
                "Restart the kubelet. If it stays unhealthy, check its log.",
                [
                    on_host("systemctl restart kubelet"),
                    on_host("journalctl -u kubelet -n 50 --no-pager", purpose="To find the cause"),
                ],
            ),
        ),
    ],
)
def test_stopped_or_unhealthy_kubelet_blocks(cluster, changes, message, fix):
    cluster.found["n2"]["kubelet"].update(changes)

    assert judged(kubelet, cluster) == [("n2", block("kubelet_not_running", message, fix))]


def test_checks_are_unknown_if_no_kubelet_is_installed(cluster):
    cluster.found["n2"]["kubelet"].update(service=None, login=None, engine=[])

    why = "there is no kubelet.conf on this host."
    assert judged(kubelet, cluster) == [
        ("n2", Unknown("container_engine_not_running", "no container runtime service was found on this host.")),
        ("n2", Unknown("kubelet_not_running", "no kubelet.service is installed on this host.")),
        ("n2", Unknown("kubelet_without_api_server", why)),
        ("n2", Unknown("kubelet_refused", why)),
    ]  # fmt: skip


def test_stopped_container_runtime_blocks(cluster):
    cluster.found["n2"]["kubelet"]["engine"] = [
        {"unit": "docker.service", "state": "active"},
        {"unit": "cri-dockerd.service", "state": "failed"},
    ]

    assert judged(kubelet, cluster) == [
        (
            "n2",
            block(
                "container_engine_not_running",
                "This host cannot start or stop containers: cri-dockerd.service is failed.",
                Fix(
                    "Start the container runtime. If it stops again, check its log.",
                    [
                        on_host("systemctl start cri-dockerd.service"),
                        on_host(
                            "journalctl -u cri-dockerd.service -n 50 --no-pager",
                            purpose="To find the cause",
                        ),
                    ],
                ),
            ),
        )
    ]


def test_rejected_kubelet_credentials_block(cluster):
    cluster.found["n2"]["kubelet"]["login"].update(status=401, known=False)

    assert judged(kubelet, cluster) == [
        (
            "n2",
            block(
                "kubelet_refused",
                "The API server at https://localhost:6443 rejected the credentials in this host's kubelet.conf (HTTP "
                "401): the token or certificate is invalid, expired or revoked.",
                Fix(
                    "Generate a new kubelet.conf and copy it to this host. Keep it secret: it contains a private key.",
                    [
                        on_host(
                            "kubeadm kubeconfig user --org system:nodes --client-name system:node:n2 | sed "
                            '"s,server: .*,server: https://localhost:6443,"',
                            "n1",
                        ),
                        on_host(
                            "(umask 077; cat > /etc/kubernetes/kubelet.conf)",
                            purpose="To save that output (paste it, then press Ctrl-D)",
                        ),
                        on_host("systemctl restart kubelet", purpose="Then"),
                    ],
                ),
            ),
        )
    ]


def test_kubelet_that_cannot_reach_the_api_server_blocks(cluster):
    cluster.found["n2"]["kubelet"]["login"].update(
        status=None, known=False, error="Connection refused"
    )

    (place, found), unknown = judged(kubelet, cluster)

    assert (place, found["id"], found["severity"]) == ("n2", "kubelet_without_api_server", "block")
    assert found["message"] == (
        "The kubelet cannot reach the API server at https://localhost:6443: Connection refused."
    )
    assert unknown == ("n2", Unknown("kubelet_refused", "the kubelet cannot reach any API server."))


def test_reregistered_node_with_pods_outside_its_pod_cidr_blocks(cluster):
    cluster.found["n1"]["kubernetes"]["nodes"][1]["pod_ranges"] = ["10.233.67.0/24", "fd00::/64"]

    assert judged(kubelet, cluster) == [
        (
            "n2",
            block(
                "pod_range_differs",
                "Pods on this host use addresses (cni0 has 10.233.62.1/24) outside the node's pod CIDR, "
                "10.233.67.0/24, fd00::/64: the node was registered again. Pods here cannot be reached, and new ones "
                "do not start.",
                Fix(
                    "Remove the old network state and all pods on this host. The pods are recreated with addresses "
                    "from the node's pod CIDR.",
                    [on_host("ip link delete cni0"), on_host("crictl rmp -fa")],
                ),
            ),
        )
    ]
    # A stale pod range must also be found in flannel's subnet.env, its only location until the first pod creates the
    # bridge.
    cluster.found["n2"]["kubelet"]["ranges"] = [
        {"name": "/run/flannel/subnet.env", "address": "10.233.62.1/24"}
    ]
    ((_place, found),) = judged(kubelet, cluster)
    # The fix must remove subnet.env before it restarts the pods, so that new pods wait until flannel has rewritten the
    # file.
    assert found["fix"].endswith("as root:\n  rm -f /run/flannel/subnet.env\n  crictl rmp -fa")


@pytest.mark.parametrize(
    ("ranges", "bridges"),
    [
        # With a CNI plugin that has its own IPAM, the node has no pod CIDR or the host has no CNI bridge, so there is
        # nothing to compare.
        ([], ["10.233.62.1/24"]),
        (["10.233.67.0/24"], []),
        (["fd00::/64"], ["10.233.62.1/24"]),
        (["10.233.62.0/24"], ["what", "10.233.62.1/24"]),
        (["what"], ["10.233.62.1/24"]),
    ],
)
def test_pod_cidr_mismatch_is_not_reported_if_the_cidr_or_bridge_is_missing_or_incomparable(
    cluster, ranges, bridges
):
    cluster.found["n1"]["kubernetes"]["nodes"][1]["pod_ranges"] = ranges
    cluster.found["n2"]["kubelet"]["ranges"] = [
        {"name": "cni0", "address": address} for address in bridges
    ]

    assert judged(kubelet, cluster) == []


def with_flannel(cluster, *in_flannel):
    """Put flannel's subnet.env on n2, and the flannel annotation on the nodes in `in_flannel`."""
    for node in cluster.found["n1"]["kubernetes"]["nodes"]:
        node["in_flannel"] = node["name"] in in_flannel
    cluster.found["n2"]["kubelet"]["ranges"] = [
        {"name": "/run/flannel/subnet.env", "address": "10.233.62.1/24"}
    ]
    return cluster


def test_reregistered_node_without_flannel_annotations_blocks(cluster):
    # n3 lacks the annotations too, but is not reported here: flannel has not started on it yet, which another check
    # reports.
    assert judged(kubelet, with_flannel(cluster, "n1")) == [
        (
            "n2",
            block(
                "node_not_in_flannel",
                "Flannel has started on this host, but its node lacks the flannel annotations: the node was "
                "registered again. The other nodes have no route to the pods here.",
                Fix(
                    "Restart flannel, so that it annotates the node again.",
                    [on_host("crictl pods -q --label app=flannel | xargs -r crictl rmp -f")],
                ),
            ),
        )
    ]


@pytest.mark.parametrize("in_flannel", [["n1", "n2"], []], ids=["in it", "another plugin"])
def test_flannel_subnet_env_passes_if_the_node_is_annotated_or_no_node_uses_flannel(
    cluster, in_flannel
):
    assert judged(kubelet, with_flannel(cluster, *in_flannel)) == []


def off(cluster, **seconds):
    for host, by in seconds.items():
        cluster.found[host]["clock"] += by
    return [(place, found["message"].split(":")[0]) for place, found in judged(clock, cluster)]


def test_clock_ten_minutes_off_blocks(cluster):
    assert off(cluster, n2=600) == [
        ("n2", "The clock is about 10 minutes ahead of the other hosts and the control node")
    ]
    assert judged(clock, cluster)[0][1]["severity"] == "block"


def test_no_host_is_reported_if_only_the_control_node_clock_is_wrong(cluster):
    assert off(cluster, n1=-600, n2=-600, n3=-600) == []


def test_single_host_is_compared_with_the_control_node_clock(cluster):
    for host in ("n2", "n3"):
        del cluster.hosts[host]
    assert off(cluster, n1=-600) == [
        ("n1", "The clock is about 10 minutes behind the other hosts and the control node")
    ]


def test_time_spent_probing_the_hosts_is_not_mistaken_for_a_clock_offset(cluster):
    slow = type(cluster)(
        cluster.hosts, cluster.found, cluster.unseen, NOW - 700, NOW, cluster.thresholds
    )
    assert off(slow, n2=-600) == []


def test_unreachable_registry_warns(cluster):
    for host in ADDRESSES:
        cluster.found[host]["registries"] = [
            {"registry": "r:5000", "servers": [{"url": "http://r:5000/v2/", "error": "Connection refused"}]},
            {"registry": "example.org", "servers": [{"url": "https://mirror/v2/", "error": "HTTP 503"},
                                                    {"url": "https://example.org/v2/", "error": None}]},
        ]  # fmt: skip
    cluster.found["n3"]["registries"] = None

    problem = warn(
        "image_registry_silent",
        "This host uses images from r:5000, which it cannot reach: http://r:5000/v2/ (Connection refused). Running "
        "containers are not affected, but pods that need to pull an image cannot start.",
        "Start the registry, or allow traffic to it from this host. Alternatively, add a reachable mirror to "
        "containerd_registries_mirrors and apply that change.",
    )
    skipped = Skipped(
        "image_registry_silent",
        "no image on this host comes from a registry configured in containerd's certs.d.",
    )
    assert judged(registries, cluster) == [("n1", problem), ("n2", problem), ("n3", skipped)]

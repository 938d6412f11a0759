# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for pod and service networks: overlap with each other, and size for the number of nodes."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import sizes
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Unknown

SETTINGS: dict[str, Any] = {
    "plugin": "flannel",
    "pods": ["10.233.64.0/18"],
    "services": ["10.233.0.0/18"],
    "node_prefixes": [24],
}


def cluster(nodes: int = 3, **other: Any) -> list[Any]:
    return list(sizes.judge({**SETTINGS, **other}, nodes))


def test_pod_and_service_networks_pass_if_they_are_disjoint_and_large_enough() -> None:
    assert cluster(64) == []


def test_overlapping_pod_and_service_networks_block() -> None:
    assert cluster(services=["10.233.0.0/16"]) == [
        {
            "id": "pod_service_overlap",
            "severity": "block",
            "message": "The pod network 10.233.64.0/18 and the service network 10.233.0.0/16 overlap; Kubespray "
            "requires separate networks.",
            "fix": "Set kube_pods_subnet or kube_service_addresses to another network.",
        }
    ]


@pytest.mark.parametrize(
    ("nodes", "prefix", "room", "least"),
    [(65, 24, 64, 17), (3, 17, 0, 15), (5, 20, 4, 17), (1, 16, 0, 16)],
)
def test_pod_network_too_small_for_the_nodes_blocks(
    nodes: int, prefix: int, room: int, least: int
) -> None:
    assert cluster(nodes, node_prefixes=[prefix]) == [
        {
            "id": "pod_network_small",
            "severity": "block",
            "message": f"The pod network 10.233.64.0/18 (kube_pods_subnet) has room for {room} nodes with a "
            f"/{prefix} each, but the cluster has {nodes}: Kubespray requires one subnet per node.",
            "fix": f"Set kube_pods_subnet to a network of /{least} or larger before the first deployment.",
        }
    ]


def test_too_small_pod_network_warns_instead_of_blocking_if_the_plugin_is_calico() -> None:
    [problem] = cluster(300, plugin="calico", node_prefixes=[26])
    assert problem["severity"] == "warn"
    assert problem["message"].endswith(
        "has 300: the remaining nodes must borrow addresses from other nodes' blocks."
    )


def test_service_network_with_fewer_than_ten_addresses_blocks() -> None:
    assert cluster(services=["10.1.0.0/29", "fd86::/125"]) == [
        {
            "id": "service_network_small",
            "severity": "block",
            "message": f"The service network {network} has 8 addresses; kubeadm requires 10 or more.",
            "fix": f"Set {variable} to a network of /{least} or larger.",
        }
        for network, variable, least in (
            ("10.1.0.0/29", "kube_service_addresses", 28),
            ("fd86::/125", "kube_service_addresses_ipv6", 124),
        )
    ]
    assert cluster(services=["10.1.0.0/28"]) == []


def test_checks_are_unknown_without_network_settings() -> None:
    reason = "Cannot determine the pod and service networks."
    unknown = [Unknown(check.id, reason) for check in sizes.CHECKS]
    assert list(sizes.judge(None, 3)) == unknown
    assert cluster(node_prefixes=[None]) == [
        Unknown("pod_network_small", "Cannot determine the size of each node's pod CIDR.")
    ]

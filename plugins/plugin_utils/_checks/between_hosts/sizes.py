# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the pod and service networks do not overlap and are large enough."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, warn

from ..isolation import isolated
from ..model import BETWEEN, Check, Finding, Stage, Unknown
from .wanted import Wanted, overlaps, read

CHECKS = (
    Check(
        "pod_service_overlap",
        "the pod and service networks do not overlap",
        "block",
        Stage.CLUSTER_NETWORKS,
        BETWEEN,
        kubespray=(
            "check_that_kube_pods_subnet_does_not_collide_with_kube_service_addresses",
            "check_that_kube_pods_subnet_ipv6_does_not_collide_with_kube_service_addresses_ipv6",
        ),
    ),
    Check(
        "pod_network_small",
        "the pod network has room for every node",
        "block",
        Stage.CLUSTER_NETWORKS,
        BETWEEN,
        kubespray=(
            "check_that_ipv4_ip_range_is_enough_for_the_nodes",
            "check_that_ipv6_ip_range_is_enough_for_the_nodes",
        ),
    ),
    Check(
        "service_network_small",
        "the service network has enough addresses",
        "block",
        Stage.CLUSTER_NETWORKS,
        BETWEEN,
    ),
)

# The fewest addresses that kubeadm accepts in the service subnet (MinimumAddressesInServiceSubnet), because the DNS
# Service takes the tenth address.
_LEAST_SERVICES = 10


def judge(settings: Mapping[str, Any] | None, nodes: int) -> Iterator[Finding]:
    """Yield findings if the pod and service networks overlap or are too small for `nodes` nodes.

    `settings` is the "network" value in the result of kubespray_settings.
    """
    wanted = read(settings)
    pods = [each for each in wanted if each.check == "pod_network_overlap"]
    services = [each for each in wanted if each.check == "service_network_overlap"]
    if not pods or not services:
        for check in CHECKS:
            yield Unknown(check.id, "Cannot determine the pod and service networks.")
        return
    yield from isolated("pod_service_overlap", _overlapping, pods, services)
    yield from isolated("pod_network_small", _small_pods, pods, settings or {}, nodes)
    yield from isolated("service_network_small", _small_services, services)


def _overlapping(pods: list[Wanted], services: list[Wanted]) -> Iterator[Finding]:
    for pod in pods:
        for service in services:
            if overlaps(pod.network, service.network):
                yield block(
                    "pod_service_overlap",
                    f"The pod network {pod.network} and the service network {service.network} overlap; Kubespray "
                    "requires separate networks.",
                    f"Set {pod.variable} or {service.variable} to another network.",
                )


def _small_services(services: list[Wanted]) -> Iterator[Finding]:
    for service in services:
        if service.network.num_addresses < _LEAST_SERVICES:
            least = service.network.max_prefixlen - (_LEAST_SERVICES - 1).bit_length()
            yield block(
                "service_network_small",
                f"The service network {service.network} has {service.network.num_addresses} addresses; kubeadm "
                f"requires {_LEAST_SERVICES} or more.",
                f"Set {service.variable} to a network of /{least} or larger.",
            )


def _small_pods(pods: list[Wanted], settings: Mapping[str, Any], nodes: int) -> Iterator[Finding]:
    prefixes = settings.get("node_prefixes")
    if not isinstance(prefixes, list) or len(prefixes) != len(pods) or None in prefixes:
        yield Unknown("pod_network_small", "Cannot determine the size of each node's pod CIDR.")
        return
    blocks = settings.get("plugin") == "calico"
    for pod, prefix in zip(pods, prefixes):
        bits = prefix - pod.network.prefixlen
        room = 2**bits if bits >= 0 else 0
        if nodes <= room:
            continue
        least = max(prefix - (nodes - 1).bit_length(), 0)
        said = (
            f"The pod network {pod.network} ({pod.variable}) has room for {room} node{'' if room == 1 else 's'} with "
            f"a /{prefix} each, but the cluster has {nodes}"
        )
        fix = f"Set {pod.variable} to a network of /{least} or larger before the first deployment."
        if blocks:
            yield warn(
                "pod_network_small",
                f"{said}: the remaining nodes must borrow addresses from other nodes' blocks.",
                fix,
            )
        else:
            yield block(
                "pod_network_small", f"{said}: Kubespray requires one subnet per node.", fix
            )

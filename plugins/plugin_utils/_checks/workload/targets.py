# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Choose the traffic tests (probes) that each node runs.

Their number per node does not grow with the cluster, except on API server hosts, which probe every kubelet.
"""

from __future__ import annotations

import ipaddress
import random
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._workload import kinds
from ansible_collections.k8n.cluster.plugins.module_utils._workload.objects import PORT

from ..._text.outside import address as ip_address
from ..between_hosts.plan import hub_pairs, worker_pairs

FULL_MESH, NEIGHBOURS = 10, 3
_HTTPS, _DNS = 443, 53

Probe = dict[str, Any]


def peers(hosts: Sequence[str], seed: str) -> dict[str, list[str]]:
    """Map each host to the hosts that it probes: all others in a small cluster, else its neighbours in a ring.

    The ring is shuffled, so that it crosses zones and differs between runs.
    """
    ring = random.Random(seed).sample(hosts, len(hosts))
    found: dict[str, list[str]] = {host: [] for host in hosts}
    for source, target in (
        hub_pairs(hosts) if len(hosts) <= FULL_MESH else worker_pairs(ring, (), NEIGHBOURS)
    ):
        found[source].append(target)
    return found


def of_pod(host: str, plan: Mapping[str, Any], workload: Mapping[str, Any]) -> Iterator[Probe]:
    """Yield the probes for a host whose test pod is running."""
    pods, others = workload["pods"], workload["peers"][host]
    for peer in others:
        yield from _probes(
            (kinds.POD, kinds.LOSS, kinds.MTU, kinds.STREAM), peer, pods[peer]["ips"], PORT
        )
        yield from _node_port(kinds.NODE_PORT, peer, plan, workload)
    # Test host-to-pod traffic where Kubernetes needs it: from each host to its local pod (kubelet probes), and from API
    # server hosts to pods on other nodes too (webhooks and aggregated APIs).
    for target in (host, *(others if host in plan["api_hosts"] else ())):
        yield from _probes((kinds.HOST_TO_POD,), target, pods[target]["ips"], PORT)
    service = kinds.SERVICE if others else kinds.HAIRPIN
    yield from _probes((service, kinds.HOST_TO_SERVICE), host, workload["service_ips"], PORT)
    yield from _probes((kinds.API,), host, workload["api_ips"], _HTTPS)
    yield from _node_port(kinds.OWN_NODE_PORT, host, plan, workload)
    if plan["hosts"][host]["dns"]:
        yield from _probes((kinds.DNS_UDP, kinds.DNS_TCP), host, workload["service_ips"], _DNS)


def of_api_server(workload: Mapping[str, Any]) -> Iterator[Probe]:
    """Yield one probe per node that tests the path from the API server to that node's kubelet.

    The probe requests the test pod's log, or the kubelet's health if the node has no test pod.
    """
    for host, pod in workload["pods"].items():
        if pod["node"]:
            yield {
                "kind": kinds.KUBELET,
                "target": host,
                "address": pod["node"],
                "port": 0,
                "pod": pod["name"],
            }


def _probes(
    wanted: Iterable[str], target: str, addresses: Sequence[str], port: int
) -> Iterator[Probe]:
    for kind in wanted:
        for address in filter(None, map(ip_address, addresses)):
            yield {"kind": kind, "target": target, "address": address, "port": port}


def _node_port(
    kind: str, target: str, plan: Mapping[str, Any], workload: Mapping[str, Any]
) -> Iterator[Probe]:
    """Yield the probes of the test Service's NodePort on the node `target`.

    Only workers are probed, because Kubernetes requires NodePorts only there, and only at addresses within kube-proxy's
    nodePortAddresses.
    """
    host = plan["hosts"][target]
    if not workload["node_port"] or not host["worker"]:
        return
    networks = []
    for word in re.findall(r"[0-9A-Fa-f:.]+/\d+", host["node_port_addresses"]):
        with suppress(ValueError):
            networks.append(ipaddress.ip_network(word, strict=False))
    served = [
        address
        for address in filter(None, map(ip_address, workload["pods"][target]["node_ips"]))
        if not networks or any(ipaddress.ip_address(address) in each for each in networks)
    ]
    for service in workload["service_ips"]:
        same_family = [address for address in served if (":" in address) == (":" in service)]
        yield from _probes((kind,), target, same_family[:1], workload["node_port"])

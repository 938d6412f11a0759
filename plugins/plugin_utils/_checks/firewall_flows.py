# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The connections that a host's firewall must allow, derived from Kubespray's settings."""

from __future__ import annotations

import contextlib
import ipaddress
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._firewall.model import parse_ports
from ansible_collections.k8n.cluster.plugins.module_utils._host.packet import (
    FORWARD,
    INPUT,
    IPIP,
    ip_version,
)

from .host.ports import needed
from .model import Host

# The network plugins that send pod traffic through netfilter. In a dual-stack cluster, they connect the nodes over both
# IPv4 and IPv6.
KERNEL_PLUGINS = ("calico", "flannel", "kube-router")
NODE_DNS = "pods to nodelocaldns"
NODE_PORTS, DEFAULT_NODE_PORTS = "kube_apiserver_node_port_range", "30000-32767"
# An arbitrary port that represents workload traffic.
_WORKLOAD_PORT = 8080


class Flow(NamedTuple):
    """A connection that the firewall must allow.

    `source` and `destination` are a pod or Service subnet, or empty for a host. `last_port` is set only for the
    NodePort range, which starts at `port`; that first port is tested for the whole range.
    """

    name: str
    version: int
    protocol: str
    port: int
    hook: str = INPUT
    source: str = ""
    destination: str = ""
    dnat: bool = False
    last_port: int = 0

    @property
    def between_hosts(self) -> bool:
        return not (self.source or self.destination or self.last_port)


def network_of(host: Host) -> Mapping[str, Any]:
    """Return the network settings, which are empty if Kubespray is not installed."""
    return host.settings.get("network") or {}


def subnets(host: Host, kind: str) -> dict[int, str]:
    """Return the valid subnets by IP version. `kind` is "pods" or "services"."""
    found = {}
    for each in network_of(host).get(kind) or ():
        with contextlib.suppress(ValueError):
            found[ip_version(each)] = str(ipaddress.ip_network(each, strict=False))
    return found


def runs_pods(host: Host) -> bool:
    """Return whether the host is a Kubernetes node; a dedicated etcd host is not."""
    return "k8s_cluster" in host.groups


def flows(host: Host) -> list[Flow]:
    """Return every connection that this host's firewall must allow."""
    primary = 6 if network_of(host).get("ipv4") is False else 4
    found = list(_between_hosts(host, primary))
    if runs_pods(host):
        found += _node_ports(host)
        for version, pods in subnets(host, "pods").items():
            found += _of_pods(host, version, pods)
            if version == primary:
                found += _to_components(host, version, pods)
    return found


def _between_hosts(host: Host, primary: int) -> Iterator[Flow]:
    network = network_of(host)
    for (protocol, number), port in sorted(needed(host).items()):
        if port["from"]:
            why = " and ".join(port["why"])
            flow = Flow(f"{number}/{protocol} ({why})", primary, protocol, number)
            yield flow
            # In a dual-stack cluster, only the network plugin's ports must also be open for IPv6. The API server, etcd
            # and the kubelet are reached over IPv4.
            if primary == 4 and network.get("ipv6") and why.endswith(KERNEL_PLUGINS):
                yield flow._replace(version=6)
    tunnel = network.get("plugin"), network.get("encapsulation")
    if runs_pods(host) and primary == 4 and tunnel == ("calico", "ipip"):
        yield Flow("IP protocol 4 (IP-in-IP of calico)", 4, IPIP, 0)


def _uses_ipvs(host: Host) -> bool:
    network = network_of(host)
    return network.get("proxy_mode") == "ipvs" and network.get("kube_proxy") is not False


def _node_ports(host: Host) -> Iterator[Flow]:
    """Yield the NodePort range of a worker in IPVS mode.

    IPVS receives a packet only after the input chain has accepted it. In the other modes, kube-proxy rewrites the
    destination first, so the packet is forwarded like other traffic to pods.
    """
    if not (host.is_node and _uses_ipvs(host)):
        return
    given = host.variables.get(NODE_PORTS, DEFAULT_NODE_PORTS)
    # An invalid range is a finding of setting_invalid.
    for protocol, first, last in parse_ports([f"{given}/tcp", f"{given}/udp"], NODE_PORTS, []):
        for version in subnets(host, "services"):
            name = f"{first}-{last}/{protocol} (NodePorts)"
            yield Flow(name, version, protocol, first, last_port=last)


def _of_pods(host: Host, version: int, pods: str) -> Iterator[Flow]:
    network = network_of(host)
    yield Flow("pods to pods", version, "tcp", _WORKLOAD_PORT, FORWARD, pods, pods)
    # Traffic from other nodes to pods needs its own flow only without a tunnel, or with kube-router. Through a tunnel,
    # a node sends from an address in the pod subnet, which "pods to pods" covers.
    if not network.get("encapsulation") or network.get("plugin") == "kube-router":
        yield Flow("other nodes to pods", version, "tcp", _WORKLOAD_PORT, FORWARD, "", pods)
    services = subnets(host, "services").get(version, "")
    for protocol, port in (("tcp", 443), ("udp", 53)):
        if _uses_ipvs(host):
            # With IPVS every Service address is local, so the packet passes the input chain before IPVS handles it.
            yield Flow("pods to Services", version, protocol, port, INPUT, pods, services)
        else:
            yield Flow("pods to Services", version, protocol, port, FORWARD, pods, pods, dnat=True)


def _to_components(host: Host, version: int, pods: str) -> Iterator[Flow]:
    ports = host.settings.get("ports") or ()
    if any("node-cache" in port["process"] for port in ports):
        yield Flow(NODE_DNS, version, "udp", 53, INPUT, pods)
    for port in ports:
        if port["from"] and "kube-apiserver" in port["process"] and not _uses_ipvs(host):
            hook = INPUT if host.is_control_plane else FORWARD
            yield Flow(
                "pods to the Kubernetes API", version, "tcp", port["port"], hook, pods, dnat=True
            )

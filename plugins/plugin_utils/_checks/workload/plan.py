# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Decide which hosts take part in the workload test, and which one creates the workload."""

from __future__ import annotations

import math
import secrets
from collections.abc import Collection
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._workload import objects, states

from ..._text.outside import is_word
from ..deployed.model import Cluster

# How long a failure must persist before it is reported.
_PATIENCE_SECONDS = 20.0


# The longest time after an API outage until kube-proxy and CoreDNS see new Services again. client-go backs off for up
# to 60 s before it watches again, and once more before it lists.
_RECONNECT_SECONDS = 130


def stopped(state: str, reason: str) -> dict[str, Any]:
    """Return a plan that runs no test, with the state and reason to report."""
    return {
        "state": state,
        "reason": reason,
        "api_host": None,
        "reference": None,
        "excluded": {},
        "timeout": 0,
    }


def make(cluster: Cluster, left_out: Collection[str], wait: float, owner: str) -> dict[str, Any]:
    """Return the test plan as plain data. `left_out` are the hosts outside --limit.

    If all control plane hosts are left out, the first one still takes part as the "reference" host: it creates the
    workload and gives even a single worker a peer.
    """
    selected = [host for host in cluster.kubelets if host not in left_out]
    excluded = {host: why for host in selected if (why := _unfit(cluster, host))}
    hosts = [host for host in selected if host not in excluded]
    api_hosts = [
        host
        for host in cluster.control_plane
        if (cluster.part(host, "control_plane") or {}).get("readyz") == "ok"
    ]
    reference = None
    if not hosts:
        return {**stopped(states.SKIPPED, "no node can run a test pod"), "excluded": excluded}
    if cluster.control_plane and all(host in left_out for host in cluster.control_plane):
        reference = cluster.control_plane[0]
        hosts, api_hosts = [*hosts, reference], [reference]
    if not api_hosts:
        return stopped(states.REJECTED, "no API server is ready")
    patience = max(wait, _PATIENCE_SECONDS, _until_reconnected(cluster, api_hosts))
    timeout = math.ceil(patience) + 180 + len(hosts)
    return {
        "state": states.RUNNING,
        "reason": "",
        "namespace": f"{objects.PREFIX}{secrets.token_hex(5)}",
        "owner": owner,
        "api_host": api_hosts[0],
        "api_hosts": api_hosts,
        "reference": reference,
        "hosts": {host: _participant(cluster, host) for host in hosts},
        "excluded": excluded,
        "patience": patience,
        # Two limits in seconds: "timeout" for one Ansible task, and "lifetime" for the whole test. The lifetime is long
        # enough even if every node fails and Ansible has only its default of five forks.
        "timeout": timeout,
        "lifetime": 4 * timeout + math.ceil(len(hosts) * patience / 2),
    }


def _until_reconnected(cluster: Cluster, api_hosts: Collection[str]) -> int:
    """Return how many more seconds kube-proxy and CoreDNS may need to reconnect after an API server restart.

    They need only one API server, so the one that has been up longest decides. The result can be negative.
    """
    ages = [
        (cluster.part(host, "control_plane") or {}).get("api_server_seconds") for host in api_hosts
    ]
    return min(0 if age is None else _RECONNECT_SECONDS - max(age, 0) for age in ages)


def _unfit(cluster: Cluster, host: str) -> str | None:
    """Return why the host cannot run a test pod, or None if it can."""
    kubelet = cluster.part(host, "kubelet")
    if kubelet is None:
        return "the state of the host could not be read"
    if any(each["state"] != "active" for each in kubelet["engine"]):
        return "the container runtime is not running"
    if kubelet["service"] != "active" or kubelet["health"]:
        return "the kubelet is not running or not healthy"
    if not (kubelet["login"] or {}).get("known"):
        return "the kubelet is not connected to an API server"
    return None


def _participant(cluster: Cluster, host: str) -> dict[str, Any]:
    known = cluster.hosts[host]
    image = cluster.part(host, "pause_image")
    node = str(known.variables.get("kube_override_hostname") or host).lower()
    return {
        "names": [node, *sorted(cluster.addresses(host))],
        "image": image if image and is_word(image) else None,
        "worker": known.is_node,
        # With dns_mode manual or none, Kubespray installs no cluster DNS.
        "dns": known.variables.get("dns_mode") not in ("manual", "none"),
        "node_port_addresses": str(
            known.variables.get("kube_proxy_nodeport_addresses")
            or known.variables.get("kube_proxy_nodeport_addresses_cidr")
            or ""
        ),
    }

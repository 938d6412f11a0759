# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Turn two warnings of other checks into blocking findings, if the state of the control plane hosts warrants it.

They concern the Calico pool and the API load balancer. The original checks see only the inventory or a single host,
which is not enough to be certain.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block

from ..model import Finding
from ..probed import found
from . import wanted

POOL, ENDPOINT = "network_misconfigured", "api_endpoint_unreachable"
_TAKEN = block(
    ENDPOINT,
    "kube_vip_address is in use: a machine responds there, although no control plane host is installed.",
    "Set kube_vip_address to an unused address.",
)


def calico_pools(
    probed: Mapping[str, Any], control_plane: Sequence[str], network: Mapping[str, Any] | None
) -> Iterator[Finding]:
    """Block on a Calico pool outside the pod subnet, but only before the first installation.

    Kubespray rejects such a pool only when it creates it, so an installed cluster is not affected.
    """
    if {found(probed, host, "kubeadm", "ran") for host in control_plane} != {False}:
        return
    subnets = {each.network.version: each for each in wanted.read(network) if each.what == "pod"}
    for pool in map(wanted.parse, found(network, "calico_pools") or ()):
        if pool is None:
            continue
        pods = subnets.get(pool.version)
        if pods and pool != pods.network and not wanted.holds(pods.network, pool):
            yield block(
                POOL,
                f"The cluster is not installed yet, and Kubespray refuses to create the Calico pool {pool} outside "
                f"{pods.variable} ({pods.network}).",
                f"Set calico_pool_cidr{'_ipv6' if pool.version == 6 else ''}: {pods.network}.",
            )


def load_balancer(
    probed: Mapping[str, Any], control_plane: Sequence[str]
) -> Iterator[tuple[str, Finding]]:
    """Block on an unreachable API load balancer, unless keepalived explains it, and on a taken virtual IP.

    A keepalived that tracks the API server does not assign its virtual IP until an API server runs.
    """
    if not control_plane:
        return
    endpoints = {host: found(each, "api_endpoint") or {} for host, each in probed.items()}
    if {found(probed, host, "kubeadm", "ran") for host in control_plane} == {False}:
        for host, each in endpoints.items():
            if each.get("virtual") and each.get("state") in ("open", "http", "refused"):
                yield host, _TAKEN
    fix = "Start the load balancer, or correct its address, the routes and the firewall."
    if any(each.get("state") == "open" for each in endpoints.values()):
        reason = "although other hosts connect to it"
    elif any(each.get("keepalived") for each in endpoints.values()):
        # The virtual IP may be down only because no API server runs. Do not block, even for an installed cluster, where
        # this run may be what restores the API servers.
        return
    elif all(endpoints.get(host) for host in control_plane):
        reason = "and no keepalived in the cluster manages its address"
        fix += " If the load balancer's address only becomes active after an API server starts, waive this check."
    else:
        return
    problem = block(
        ENDPOINT,
        f"This host cannot reach the API load balancer (loadbalancer_apiserver), {reason}. kubeadm and the kubelet "
        "need this endpoint.",
        fix,
    )
    for host, each in endpoints.items():
        if each.get("state") == "absent" and not each.get("virtual"):
            yield host, problem

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the API responds at kube-vip's address, and that one host holds that address."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, warn

from ..._live.addresses import virtual_ip
from ..commands import container_log, playbook
from ..model import Finding, Skipped, Stage, Unknown
from .model import CLUSTER, Cluster, deployed, listed

HOST_CHECKS = ()
CLUSTER_CHECKS = (
    deployed(
        "api_address_down", "the API responds at kube-vip's address", "block", Stage.CONTROL_PLANE
    ),
)
CHECKS = CLUSTER_CHECKS
VARIABLES = (
    "kube_vip_enabled", "kube_vip_controlplane_enabled", "kube_vip_address", "kube_vip_arp_enabled",
    "loadbalancer_apiserver", "apiserver_loadbalancer_domain_name",
)  # fmt: skip
_ID = CHECKS[0].id


def variables(cluster: Cluster) -> Mapping[str, Any]:
    return cluster.hosts[cluster.control_plane[0]].variables if cluster.control_plane else {}


def answers(cluster: Cluster) -> dict[str, Mapping[str, Any]]:
    """Return what each control plane host found at the shared address."""
    parts = {host: cluster.part(host, "api_address") for host in cluster.control_plane}
    return {host: part for host, part in parts.items() if part}


def holders(cluster: Cluster) -> list[str]:
    return [host for host, each in answers(cluster).items() if each["holds"]]


def responds(cluster: Cluster) -> bool:
    return any(not each["error"] for each in answers(cluster).values())


def evaluate(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    return ((CLUSTER, each) for each in _findings(cluster))


def _findings(cluster: Cluster) -> Iterator[Finding]:
    address, found, held = virtual_ip(variables(cluster)), answers(cluster), holders(cluster)
    errors = {host: each["error"] for host, each in found.items() if each["error"]}
    if not address:
        yield Skipped(_ID, "kube-vip does not serve the API.")
    elif not (found and cluster.api_versions):
        yield Unknown(_ID, "no API server responds.")
    elif errors and not any(each["has_kube_vip"] for each in found.values()):
        message = f"kube-vip is not installed yet, so the API does not respond at {address}."
        yield warn(_ID, message, "Apply the setting.", [playbook("plan")])
    elif errors:
        yield block(
            _ID,
            f"The API does not respond at {address}, which {listed(held) or 'no probed host'} holds, from "
            f"{listed(errors)}: {max(errors.values())}",
            "Correct the error in kube-vip's log. Check that no other machine has the address, and that the network "
            "lets a host announce an additional address.",
            [container_log("kube-vip", (held or [*errors])[0])],
        )
    elif held[1:] and variables(cluster).get("kube_vip_arp_enabled"):
        yield warn(
            _ID,
            f"Several hosts hold {address}: {listed(held)}. Connections may break when they take turns.",
            "If that lasts, check kube-vip's log on each of them.",
            [container_log("kube-vip", host) for host in held],
        )

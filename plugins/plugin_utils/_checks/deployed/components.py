# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the control plane components exist and are healthy, and that aggregated APIs are available."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, on_host, warn

from ..._text.mask import Mask
from ..._text.outside import word
from ..commands import container_log, journal
from ..isolation import isolated
from ..model import Finding, Stage, Unknown
from . import view
from .drift import KUBEADM_PHASES
from .model import CLUSTER, Cluster, deployed

HOST_CHECKS = (
    deployed("api_server_not_ready", "the API server is ready (/readyz)", "block", Stage.CONTROL_PLANE),
    deployed(
        "control_plane_component_missing", "the host has a scheduler and a controller manager",
        "block", Stage.CONTROL_PLANE
    ),
    deployed(
        "control_plane_component_unhealthy", "the scheduler and controller manager are healthy", "block",
        Stage.CONTROL_PLANE,
    ),
)  # fmt: skip
CLUSTER_CHECKS = (deployed("api_service_unavailable", "every APIService is available", "warn"),)
CHECKS = (*HOST_CHECKS, *CLUSTER_CHECKS)
_READY, _MISSING, _HEALTHY, _API_SERVICE = (check.id for check in CHECKS)


def evaluate(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Yield (host or CLUSTER, finding) for unhealthy control plane components and unavailable APIServices."""
    for host in cluster.control_plane:
        part = cluster.part(host, "control_plane")
        if part is None:
            yield from (
                (host, Unknown(check.id, cluster.why_unseen(host))) for check in HOST_CHECKS
            )
            continue
        yield from ((host, each) for each in isolated(_READY, _readiness, part))
        yield from (
            (host, each)
            for each in isolated((_MISSING, _HEALTHY), _components, cluster, host, part)
        )
    yield from ((CLUSTER, each) for each in isolated(_API_SERVICE, _api_services, cluster))


def _readiness(part: Mapping[str, Any]) -> Iterator[Finding]:
    if part["readyz"] != "ok":
        yield block(
            _READY,
            f"The API server on this host is not ready (/readyz): {part['readyz']}.",
            "Correct the error in the API server log. If the etcd check failed, check the connection from this host "
            "to TCP port 2379 of the etcd members.",
            [container_log("kube-apiserver")],
        )


def _components(cluster: Cluster, host: str, part: Mapping[str, Any]) -> Iterator[Finding]:
    if (cluster.part(host, "kubelet") or {}).get("service") is None:
        why = "no kubelet.service was found on this host to run static pods."
        yield from (Unknown(check, why) for check in (_MISSING, _HEALTHY))
        return
    directory = word(str(cluster.hosts[host].variables.get("kube_config_dir") or "/etc/kubernetes"))
    for each in part["components"]:
        name = word(each["name"])
        if not each["manifest"]:
            phase = f"kubeadm init phase {KUBEADM_PHASES.get(name + '.yaml', 'NAME')}"
            yield block(
                _MISSING,
                f"{name} is missing on this control plane host: {directory}/manifests/{name}.yaml does not exist.",
                "Recreate the manifest with kubeadm.",
                [on_host(f"{phase} --config {directory}/kubeadm-config.yaml")],
            )
            yield Unknown(_HEALTHY, f"{name} is missing.")
        elif each["error"]:
            log = f" Last error in its log: {Mask()(each['log'])}" if each["log"] else ""
            yield block(
                _HEALTHY,
                f"{name} on this host is not healthy: {each['error']}.{log}",
                "Correct the error in the container log. If there is no such container, check "
                f"{directory}/manifests/{name}.yaml and the kubelet log.",
                [container_log(name), journal("kubelet")],
            )


def _api_services(cluster: Cluster) -> Iterator[Finding]:
    parts = (cluster.part(host, "control_plane") or {} for host in cluster.control_plane)
    unavailable = next(
        (part["api_services"] for part in parts if part.get("api_services") is not None), None
    )
    if unavailable is None:
        yield Unknown(_API_SERVICE, "could not list the APIServices.")
    for each in unavailable or ():
        delete = f"kubectl delete apiservice {word(each['name'])}"
        yield warn(
            _API_SERVICE,
            f"The APIService {each['name']} is not available: {each['why']}. Its API does not work, and deleted "
            "namespaces stay in Terminating.",
            "Restore the workload behind the APIService, unless it was removed on purpose.",
            [view.on_admin(cluster, delete, "Otherwise")],
        )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that each control plane host in the inventory has Kubernetes installed and a responding API server."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block

from ..._text.mask import Mask
from ..commands import container_log, journal, redeploy
from ..isolation import isolated
from ..model import Finding, Stage, Unknown
from .model import CLUSTER, Cluster, deployed, listed

HOST_CHECKS = (
    deployed(
        "control_plane_missing",
        "Kubernetes is installed on the control plane host",
        "block",
        Stage.CONTROL_PLANE,
    ),
    deployed("api_server_silent", "the API server responds", "block", Stage.CONTROL_PLANE),
)
CLUSTER_CHECKS = (
    deployed(
        "api_servers_differ",
        "the API servers are at most one minor release apart",
        "block",
        Stage.CONTROL_PLANE,
    ),
)
CHECKS = (*HOST_CHECKS, *CLUSTER_CHECKS)
_VERSION = re.compile(r"v?(\d+)\.(\d+)\.")


def judge(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Yield (host or CLUSTER, finding) for API servers that are missing, unresponsive or too far apart in version."""
    for host in cluster.control_plane:
        for finding in isolated(HOST_CHECKS, _host, cluster, host):
            yield host, finding
    minors = versions(cluster)
    if not minors:
        yield CLUSTER, Unknown("api_servers_differ", "no API server reported its version.")
    elif max(minors.values())[1] - min(minors.values())[1] > 1:
        each = ", ".join(f"{host} {major}.{minor}" for host, (major, minor) in minors.items())
        yield (
            CLUSTER,
            block(
                "api_servers_differ",
                f"The API servers are more than one minor version apart: {each}.",
                "Finish the upgrade with Kubespray's playbook upgrade_cluster, so that all control plane nodes run "
                "the same version.",
            ),
        )


def _host(cluster: Cluster, host: str) -> Iterator[Finding]:
    part = cluster.part(host, "kubernetes")
    if part is None:
        why = cluster.why_unseen(host)
        yield from (Unknown(check.id, why) for check in HOST_CHECKS)
    elif part["missing"]:
        yield block(
            "control_plane_missing",
            "This host is in the group kube_control_plane, but Kubernetes is not installed on it: there is no "
            f"{' and no '.join(part['missing'])}.",
            "Deploy again, and check the output of Kubespray's play 'Install the control plane' for this host.",
            [redeploy()],
        )
        yield Unknown(
            "api_server_silent", "Kubernetes is not installed on this control plane host."
        )
    elif part["version"] is None:
        yield block(
            "api_server_silent",
            "The API server on this host does not respond to local requests with admin.conf: "
            f"{part['errors'].get('version')}."
            + (f" Last log message: {Mask()(part['last_words'])}" if part["last_words"] else ""),
            "Correct the error in the API server log or the kubelet log. The kubelet restarts the API server within "
            "five minutes of a change to /etc/kubernetes/manifests/kube-apiserver.yaml.",
            [container_log("kube-apiserver"), journal("kubelet")],
        )


def releases(cluster: Cluster) -> list[str]:
    """Return the distinct API server versions, such as v1.35.4."""
    found = (
        (cluster.part(host, "kubernetes") or {}).get("version") for host in cluster.control_plane
    )
    return list(dict.fromkeys(filter(None, found)))


def versions(cluster: Cluster) -> dict[str, tuple[int, int]]:
    """Return the API server's (major, minor) version for each host that reported one."""
    found = {}
    for host in cluster.control_plane:
        part = cluster.part(host, "kubernetes") or {}
        if (release := minor(str(part.get("version") or ""))) is not None:
            found[host] = release
    return found


def minor(version: str) -> tuple[int, int] | None:
    """Parse a version such as v1.35.4 into (major, minor). Return None if it is invalid."""
    found = _VERSION.match(version)
    return (int(found.group(1)), int(found.group(2))) if found else None


def why_no_nodes(cluster: Cluster) -> str:
    """Return the reason why no API server could list the nodes."""
    reasons = {
        host: (cluster.part(host, "kubernetes") or {}).get("errors", {}).get("nodes")
        for host in cluster.control_plane
    }
    said = [f"{host}: {reason}" for host, reason in reasons.items() if reason]
    return f"could not list the nodes ({listed(said, 1)})." if said else "no API server responded."

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Report a blocking problem if the state of etcd or Kubernetes cannot be read.

The other checks only report "unknown" in that case, which would let the run succeed.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    DIAGNOSE,
    Fix,
    block,
    on_host,
)

from ..commands import journal
from ..model import Finding, Stage, Unknown
from .model import CLUSTER, Cluster, deployed

HOST_CHECKS = ()
CLUSTER_CHECKS = (
    deployed("etcd_unreadable", "the etcd member list and health can be read", "block", Stage.ETCD),
    deployed(
        "cluster_unreadable",
        "nodes, system pods and policies can be listed",
        "block",
        Stage.CONTROL_PLANE,
    ),
)
CHECKS = CLUSTER_CHECKS
_ETCD = {"members": "the etcd members", "health": "the health of etcd"}
_KUBERNETES = {
    "nodes": "the nodes",
    "pods": "the system pods",
    "daemonsets": "the system DaemonSets",
    "dns_replicas": "the CoreDNS Deployments",
    "dns_policies": "the NetworkPolicies in kube-system",
    "webhooks": "the admission webhooks",
}


def _fix(name: str, host: str) -> Fix:
    if name == "etcd":
        return Fix(
            "Correct the error in the log of the etcd service or pod.", [journal("etcd", host)]
        )
    lines = ("kubectl get nodes", "kubectl -n kube-system get pods")
    return Fix(
        "Correct the error that kubectl reports.",
        [on_host(line, host, purpose=DIAGNOSE) for line in lines],
    )


def evaluate(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Yield (CLUSTER, finding) if no host could read the state of etcd or of the Kubernetes API."""
    yield from _unread(cluster, "etcd_unreadable", cluster.etcd, "etcd", _ETCD)
    yield from _unread(
        cluster, "cluster_unreadable", cluster.control_plane, "kubernetes", _KUBERNETES
    )


def _unread(
    cluster: Cluster, check: str, hosts: Sequence[str], name: str, needed: Mapping[str, str]
) -> Iterator[tuple[str, Finding]]:
    parts = {host: part for host in hosts if (part := cluster.part(host, name)) is not None}
    if not parts:
        # No host returned data. Do not block: the hosts are outside --limit, or already have a blocking finding for
        # their failed probe.
        yield (
            CLUSTER,
            Unknown(check, "none of the hosts that this check queries responded."),
        )
    elif unread := [key for key in needed if all(part[key] is None for part in parts.values())]:
        (host, part), *_others = parts.items()
        message = (
            f"Could not read {', '.join(needed[key] for key in unread)}, so the state of the cluster is unknown. "
            f"On {host}: {part['errors'].get(unread[0], 'it is not installed')}."
        )
        yield CLUSTER, block(check, message, _fix(name, host))

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""How expiring certificates restrict a plan."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.certificates import (
    ETCD,
    KUBEADM,
    KUBELET,
)

from ..._checks.deployed.certificates import ending
from ..._live.cluster import Cluster
from ..messages import Refusal


def api(cluster: Cluster) -> str:
    """Describe how restarting the API servers affects API availability."""
    if len(cluster.control_plane) > 1:
        return "one host at a time, and the API stays available"
    return "with a few seconds of API downtime, because there is only one API server"


def blocking(cluster: Cluster, new: Collection[str]) -> Iterator[Refusal]:
    """Yield a refusal for each blocking certificate problem, because verify would fail on it after every step."""
    for host in cluster.hosts:
        for each in ending(cluster, host) if host not in new else ():
            if each.blocks:
                yield f"{host}: {each.message}", each.fix


def manual(cluster: Cluster, new: Collection[str]) -> Iterator[Refusal]:
    """Yield a refusal for each expiring certificate that no step renews. New hosts get theirs when they join."""
    for host in cluster.hosts:
        for each in ending(cluster, host) if host not in new else ():
            if each.maker not in (ETCD, KUBEADM, KUBELET):
                yield f"{host}: {each.message}", each.fix

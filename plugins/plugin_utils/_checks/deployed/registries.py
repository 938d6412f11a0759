# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that each host can reach the registries that its images come from."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import warn

from ..model import Finding, Skipped, Unknown
from .model import Cluster, deployed, listed

HOST_CHECKS = (
    deployed("image_registry_silent", "the host's image registries are reachable", "warn"),
)
CLUSTER_CHECKS = ()
CHECKS = HOST_CHECKS

_ID = HOST_CHECKS[0].id


def judge(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Yield (host, finding) for each host that cannot reach a registry that its images come from."""
    for host in cluster.kubelets:
        part = cluster.part(host, "registries")
        if part is not None:
            silent = [each for each in part if all(said["error"] for said in each["servers"])]
            if silent:
                yield host, _silent(silent)
        elif host in cluster.found:
            yield (
                host,
                Skipped(
                    _ID,
                    "no image on this host comes from a registry configured in containerd's certs.d.",
                ),
            )
        else:
            yield host, Unknown(_ID, cluster.why_unseen(host))


def _silent(silent: list[Mapping[str, Any]]) -> Finding:
    each = listed(
        f"{said['url']} ({said['error']})" for registry in silent for said in registry["servers"]
    )
    return warn(
        _ID,
        f"This host uses images from {listed(registry['registry'] for registry in silent)}, which it cannot reach: "
        f"{each}. Running containers are not affected, but pods that need to pull an image cannot start.",
        "Start the registry, or allow traffic to it from this host. Alternatively, add a reachable mirror to "
        "containerd_registries_mirrors and apply that change.",
    )

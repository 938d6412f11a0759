# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""An upgrade to the Kubespray that is installed: its steps, and what it interrupts.

Nothing here contacts a host or changes anything.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem

from .._checks import levels
from .._checks.deployed import view
from .._checks.deployed.etcd_view import standing
from .._checks.deployed.etcd_view import view as etcd_view
from .._checks.deployed.model import Cluster
from .._checks.model import Judged
from .._checks.settings.kept import BY_UPGRADE, LEFT
from .._inventory.deployed import Deployed
from .._inventory.quorum import losses
from .._kubespray import versions
from . import changes, interrupts, obstacles
from .model import UPGRADE, UPGRADE_ETCD, Plan, Step
from .obstacles import Release

# By default each run makes etcd's certificates again, and restarts its members for that.
_VARIABLES = {"force_etcd_cert_refresh": False}
# Without etcd the controller manager ends, and its next one leads half a minute after etcd is back. Kubespray drains
# at once: nobody would take the evicted pods out of their Services.
_PAUSE = {"upgrade_node_pause_seconds": 60}


def make(
    cluster: Cluster,
    lost: Mapping[str, Problem],
    record: Deployed,
    differences: Iterable[Problem],
    forecast: Mapping[str, Any],
    groups: Mapping[str, Sequence[str]],
    made_from: str,
    changed: changes.Changes,
    release: Release,
) -> Plan:
    """As plan.make(), for a cluster that was deployed with another Kubespray or Kubernetes.

    forecast is what drain_forecast said of every node.
    """
    refused = [
        (each["message"], each["fix"])
        for each in (*differences, *(one for one in release.problems if one["severity"] == "block"))
        # Hosts that leave are said below.
        if each["id"] not in (*BY_UPGRADE, LEFT)
    ]
    refused += obstacles.of_cluster(cluster, lost, record, forecast, groups, release)
    steps: tuple[Step, ...] = ()
    if not refused:
        there = view.nodes_of(cluster)
        drains = {host: forecast[node["name"]] for host, node in there.items()}
        versions_of = {
            "Kubespray": (record.versions["kubespray"], release.kubespray),
            "Kubernetes": (obstacles.kubernetes_version(cluster, record), release.kubernetes),
            "etcd": (
                min(obstacles.etcd_versions(cluster).values(), key=versions.order, default=""),
                release.etcd,
            ),
        }
        steps = tuple(_members_first(cluster, release.etcd))
        if steps:
            versions_of["etcd"] = (release.etcd, release.etcd)
        effects = [*interrupts.of_upgrade(cluster, versions_of, drains)]
        if changed.reached:
            effects.append(changes.come_too(changed.reached))
        effects += (each["message"] for each in release.problems)
        loses = tuple(pod for drain in drains.values() for pod in drain["lost"])
        # kubeadm sends each kube-proxy to the first control plane host, and Kubespray undoes that only on workers.
        only_heads = len(there) == len(cluster.control_plane) > 1
        if only_heads:
            effects.append(
                "In the end each kube-proxy restarts, to ask its own host and not the first one."
            )
        variables: dict[str, object] = {**_VARIABLES}
        if not losses(len(cluster.etcd)):
            variables |= _PAUSE
            effects.append("Each drain waits a minute: the controller manager restarts with etcd.")
        steps += (
            Step(UPGRADE, (), "upgrade_cluster", variables, {}, tuple(effects), only_heads, loses),
        )
        refused += changed.refused
    return Plan(steps, tuple(refused), standing(etcd_view(cluster)), made_from)


def problems(found: Iterable[Problem], wanted: Mapping[str, str]) -> list[Problem]:
    """Those of the settings, with the user's levels. A variable that nothing reads blocks: its effect may end."""
    return levels.apply(Judged([*found]), {"variable_unread": levels.BLOCK, **wanted}).problems


def _members_first(cluster: Cluster, wanted: str) -> Iterator[Step]:
    """For another minor release of etcd Kubespray stops all members at once: so it gets one at a time."""
    runs = obstacles.etcd_versions(cluster)
    old = tuple(host for host in runs if versions.minor(runs[host]) < versions.minor(wanted))
    if old and losses(len(runs)):
        effects = (
            f"etcd {runs[old[0]]} to {wanted}. That cannot be undone: the way back is a snapshot, taken first.",
            "Each member restarts without etcd's old API. Then each gets a run of its own, by --limit: the others keep "
            "the majority, and the API goes on.",
        )
        yield Step(
            UPGRADE_ETCD, old, "upgrade_cluster", {**_VARIABLES, "download_container": False}, {}, effects,
            tags="download,etcd,facts", verifies=False,
        )  # fmt: skip

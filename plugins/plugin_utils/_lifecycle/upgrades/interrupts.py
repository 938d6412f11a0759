# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Describe in advance the interruptions that an upgrade causes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ..._checks.commands import playbook
from ..._inventory import quorum
from ..._kubespray import versions
from ..._live.cluster import Cluster
from ..._text.fixes import Caution
from ..._text.lines import counted
from ..._text.words import some
from ..draining import waves
from .node_roll import NodeRoll

_MAX_WAVES = 20
# The description of each kind of loss, by its key in a drain forecast.
LOSSES = {
    "single": "unavailable until rescheduled (single replica)",
    "together": "unavailable until rescheduled (all ready replicas are on this node)",
    "lost": "permanently deleted (no controller recreates them)",
    "data": "their emptyDir data is lost",
    "bound": "unavailable until the node returns (local volumes)",
}


def of_upgrade(
    cluster: Cluster,
    changes: Mapping[str, tuple[str, str]],
    drains: Mapping[str, Any],
    roll: NodeRoll,
) -> Iterator[str]:
    """Yield the sentences that describe an upgrade's effects.

    `changes` maps Kubespray, Kubernetes and etcd to their (old, new) versions. `drains` holds each host's drain
    forecast.
    """
    named = (f"{what} {was} to {now}" for what, (was, now) in changes.items() if was != now)
    yield f"{', '.join(named)}. An etcd snapshot is taken first."
    yield from _begun(cluster, changes["Kubernetes"][1], len(drains))
    yield from _etcd(cluster, *changes["etcd"])
    if len(cluster.control_plane) > 1:
        yield "The API servers are replaced one at a time, and the API stays available."
    else:
        yield (
            "The API is down while kubeadm replaces the only API server: for up to a minute, or 20 seconds if it "
            "runs with shutdown-send-retry-after (docs/upgrade.md). Pods keep running."
        )
    undrained = {*roll.done, *roll.kept, *roll.dead}
    drains = {host: drain for host, drain in drains.items() if host not in undrained}
    yield from _order(roll, drains)
    notes: dict[str, list[str]] = {}
    for host, drain in drains.items():
        for note in drain.get("notes", ()):
            notes.setdefault(note, []).append(host)
    yield from (f"{some(hosts)}: {note}" for note, hosts in notes.items())
    for host, drain in drains.items():
        losses = [f"{text}: {some(drain[key])}" for key, text in LOSSES.items() if drain.get(key)]
        if losses:
            yield f"{host}: {'; '.join(losses)}."


def _order(roll: NodeRoll, drains: Mapping[str, Any]) -> Iterator[str]:
    if roll.done:
        yield f"Already upgraded, and not drained again: {some(roll.done)}."
    if roll.dead:
        yield f"Left out: {some(roll.dead)}. The upgrade stays unfinished until each is back, reinstalled or removed."
    if roll.kept:
        yield f"Cordoned by someone else, so neither drained nor uncordoned: {some(roll.kept)}."
    workers = roll.pending(roll.workers)
    planned = [*waves.chosen(workers, roll.limits, waves.loads(drains))]
    size = "one by one" if len(planned) == len(workers) else f"in {counted(len(planned), 'wave')}"
    parts = ["the control plane one by one"] if roll.pending(roll.control_plane) else []
    parts += [f"{counted(len(workers), 'worker')} {size}"] if workers else []
    if parts:
        evicted = sum(drain["pods"] for drain in drains.values())
        yield f"Each node is drained, upgraded and uncordoned: {', then '.join(parts)}. Pods to evict: {evicted}."
    if workers and roll.has_waves:
        yield from (
            f"Wave {number}: {some(wave, 10)}"
            for number, wave in enumerate(planned[:_MAX_WAVES], 1)
        )
        if planned[_MAX_WAVES:]:
            yield f"The first {_MAX_WAVES} of {len(planned)} waves are listed."
        yield waves.RULE


def _begun(cluster: Cluster, kubernetes: str, count: int) -> Iterator[str]:
    """Describe an upgrade that was interrupted, or that was done manually and not recorded."""
    nodes = cluster.node_of
    has_it = [host for host in nodes if nodes[host].version.removeprefix("v") == kubernetes]
    older = [version for version in cluster.stored_versions if version != kubernetes]
    if older and {*cluster.control_plane} <= {*has_it}:
        yield (
            f"kubeadm runs again on the control plane: its objects in etcd still have version {some(older)}, as "
            "after a restore."
        )
    if len(has_it) == count and not older:
        yield Caution(
            f"All nodes run Kubernetes {kubernetes} already.",
            [
                playbook(
                    "adopt",
                    purpose="If the upgrade has already completed, skip this plan. To record it as complete",
                )
            ],
        )
    elif has_it:
        yield f"An interrupted upgrade resumes: Kubernetes {kubernetes} is already on {some(has_it)}."


def _etcd(cluster: Cluster, was: str, now: str) -> Iterator[str]:
    is_other = versions.minor(was) != versions.minor(now)
    if is_other:
        yield f"The upgrade to etcd {now} cannot be undone: the snapshot restores only the data."
    if cluster.etcd_state.in_pods:
        downtime = (
            "" if quorum.losses(len(cluster.etcd)) else " The API is down during the restart."
        )
        yield f"kubeadm may restart the etcd pods, one at a time.{downtime}"
    elif is_other or (was != now and not quorum.losses(len(cluster.etcd))):
        # Before a minor upgrade, Kubespray restarts the old etcd version once to empty its v2 store.
        twice = " (this happens twice)" if is_other else ""
        yield f"The API is down for about 25 seconds while etcd restarts{twice}."
    elif was != now:
        yield "The etcd members restart one at a time."

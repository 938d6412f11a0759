# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""From what differs between a live cluster and its inventory to the runs of Kubespray that bring them together.

Nothing here contacts a host or changes anything.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem

from .._checks.deployed import view
from .._checks.deployed.etcd_view import in_pods, standing
from .._checks.deployed.etcd_view import view as etcd_view
from .._checks.deployed.model import ADOPT, Cluster, normal
from .._checks.settings.kept import LEFT
from .._inventory.deployed import Deployed
from .._text.words import some
from . import changes, first, leaving, members, renewals
from .commands import takes_snapshot
from .model import (
    ADD,
    FORGET,
    JOIN,
    NO_NODES,
    ORDER,
    REMOVE,
    RENEW,
    SETTLE,
    VERIFY,
    WHOLE_RUN,
    Plan,
    Refusal,
    Step,
    no_snapshot,
)

_NODES = "docs/operations/nodes.md of Kubespray"
_DEPLOY = "ansible-playbook k8n.cluster.deploy -b"
_GONE = "A worker that is gone for good can be taken out of the inventory."


def make(
    cluster: Cluster,
    lost: Mapping[str, Problem],
    record: Deployed | None,
    differences: Iterable[Problem],
    forecast: Mapping[str, Any],
    groups: Mapping[str, Sequence[str]],
    made_from: str,
    changed: changes.Changes,
) -> Plan:
    """cluster and lost are as gather() returns them; differences are what deployed_check found, but for etcd.

    forecast is what drain_forecast said of each node that is no host of the inventory; groups are those of that, in
    their order. changed is what changes.py has found.
    """
    nodes = view.first(cluster, "nodes")
    refused = [(each["message"], each["fix"]) for each in differences if each["id"] != LEFT]
    if not refused and (step := renewals.revival(cluster)):
        return Plan((step,), (), standing(etcd_view(cluster)), made_from)
    if nodes is None:
        refused.append(NO_NODES)
        # Which may be why.
        refused += renewals.ended(cluster, ())
    steps: list[Step] = []
    if nodes is not None and not refused:
        new = _new(cluster, record)
        change = members.change(cluster, record, groups)
        if change:
            refused += members.refused(cluster, record, change)
        for each in first.planned(cluster, record):
            if isinstance(each, Step):
                steps.append(each)
            else:
                refused.append(each)
        others = [
            *leaving.planned(cluster, nodes, record, forecast, change),
            *renewals.planned(cluster, new),
        ]
        if not change:
            steps += _added(cluster, new)
        elif not refused:
            steps += members.steps(cluster, change, new)
        steps += (each for each in others if isinstance(each, Step))
        # Drift may be why a node is not Ready.
        repaired = changed.repair.hosts if changed.repair and not steps else ()
        steps = changes.combined(_in_order(steps), changed, cluster)
        if steps:
            refused += [
                *_unwell(cluster, lost, [*new, *repaired]),
                *members.unwell(cluster, change),
                *_not_added(cluster, lost, nodes, record, new, change),
                *_taken(cluster, steps),
            ]
        if any(step.what != RENEW for step in steps):
            refused += renewals.ended(cluster, new)
        if not refused and in_pods(cluster):
            refused += _without_snapshot(steps)
        if refused:
            # After each step verify wants the whole cluster to be well.
            steps = []
        refused += [*(each for each in others if not isinstance(each, Step)), *changed.refused]
    return Plan(tuple(steps), tuple(refused), standing(etcd_view(cluster)), made_from)


def _without_snapshot(steps: Iterable[Step]) -> Iterator[Refusal]:
    for step in filter(takes_snapshot, steps):
        given = f" -e '{json.dumps(step.variables)}'" if step.variables else ""
        way = f"run {_DEPLOY}{given}" if step.is_whole_run else f"follow {_NODES}, and run {ADOPT}"
        yield no_snapshot(step.title, way)


def _in_order(steps: Iterable[Step]) -> list[Step]:
    # The control plane first: until it is what was written down, verify fails after any other step.
    made = sorted(
        steps,
        key=lambda step: (
            ORDER.index(step.what) > ORDER.index(ADD),
            not step.control_plane,
            ORDER.index(step.what),
        ),
    )
    for number, whole in enumerate(made):
        if whole.what in (JOIN, SETTLE):
            # The dead go before it: verify would wait for their pods.
            dead = [step for step in made if step.what == FORGET]
            return [
                *made[:number],
                *(step._replace(through=whole.through, verifies=False) for step in dead),
                *(step for step in made[number:] if step not in dead),
            ]
    return made


def _new(cluster: Cluster, record: Deployed | None) -> list[str]:
    """Hosts that are no nodes yet, or were not finished: verify writes a host down once it is well.

    One can be Ready and not finished: Kubespray sets labels and taints after a node has joined.
    """
    there = view.nodes_of(cluster)
    finished = {member.name for member in record.hosts} if record and record.hosts else set(there)
    return [host for host in cluster.kubelets if host not in there or host not in finished]


def _unwell(
    cluster: Cluster, lost: Mapping[str, Problem], new: Collection[str]
) -> Iterator[Refusal]:
    """What is to stay has to be well before anything is changed."""
    for host, node in view.nodes_of(cluster).items():
        if host not in new and host not in lost and node["ready"] != "True":
            yield f"{host} is not Ready.", f"{VERIFY}. {_GONE}"
    for host, problem in lost.items():
        if host not in new:
            yield f"{host}: {problem['message']}", f"{problem['fix']} {_GONE}"


def _not_added(
    cluster: Cluster,
    lost: Mapping[str, Problem],
    nodes: Iterable[Mapping[str, Any]],
    record: Deployed | None,
    new: Sequence[str],
    change: members.Change | None,
) -> Iterator[Refusal]:
    left = (
        [member.name for member in record.control_plane if member.name not in cluster.hosts]
        if record
        else []
    )
    alive = {node["name"] for node in nodes if node["ready"] != "Unknown"}
    if new and left and not change:
        yield (
            f"{some(new)} would join while {some(left)} leaves the control plane: one after the other.",
            f"Take {some(new)} out of the inventory until {some(left)} has left, then plan again.",
        )
    # Kubespray waits until as many nodes of the control plane are Ready as the inventory has, no more and no fewer.
    if change and (stays := [name for name in left if name in alive]):
        yield (
            f"{some(stays)} would leave the control plane while the members of etcd change: one after the other.",
            f"Write {some(stays)} back into the inventory, everywhere but in etcd, and plan again. Then take it out.",
        )
    for host in new:
        if host in lost:
            yield f"{host} is not added: {lost[host]['message']}", lost[host]["fix"]
        elif change:
            continue
        elif host in cluster.etcd:
            yield (
                f"{host} is not added: it is a member of etcd and no node, and scale.yml works on no member.",
                f"If the first installation was interrupted, run {_DEPLOY} again. Else follow {_NODES}.",
            )
        elif not {"kube_node", "kube_control_plane"} & cluster.hosts[host].groups:
            yield (
                f"{host} is not added: it is not in the group kube_node, and Kubespray's scale.yml works on no other.",
                f"Put it there, or run {_DEPLOY}, which works on all hosts.",
            )


def _taken(cluster: Cluster, steps: Iterable[Step]) -> Iterator[Refusal]:
    """Hosts that stay, or come, at the address of one that would be reset."""
    hosts = {address: host for host in cluster.hosts for address in cluster.addresses(host)}
    for step in steps:
        for name, address in step.addresses.items():
            if step.what == REMOVE and (host := hosts.get(normal(address))):
                yield (
                    f"{name} is not removed: in the inventory {host} has its address, {address}, and would be reset.",
                    f"A node keeps its name: if it is the same host, call it {name} again. If {host} is another one, "
                    f"write {name} back with its own address, run {ADOPT}, and then take it out.",
                )


def _added(cluster: Cluster, new: Sequence[str]) -> Iterator[Step]:
    """All at once: Kubespray works on them side by side."""
    heads = tuple(host for host in new if host in cluster.control_plane)
    workers = tuple(host for host in new if host not in heads)
    there = view.nodes_of(cluster)
    again = [
        f"Node already, and not written down as finished: {host}. If it is, run {ADOPT} instead."
        for host in new
        if host in there
    ]
    if heads:
        effects = [WHOLE_RUN, "The balancers of the API on the nodes restart, too."]
        if workers:
            effects.append(f"New workers join in the same run: {some(workers)}.")
        yield Step(ADD, heads, "cluster", {}, {}, (*effects, *again), control_plane=True)
    elif workers:
        quiet = "No pod is evicted, and nothing restarts on the other hosts."
        yield Step(ADD, workers, "scale", {}, {}, (quiet, *again))

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Drain a node, remove it and reset its host."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix

from ..._checks.commands import playbook
from ..._checks.deployed import view
from ..._checks.deployed.shape import DRAIN
from ..._live.addresses import normal
from ..._live.cluster import Cluster
from ..._live.shape import fits
from ..._text.words import some
from ..context import PlanContext
from ..draining import drains
from ..messages import VERIFY, Refusal
from ..step import Planned, Step
from ..upgrades.interrupts import LOSSES
from ._removal import Candidate, Removal, candidates


class Remove(Removal):
    what = "remove"
    heading = "Remove the {}"
    resets_hosts = True

    @classmethod
    def plan(cls, context: PlanContext) -> Iterator[Planned]:
        for each in candidates(context):
            if not isinstance(each, Candidate):
                yield each
            elif not each.is_dead:
                yield _with_drain(cls._for_node(each, {}), context.forecast.get(each.node.name))

    @classmethod
    def conflicts(cls, steps: Sequence[Step], context: PlanContext) -> Iterator[Refusal]:
        return _address_conflicts(
            context.cluster, (step for step in steps if isinstance(step, cls))
        )


def _with_drain(step: Step, drain: object) -> Planned:
    name = step.hosts[0]
    if not isinstance(drain, Mapping) or not fits(drain, DRAIN):
        return f"{name} is not removed: the effects of draining it cannot be predicted.", VERIFY
    if obstacle := drains.obstacle(drain):
        why, fix = obstacle
        return f"{name} is not removed: {why} The drain would time out.", fix
    return replace(step, effects=tuple(_evicted(drain)), loses=(*drain["lost"], *drain["bound"]))


def _evicted(drain: Mapping[str, Any]) -> Iterator[str]:
    count = drain["pods"]
    evicted = "1 pod is" if count == 1 else f"{count} pods are"
    yield (
        f"{evicted} evicted, then the host is reset: Kubernetes and its iptables rules are removed."
    )
    yield from drain.get("notes", ())
    # Override the wording for pods with local volumes: in an upgrade they only wait for the host, but a removed host
    # does not come back.
    bound = "cannot be rescheduled (local volumes on this host)"
    for key, text in {**LOSSES, "bound": bound}.items():
        if drain.get(key):
            yield f"{view.capital(text)}: {some(drain[key])}."


def _address_conflicts(cluster: Cluster, steps: Iterable[Step]) -> Iterator[Refusal]:
    """Refuse to reset a departing host whose address is also used by a host in the inventory."""
    hosts = {address: host for host in cluster.hosts for address in cluster.addresses(host)}
    for step in steps:
        for name, address in step.addresses.items():
            if host := hosts.get(normal(address)):
                yield (
                    f"{name} is not removed: the inventory host {host} has the same address, "
                    f"{address}, and would be reset.",
                    Fix(
                        f"A node cannot be renamed: if this is the same host, change its name back to {name}. If "
                        f"{host} is a different host, restore {name} with its own address, adopt the cluster, and "
                        f"then remove {name}.",
                        [playbook("adopt", purpose="To adopt it")],
                    ),
                )

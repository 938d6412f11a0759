# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Choose the next wave from the live state of the nodes. A wave is a set of parallel batches, one per runner."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

from ..._lifecycle.draining.waves import Loads, chosen

JSONPATH = (
    '{range .items[*]}node={.metadata.name},{.status.conditions[?(@.type=="Ready")].status},'
    '{.spec.unschedulable}{"\\n"}{end}'
)
_NODE = re.compile(r"^node=([a-z0-9.-]+),(\w*),(\w*)\r?$", re.MULTILINE)
READY, NOT_READY, CORDONED, ABSENT = "Ready", "not Ready", "cordoned", "not registered"


class Wave(NamedTuple):
    """The hosts to run next. If `hosts` is empty, nothing may start until the hosts in `waits_for` recover."""

    hosts: list[str]
    waits_for: list[str]


def states(output: str, node_names: Mapping[str, str]) -> dict[str, str]:
    """The state of each host, from kubectl's output for JSONPATH."""
    found = {
        name: NOT_READY if ready != "True" else CORDONED if cordoned == "true" else READY
        for name, ready, cordoned in _NODE.findall(output)
    }
    return {host: found.get(name, ABSENT) for host, name in node_names.items()}


def to_add(
    pending: Sequence[str], lost: Collection[str], live: Mapping[str, str], new: Collection[str]
) -> Wave:
    """Return the next wave of workers to add to the cluster.

    After a runner has failed, its hosts (`lost`) are retried only if no existing node is NotReady or missing, which the
    plan playbook also requires before it adds workers. Hosts that have already joined are retried too, because
    Kubespray sets labels and taints after the join.
    """
    unhealthy = [host for host in live if live[host] in (NOT_READY, ABSENT) and host not in new]
    return Wave([], unhealthy) if lost and unhealthy else Wave([*pending], [])


def to_upgrade(
    pending: Sequence[str],
    lost: Collection[str],
    live: Mapping[str, str],
    limit: int,
    known: Loads,
) -> Wave:
    """Return the next wave to upgrade. Hosts that a failed runner (`lost`) left unavailable come first.

    `limit` is the maximum number of unavailable nodes, including those that are already NotReady or cordoned.
    """
    unavailable = [host for host in live if live[host] != READY]
    unfinished = [host for host in pending if host in lost and live[host] in (NOT_READY, CORDONED)]
    available = [host for host in pending if live[host] == READY]
    size = len(unfinished) + max(0, limit - len(unavailable))
    candidates = [*unfinished, *available] if size > len(unfinished) else unfinished
    wave = next(chosen(candidates, [size], known), [])
    # Shrink the wave by each half-upgraded host that it leaves out, because such a host stays unavailable.
    return Wave(wave[: size - len({*unfinished} - {*wave})], unavailable)


def split(hosts: Sequence[str], runners: int, size: int) -> list[Sequence[str]]:
    """Split the hosts evenly into one batch per runner, of at most `size`. The remaining hosts are left out."""
    taken = hosts[: runners * size]
    count = min(runners, len(taken))
    return [taken[len(taken) * n // count : len(taken) * (n + 1) // count] for n in range(count)]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Choose the workers that run next, from the live state of the nodes. A wave has at most one batch per runner."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

from .._text.outside import show

JSONPATH = (
    '{range .items[*]}node={.metadata.name},{.status.conditions[?(@.type=="Ready")].status},'
    '{.spec.unschedulable}{"\\n"}{end}'
)
_NODE = re.compile(r"^node=([a-z0-9.-]+),(\w*),(\w*)\r?$", re.MULTILINE)
READY, NOT_READY, CORDONED, ABSENT = "Ready", "not Ready", "cordoned", "not registered"


class Wave(NamedTuple):
    """If hosts is empty, nothing may start until the hosts in waits_for recover."""

    hosts: list[str]
    waits_for: list[str]


def states(output: str, node_names: Mapping[str, str]) -> dict[str, str]:
    """The state of each host, from kubectl's output for JSONPATH."""
    found = {
        name: NOT_READY if ready != "True" else CORDONED if cordoned == "true" else READY
        for name, ready, cordoned in _NODE.findall(output)
    }
    return {host: found.get(name, ABSENT) for host, name in node_names.items()}


def limits(serial: object, workers: int) -> list[int]:
    """The hosts per wave that Ansible's serial allows. The last entry repeats. Raises ValueError."""
    found = []
    for each in serial if isinstance(serial, list) and serial else [serial]:
        if not (match := re.fullmatch(r"(\d+)(%?)", str(each))):
            raise ValueError(
                f"serial is {show(serial)}; expected a number, a percentage or a list of them."
            )
        number = int(match[1])
        found.append(max(1, workers * number // 100) if match[2] else number or workers)
    return found


def to_add(
    pending: Sequence[str], lost: Collection[str], live: Mapping[str, str], new: Collection[str]
) -> Wave:
    """A lost batch is repeated on the condition that plan has: the existing nodes are Ready.

    Its registered nodes run again too, because Kubespray sets labels and taints after the join.
    """
    unhealthy = [host for host in live if live[host] in (NOT_READY, ABSENT) and host not in new]
    return Wave([], unhealthy) if lost and unhealthy else Wave([*pending], [])


def to_upgrade(
    pending: Sequence[str], lost: Collection[str], live: Mapping[str, str], limit: int
) -> Wave:
    """Every unavailable node counts against the limit. Those that a lost batch left behind go first."""
    unavailable = [host for host in live if live[host] != READY]
    unfinished = [host for host in pending if host in lost and live[host] in (NOT_READY, CORDONED)]
    available = [host for host in pending if live[host] == READY]
    return Wave([*unfinished, *available[: max(0, limit - len(unavailable))]], unavailable)


def split(hosts: Sequence[str], runners: int, size: int) -> list[Sequence[str]]:
    """Even batches of the first hosts."""
    taken = hosts[: runners * size]
    count = min(runners, len(taken))
    return [taken[len(taken) * n // count : len(taken) * (n + 1) // count] for n in range(count)]

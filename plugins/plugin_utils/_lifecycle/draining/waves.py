# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Group nodes into waves: sets of nodes that are drained at the same time in an upgrade or maintenance."""

from __future__ import annotations

import re
from collections import Counter, deque
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from itertools import chain, repeat
from typing import Any, NamedTuple

from ..._live.shape import Added, fits
from ..._text.outside import show

# Kubespray's default for `serial`: the share of the workers that is upgraded at once.
DEFAULT_SERIAL = "20%"
RULE = (
    "No wave takes all the nodes that serve a workload, or more pods than a PodDisruptionBudget allows unless they can "
    "start elsewhere. Pods move, so each wave is chosen again before it starts."
)
_SHAPE = {
    "node": Added(str),
    "spread": Added({}),
    "budgeted": Added([{"budget": str, "allowed": int, "spare": {}}]),
}


class Load(NamedTuple):
    """The workloads and pods that are disrupted if a node goes down. See module_utils/_cluster/drain.py."""

    node: str
    # Workload with a ready pod on this node -> number of nodes on which it has a ready pod.
    spread: Mapping[str, int]
    budgeted: Sequence[Mapping[str, Any]] = ()

    def undrained(self) -> Load:
        """Return the load of a node that goes down without a drain, so that its pods do not move."""
        return self._replace(budgeted=[{**pod, "spare": {}} for pod in self.budgeted])


# Maps an inventory host to the Load of its node.
Loads = Mapping[str, Load]


def limits(serial: object, workers: int) -> list[int]:
    """Convert Ansible's `serial` to the maximum size of each wave. The last size repeats. Raises ValueError."""
    found = []
    for each in serial if isinstance(serial, list) and serial else [serial]:
        if not (match := re.fullmatch(r"(-?\d+)(%?)", str(each))):
            raise ValueError(
                f"serial is {show(serial)}; expected a number, a percentage or a list of them."
            )
        number = int(match[1])
        found.append(max(1, workers * number // 100) if match[2] else max(number, 0) or workers)
    return found


def loads(forecast: Mapping[str, Any]) -> Loads:
    """Extract each host's load from its drain_forecast result, skipping invalid results."""
    return {
        host: Load(each.get("node") or host, each.get("spread") or {}, each.get("budgeted") or ())
        for host, each in forecast.items()
        if fits(each, _SHAPE)
    }


def chosen(hosts: Iterable[str], sizes: Sequence[int], known: Loads) -> Iterator[list[str]]:
    """Split the hosts into waves, so that no wave takes down a whole workload or exceeds a disruption budget.

    The hosts keep their order if possible. `sizes` has the maximum size of each wave, and its last value repeats. A
    host that is not in `known` gets a wave of its own.
    """
    pending = deque(hosts)
    for size in chain(sizes, repeat(sizes[-1])):
        if not pending:
            return
        wave, deferred = [pending.popleft()], []
        drained = Counter(iter(known[wave[0]].spread if wave[0] in known else ()))
        while pending and len(wave) < size and wave[0] in known:
            host = pending.popleft()
            # Defer the host if the wave would then hold every node of some workload. A workload on a single node does
            # not count, because no grouping keeps it available.
            if (
                host not in known
                or any(1 < drained[name] + 1 == nodes for name, nodes in known[host].spread.items())
                or _exceeds_a_budget([known[each] for each in (*wave, host)])
            ):
                deferred.append(host)
            else:
                wave.append(host)
                drained.update(iter(known[host].spread))
        pending.extendleft(reversed(deferred))
        yield wave


def _exceeds_a_budget(wave: Sequence[Load]) -> bool:
    """Return whether draining these nodes together could get stuck on a PodDisruptionBudget.

    That happens if the budget needs evicted pods to be ready again, but they can run only on nodes of this wave.
    """
    by_budget: dict[str, list[tuple[str, Mapping[str, Any]]]] = {}
    for load in wave:
        for pod in load.budgeted:
            by_budget.setdefault(pod["budget"], []).append((load.node, pod))
    nodes = {load.node for load in wave}
    for entries in by_budget.values():
        holders, pods = {node for node, _pod in entries}, [pod for _node, pod in entries]
        # If all these pods are on one node and cannot move even when it is drained alone, a smaller wave would not
        # help.
        is_avoidable = len(holders) > 1 or _can_move(pods, holders)
        if len(pods) > pods[0]["allowed"] and is_avoidable and not _can_move(pods, nodes):
            return True
    return False


def _can_move(pods: Iterable[Mapping[str, Any]], cordoned: Collection[str]) -> bool:
    """Return whether each pod can be rescheduled on a node that is not in `cordoned`.

    Pods that must be spread out each need a different topology domain, such as a zone.
    """
    taken: set[str] = set()
    for pod in sorted(pods, key=lambda each: len(each["spare"])):
        domains = (str(domain) for node, domain in pod["spare"].items() if node not in cordoned)
        free = next((each for each in domains if not each or each not in taken), None)
        if free is None:
            return False
        taken.add(free)
    return True

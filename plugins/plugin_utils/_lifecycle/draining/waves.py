# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Choose the nodes that are drained together, for upgrades, runners and maintain."""

from __future__ import annotations

import re
from collections import Counter, deque
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import chain, repeat
from typing import Any

from ..._text.outside import show

# Host -> workload with a ready pod on that host -> number of nodes on which the workload has a ready pod.
Spreads = Mapping[str, Mapping[str, int]]
# Kubespray's default.
DEFAULT_SERIAL = "20%"
RULE = "No wave takes all the nodes that serve a workload. Pods move, so each wave is chosen again before it starts."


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


def spreads(forecast: Mapping[str, Any]) -> Spreads:
    """Extract each host's workload spread from the drain_forecast results, skipping invalid results."""
    found = {
        host: each.get("spread", {}) for host, each in forecast.items() if isinstance(each, Mapping)
    }
    return {host: each for host, each in found.items() if isinstance(each, Mapping)}


def chosen(hosts: Iterable[str], sizes: Sequence[int], known: Spreads) -> Iterator[list[str]]:
    """Split the hosts into waves that never drain all nodes of a workload, keeping their order if possible.

    The last of `sizes` repeats. A host whose pods are unknown gets its own wave.
    """
    pending = deque(hosts)
    for size in chain(sizes, repeat(sizes[-1])):
        if not pending:
            return
        wave, deferred = [pending.popleft()], []
        drained = Counter(iter(known.get(wave[0], ())))
        while pending and len(wave) < size and wave[0] in known:
            host = pending.popleft()
            # Ignore workloads that run on one node only: no grouping keeps them available.
            if host not in known or any(
                1 < drained[name] + 1 == nodes for name, nodes in known[host].items()
            ):
                deferred.append(host)
            else:
                wave.append(host)
                drained.update(iter(known[host]))
        pending.extendleft(reversed(deferred))
        yield wave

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

# By host: each workload with a ready pod there, and the number of nodes that have one.
Spreads = Mapping[str, Mapping[str, int]]
# Kubespray's.
DEFAULT_SERIAL = "20%"
RULE = "No wave takes all the nodes that serve a workload. Pods move, so each wave is chosen again before it starts."


def limits(serial: object, workers: int) -> list[int]:
    """The hosts per wave that Ansible's serial allows. The last entry repeats. Raises ValueError."""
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
    """From the result of drain_forecast for each host. Those without a valid one are left out."""
    found = {
        host: each.get("spread", {}) for host, each in forecast.items() if isinstance(each, Mapping)
    }
    return {host: each for host, each in found.items() if isinstance(each, Mapping)}


def chosen(hosts: Iterable[str], sizes: Sequence[int], known: Spreads) -> Iterator[list[str]]:
    """In order, as far as possible. The last size repeats. A host whose pods are unknown goes alone."""
    pending = deque(hosts)
    for size in chain(sizes, repeat(sizes[-1])):
        if not pending:
            return
        wave, deferred = [pending.popleft()], []
        drained = Counter(iter(known.get(wave[0], ())))
        while pending and len(wave) < size and wave[0] in known:
            host = pending.popleft()
            # No choice helps a workload that has only one node.
            if host not in known or any(
                1 < drained[name] + 1 == nodes for name, nodes in known[host].items()
            ):
                deferred.append(host)
            else:
                wave.append(host)
                drained.update(iter(known[host]))
        pending.extendleft(reversed(deferred))
        yield wave

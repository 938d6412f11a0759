# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Evaluate the network measurements into results per host, a result for the cluster, and the raw figures."""

from __future__ import annotations

import functools
import math
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._host.failures import CRASH

from ..._text.fixes import joined
from ..._text.outside import show
from ..isolation import crashed, isolated, isolated_by_place
from ..model import Check, Finding, Judged, Unknown, by_place
from . import clock, mtu, ports, rtt
from .measure import Measured

THRESHOLDS: dict[str, float] = dict(clock.THRESHOLDS)
# The maximum number of blocked ports that the result lists individually.
_MOST_BLOCKED = 500


def report(
    measured: Measured,
    without: Mapping[str, str],
    members: Sequence[str],
    neighbours: int,
    settings: Mapping[str, Any],
    limits: Mapping[str, float],
) -> dict[str, Any]:
    """Return the result of peer_probe.

    `without` maps each host on which no agent could be started to the reason. `members` are all etcd members, including
    those without an agent. `limits` are the thresholds.
    """
    clocks = {name: clock.read(each) for name, each in measured.clocks.items()}
    lost = {**without, **measured.lost}
    isolated_hosts = functools.cache(lambda: ports.cut_off(measured))

    def evaluate_ports(name: str) -> Iterator[Finding]:
        return ports.judge(name, measured, isolated_hosts())

    paths = by_place(
        isolated_by_place(
            dict.fromkeys(measured.addresses, mtu.CHECKS),
            mtu.judge,
            measured.addresses,
            measured.mtus,
            settings,
        )
    )
    sources = {source for source, _target in measured.mtus}
    hosts = {}
    for name in sorted({*measured.peers, *without}):
        judged = Judged()
        missing: list[Check] = []
        if name in measured.addresses:
            judged.add(clock.CHECKS, isolated(clock.CHECKS, clock.judge, name, clocks, limits))
            judged.add(ports.CHECKS, isolated(ports.CHECKS, evaluate_ports, name))
        else:
            missing += (*clock.CHECKS, *ports.CHECKS)
        if name in measured.addresses and (name not in lost or name in sources):
            judged.add(mtu.CHECKS, paths.get(name, ()))
        else:
            # A host whose agent failed after it had started still has clock and port results. Only its MTU check is
            # unknown.
            missing += mtu.CHECKS
        reason = f"The network between this host and the others was not tested: {lost.get(name)}."
        judged.add(missing, (Unknown(check.id, reason) for check in missing))
        if lost.get(name, "").startswith(CRASH):
            # The crash also affects the port check: even if this host's ports were tested, it has not tested those of
            # the other hosts.
            affected = dict.fromkeys([*missing, *ports.CHECKS])
            *_unknown, problem = crashed(affected, lost[name].removeprefix(CRASH))
            judged.add((), [problem])
        hosts[name] = judged.as_dict()
    rtt_ms = rtt.matrix(measured.round_trips)
    cluster = Judged().add(rtt.CHECKS, isolated(rtt.CHECKS, rtt.judge, members, rtt_ms, settings))
    return {
        "hosts": hosts,
        "cluster": cluster.as_dict(),
        "clock": {
            name: {"offset_s": round(each.offset, 6), "error_s": round(each.error, 6)}
            for name, each in clocks.items()
        },
        "rtt_ms": rtt_ms,
        "ports": _ports(measured),
        "sample": _sample(measured, neighbours),
    }


def thresholds(given: Mapping[str, Any]) -> tuple[dict[str, float], list[str]]:
    """Return the clock thresholds with the user's values in `given` applied, and an error for each invalid value.

    Thresholds in `given` that belong to other checks are ignored.
    """
    values, mistakes = dict(THRESHOLDS), []
    for name in THRESHOLDS.keys() & given.keys():
        try:
            values[name] = float(given[name])
        except (TypeError, ValueError, OverflowError):
            values[name] = math.nan
        if not 0 < values[name] < math.inf:
            mistakes.append(
                f"thresholds.{name} is {show(given[name])}; it must be a number above 0"
            )
    return values, sorted(mistakes)


def blocking(found: Mapping[str, Any]) -> str:
    """Return the blocking problems in the result of report() as text, or "" if there are none."""
    return joined(
        f"{name}: {problem['message']} Fix: {problem['fix']}"
        for name, judged in found["hosts"].items()
        for problem in judged["problems"]
        if problem["severity"] == "block"
    )


def _ports(measured: Measured) -> dict[str, Any]:
    tried = [
        {
            "from": source,
            "to": target,
            "port": port.number,
            "protocol": port.protocol,
            "result": result,
        }
        for (source, target), results in measured.results.items()
        for port, result in results.items()
    ]
    blocked = [each for each in tried if each["result"] != ports.OPEN]
    return {
        "pairs": _pairs(measured),
        "tried": len(tried),
        "open": len(tried) - len(blocked),
        "blocked": blocked[:_MOST_BLOCKED],
    }


def _pairs(measured: Measured) -> dict[str, dict[str, dict[str, int]]]:
    """Return the number of probed and of open ports, by source and target."""
    pairs: dict[str, dict[str, dict[str, int]]] = {}
    for (source, target), results in measured.results.items():
        if results:
            is_open = sum(result == ports.OPEN for result in results.values())
            pairs.setdefault(source, {})[target] = {"tried": len(results), "open": is_open}
    return pairs


def _sample(measured: Measured, neighbours: int) -> dict[str, int]:
    hosts = len(measured.peers)
    return {
        "hubs": sum(peer.is_hub for peer in measured.peers.values()),
        "workers": sum(not peer.is_hub for peer in measured.peers.values()),
        "neighbours": neighbours,
        "pairs": len(measured.results),
        "possible_pairs": hosts * (hosts - 1),
    }

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that etcd's heartbeat interval and election timeout suit the round-trip times between its members."""

from __future__ import annotations

import math
import statistics
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import warn

from ..model import BETWEEN, Check, Finding, Skipped, Stage, Unknown
from .plan import Pair

CHECKS = (
    Check(
        "etcd_rtt_high",
        "etcd's heartbeat and election timeout suit the latency between its members",
        "warn",
        Stage.ETCD,
        BETWEEN,
    ),
)
# The recommended election timeout, in round trips and in heartbeat intervals. etcd advises a heartbeat interval of 0.5
# to 1.5 round trips, and an election timeout of at least 10 round trips.
_ELECTION_ROUND_TRIPS = 10
_ELECTION_HEARTBEATS = 10
# The maximum election timeout that etcd accepts.
_MOST_ELECTION_MS = 50000
_STEP_MS = 50


def matrix(round_trips: Mapping[Pair, Sequence[float]]) -> dict[str, dict[str, float]]:
    """Return the median round-trip time in milliseconds, by source and target."""
    by_source: dict[str, dict[str, float]] = {}
    for (source, target), seconds in round_trips.items():
        by_source.setdefault(source, {})[target] = round(statistics.median(seconds) * 1000, 3)
    return by_source


def judge(
    members: Sequence[str], rtt_ms: Mapping[str, Mapping[str, float]], settings: Mapping[str, Any]
) -> Iterator[Finding]:
    """Compare the slowest round trip between the etcd `members` with etcd's timing settings."""
    if len(members) < 2:
        yield Skipped("etcd_rtt_high", "There are fewer than two etcd members.")
        return
    etcd = settings.get("etcd") or {}
    heartbeat, election = _milliseconds(etcd, "heartbeat_ms"), _milliseconds(etcd, "election_ms")
    if heartbeat is None or election is None:
        yield Skipped(
            "etcd_rtt_high", "The etcd heartbeat interval and election timeout are unknown."
        )
        return
    wanted = [(source, target) for source in members for target in members if source != target]
    found = {
        pair: rtt_ms[pair[0]][pair[1]] for pair in wanted if pair[1] in rtt_ms.get(pair[0], {})
    }
    if len(found) < len(wanted):
        reason = f"Of {len(wanted)} paths between etcd members, latency could be measured on only {len(found)}."
        yield Unknown("etcd_rtt_high", reason)
    if not found:
        return
    (source, target), worst = max(found.items(), key=lambda each: each[1])
    if worst <= heartbeat and worst * _ELECTION_ROUND_TRIPS <= election:
        return
    new_heartbeat = max(int(heartbeat), _up(worst))
    new_election = max(int(election), _up(worst * _ELECTION_ROUND_TRIPS))
    new_election = max(new_election, new_heartbeat * _ELECTION_HEARTBEATS)
    fix = (
        f"Set etcd_heartbeat_interval: {new_heartbeat} and etcd_election_timeout: {new_election} for all hosts, for "
        "example in group_vars/all."
    )
    if new_election > _MOST_ELECTION_MS:
        fix = (
            "Choose etcd members with lower latency between them: even the maximum election timeout, "
            f"{_MOST_ELECTION_MS} ms, is too short."
        )
    yield warn(
        "etcd_rtt_high",
        f"A round trip from the etcd member {source} to {target} takes {worst:.0f} ms, but etcd's heartbeat is "
        f"{heartbeat:g} ms and its election timeout is {election:g} ms (expected: a heartbeat of at least one round "
        f"trip, an election timeout of at least {_ELECTION_ROUND_TRIPS} round trips).",
        fix,
    )


def _milliseconds(etcd: Mapping[str, Any], key: str) -> float | None:
    """Parse a duration that Kubespray stores as a string. Return None if it is missing or invalid."""
    try:
        value = float(etcd[key])
    except (KeyError, TypeError, ValueError):
        return None
    return value if 0 < value < math.inf else None


def _up(milliseconds: float) -> int:
    return math.ceil(milliseconds / _STEP_MS) * _STEP_MS

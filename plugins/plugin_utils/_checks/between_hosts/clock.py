# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the hosts' clocks agree."""

from __future__ import annotations

import statistics
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    on_host,
    problem_of,
)

from ..model import BETWEEN, Check, Finding, Skipped, Stage, Unknown
from .measure import Exchange

CHECKS = (
    Check(
        "clock_offset",
        "the clock matches the other hosts",
        "warn",
        Stage.NETWORK,
        BETWEEN,
        escalates=True,
    ),
)
# The clock offsets at which the check warns and blocks. etcd itself warns at one second between members, and an offset
# of minutes makes a host reject newly issued certificates as not yet valid.
THRESHOLDS = {"clock_offset_seconds": 0.5, "clock_offset_block_seconds": 60.0}
_FIX = Fix(
    "Install a time service, such as systemd-timesyncd or chrony, with NTP servers that this host can reach. Then "
    "enable it.",
    [
        on_host("timedatectl set-ntp true"),
        on_host("timedatectl", purpose="To check that the clock is synchronized"),
    ],
)


@dataclass(frozen=True)
class Clock:
    """A host's clock offset from the control node (positive if ahead) and its uncertainty, in seconds."""

    offset: float
    error: float


def read(exchanges: Sequence[Exchange]) -> Clock:
    """Estimate a host's clock offset from the time query with the shortest round trip.

    The uncertainty is half of that round-trip time.
    """
    best = min(exchanges, key=lambda each: each.received - each.sent)
    half = (best.received - best.sent) / 2
    return Clock(best.remote - best.sent - half, half)


def median(clocks: Mapping[str, Clock]) -> float:
    """Return the median of the hosts' clock offsets in seconds. Each host is compared with this value.

    With an even number of hosts, the control node's clock (offset 0) is added. The median is then the offset of one
    actual clock instead of an average, so that of two hosts only the wrong one is reported.
    """
    offsets = [clock.offset for clock in clocks.values()]
    return statistics.median(offsets if len(offsets) % 2 else [*offsets, 0.0])


def judge(
    name: str, clocks: Mapping[str, Clock], thresholds: Mapping[str, float]
) -> Iterator[Finding]:
    """Yield the clock finding for the host `name`, which must be in `clocks`."""
    if len(clocks) < 2:
        yield Skipped("clock_offset", "No other host reported its time for comparison.")
        return
    clock = clocks[name]
    off = clock.offset - median(clocks)
    most, blocking = thresholds["clock_offset_seconds"], thresholds["clock_offset_block_seconds"]
    sure = abs(off) - clock.error
    if sure > most:
        severity = "block" if sure > blocking else "warn"
        message = (
            f"The clock is {_seconds(abs(off))} {'ahead of' if off > 0 else 'behind'} the median of all hosts, give "
            f"or take {_seconds(clock.error)} (expected: at most {most:g} s)."
        )
        yield problem_of("clock_offset", severity, message, _FIX)
    elif clock.error > most:
        reason = (
            f"The clock was read with an uncertainty of {_seconds(clock.error)}, which exceeds the allowed offset of "
            f"{most:g} s."
        )
        yield Unknown("clock_offset", reason)


def _seconds(value: float) -> str:
    return f"{value:.0f} s" if value >= 10 else f"{value:.3f} s"

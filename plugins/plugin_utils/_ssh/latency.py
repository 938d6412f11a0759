# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Compute SSH latency statistics and evaluate them against the thresholds and timeouts."""

from __future__ import annotations

import math
import statistics
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, warn

from .._text import origins
from .._text.fixes import extended

# The recommended timeout is at least this many seconds, and at least this multiple of the login time.
_LEAST_TIMEOUT = 30
_LOGINS_IN_TIMEOUT = 10
# A timeout below this multiple of the login time is reported as too short.
_LOGINS_WANTED = 3
_TIMEOUT = origins.Key("defaults", "timeout")
# The first line sent through the echo channel. Timing starts only after it has come back, so that a banner from the
# login shell is skipped.
TOKEN = b"k8n-cluster-echo\n"


class Timeouts(NamedTuple):
    """The effective timeouts in seconds; None if the connection plugin has none.

    `connection` is the login timeout, and `origin` is where it was set. `become` is how long Ansible waits for the
    become prompt or for become to succeed.
    """

    connection: float | None
    origin: str | None
    become: float | None


class Measured(NamedTuple):
    """Connection measurements in seconds. For a local connection, the login time and round trips are empty."""

    connection: str
    local: bool
    connect_seconds: float | None
    round_trips: Sequence[float]
    method: str | None
    timeouts: Timeouts


class ChannelError(Exception):
    """The channel failed, timed out or returned unexpected data."""


def ping_pong(
    send: Callable[[bytes], None],
    receive: Callable[[], bytes],
    samples: int,
    clock: Callable[[], float],
    strict: bool = False,
) -> list[float]:
    """Return round-trip times in seconds, measured through a channel whose other end echoes its input.

    `receive` must return at least one byte and enforce its own timeout. If `strict` is true, no output may precede the
    first echo. Raises ChannelError if the echo is missing or wrong; `send` and `receive` may raise it too.
    """
    send(TOKEN)
    heard = b""
    while TOKEN not in heard:
        heard = (heard + receive())[-65536:]
        if strict and not TOKEN.startswith(heard):
            raise ChannelError("unexpected output preceded the response")
    round_trips = []
    for number in range(samples):
        byte = bytes([ord("a") + number % 26])
        started = clock()
        send(byte)
        answer = receive()
        round_trips.append(clock() - started)
        if answer != byte:
            raise ChannelError(f"{byte!r} was sent and {answer[:80]!r} came back")
    return round_trips


def spread(seconds: Sequence[float]) -> dict[str, float]:
    """Return the min, median, p95 and max of the durations, converted from seconds to milliseconds."""
    figures = {
        "min": min(seconds),
        "median": statistics.median(seconds),
        "p95": max(seconds),
        "max": max(seconds),
    }
    if len(seconds) > 1:
        figures["p95"] = statistics.quantiles(seconds, n=20, method="inclusive")[-1]
    return {name: round(value * 1000, 3) for name, value in figures.items()}


def recommended_timeout(connect_seconds: float) -> int:
    """Return ten times the login time, rounded up to a multiple of 10 s, and at least 30 s."""
    return max(_LEAST_TIMEOUT, math.ceil(connect_seconds * _LOGINS_IN_TIMEOUT / 10) * 10)


def judge(
    measured: Measured, max_connect_seconds: float, max_rtt_ms: float
) -> tuple[dict[str, Any], list[Problem]]:
    """Return the result values of ssh_latency, and the problems found."""
    connect, timeouts = measured.connect_seconds, measured.timeouts
    rtt = spread(measured.round_trips) if measured.round_trips else None
    recommended = None if connect is None else recommended_timeout(connect)
    values = {
        "connection": measured.connection,
        "local": measured.local,
        "connect_seconds": None if connect is None else round(connect, 3),
        "rtt_ms": rtt,
        "samples": len(measured.round_trips),
        "method": measured.method,
        "timeouts": timeouts._asdict(),
        "recommended_timeout": recommended,
    }
    problems = []
    if connect is not None and connect > max_connect_seconds:
        problems.append(_slow_connect(connect, max_connect_seconds))
    # Compare with the latency limit only if the round trips were measured through an open SSH channel. The fallback
    # method times whole commands, which include more than network latency.
    if rtt and measured.method == "channel" and rtt["median"] > max_rtt_ms:
        problems.append(_high_rtt(rtt["median"], max_rtt_ms))
    # A timeout of None or 0 means no limit.
    if connect is not None and 0 < (timeouts.connection or 0) < _LOGINS_WANTED * connect:
        problems.append(_timeout_short(connect, timeouts, recommended_timeout(connect)))
    return values, problems


def _slow_connect(found: float, wanted: float) -> Problem:
    return warn(
        "ssh_slow_connect",
        f"A new SSH connection takes {found:.1f} s to run its first command (expected: "
        f"at most {wanted:g} s).",
        "Check the host's sshd_config for UseDNS yes, GSSAPIAuthentication yes and a ForceCommand, then its PAM "
        "modules and DNS servers. The ssh option -vvv shows where the connection waits.",
    )


def _high_rtt(found: float, wanted: float) -> Problem:
    return warn(
        "ssh_high_rtt",
        f"A round trip over the open SSH connection takes {found:.0f} ms "
        f"(expected: at most {wanted:g} ms), and each task needs several.",
        "Run Ansible from a machine nearer to the hosts, for example from the first control "
        "plane host, and keep pipelining and ControlPersist on.",
    )


def _timeout_short(connect: float, timeouts: Timeouts, recommended: int) -> Problem:
    return warn(
        "ssh_timeout_short",
        f"The connection's timeout is {timeouts.connection:g} s ({timeouts.origin}) but one "
        f"login takes {connect:.1f} s: hosts may become unreachable under slightly higher load.",
        extended(
            origins.change_or_run_with(
                str(timeouts.origin), _TIMEOUT, "--timeout", str(recommended)
            ),
            ".",
        ),
    )

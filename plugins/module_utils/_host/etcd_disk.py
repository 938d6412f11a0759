# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Measure the fsync latency of the disk that holds etcd's data.

This is a small version of the fio test that etcd recommends (https://etcd.io/docs/latest/op-guide/hardware/#disks):
write blocks of 2300 bytes, with fdatasync after each.
"""

from __future__ import annotations

import contextlib
import os
import time
from pathlib import Path
from typing import Any, Callable, Mapping

BLOCK_BYTES = 2300
_WARM_UP = 20
# With 100 writes per round, a single slow write does not determine the 99th percentile.
_MAX_WRITES, _MAX_ROUNDS = 100, 20
# The measurement takes about three seconds at most. The caller must time out a write that hangs.
_WARM_UP_SECONDS, _ROUND_SECONDS, _ALL_SECONDS = 0.3, 0.4, 2.8
# The minimum number of writes in a round. With fewer, the 99th percentile cannot be estimated.
_LEAST_WRITES = 10
_LEAST_FREE_BYTES = 64 << 20
_ETCD = "/var/lib/etcd"
_ENOUGH_MS = 10.0
IN_USE = "the test would slow down the etcd member that uses this disk"

Clock = Callable[[], float]


def collect(wants: Mapping[str, Any]) -> dict[str, Any]:
    """Return "p50_ms" and "p99_ms" of the best round, the "rounds" and "writes" counts, and the "folder" tested.

    All are None if this host is not an etcd member, or if the test failed, in which case "reason" is set. The test
    stops early once the 99th percentile is at most wants["fsync_enough_ms"]. It writes to an unnamed file, so nothing
    is left behind.
    """
    nothing: dict[str, Any] = dict.fromkeys(
        ("p50_ms", "p99_ms", "rounds", "writes", "folder", "reason")
    )
    if not wants.get("etcd_member"):
        return nothing
    folder = existing(Path((wants.get("directories") or {}).get("etcd") or _ETCD))
    if os.path.isdir(folder / "member" / "wal"):
        return {**nothing, "reason": IN_USE}
    enough = float(wants.get("fsync_enough_ms", _ENOUGH_MS)) / 1000
    try:
        free = os.statvfs(str(folder))
        if free.f_bavail * free.f_frsize < _LEAST_FREE_BYTES:
            return {**nothing, "reason": f"{folder} has too little free disk space"}
        with _unnamed_file(folder) as file:
            rounds = measure(lambda block: _write(file, block), enough)
    except OSError as exc:
        return {**nothing, "reason": f"cannot write to {folder}: {exc.strerror}"}
    if not rounds:
        return {
            **nothing,
            "reason": f"a single write to {folder} took longer than {_ALL_SECONDS:g} s",
        }
    return {**nothing, **summary(rounds), "folder": str(folder)}


def existing(folder: Path) -> Path:
    """Return the directory, or its nearest existing ancestor."""
    while not folder.is_dir() and folder != folder.parent:
        folder = folder.parent
    return folder


def measure(
    write: Callable[[bytes], None], enough: float, clock: Clock = time.monotonic
) -> list[list[float]]:
    """Return the write durations of each round, stopping once a 99th percentile is at most `enough` seconds.

    Other I/O can slow down one round, so a disk counts as slow only if all rounds are slow.
    """
    block = os.urandom(BLOCK_BYTES)
    started = clock()
    _round(write, block, clock, _WARM_UP, _WARM_UP_SECONDS)
    rounds: list[list[float]] = []
    while len(rounds) < _MAX_ROUNDS and clock() - started < _ALL_SECONDS:
        rounds.append(_round(write, block, clock, _MAX_WRITES, _ROUND_SECONDS))
        if len(rounds[-1]) >= _LEAST_WRITES and _percentile(rounds[-1], 99) <= enough:
            break
    telling = [times for times in rounds if len(times) >= _LEAST_WRITES]
    # If the disk is so slow that no round has enough writes, merge all rounds into one.
    return telling or ([[seconds for times in rounds for seconds in times]] if rounds else [])


def _round(
    write: Callable[[bytes], None], block: bytes, clock: Clock, most: int, seconds: float
) -> list[float]:
    started = clock()
    times: list[float] = []
    while len(times) < most and clock() - started < seconds:
        before = clock()
        write(block)
        times.append(clock() - before)
    return times


def summary(rounds: list[list[float]]) -> dict[str, Any]:
    """Return the median and 99th percentile of the fastest round, and the numbers of rounds and writes."""
    p99, p50 = min((_percentile(times, 99), _percentile(times, 50)) for times in rounds)
    return {
        "p50_ms": round(p50 * 1000, 2),
        "p99_ms": round(p99 * 1000, 2),
        "rounds": len(rounds),
        "writes": sum(len(times) for times in rounds),
    }


def _percentile(times: list[float], percent: int) -> float:
    """Return a percentile, never the slowest write, which would otherwise decide the p99 of a small sample."""
    ordered = sorted(times)
    last = len(ordered) - 1
    return ordered[min(last * percent // 100, last - 1) if last else 0]


def _write(file: int, block: bytes) -> None:
    os.write(file, block)
    os.fdatasync(file)


@contextlib.contextmanager
def _unnamed_file(folder: Path) -> Any:
    """Open an unnamed temporary file, which disappears when it is closed or this process is killed."""
    try:
        file = os.open(str(folder), os.O_TMPFILE | os.O_WRONLY, 0o600)
    except OSError:
        # Not every file system supports O_TMPFILE. tempfile is imported here because it is slow to load.
        import tempfile

        file, name = tempfile.mkstemp(dir=str(folder), prefix=".k8n-")
        os.unlink(name)
    try:
        yield file
    finally:
        os.close(file)

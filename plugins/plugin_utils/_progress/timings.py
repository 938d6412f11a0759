# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Store the task timings of a run, and use them to estimate the remaining time of the next one."""

from __future__ import annotations

import hashlib
import re
import time
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .._files.state.store import StateError, StateFile, deleting

FILE = "timings.json"
# Runs of version 1 have other keys: they match no run, and age out.
STATE = StateFile(
    Path(FILE),
    2,
    lambda data: {**data["runs"]},
    deleting("The file contains only timing data. Delete it."),
    indent=None,
)
# How many of the newest runs to keep, one per key. A Kubespray run takes about 30 kB.
_KEPT = 20
# The parts of a key that do not affect the task count much: the host count and the limit, which comes last.
_WHERE = re.compile(r" hosts<\d+| limit=.*", re.DOTALL)


@dataclass(frozen=True)
class Run:
    """A finished run: its duration, the extra tasks per play (see Count.more), and each task's start time."""

    seconds: float
    more: dict[int, int]
    starts: list[tuple[str, float]] = field(default_factory=list)


def key(playbook: str, plays: Iterable[str], hosts: int, options: Iterable[str]) -> str:
    """Return a key that is equal for runs that should take about as long.

    `plays` holds the play names, since a variable may select what a playbook imports. `hosts` is bucketed: 1, 2-3, 4-7,
    8-15 and so on. `options` are those that select tasks or hosts, with the limit last.
    """
    return " ".join(
        [playbook, _digest("|".join(plays)), f"hosts<{1 << hosts.bit_length()}", *options]
    )


def task_key(play: int, path: str, name: str) -> str:
    """Return a short id for a task, which is stable as long as its play, location and name are."""
    return _digest(f"{play}|{path}|{name}")


def _digest(text: str) -> str:
    return hashlib.blake2b(text.encode(), digest_size=5).hexdigest()


def load(folder: Path, wanted: str) -> Run | None:
    """Return the last run with the key `wanted`, or None if it is missing or invalid."""
    try:
        run = _read(folder)[wanted]
        return Run(
            float(run["seconds"]),
            {int(play): int(number) for play, number in run["more"].items()},
            [(str(task), float(start)) for task, start in run["starts"]],
        )
    except (KeyError, TypeError, ValueError, OverflowError, AttributeError):
        return None


def more(folder: Path, wanted: str) -> dict[int, int]:
    """Return the extra tasks per play from the last run with this key, or else from one on other hosts.

    A run on more hosts takes longer, but has the same tasks.
    """
    alike = [each for each in _read(folder) if _WHERE.sub("", each) == _WHERE.sub("", wanted)]
    found: dict[int, int] = {}
    for each in (*alike, wanted):
        run = load(folder, each)
        found.update(run.more if run else {})
    return found


def save(folder: Path, wanted: str, run: Run) -> None:
    """Save a run as the newest for its key, replacing the whole file. Raises StateError."""
    runs = _read(folder)
    runs.pop(wanted, None)
    runs[wanted] = {
        "when": int(time.time()),
        "seconds": round(run.seconds, 1),
        "more": run.more,
        "starts": [[task, round(start, 1)] for task, start in run.starts],
    }
    # Runs are ordered from oldest to newest.
    kept = dict(list(runs.items())[-_KEPT:])
    STATE.write(folder, STATE.dumps({"runs": kept}))


def _read(folder: Path) -> dict[str, Any]:
    try:
        return STATE.read(folder) or {}
    except StateError:
        # A callback cannot stop a run. save() refuses to replace the file, and reports why.
        return {}


class Estimate:
    """Estimates the remaining time from when the current task started in an earlier run.

    Only the current position matters, not how long this run took to get there.
    """

    def __init__(self, earlier: Run | None) -> None:
        self._earlier = earlier
        # A task can start several times, with `serial` or in a role that is included twice.
        self._starts: dict[str, list[int]] = {}
        for index, (task, _start) in enumerate(earlier.starts if earlier else ()):
            self._starts.setdefault(task, []).append(index)
        self._at: tuple[float, float, float] | None = None

    def task_started(self, task: str, elapsed: float) -> None:
        """Record that a task starts `elapsed` seconds into the run. Tasks that the earlier run lacks are ignored."""
        indexes = self._starts.get(task)
        if not indexes or not self._earlier:
            return
        index = indexes.pop(0) if len(indexes) > 1 else indexes[0]
        starts = self._earlier.starts
        end = starts[index + 1][1] if index + 1 < len(starts) else self._earlier.seconds
        self._at = (elapsed, self._earlier.seconds - starts[index][1], end - starts[index][1])

    def rest(self, elapsed: float) -> float | None:
        """Return the remaining seconds, or None without an earlier run."""
        if self._at is None:
            return None
        since, left, length = self._at
        # If the current task overruns, do not reduce the estimate for the tasks after it.
        return left - min(elapsed - since, length)

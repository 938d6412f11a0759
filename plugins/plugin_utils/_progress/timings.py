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
# The timings file, in format version 2. Entries written by version 1 need no migration: their keys match no run, and
# they are dropped as newer runs are saved.
STATE = StateFile(
    Path(FILE),
    2,
    lambda data: {**data["runs"]},
    deleting("The file contains only timing data. Delete it."),
    indent=None,
)
# How many of the newest runs to keep, one per key. A Kubespray run takes about 30 kB.
_KEPT = 20
# Matches the parts of a run's key (see key()) that barely affect its number of tasks: the host count and --limit. The
# limit is always the last part.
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
    """Return how many dynamically included tasks each play ran in an earlier run, by play index.

    The last run with the key `wanted` is preferred. Runs that differ from it only in their hosts also count, because
    they have the same tasks.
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
    # The dict is ordered from oldest to newest, so this keeps the newest runs.
    kept = dict(list(runs.items())[-_KEPT:])
    STATE.write(folder, STATE.dumps({"runs": kept}))


def _read(folder: Path) -> dict[str, Any]:
    try:
        return STATE.read(folder) or {}
    except StateError:
        # Treat an unreadable file as empty, because a callback cannot fail the run. The user still learns of it: save()
        # refuses to replace the file, and reports why.
        return {}


class Estimate:
    """Estimates the remaining time as the time that an earlier run took from the current task to its end.

    How long this run took to reach the current task does not affect the estimate.
    """

    def __init__(self, earlier: Run | None) -> None:
        self._earlier = earlier
        # Maps each task to its indexes in `earlier.starts`. A task can have several, with `serial` or in a role that is
        # included twice.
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
        # Count down by at most the time that the current task took in the earlier run. If it takes longer now, the
        # tasks after it still need their full time.
        return left - min(elapsed - since, length)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The current state of a run."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass


@dataclass
class Timed:
    """A started task: its name, and the times of its start and its last result, in seconds since the run began."""

    name: str
    start: float
    end: float


class State:
    """The busy hosts, the task timings and the results of a run so far.

    The thread that draws the status line reads this object while Ansible's threads write it. Methods used for drawing
    must therefore copy a collection before they iterate over it.
    """

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock = clock
        self._began = clock()
        self.play = ""
        self.task = ""
        # True while the user is being prompted, when the status line must not be drawn.
        self.waits_for_input = False
        self.retry = ""
        self.hosts: set[str] = set()
        self._play_hosts: set[str] = set()
        self._busy: dict[tuple[str, str], None] = {}
        # The number of the current play or `serial` batch. It is part of the key of `_tasks`, so that a task is timed
        # separately in each batch.
        self._batch = 0
        self._tasks: dict[tuple[int, str], Timed] = {}
        self.changed: Counter[str] = Counter()
        self.failed: dict[str, str] = {}
        self.unreachable: dict[str, str] = {}
        # How many tasks had started when the first failure occurred.
        self.first_failed_at = 0
        # The cause of the first failure. `is_explained` is true if a task of this collection supplied the explanation;
        # the summary then omits its list of failed hosts and tasks.
        self.cause = ""
        self.is_explained = False
        # True if apply, maintain or restore has printed its own verdict. The summary then says "Finished" instead of
        # "DONE", so that it cannot contradict that verdict.
        self.has_own_result = False
        # True while a task runs child ansible-playbook processes. Their changes are added to `changed` only when they
        # end, so the count is incomplete until then.
        self.has_running_children = False
        # In a child ansible-playbook process: the seconds that had passed since the outermost run began. The displayed
        # time includes them.
        self.seconds_before = 0.0

    @property
    def elapsed(self) -> float:
        """Seconds since the playbook started."""
        return self._clock() - self._began

    def play_started(self, name: str) -> None:
        """Record the start of a play, or of its next `serial` batch."""
        self.play = name
        self._batch += 1
        self.task = self.retry = ""
        self.waits_for_input = False
        self._play_hosts = set()
        self._busy = {}

    def task_started(self, identity: str, name: str, waits_for_input: bool = False) -> None:
        """Record the start of a task. `waits_for_input` is true if it prompts the user."""
        self.task = name
        self.retry = ""
        self.waits_for_input = waits_for_input
        if (self._batch, identity) not in self._tasks:
            now = self.elapsed
            self._tasks[self._batch, identity] = Timed(name, now, now)

    def host_started(self, host: str, task: str) -> None:
        """Mark a host as busy with a task."""
        self._busy[host, task] = None
        if host not in self._play_hosts:
            self._play_hosts.add(host)
            self.hosts.add(host)

    def host_ended(self, host: str, task: str) -> None:
        """Record that a host has finished a task."""
        self._busy.pop((host, task), None)
        timed = self._tasks.get((self._batch, task))
        if timed:
            timed.end = self.elapsed

    def busy(self) -> list[str]:
        """Return the hosts that are running a task."""
        return sorted({host for host, _task in list(self._busy)})

    def waiting(self) -> int:
        """Return how many hosts of this play are waiting for the others."""
        lost = self.failed.keys() | self.unreachable.keys()
        return len(set(self._play_hosts) - lost - set(self.busy()))

    def slowest(self, most: int = 5, least: float = 1.0) -> list[tuple[float, str]]:
        """Return (seconds, name) for the `most` slowest tasks that took at least `least` seconds."""
        took = [(timed.end - timed.start, timed.name) for timed in self._tasks.values()]
        return sorted((pair for pair in took if pair[0] >= least), reverse=True)[:most]

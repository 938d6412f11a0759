# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Make a playbook run and the ansible-playbook processes that it starts look like a single run.

They share one log, one task count, one elapsed time and one summary.
"""

from __future__ import annotations

import os
import time
from collections import Counter
from collections.abc import Sequence
from pathlib import Path

from . import ending, journal
from .command import STEP
from .count import Count
from .journal import Operation
from .state import State


class Family:
    """Exchanges the log path, start time and totals with this run's parent and child ansible-playbook processes."""

    def __init__(self) -> None:
        self._parent = journal.of_parent()
        self._before = Operation.read(self._parent) if self._parent else Operation()
        self._began = self._before.began or time.time()
        self.log = Path(self._before.log) if self._before.log else None
        # Print the summary unless a parent run will. The playbook up runs without the progress callback and so sets no
        # start time; its first child run therefore prints the summary.
        self.prints_summary = not self._before.began and STEP not in os.environ
        self.summary_waits = self.prints_summary and ending.is_postponed(self._parent)

    def hand_over(self, summary: Sequence[ending.Part]) -> bool:
        """Pass the summary to the parent run. Return True if the parent will print it after its recap."""
        return self.summary_waits and ending.add(summary, self._parent)

    def start(self, state: State, count: Count) -> None:
        state.seconds_before, count.others = time.time() - self._began, self._before.tasks

    def before_children(self, state: State, count: Count) -> None:
        state.has_running_children = True
        Operation(str(self.log or ""), self._began, self.prints_summary, count.done).write(
            journal.own()
        )

    def after_children(self, state: State, count: Count) -> Operation:
        """Add the totals of the finished child runs to those of this run, and return them."""
        state.has_running_children = False
        children = Operation.read(journal.own())
        count.others += max(0, children.tasks - count.done)
        state.hosts.update(children.hosts)
        state.changed.update(children.changed)
        return children

    def end(self, state: State, count: Count, summary: str) -> None:
        if not self._parent:
            return
        before = self._before
        Operation(
            str(self.log or ""),
            self._began,
            before.is_summarised,
            count.done,
            sorted({*before.hosts, *state.hosts}),
            dict(Counter(before.changed) + state.changed),
            before.cause or state.cause,
            summary or before.summary,
        ).write(self._parent)

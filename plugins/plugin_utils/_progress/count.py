# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Count the total and the finished tasks of a playbook."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

# The names of Ansible's meta action. Callbacks get no task start event for it, so it is not counted.
META = frozenset(("meta", "ansible.builtin.meta", "ansible.legacy.meta"))


def tasks_of(play: Any) -> Iterator[Any]:
    """Yield the tasks of a play that are known before it runs.

    This excludes handlers, rescue tasks and dynamic includes. A role that several others depend on counts once.
    """
    seen: set[int] = set()
    for block in play.pre_tasks:
        yield from _block(block)
    for role in play.roles:
        if not role.from_include:
            yield from _role(role, seen)
    for block in (*play.tasks, *play.post_tasks):
        yield from _block(block)


def _role(role: Any, seen: set[int]) -> Iterator[Any]:
    for dependency in role.get_direct_dependencies():
        yield from _role(dependency, seen)
    if id(role) in seen:
        return
    seen.add(id(role))
    for block in role.get_task_blocks():
        yield from _block(block)


def _block(item: Any) -> Iterator[Any]:
    if not hasattr(item, "block"):
        if item.action not in META:
            yield item
        return
    for inner in (*item.block, *item.always):
        yield from _block(inner)


def chosen(task: Any, only: list[str], skip: list[str]) -> bool:
    """Return True if --tags and --skip-tags select the task."""
    if not skip and list(only) == ["all"]:
        # Without tag options, only the tag "never" excludes a task, so the slower evaluate_tags() is not needed.
        return "never" not in task.tags
    try:
        return bool(task.evaluate_tags(only, skip, {}))
    except (
        Exception
    ):  # the tags are templates with still unknown variables, so assume that the task runs
        return True


class Count:
    """The position in a playbook, in tasks.

    All tasks of a finished play count as done, even if they had no host. A task that was not known in advance is added
    to the total when it starts.
    """

    def __init__(self, plays: Sequence[tuple[str, frozenset[str]]]) -> None:
        """`plays` holds the id of each play with the ids of its tasks."""
        self._known = plays
        self._index = {identity: index for index, (identity, _tasks) in enumerate(plays)}
        self._current = -1
        self._ended = 0
        self._started: set[str] = set()
        # The extra tasks that each play has run, by play index: dynamic includes and further `serial` batches.
        self.more: dict[int, int] = {}
        # An estimate of how many extra tasks (see `more`) each play will have run when it ends, by play index.
        self.likely: Mapping[int, int] = {}
        # The number of tasks done so far by related ansible-playbook processes: this run's parent, siblings and
        # children.
        self.others = 0

    def play_started(self, identity: str) -> None:
        """Record the start of a play, or of its next `serial` batch."""
        index = self._index[identity]
        if index == self._current:
            self.more[index] = self.more.get(index, 0) + len(self._known[index][1])
        self._current = index
        self._started = set()
        # Plays that Ansible skipped also count as finished.
        self._ended = sum(len(tasks) for _identity, tasks in self._known[:index])
        self._ended += sum(self.more.values())

    def task_started(self, identity: str) -> bool:
        """Record the start of a task. Return False if it has already started on another host."""
        if identity in self._started:
            return False
        self._started.add(identity)
        unforeseen = identity not in self._known[self._current][1]
        self.more[self._current] = self.more.get(self._current, 0) + unforeseen
        return True

    @property
    def play(self) -> int:
        """The number of the current play, starting at 1."""
        return self._current + 1

    @property
    def plays(self) -> int:
        """The number of plays."""
        return len(self._known)

    @property
    def done(self) -> int:
        """The number of tasks that have started or belong to finished plays."""
        return self.others + self._ended + len(self._started)

    @property
    def total(self) -> int:
        """The estimated total: the tasks known so far, plus those that the remaining plays are likely to add."""
        known = sum(len(tasks) for _identity, tasks in self._known) + sum(self.more.values())
        return (
            self.others
            + known
            + sum(
                max(0, likely - self.more.get(index, 0))
                for index, likely in self.likely.items()
                if index >= self._current
            )
        )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""What a variable changes: Kubespray's outputs with its present value, against those with another one."""

from __future__ import annotations

import base64
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.entries import Entry

from ..index.parsing import words_of
from ..index.tasks import Task
from ..reach import Roles
from ..settings.values import Values
from . import outputs
from .conditions import UNKNOWN, defaults, has_lookup, prepared
from .outputs import Output
from .rendering import Renderer, has_output
from .usage import readers

_PLACEHOLDERS = (UNKNOWN, base64.b64encode(UNKNOWN.encode()).decode(), "checksum")
# The API server omits these.
_EMPTY = ("", "0", "0.000s", "false", "[]", "{}", "null")


class Change(NamedTuple):
    """An output with the entries that it gains and loses. is_leftover: only the other value leads to it."""

    output: Output
    added: frozenset[Entry] = frozenset()
    removed: frozenset[Entry] = frozenset()
    is_leftover: bool = False
    is_new: bool = False


class Difference(NamedTuple):
    """is_complete: every task that reads the variable could be rendered."""

    changes: tuple[Change, ...] = ()
    is_complete: bool = False


class Predictor:
    """For hosts that have the same variables. Raises KubesprayError."""

    def __init__(self, roles: Roles, values: Values) -> None:
        self._roles, self.values = roles, prepared(roles.index, values)
        self._now = Renderer(roles.index, self.values)

    def difference(self, name: str, old: Any, max_tasks: int) -> Difference:
        """old is None if the variable was not set."""
        default = defaults(self._roles.index).get(name)
        old = old if old is not None else UNKNOWN if has_lookup(default) else default
        if old == self.values.raw(name):
            return Difference((), True)

        def edit(given: Mapping[str, Any]) -> dict[str, Any]:
            return {
                key: value
                for key, value in {**given, name: old}.items()
                if key != name or old is not None
            }

        values = self.values.edited(edit)
        then = Renderer(self._roles.index, values)
        tasks = [
            task for task in self._tasks(name) if self._now.may_run(task) or then.may_run(task)
        ]
        is_complete = sum("set_fact" not in task.entry for task in tasks) <= max_tasks
        tasks = tasks if is_complete else []
        before, after = [*outputs.of_variables(values)], [*outputs.of_variables(self.values)]
        for task, was, now in zip(tasks, then.render(tasks), self._now.render(tasks)):
            if was is None or now is None:
                is_complete = is_complete and "set_fact" in task.entry
            else:
                before += was
                after += now
        return Difference(tuple(_compare(before, after)), is_complete)

    def _tasks(self, name: str) -> list[Task]:
        """The readers, and the tasks that set their loops and file names."""
        found = {id(task): task for task in readers(self._roles, {name}) if has_output(task)}
        keys = ("loop", "with_items", "template")
        loops = words_of(str([task.entry.get(key) for task in found.values() for key in keys]))
        return [
            task
            for task in self._roles.playbook.tasks
            if id(task) in found or (task.facts & loops and "set_fact" in task.entry)
        ]


def _compare(before: Iterable[Output], after: Iterable[Output]) -> Iterator[Change]:
    old, new = (
        {each[:2]: each for each in side if UNKNOWN not in each.target} for side in (before, after)
    )
    for key, output in new.items():
        if key not in old:
            # A whole file has too many parts that depend on the host.
            yield Change(
                output,
                frozenset() if output.kind in ("file", "object") else _known(output.entries),
                is_new=True,
            )
            continue
        added, removed = output.entries - old[key].entries, old[key].entries - output.entries
        # The run may give such an entry its old value.
        open_names = {name for name, _value in added - _known(added)}
        removed = frozenset(each for each in removed if each[0] not in open_names)
        if output.kind == "object":
            added = frozenset(each for each in added if each[1] not in _EMPTY)
        if _known(added) or _known(removed):
            yield Change(output, _known(added), _known(removed))
    yield from (Change(output, is_leftover=True) for key, output in old.items() if key not in new)


def _known(entries: Iterable[Entry]) -> frozenset[Entry]:
    return frozenset(
        each for each in entries if not any(word in "".join(each) for word in _PLACEHOLDERS)
    )

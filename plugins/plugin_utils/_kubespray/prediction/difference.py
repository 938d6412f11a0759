# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Predict the effect of changing a variable by rendering Kubespray's tasks with the old and new values."""

from __future__ import annotations

import base64
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.entries import Entry
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.ownership import ANY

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
# The values of fields that the API server omits from an object. Adding such a field is not reported as a change.
_EMPTY = ("", "0", "0.000s", "false", "[]", "{}", "null")


class Change(NamedTuple):
    """The entries that one file, sysctl or API object gains and loses when a variable changes.

    `is_leftover` is true if only the variable's old value produces this output, and `is_new` if only the new one does.
    """

    output: Output
    added: frozenset[Entry] = frozenset()
    removed: frozenset[Entry] = frozenset()
    is_leftover: bool = False
    is_new: bool = False


class Difference(NamedTuple):
    """The changes caused by one variable. `is_complete` is true if every task that reads it could be rendered."""

    changes: tuple[Change, ...] = ()
    is_complete: bool = False


class Predictor:
    """Predicts changes for a set of hosts that have identical variables. Raises KubesprayError."""

    def __init__(self, roles: Roles, values: Values) -> None:
        self._roles, self.values = roles, prepared(roles.index, values)
        self._now = Renderer(roles.index, self.values)

    def difference(self, name: str, old: Any, max_tasks: int) -> Difference:
        """Compare what Kubespray writes with the variable's current value and with `old` (None if it was unset)."""
        if self._or_default(name, old) == self.values.raw(name):
            return Difference((), True)
        values = self.with_old({name: old})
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
        if gone := {each[:2] for each in before if each.kind == "sysctl"} - {
            each[:2] for each in after
        }:
            # A sysctl that this variable no longer sets is not left over if another task still sets it, so render all
            # sysctl tasks.
            others = self._now.render(
                [task for task in self._roles.playbook.tasks if "sysctl" in task.entry]
            )
            after += (each for found in others for each in found or () if each[:2] in gone)
        return Difference(tuple(_compare(before, after)), is_complete)

    def written(self, name: str, old: Mapping[str, Any]) -> dict[tuple[str, str], frozenset[Entry]]:
        """Render the tasks that read `name` with the `old` values, and return the entries by (kind, target)."""
        rendered = Renderer(self._roles.index, self.with_old(old)).render(self._tasks(name))
        return {each[:2]: each.entries for found in rendered for each in found or ()}

    def _or_default(self, name: str, value: Any) -> Any:
        default = defaults(self._roles.index).get(name)
        return value if value is not None else UNKNOWN if has_lookup(default) else default

    def with_old(self, old: Mapping[str, Any]) -> Values:
        old = {name: self._or_default(name, value) for name, value in old.items()}
        return self.values.edited(
            lambda given: {
                key: value
                for key, value in {**given, **old}.items()
                if key not in old or value is not None
            }
        )

    def _tasks(self, name: str) -> list[Task]:
        """Return the tasks that read the variable, and the set_fact tasks behind their loops and file names."""
        found = {id(task): task for task in readers(self._roles, {name}) if has_output(task)}
        loops = words_of(str([*map(selector, found.values())]))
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
            # Report a new file or API object without its content, because too much of that depends on the host.
            yield Change(
                output,
                frozenset() if output.kind in ("file", "object") else _known(output.entries),
                is_new=True,
            )
            continue
        added, removed = output.entries - old[key].entries, old[key].entries - output.entries
        # An entry whose new value is unknown may keep its old value, so do not report it as removed.
        open_names = {name for name, _value in added - _known(added)}
        removed = frozenset(each for each in removed if each[0] not in open_names)
        if output.kind == "object":
            added = frozenset(each for each in added if each[1] not in _EMPTY)
        if _known(added) or _known(removed):
            yield Change(output, _known(added), _known(removed))
    yield from (Change(output, is_leftover=True) for key, output in old.items() if key not in new)


def patterns(entries: frozenset[Entry]) -> frozenset[Entry]:
    """Return the entries with ANY in place of each value that is known only at run time."""
    return _known(entries) | {(name, ANY) for name, _value in entries - _known(entries)}


def _known(entries: Iterable[Entry]) -> frozenset[Entry]:
    return frozenset(
        each for each in entries if not any(word in "".join(each) for word in _PLACEHOLDERS)
    )


def selector(task: Task) -> object:
    """The part of a task that chooses its templates and file names."""
    return [task.entry.get(key) for key in ("loop", "with_items", "template")]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Explain why a failed task ran, and where its variables came from."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible import constants as C

from .._kubespray.assertions.names import strings
from .._kubespray.settings.chosen import is_secret
from .._kubespray.settings.sources import Sources
from .._text.outside import printable, show

_MOST_CONDITIONS, _MOST_VARIABLES, _LONGEST_VALUE, _SHORTEST_MATCH = 4, 6, 80, 5
_NAME = re.compile(r"(?<![\w.'\"])[A-Za-z]\w*")
_EXPRESSION = re.compile(r"\{[{%](.*?)[}%]\}", re.DOTALL)
_INTERPRETERS = ("ansible_python_interpreter", "discovered_interpreter_python")
# Ansible's own variables, and a host's addresses, which appear in many errors without being their cause.
_IGNORED = frozenset(
    (
        *C.INTERNAL_STATIC_VARS,
        "item",
        "vars",
        "ip",
        "ip6",
        "access_ip",
        "access_ip6",
        "ansible_host",
        "ansible_user",
    )
)


def described(task: Any, host: Any, error: str, has_gathered: bool) -> Iterator[str]:
    """Yield the task's conditions, and the origin of each variable that it uses or whose value is in `error`.

    `has_gathered` is true if this run has gathered the host's facts.
    """
    manager = task.get_variable_manager()
    variables = manager.get_vars(play=task.get_play(), host=host, task=task)
    conditions = [
        " ".join(str(each).split()) for each in task.when if not str(each).startswith("_")
    ]
    if conditions:
        yield f"It ran because: {printable('; '.join(conditions[-_MOST_CONDITIONS:]), 300)}"
    origins = _Origins(task, host, variables, has_gathered)
    # The task's attributes have been rendered, so read its source.
    source = {key: value for key, value in (task.get_ds() or {}).items() if key != "name"}
    assertion = source.get(task.action) if task.action.endswith("assert") else None
    expressions = [
        *(found for each in strings(source) for found in _EXPRESSION.findall(each)),
        *strings(assertion.get("that") if isinstance(assertion, Mapping) else ()),
        *reversed(conditions),
    ]
    used = [name for each in expressions for name in _NAME.findall(each)]
    quoted = [
        name
        for name in (*origins.settings, *_INTERPRETERS)
        if any(
            len(each) >= _SHORTEST_MATCH and each in error for each in strings(variables.get(name))
        )
    ]
    names = [
        name
        for name in dict.fromkeys((*quoted, *used))
        if name in variables and name not in _IGNORED
    ]
    # The user's own settings come first, since they are the most likely cause.
    for name in sorted(names, key=lambda name: name not in (*quoted, *origins.inventory))[
        :_MOST_VARIABLES
    ]:
        label, is_plain = origins.of(name)
        value = variables[name]
        is_shown = is_plain and not task.no_log and not is_secret(name, value)
        text = (
            show(value, _LONGEST_VALUE + 1)
            if is_shown and isinstance(value, (str, int, float))
            else ""
        )
        has_value = text and len(text) <= _LONGEST_VALUE and "{{" not in text
        yield f"{name}{f' = {text}' if has_value else ''}, from {label}"


class _Origins:
    """Finds the source of a variable's effective value, in the order of Ansible's precedence."""

    def __init__(
        self, task: Any, host: Any, variables: Mapping[str, Any], has_gathered: bool
    ) -> None:
        self._task, self._host, self._variables = task, host, variables
        self._manager, self._has_gathered = task.get_variable_manager(), has_gathered
        self._sources = Sources(self._manager, task.get_loader())
        self._facts = variables.get("ansible_facts", {})
        self._results = self._manager._nonpersistent_fact_cache.get(host.name, {})
        own = self._manager.get_vars(host=host)
        self.inventory = {
            name: own[name]
            for name in own
            if name not in _IGNORED and name not in self._results and not self._is_fact(name)
        }

    @property
    def settings(self) -> list[str]:
        """The inventory's variables, except those of Ansible's connection."""
        return [name for name in self.inventory if not name.startswith("ansible_")]

    def _is_fact(self, name: str) -> bool:
        return (
            name == "ansible_facts"
            or name.removeprefix("ansible_") in self._facts
            or name in self._facts
        )

    def of(self, name: str) -> tuple[str, bool]:
        """Return the source as text, and whether a value from that source may be shown."""
        value = self._variables[name]
        if name not in self._manager.extra_vars:
            if name in self._results:
                return "an earlier task", isinstance(value, bool)
            if name in self._manager._vars_cache.get(self._host.name, {}):
                return "a file that an earlier task loaded", isinstance(value, bool)
            if self._is_fact(name):
                is_cached = C.CACHE_PLUGIN not in ("memory", "ansible.builtin.memory") and (
                    name in _INTERPRETERS or not self._has_gathered
                )
                return (
                    "the fact cache, which --flush-cache clears"
                    if is_cached
                    else "the host's facts",
                    True,
                )
            if name not in self.inventory or show(self.inventory[name], 1000) != show(value, 1000):
                defaults = self._task._role.get_default_vars() if self._task._role else {}
                is_default = name in defaults or any(
                    name in role.get_default_vars() for role in self._task.get_play().get_roles()
                )
                return (
                    ("a role's defaults", True)
                    if is_default
                    else ("the vars of the task, role or play", False)
                )
        source = self._sources.find(name, value, self._host.name, self._variables["group_names"])
        return source.label, source.plain

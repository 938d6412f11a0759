# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Evaluate each variable only once per "reading", on ansible-core before 2.19.

Kubespray's `downloads` refers to the same few versions and checksum tables hundreds of times, and most download tasks
use it in every argument. A reading is one evaluation of a task's arguments and keywords, of a list of conditions, or of
a single variable. Ansible sets no variables during a reading. Values are not cached across readings, nor if they could
differ the second time. The callback compiled_templates enables this; see docs/support.md.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from contextvars import ContextVar
from dataclasses import dataclass, field
from functools import partial
from typing import Any

_VARIABLES = "ansible.template:AnsibleJ2Vars"
_FIND = "ansible.template:JinjaPluginIntercept.__getitem__"
_CONDITIONS = "ansible.playbook.conditional:Conditional.evaluate_conditional_with_result"
# What this patch assumes about Ansible, for known_hooks.are_known(). The caller of enable() checks it.
HOOKS = {
    _VARIABLES: "templar globals locals",
    f"{_VARIABLES}.__getitem__": "self varname",
    _FIND: "self key",
    _CONDITIONS: "self templar all_vars",
    "ansible.playbook.task:Task.post_validate": "self templar",
}
USES = {
    f"{_VARIABLES}.__init__": {"_process_locals", "available_variables"},
    f"{_VARIABLES}.__getitem__": {"_templar", "template"},
    _FIND: {"_pluginloader"},
    "ansible.plugins.loader:Jinja2Loader.get_with_context": {"_cached_non_collection_wrappers"},
}

# The filters and tests of Kubespray's variables whose result depends on their arguments alone.
_PURE = frozenset({
    "ansible.utils.ipaddr", "ansible.utils.ipwrap", "bool", "combine", "d", "default", "defined", "dict2items", "first",
    "int", "join", "length", "list", "lower", "regex_replace", "select", "selectattr", "split", "string", "version",
})  # fmt: skip


@dataclass
class _Reading:
    """The variable values cached during one evaluation of a task's arguments, of conditions or of a variable.

    `impure_uses` counts the uses of anything whose result may vary, such as a lookup.
    """

    variables: object
    values: dict[str, Any] = field(default_factory=dict)
    impure_uses: int = 0


# A ContextVar, because Ansible's results thread also evaluates templates.
_reading: ContextVar[_Reading | None] = ContextVar("reading", default=None)


def enable() -> None:
    """Cache variable values, in this process and in those that it forks from now on."""
    # Imported here, because newer ansible-core versions load this file too and may lack these names.
    from ansible.playbook.conditional import Conditional
    from ansible.playbook.task import Task
    from ansible.template import AnsibleJ2Vars, JinjaPluginIntercept

    AnsibleJ2Vars.__getitem__ = _once(AnsibleJ2Vars.__getitem__)
    JinjaPluginIntercept.__getitem__ = _noted(JinjaPluginIntercept.__getitem__)
    arguments, conditions = Task.post_validate, Conditional.evaluate_conditional_with_result
    Task.post_validate = lambda self, templar: _read(
        templar.available_variables, arguments, self, templar
    )
    Conditional.evaluate_conditional_with_result = lambda self, templar, all_vars: _read(
        all_vars, conditions, self, templar, all_vars
    )


def _read(variables: object, evaluate: Callable[..., Any], *given: Any) -> Any:
    """Call `evaluate` with a cache of variable values: the active _Reading, or else a new one for this call."""
    token = _reading.set(_reading.get() or _Reading(variables))
    try:
        return evaluate(*given)
    finally:
        _reading.reset(token)


def _once(evaluate: Callable[[Any, str], Any]) -> Callable[[Any, str], Any]:
    def variable(self: Any, name: str) -> Any:
        of_template, variables, _globals = self.maps
        reading = _reading.get()
        if reading is None:
            return _read(variables, evaluate, self, name)
        if name == "vars":
            # Stop caching: through `vars`, a template can modify the variables.
            reading.variables = None
        # Use the cache only for the set of variables that it was made for. hostvars and some lookups evaluate other
        # sets that have the same names.
        is_same = variables is reading.variables and name not in of_template
        if is_same and name in reading.values:
            return _copy(reading.values[name])
        before = reading.impure_uses
        value = evaluate(self, name)
        if name not in variables and name not in of_template:
            if name == "lookup":
                return partial(_look_up, reading, value)
            # The name is not a variable but a Jinja2 global such as query() or now(), whose result may vary. Counting
            # it keeps the variable that uses it out of the cache.
            reading.impure_uses += 1
        elif is_same and reading.impure_uses == before:
            with suppress(TypeError):
                reading.values[name] = _copy(value)
        return value

    return variable


def _look_up(reading: _Reading, lookup: Callable[..., Any], /, *given: Any, **options: Any) -> Any:
    """Call a lookup, and keep the variable whose template calls it out of the cache.

    The exception is lookup('vars', ...), which Kubespray's `downloads` uses: it is as cacheable as the variable that it
    reads.
    """
    if given[:1] != ("vars",):
        reading.impure_uses += 1
    return lookup(*given, **options)


def _noted(find: Callable[[Any, str], Any]) -> Callable[[Any, str], Any]:
    def plugin(self: Any, name: str) -> Any:
        found = find(self, name)
        if (reading := _reading.get()) and not _is_pure(self._pluginloader, name):
            reading.impure_uses += 1
        return found

    return plugin


def _is_pure(loader: Any, name: str) -> bool:
    """Return True for a known pure filter or test, unless a plugin in a role or next to the playbook overrides it."""
    plugin = loader._cached_non_collection_wrappers.get(name)
    return name in _PURE and (plugin is None or plugin.ansible_name.startswith("ansible.builtin."))


def _copy(value: Any) -> Any:
    """Deep-copy plain data, since a template may modify a list. Raises TypeError for any other type.

    copy.deepcopy() would recreate each of Ansible's strings, which is slower than evaluating the variable.
    """
    if value is None or isinstance(value, (str, int, float)):
        return value
    # Compare exact types, because the copy of a subclass would lose its type.
    kind = type(value)
    if kind is dict:
        return {key: _copy(each) for key, each in value.items()}
    if kind is list:
        return [_copy(each) for each in value]
    raise TypeError(kind)

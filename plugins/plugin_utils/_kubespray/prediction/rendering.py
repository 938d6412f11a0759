# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Render Kubespray's tasks on the control node, with placeholders for values known only at run time."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.entries import of_text

from ..._ansible.templates import ERRORS
from ..assertions.names import strings
from ..index.parsing import words_of
from ..index.source import Index
from ..index.tasks import Task
from ..settings.files import as_templates
from ..settings.values import Values
from . import outputs
from .conditions import (
    OF_HOST,
    UNKNOWN,
    Conditions,
    conditions,
    has_lookup,
    is_loop,
    loop_items,
    set_at_run_time,
)
from .outputs import Output

_PIPED = re.compile(r"lookup\('template', *([^)]+)\)")
_APPENDED = re.compile(r"echo '(([\w:]+) .+)' >> (/\S+)")
_REQUIRED = re.compile(r"\{\{ (\w+_\w+)")
_SERVICES = ("systemd_service", "systemd", "service")
_RESULT = {"rc": 0, "stdout": UNKNOWN, "checksum": UNKNOWN, "stat": {"exists": True}}
_MAX_ITEMS = 100


class _UnpredictableError(Exception):
    """The task can be evaluated only at run time."""


def has_output(task: Task) -> bool:
    """Return whether Renderer can predict the output of this kind of task."""
    entry = task.entry
    # Skip the download role's facts: they only locate downloads, and evaluating them would dominate the run time.
    if task.source[0].startswith("roles/download/") and "set_fact" in entry:
        return False
    return bool(
        {"template", "sysctl", "set_fact", *_SERVICES} & entry.keys()
        or "content" in entry.get("copy", ())
        or _PIPED.search(" ".join(strings(entry.get("command"))))
        or _APPENDED.match(str(entry.get("raw")))
    )


def _is_optional(name: str, template: str) -> bool:
    return bool(re.search(rf"\b{name}( is |\s*\|\s*d(efault)?\b| %\}})", template))


class Renderer:
    """Renders tasks to their outputs for one set of variables. `values` comes from prepared()."""

    def __init__(self, index: Index, values: Values) -> None:
        self._index, self._values = index, values.resolved()
        self._conditions = Conditions(index, self._values)
        self._rendered: dict[int, list[Output] | None] = {}
        self._facts: dict[str, Any] = {}

    def may_run(self, task: Task) -> bool:
        groups = {"all", *self._values.raw("group_names")}
        return (
            bool(words_of(str(task.play.get("hosts"))) & groups)
            and self._conditions.runs(task) is not False
        )

    def render(self, tasks: Sequence[Task]) -> list[list[Output] | None]:
        """Return the outputs of each task, with None for a task that cannot be predicted."""
        for task in (each for each in tasks if id(each) not in self._rendered):
            try:
                self._rendered[id(task)] = [*self._task(task)] if self.may_run(task) else []
            # A variable of the wrong type can cause any of these errors. Treat the task as unpredictable, and leave the
            # error for preflight or Kubespray to report.
            except (_UnpredictableError, RecursionError, *ERRORS):
                self._rendered[id(task)] = None
        return [self._rendered[id(task)] for task in tasks]

    def each_item(self, task: Task, template: Any) -> list[str]:
        """Return the value of a template for each item of the task's loop; nothing if it cannot be predicted."""
        try:
            values = self._values_of(task)
            items = loop_items(task.entry, values) if is_loop(task.entry) else [None]
            return [
                str(self._evaluate(template, values.beside({"item": item})))
                for item in ([UNKNOWN] if items is None else items[:_MAX_ITEMS])
            ]
        except (_UnpredictableError, RecursionError, *ERRORS):
            return []

    def sources(self, task: Task) -> Iterator[tuple[str, Values]]:
        """Yield each template file that the task is known to render, with its variables."""
        options, piped = (
            task.entry.get("template"),
            _PIPED.search(" ".join(strings(task.entry.get("command")))),
        )
        source = (
            options.get("src")
            if isinstance(options, Mapping)
            else piped and f"{{{{ {piped[1]} }}}}"
        )
        with suppress(_UnpredictableError, RecursionError, *ERRORS):
            values = self._values_of(task)
            items = loop_items(task.entry, values) if is_loop(task.entry) else [None]
            on_items = [each for each in conditions(task.entry) if "item" in words_of(str(each))]
            for bound in (values.beside({"item": item}) for item in (items or ())[:_MAX_ITEMS]):
                file = f"roles/{task.role}/templates/{self._evaluate(source, bound)}"
                if (
                    file in self._index.contents
                    and bound.holds(on_items)
                    and not has_lookup(self._index.text(file))
                ):
                    yield file, bound

    def _values_of(self, task: Task) -> Values:
        local = self._index.variables(task.role, "vars")
        for scope in task.scopes:
            local |= scope.entry.get("vars", {})
        local = {
            name: UNKNOWN if has_lookup(value) else as_templates(value)
            for name, value in local.items()
        }
        search = {"ansible_search_path": [f"{self._index.root}/roles/{task.role}"]}
        return self._values.beside({**local, **self._facts, **search})

    def _task(self, task: Task) -> Iterator[Output]:
        values = self._values_of(task)
        is_certain = bool(self._conditions.runs(task))
        if "set_fact" in task.entry:
            yield from self._set_facts(task, values, is_certain)
            return
        items = loop_items(task.entry, values) if is_loop(task.entry) else [None]
        if items is None or len(items) > _MAX_ITEMS:
            raise _UnpredictableError
        on_some_hosts = any(
            "inventory_hostname" in str(conditions(scope.entry)) for scope in task.scopes
        )
        for item in items:
            bound = values.beside({"item": item})
            holds = bound.holds(
                [each for each in conditions(task.entry) if "item" in words_of(str(each))]
            )
            for output in () if holds is False else self._module(task, bound):
                everywhere = output.kind == "object" or not on_some_hosts
                yield output._replace(
                    is_certain=is_certain and bool(holds) and everywhere, role=task.role
                )

    def _set_facts(self, task: Task, values: Values, is_certain: bool) -> Iterator[Output]:
        for name in task.facts:
            self._facts.pop(name, None)
            if is_certain and not is_loop(task.entry):
                value = self._facts[name] = self._evaluate(task.entry["set_fact"][name], values)
                # Parse a manifest that was rendered to a string. From ansible-core 2.19 on, Ansible no longer converts
                # such a result to a dictionary.
                with suppress(SyntaxError, TypeError, ValueError):
                    value = (
                        ast.literal_eval(value)
                        if isinstance(value, str) and '"kind"' in value
                        else value
                    )
                yield from (each._replace(role=task.role) for each in outputs.of_document(value))

    def _module(self, task: Task, values: Values) -> Iterator[Output]:
        entry = task.entry

        def option(module: str, name: str) -> str:
            return str(
                self._evaluate(
                    entry[module].get(name) if isinstance(entry[module], Mapping) else None, values
                )
            )

        if "template" in entry:
            yield from outputs.of_file(
                option("template", "dest"), self._file(task, option("template", "src"), values)
            )
        elif "copy" in entry:
            yield from outputs.of_file(
                option("copy", "dest"), self._text(entry["copy"]["content"], values)
            )
        elif "sysctl" in entry:
            yield Output(
                "sysctl", option("sysctl", "name"), frozenset(of_text(option("sysctl", "value")))
            )
        elif piped := _PIPED.search(" ".join(strings(entry.get("command")))):
            yield from outputs.of_file(
                "", self._file(task, self._evaluate(f"{{{{ {piped[1]} }}}}", values), values)
            )
        elif line := _APPENDED.match(str(entry.get("raw"))):
            yield Output(
                "line", f"{line[3]}={line[2]}", frozenset(of_text(self._text(line[1], values)))
            )
        for module in entry.keys() & _SERVICES:
            if isinstance(entry[module], Mapping) and entry[module].get("enabled") is True:
                yield Output("unit", option(module, "name"))

    def _file(self, task: Task, name: str, values: Values) -> str:
        file = f"roles/{task.role}/templates/{name}"
        if file not in self._index.contents:
            raise _UnpredictableError
        return self._text(self._index.text(file), values)

    def _text(self, template: str, values: Values) -> str:
        # A leading comment line stops Ansible from converting the result to a list or dict.
        return str(self._evaluate(f"#\n{template}", values, escape_backslashes=False)).removeprefix(
            "#\n"
        )

    def _evaluate(self, template: Any, values: Values, **options: bool) -> Any:
        if has_lookup(template):
            raise _UnpredictableError
        text, later = " ".join(strings(template)), set_at_run_time(self._index)
        if "{" not in text and template is not None:
            return template
        names = words_of(text)
        unset = [
            name
            for name in (*names, "main_ip", "main_access_ip")
            if values.raw(name) is None and (name in later or OF_HOST.fullmatch(name))
        ]
        values = values.beside(
            {
                name: _RESULT if re.search(rf"{name}\.(rc|st|checksum)", text) else UNKNOWN
                for name in unset
            }
        )
        found = values.evaluate(as_templates(template), **options)
        if found is None:
            failing = [
                name for name in names if values.raw(name) is not None and values.get(name) is None
            ]
            # Also use the placeholder for required variables that are undefined. The user may have removed them
            # together with the variable that enabled this task.
            failing += [
                name
                for name in _REQUIRED.findall(text)
                if values.raw(name) is None and not _is_optional(name, text)
            ]
            found = values.beside(dict.fromkeys(failing, UNKNOWN)).evaluate(
                as_templates(template), **options
            )
        if found is None:
            raise _UnpredictableError
        return found

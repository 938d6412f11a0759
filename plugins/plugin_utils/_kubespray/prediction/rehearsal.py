# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Render and parse the files that Kubespray writes from the user's variables, before a run does.

Much is known only at run time, so a failure here proves nothing by itself. It counts only if the same template works
once one of the user's variables has its default again.
"""

from __future__ import annotations

import io
import json
import re
import sys
from collections.abc import Callable, Collection, Iterator
from typing import Any, NamedTuple

import yaml

from ..._ansible.templates import ERRORS
from ..index.parsing import Loader, words_of
from ..index.tasks import Task
from ..reach import Roles
from ..settings.files import as_templates
from ..settings.values import Values
from .conditions import OF_HOST, UNKNOWN, Conditions, defaults, prepared, set_at_run_time
from .rendering import Renderer


def _yaml(text: str) -> object:
    return [*yaml.load_all(io.StringIO(text), Loader=Loader)]


_PARSERS: dict[str, Callable[[str], object]] = {
    "yml": _yaml, "yaml": _yaml, "manifest": _yaml, "json": json.loads, "conflist": json.loads,
}  # fmt: skip
if sys.version_info >= (3, 11):
    import tomllib

    _PARSERS["toml"] = tomllib.loads
_UNDEFINED = re.compile(r"'(\w+)' is undefined")


class Failure(NamedTuple):
    """`file` is the template's name. `error` quotes no value, because it may be a secret."""

    variable: str
    file: str
    error: str


def failures(roles: Roles, host: Values, given: Collection[str]) -> Iterator[Failure]:
    """Yield the templates that fail because of one of the user's variables `given`. Raises KubesprayError."""
    values = prepared(roles.index, host).resolved()
    conditions = Conditions(roles.index, values)
    own = {
        name: roles.derived([name])
        for name in given
        if values.raw(name) is not None and conditions.is_known(f"{{{{ {name} }}}}")
    }
    affected = set[str]().union(*own.values())
    renderer, seen = Renderer(roles.index, values), set[str]()
    for task in roles.playbook.tasks:
        if not (task.templates and task.reads(affected) and renderer.may_run(task)):
            continue
        for file, bound in renderer.sources(task):
            if file in seen:
                continue
            seen.add(file)
            if error := _error(roles, file, bound):
                suspects = [name for name, derived in own.items() if task.reads(derived)]
                yield from _blamed(roles, task, file, bound, suspects, error)


def _blamed(
    roles: Roles, task: Task, file: str, values: Values, suspects: Collection[str], error: str
) -> Iterator[Failure]:
    lacks_variable = error.endswith("is not set")
    for name in sorted(suspects):
        # A switch may lead into a part that needs run-time values, for which the placeholder does not fit.
        if isinstance(values.get(name), bool) and not lacks_variable:
            continue

        def with_default(variables: Any, name: str = name) -> dict[str, Any]:
            others = {key: value for key, value in variables.items() if key != name}
            return {
                **others,
                **{key: each for key, each in defaults(roles.index).items() if key == name},
            }

        without = values.edited(with_default)
        is_its_switch = lacks_variable and (
            Conditions(roles.index, values).runs(task)
            and Conditions(roles.index, without).runs(task) is False
        )
        if is_its_switch or not _error(roles, file, without):
            yield Failure(name, file.rpartition("/")[2].removesuffix(".j2"), error)
            return


def _error(roles: Roles, file: str, values: Values) -> str:
    """Return why the template cannot be rendered or its result cannot be parsed, or ""."""
    template, later = roles.index.text(file), set_at_run_time(roles.index)
    names = values.read_by([template]) | words_of(template)
    unknown = {
        name
        for name in names
        if values.raw(name) is None and (name in later or OF_HOST.fullmatch(name))
    }
    values = values.beside(dict.fromkeys(unknown, UNKNOWN))
    text, error = _rendered(template, values)
    if error:
        # Give the placeholder to the variables that are computed from facts too. vars and hostvars are too expensive.
        own = words_of(" ".join(re.findall(r"\{[{%].*?[%}]\}", template, re.DOTALL))) - {
            "vars",
            "hostvars",
        }
        from_facts = (
            name for name in own if values.raw(name) is not None and values.get(name) is None
        )
        text, error = _rendered(template, values.beside(dict.fromkeys(from_facts, UNKNOWN)))
    kind = file.removesuffix(".j2").rpartition(".")[2]
    try:
        _PARSERS.get(kind, str)(text)
    except (ValueError, yaml.YAMLError) as exc:
        where = re.search(r"line \d+", str(exc))
        return (
            error
            or f"it is not valid {kind.replace('yml', 'yaml').upper()}{f' in {where[0]}' if where else ''}"
        )
    return error


def _rendered(template: str, values: Values) -> tuple[str, str]:
    try:
        # A leading comment line stops Ansible from converting the result to a list or dict.
        text = values.render(as_templates(f"#\n{template}"), escape_backslashes=False)
    except (RecursionError, *ERRORS) as exc:
        undefined = _UNDEFINED.search(str(exc))
        return (
            "",
            f"{undefined[1]} is not set"
            if undefined
            else "a value lacks a key or has the wrong type",
        )
    return f"{text}".removeprefix("#\n"), ""

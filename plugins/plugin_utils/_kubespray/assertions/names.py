# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Derive check ids from task names, and find the variable names that a Jinja expression reads."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from functools import lru_cache
from typing import Any

from jinja2 import Environment, TemplateError, nodes

_JINJA = Environment(extensions=["jinja2.ext.do", "jinja2.ext.loopcontrols"])
# Ansible's variables that hold all other variables or hosts. Their content is not searched for dependencies; instead, a
# key looked up in them, as in hostvars[h].ip, counts as a variable name.
EVERYTHING = frozenset({"hostvars", "vars", "ansible_facts", "groups"})


def slug(task: str) -> str:
    """Return a check's id: its lowercase task name, with each run of non-alphanumerics replaced by "_"."""
    return re.sub(r"[^a-z0-9]+", "_", task.lower()).strip("_")


def is_template(value: object) -> bool:
    """Whether Ansible would template a value."""
    return isinstance(value, str) and ("{{" in value or "{%" in value)


def as_template(expression: object) -> str:
    """Wrap a bare `when` or `that` expression in {{ }}, unless it is already a template."""
    text = str(expression)
    return text if is_template(text) else "{{ " + text + " }}"


@lru_cache(maxsize=4096)
def read_by(template: str) -> frozenset[str]:
    """Return the variable names in a template, including attribute names and constant keys.

    This overestimates on purpose: a name that is not a variable does no harm.
    """
    try:
        tree = _JINJA.parse(template)
    except TemplateError:
        return frozenset()
    found = {node.name for node in tree.find_all(nodes.Name)}
    found |= {node.attr for node in tree.find_all(nodes.Getattr)}
    for item in tree.find_all(nodes.Getitem):
        if isinstance(item.arg, nodes.Const) and isinstance(item.arg.value, str):
            found.add(item.arg.value)
    return frozenset(found)


def strings(value: object) -> Iterator[str]:
    """Yield every string in a nested value, except dictionary keys."""
    if isinstance(value, str):
        yield value
    elif isinstance(value, Mapping):
        for part in value.values():
            yield from strings(part)
    elif isinstance(value, (list, tuple)):
        for part in value:
            yield from strings(part)


def closure(templates: Iterable[str], variables: Mapping[str, Any]) -> set[str]:
    """Return the names of the variables that the templates read, directly or through other variables."""
    found: set[str] = set()
    left = {name for template in templates for name in read_by(template)}
    while left:
        name = left.pop()
        if name in found:
            continue
        found.add(name)
        if name not in EVERYTHING and name in variables:
            for text in strings(variables[name]):
                if is_template(text):
                    left |= read_by(text)
    return found

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Reduce the hosts' facts to the ones that Kubespray's checks can read.

Ansible copies all facts of a host whenever it builds a task's variables, which would take half of an audit's time.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ..._patches import cleaned_facts
from . import names
from .steps import Flow, templates


def narrow(variables: Any, hosts: Collection[Any], flow: Flow) -> None:
    """Keep only the facts that the tasks in `flow` mention. Only this process's variable manager is affected."""
    cache = variables._fact_cache
    # Start with empty facts, which makes the get_vars calls below fast.
    narrowed: dict[str, dict[str, Any]] = {host.name: {} for host in hosts}
    variables._fact_cache = narrowed
    steps = [(part, step) for part in flow.plays for step in part.steps]
    read = {text for _part, step in steps for text in templates(step)}
    # Every value that a variable has in any step. Steps share most values, so deduplicate them by id().
    values: defaultdict[str, dict[int, Any]] = defaultdict(dict)
    for part, step in steps:
        its = variables.get_vars(play=part.play, host=next(iter(part.hosts), None), task=step.task)
        for name, value in its.items():
            values[name][id(value)] = value
    common_text = "\n".join(read | texts(read, values))
    for host in hosts:
        own = "\n".join(texts(read, variables.get_vars(host=host)))
        facts = mentioned(_of(cache, host.name), common_text + own)
        narrowed[host.name] = cleaned_facts.unchanging(facts)


def texts(read: Iterable[str], variables: Mapping[str, Any]) -> set[str]:
    """Return all strings in the variables that the templates in `read` depend on, directly or indirectly."""
    return {
        text
        for name in names.closure(read, variables)
        if name in variables and name not in names.EVERYTHING
        for text in names.strings(variables[name])
    }


def mentioned(facts: Mapping[str, Any], text: str) -> dict[str, Any]:
    """Return the facts whose name occurs anywhere in `text`, even as a substring.

    If none does, return all facts, because an empty result would mean that facts were never gathered.
    """
    found = {name: value for name, value in facts.items() if name.removeprefix("ansible_") in text}
    return found or dict(facts)


def _of(cache: Any, host: str) -> Mapping[str, Any]:
    try:
        return cache.get(host) or {}
    except KeyError:  # ansible-core 2.21 raises this for a host that is not cached
        return {}

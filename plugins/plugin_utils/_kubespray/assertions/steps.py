# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Data types for the playbook tasks that the audit simulates, and helpers to inspect Ansible tasks."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, NamedTuple

from ansible.playbook.play import Play
from ansible.playbook.task import Task

from . import names
from .catalog import Catalog, Gate, Place


class Guard(NamedTuple):
    """A dynamic include above a step. The step runs only if the include runs and resolves to `target`."""

    include: Task
    target: str


@dataclass(frozen=True)
class Step:
    """A task that is a check (gate), or that sets a variable that a check reads."""

    task: Task
    guards: tuple[Guard, ...]
    gate: Gate | None
    sets: frozenset[str]
    place: Place


@dataclass
class PlayFlow:
    """A play with its steps in order."""

    play: Play
    inventory: Any
    blocks: list[Any]
    steps: list[Step] = field(default_factory=list)

    @cached_property
    def hosts(self) -> list[Any]:
        """The play's hosts. Resolved lazily, because Ansible warns about groups that do not exist."""
        return list(self.inventory.get_hosts(self.play.hosts))

    def regroup(self) -> None:
        """Clear the cached hosts, because earlier plays may have changed group membership."""
        for name in ("hosts", "host_names"):
            self.__dict__.pop(name, None)

    @cached_property
    def host_names(self) -> list[str]:
        return [host.name for host in self.hosts]


@dataclass
class Flow:
    """The plays of a playbook, reduced to the check tasks (gates) and the tasks they depend on."""

    catalog: Catalog
    plays: list[PlayFlow]
    # The includes that may contain check tasks, but whose target could not be rendered from the host variables.
    unresolved: list[tuple[Place, str]]

    @property
    def gates(self) -> list[Gate]:
        """All check tasks of this Kubespray by file and line, including those that the playbook never reaches."""
        return sorted(
            self.catalog.gates.values(), key=lambda gate: (gate.place.file, gate.place.line)
        )


def listed(value: Any) -> list[Any]:
    """Return conditions as a list. ansible-core 2.21 does not wrap a single condition until the task runs."""
    if value is None:
        return []
    return list(value) if isinstance(value, (list, tuple)) else [value]


def registered(task: Task) -> list[str]:
    """Return the names that a task registers. `register` is a string, or a mapping in ansible-core 2.21."""
    given = task.register
    return [str(name) for name in given] if isinstance(given, Mapping) else listed(given or None)


def target_template(include: Task) -> Any:
    """Return the unrendered target of a dynamic include.

    Do not call str() on the result: Ansible would no longer trust the copy as a template, and would not render it.
    """
    if short_action(include) == "include_role":
        return include._role_name
    return include.args.get("_raw_params") or include.args.get("file")


def templates(step: Step) -> list[str]:
    """Return every template that affects what the step does on a host."""
    task = step.task
    conditions = [*task.when, *listed(task.failed_when), *listed(task.until)]
    for guard in step.guards:
        conditions += [*guard.include.when, target_template(guard.include)]
    found = [names.as_template(condition) for condition in conditions]
    for key, value in task.args.items():
        for text in names.strings(value):
            found.append(names.as_template(text) if key == "that" else text)
    found += [text for value in (task.loop, task.delegate_to) for text in names.strings(value)]
    return found


def short_action(task: Task) -> str:
    """Return the task's action without the ansible.builtin or ansible.legacy prefix."""
    return re.sub(r"^ansible\.(builtin|legacy)\.", "", str(task.action))

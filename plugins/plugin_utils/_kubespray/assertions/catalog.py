# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Every task that is made to stop Kubespray's run, read from the text of its files.

Those that ignore_assert_errors switches off are of any kind; those that nothing switches off are assertions and tasks
that do nothing but fail.

This says what the gates are; which of them a playbook comes to, and with which variables, is flow.py's.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

from ..collection import SWITCH, KubesprayError, damaged
from ..index import source
from ..index.parsing import BLOCKS, LINE, sets
from .names import slug

_MENTION = re.compile(rf"\b{SWITCH}\b")
_DOWNLOAD = "roles/download/"
_INCLUDES = {*source.INCLUDES}
# Tasks that measure, set or include; they are not made to stop a run.
_HELPERS = _INCLUDES | {
    "add_host", "debug", "gather_facts", "group_by", "include_vars", "meta", "service_facts", "set_fact", "setup",
    "stat",
}  # fmt: skip


@dataclass(frozen=True)
class Place:
    """Where a task stands: a file below Kubespray's folder, and its line, from 1 on."""

    file: str
    line: int

    def __str__(self) -> str:
        return f"{self.file}:{self.line}"


@dataclass(frozen=True)
class Gate:
    """A task that stops Kubespray's run; fixed, where it does so whatever ignore_assert_errors is."""

    id: str
    task: str
    place: Place
    fixed: bool = False


@dataclass(frozen=True)
class Include:
    """A task that brings in the tasks of other files; target is a pattern of their paths, as fnmatch has it."""

    place: Place
    target: str
    gated: bool
    files: frozenset[str] = frozenset()

    def leads_to(self, files: set[str]) -> bool:
        """Many roles include the tasks for one download. The download role has the same, so they are left out."""
        is_borrowed = self.target.startswith(_DOWNLOAD) and not self.place.file.startswith(
            _DOWNLOAD
        )
        return not is_borrowed and not self.files.isdisjoint(files)


@dataclass(frozen=True)
class Text:
    """One task as it is written."""

    place: Place
    task: Mapping[str, Any]
    # Whether the task itself, or a block around it, mentions ignore_assert_errors.
    gated: bool
    # Whether it runs only where another task has failed.
    rescues: bool = False

    @property
    def stops(self) -> bool:
        """Whether the task can end a run: not where it only helps, or where its failure is let pass."""
        return (
            action(self.task) not in _HELPERS
            and self.task.get("failed_when") is not False
            and self.task.get("ignore_errors") is not True
        )


@dataclass
class Catalog:
    """What the text of one Kubespray says."""

    root: Path
    gates: dict[Place, Gate]
    includes: list[Include]
    # By the name of a variable: the files whose tasks set it, through set_fact or register.
    setters: dict[str, set[str]] = field(default_factory=dict)

    def leading_to(self, files: set[str]) -> set[str]:
        """Those files, and all whose includes lead to one of them, however far."""
        found = set(files)
        while (
            more := {include.place.file for include in self.includes if include.leads_to(found)}
            - found
        ):
            found |= more
        return found


def action(task: Mapping[str, Any]) -> str:
    """The short name of a task's action among those that matter here; empty for any other."""
    for key in task:
        name = str(key).removeprefix("ansible.builtin.").removeprefix("ansible.legacy.")
        if name in _HELPERS or name in {"assert", "fail", "command", "shell"}:
            return name
    return ""


def read(root: Path) -> Catalog:
    """Read the Kubespray in root; raises KubesprayError naming file and line where that cannot be done."""
    texts: list[Text] = []
    includes: list[Include] = []
    index = source.of(root)
    for file in index.files("tasks"):
        for text in _tasks(
            index.entries(file) if file.endswith(source.YAML) else (), file, gated=False
        ):
            texts.append(text)
            if action(text.task) in _INCLUDES:
                target = index.target(file, text.task)
                includes.append(
                    Include(text.place, target, text.gated, frozenset(index.matching(target)))
                )
    gated_files = _gated_files(includes, {text.place.file for text in texts})
    _refuse_what_is_not_understood(index)
    switched = [text for text in texts if text.gated or text.place.file in gated_files]
    catalog = Catalog(root, _gates(switched, texts), includes)
    for text in texts:
        for name in sets(text.task):
            catalog.setters.setdefault(name, set()).add(text.place.file)
    if all(gate.fixed for gate in catalog.gates.values()):
        raise damaged(
            f"{root}: no task of roles/*/tasks depends on {SWITCH}, so Kubespray's checks cannot be audited. "
            f"Either this Kubespray installation is incomplete, or this version of k8n.cluster is too old for it."
        )
    return catalog


def _tasks(entries: Any, file: str, gated: bool, rescues: bool = False) -> Iterator[Text]:
    """All tasks of a list, those of blocks included."""
    for entry in entries or ():
        if not isinstance(entry, dict):
            continue
        task = {**entry}
        parts = {part: task.pop(part) for part in BLOCKS if part in task}
        here = gated or _mentions(task)
        if parts:
            for part, inside in parts.items():
                yield from _tasks(inside, file, here, rescues or part == "rescue")
        else:
            yield Text(Place(file, task.pop(LINE)), task, here, rescues)


def _mentions(value: object) -> bool:
    if isinstance(value, Mapping):
        return any(_mentions(part) for part in value.values())
    if isinstance(value, list):
        return any(map(_mentions, value))
    return isinstance(value, str) and bool(_MENTION.search(value))


def _gated_files(includes: list[Include], files: set[str]) -> set[str]:
    """The files all of whose tasks are switched off, since what includes them is."""
    found: set[str] = set()
    while (
        more := {
            file
            for include in includes
            if include.gated or include.place.file in found
            for file in files
            if fnmatch(file, include.target)
        }
        - found
    ):
        found |= more
    return found


def _gates(switched: list[Text], texts: list[Text]) -> dict[Place, Gate]:
    """The gates with their ids; tasks of the same name are counted in the order of file and line.

    Those that can be switched off, which waivers name, before the others.
    """
    gates: dict[Place, Gate] = {}
    counts: dict[str, int] = {}
    switchable = {text.place for text in switched}
    ordered = sorted(
        texts, key=lambda text: (text.place not in switchable, text.place.file, text.place.line)
    )
    for text in ordered:
        fixed = text.place not in switchable
        if not (_is_fixed(text) if fixed else text.stops):
            continue
        name = str(text.task.get("name") or f"{text.place}")
        base = slug(name)
        counts[base] = counts.get(base, 0) + 1
        number = counts[base]
        gate_id = f"{base}_{number}" if number > 1 else base
        gates[text.place] = Gate(gate_id, name, text.place, fixed)
    return gates


def _is_fixed(text: Text) -> bool:
    """Whether nothing but the variables decides that a task ends the run."""
    return action(text.task) in ("assert", "fail") and text.stops and not text.rescues


def _refuse_what_is_not_understood(index: source.Index) -> None:
    """Raise if ignore_assert_errors is used outside of tasks, where this module would not see what it does."""
    for file in (
        *index.matching("playbooks/*.yml"),
        *index.files("meta", "handlers", "defaults", "vars"),
    ):
        if file.endswith(".yml") and SWITCH in index.text(file):
            for number, line in enumerate(index.text(file).splitlines(), 1):
                code = line.partition("#")[0]
                if _MENTION.search(code) and not re.match(rf"\s*{SWITCH}\s*:", code):
                    raise KubesprayError(
                        f"{index.root / file}, line {number}: Kubespray uses {SWITCH} here in a way that this "
                        f"version of k8n.cluster does not support, so its checks cannot be audited. "
                        f"Use a Kubespray release that k8n.cluster is tested with, or a newer k8n.cluster."
                    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the gates in Kubespray's source: the tasks that check a condition and fail the run if it is not met.

A gate is any assert or fail task, and any other task that ignore_assert_errors disables. flow.py determines which gates
a playbook reaches, and with which variables.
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
# These actions gather facts, set variables or include files, so they are never gates.
_HELPERS = _INCLUDES | {
    "add_host", "debug", "gather_facts", "group_by", "include_vars", "meta", "service_facts", "set_fact", "setup",
    "stat",
}  # fmt: skip


@dataclass(frozen=True)
class Place:
    """The location of a task: a path relative to the Kubespray root, and a 1-based line number."""

    file: str
    line: int

    def __str__(self) -> str:
        return f"{self.file}:{self.line}"


@dataclass(frozen=True)
class Gate:
    """A task that checks a condition and fails the run. `fixed` is true if ignore_assert_errors cannot skip it."""

    id: str
    task: str
    place: Place
    fixed: bool = False


@dataclass(frozen=True)
class Include:
    """A task that includes other task files. `target` is an fnmatch pattern for their paths."""

    place: Place
    target: str
    gated: bool
    files: frozenset[str] = frozenset()

    def leads_to(self, files: set[str]) -> bool:
        """Return whether this task includes one of `files`.

        An include of the download role's tasks from another role does not count. Many roles do that for a single
        download, and the same tasks are already reached through the download role itself.
        """
        is_borrowed = self.target.startswith(_DOWNLOAD) and not self.place.file.startswith(
            _DOWNLOAD
        )
        return not is_borrowed and not self.files.isdisjoint(files)


@dataclass(frozen=True)
class Text:
    """One task as written in its source file."""

    place: Place
    task: Mapping[str, Any]
    # Whether the task itself, or a block around it, mentions ignore_assert_errors.
    gated: bool
    # True if the task is in a `rescue` section.
    rescues: bool = False

    @property
    def stops(self) -> bool:
        """Whether the task can fail the run: it is not a helper action, and its failures are not ignored."""
        return (
            action(self.task) not in _HELPERS
            and self.task.get("failed_when") is not False
            and self.task.get("ignore_errors") is not True
        )


@dataclass
class Catalog:
    """The check tasks (gates), includes and variable assignments found in the source of one Kubespray."""

    root: Path
    gates: dict[Place, Gate]
    includes: list[Include]
    # Maps a variable name to the files that set it with set_fact or register.
    setters: dict[str, set[str]] = field(default_factory=dict)

    def leading_to(self, files: set[str]) -> set[str]:
        """Return `files` plus every file that includes one of them, directly or indirectly."""
        found = set(files)
        while (
            more := {include.place.file for include in self.includes if include.leads_to(found)}
            - found
        ):
            found |= more
        return found


def action(task: Mapping[str, Any]) -> str:
    """Return the short name of the task's action, or "" if the catalog does not distinguish that action."""
    for key in task:
        name = str(key).removeprefix("ansible.builtin.").removeprefix("ansible.legacy.")
        if name in _HELPERS or name in {"assert", "fail", "command", "shell"}:
            return name
    return ""


def read(root: Path) -> Catalog:
    """Build the catalog of the Kubespray in `root`. Raises KubesprayError with file and line on failure."""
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
    """Yield all tasks of a list, including those nested in blocks."""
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
    """Return the files whose include depends on ignore_assert_errors, directly or through a parent include."""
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
    """Return the check tasks by location, each with a unique id. Tasks of the same name get a numeric suffix.

    Those that ignore_assert_errors can disable are numbered first, so that their ids, which users' waivers refer to, do
    not depend on the others. Within each kind, the order is by file and line.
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
    """Return whether this is an assert or fail task, outside `rescue`, whose failure stops the run."""
    return action(text.task) in ("assert", "fail") and text.stops and not text.rescues


def _refuse_what_is_not_understood(index: source.Index) -> None:
    """Raise if ignore_assert_errors is used outside task files, where this module cannot analyze its effect."""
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

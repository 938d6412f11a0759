# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The tasks of cluster.yml's roles in run order, with their tags and the variables that they read and set."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from collections.abc import Set as AbstractSet
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

from . import collection
from .assertions.catalog import sets
from .reach import Roles, tag_set, words_of

_BLOCKS = ("block", "rescue", "always")
_INCLUDES = ("import_tasks", "include_tasks", "import_role", "include_role")
# Kubespray overrides these to treat UnionTech as Red Hat, which matters only if a role has variables for either.
_RED_HAT_FACTS = {"ansible_os_family", "ansible_distribution_major_version"}
_EXPRESSION = re.compile(r"(?:\{\{.*?\}\})+", re.DOTALL)
_OTHER_TEMPLATE = re.compile(r"\{%-?\s*(?:include|import|from|extends)\b|template\\?['\"]\s*,")


class Task(NamedTuple):
    """gates are the tags of each dynamic include above it, which its tasks do not inherit."""

    role: str
    tags: frozenset[str]
    words: frozenset[str]
    gates: tuple[frozenset[str], ...] = ()
    facts: frozenset[str] = frozenset()
    register: str = ""
    # Equal for each place that runs the same task of a file.
    source: tuple[str, str] = ("", "")

    def runs_with(self, tags: AbstractSet[str]) -> bool:
        """Whether --tags selects it."""
        return all("always" in each or each & tags for each in (self.tags, *self.gates))


class Reader:
    """A templated file name stands for every file that it can match. Raises KubesprayError."""

    def __init__(self, roles: Roles) -> None:
        self._roles, self._directory = roles, roles.root / "roles"
        self._load = cache(roles.load)
        self._text = cache(lambda path: collection.text(roles.root, path))

    def tasks(self) -> Iterator[Task]:
        """All of them, whatever their conditions."""
        for role, tags, words in self._roles.order:
            yield from self._role(Task(role, tags, words), "main", ())

    def _role(self, parent: Task, name: str, stack: tuple[Path, ...]) -> Iterator[Task]:
        for path in _matching(self._directory / parent.role / "tasks", f"{Path(name).stem}.y*ml"):
            yield from self._file(path, parent, stack)

    def _file(self, path: Path, parent: Task, stack: tuple[Path, ...]) -> Iterator[Task]:
        if path.is_file() and path not in stack:
            yield from self._entries(self._load(path), parent, (*stack, path))

    def _entries(self, entries: Any, parent: Task, stack: tuple[Path, ...]) -> Iterator[Task]:
        for each in entries if isinstance(entries, list) else ():
            entry = {key.removeprefix("ansible.builtin."): value for key, value in each.items()}
            text = str(
                [value for key, value in entry.items() if key not in (*_BLOCKS, "name", "tags")]
            )
            task = parent._replace(
                source=(str(stack[-1]), text),
                tags=parent.tags | tag_set(entry.get("tags")),
                words=parent.words
                | words_of(text.replace("\\n", " "))
                | self._templates(parent.role, entry, text),
            )
            if "block" in entry:
                for part in _BLOCKS:
                    yield from self._entries(entry.get(part), task, stack)
            elif action := next((name for name in _INCLUDES if name in entry), None):
                options = (
                    entry[action] if isinstance(entry[action], Mapping) else {"file": entry[action]}
                )
                if action.startswith("include"):
                    yield task
                    applied = tag_set(options.get("apply", {}).get("tags"))
                    task = task._replace(tags=parent.tags | applied, gates=(*task.gates, task.tags))
                yield from self._included(options, task, stack)
            elif "include_vars" in entry:
                yield self._with_vars(task)
            else:
                register = str(entry.get("register", ""))
                yield task._replace(facts=frozenset(sets(entry) - {register}), register=register)

    def _included(
        self, options: Mapping[str, Any], parent: Task, stack: tuple[Path, ...]
    ) -> Iterator[Task]:
        if name := options.get("file"):
            paths = _matching(stack[-1].parent, name) or _matching(
                self._directory / parent.role / "tasks", name
            )
            for path in paths:
                yield from self._file(path, parent, stack)
            return
        for path in _matching(self._directory, options["name"]):
            for meta in _matching(path / "meta", "main.y*ml"):
                for each in self._load(meta).get("dependencies") or ():
                    role = each.get("role") or each["name"] if isinstance(each, Mapping) else each
                    yield from self._included({"name": role}, parent, stack)
            task = parent._replace(role=path.relative_to(self._directory).as_posix())
            yield from self._role(task, options.get("tasks_from", "main"), stack)

    def _templates(self, role: str, entry: Mapping[str, Any], text: str) -> frozenset[str]:
        if "template" not in entry and not _OTHER_TEMPLATE.search(text):
            return frozenset()
        directory = self._directory / role / "templates"
        options = entry.get("template")
        name = str(options.get("src", "")) if isinstance(options, Mapping) else ""
        named = self._contents(directory, name) if name[:1].isalnum() else ""
        if named and not _OTHER_TEMPLATE.search(named + text):
            return words_of(named)
        return words_of(self._contents(directory, "**/*"))

    def _contents(self, directory: Path, name: str) -> str:
        return "\n".join(self._text(path) for path in _matching(directory, name) if path.is_file())

    def _with_vars(self, task: Task) -> Task:
        paths = _matching(self._directory / task.role / "vars", "*.y*ml")
        names = frozenset(
            name for path in paths if path.stem != "main" for name in self._load(path)
        )
        if not any(path.stem.startswith(("redhat", "uniontech")) for path in paths):
            task = task._replace(words=task.words - _RED_HAT_FACTS)
        return task._replace(facts=names)


def _matching(directory: Path, name: str) -> list[Path]:
    paths = directory.glob(_EXPRESSION.sub("*", name).lstrip("/"))
    return sorted(
        path.resolve() if path.is_file() else path
        for path in paths
        if not path.name.startswith(".")
    )

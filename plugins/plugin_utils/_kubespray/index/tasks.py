# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""List a playbook's tasks in run order, ignoring their conditions, and the handlers that they notify."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping
from collections.abc import Set as AbstractSet
from functools import cache, lru_cache
from typing import Any, NamedTuple

from .parsing import BLOCKS, LINE, sets, words_of
from .source import Index, include_of, pattern_of, role_and_kind

_SECTIONS = ("pre_tasks", "roles", "tasks", "post_tasks")
# Facts that Kubespray overrides to treat UnionTech as Red Hat. A task that loads OS variables counts as reading them
# only if its role has a vars file for one of these two systems.
_RED_HAT_FACTS = {"ansible_os_family", "ansible_distribution_major_version"}
_OTHER_TEMPLATE = re.compile(r"\{%-?\s*(?:include|import|from|extends)\b|template\\?['\"]\s*,")


class Scope(NamedTuple):
    """A role entry, block or include that encloses a task.

    If an include's target is templated, the task runs only if `template` renders to `choice`.
    """

    entry: Mapping[str, Any]
    template: str = ""
    choice: str = ""


class Task(NamedTuple):
    """One task of a playbook.

    `gates` has the tags of each dynamic include around the task. The task does not inherit them, but --tags must select
    those includes too.
    """

    play: Mapping[str, Any]
    tags: frozenset[str]
    role: str = ""
    # The possible variable names in the task, its enclosing scopes and its template files.
    words: frozenset[str] = frozenset()
    gates: tuple[frozenset[str], ...] = ()
    facts: frozenset[str] = frozenset()
    register: str = ""
    # The file and the line.
    source: tuple[str, int] = ("", 0)
    # The role entries, includes and blocks around the task, outermost first. The last item is the task itself, with its
    # module name shortened.
    scopes: tuple[Scope, ...] = ()
    templates: tuple[str, ...] = ()

    @property
    def entry(self) -> Mapping[str, Any]:
        return self.scopes[-1].entry

    @property
    def name(self) -> str:
        return str(self.entry.get("name", ""))

    def reads(self, names: AbstractSet[str]) -> bool:
        if not self.words.isdisjoint(names):
            return True
        # If the task uses lookup('vars', ...), it may build a name such as a_b from "a" and "b". So it counts as
        # reading a variable if it mentions all parts of the name.
        parts = (
            {part for word in self.words for part in word.split("_")}
            if "vars" in self.words
            else None
        )
        return parts is not None and any({*name.split("_")} <= parts for name in names)

    def has_tag(self, tag: str) -> bool:
        """Return whether --skip-tags with this tag leaves the task out."""
        return any(tag in each for each in (self.tags, *self.gates))

    def runs_with(self, tags: AbstractSet[str]) -> bool:
        """Return whether --tags with these tags selects the task."""
        return all("always" in each or each & tags for each in (self.tags, *self.gates))


class Placement(NamedTuple):
    """One use of a role in a play, direct or as a dependency.

    `words` are the possible variable names in its conditions and parameters.
    """

    role: str
    tags: frozenset[str]
    words: frozenset[str]


class Playbook:
    """The tasks of a playbook. A templated include expands to every file it can match. Raises KubesprayError."""

    def __init__(self, index: Index, name: str) -> None:
        self._index = index
        self._all_templates = cache(self._templates_of)
        self._words = cache(lambda files: frozenset().union(*map(index.words, files)))
        self._read: dict[int, tuple[dict[str, Any], str, frozenset[str]]] = {}
        self.plays: list[Mapping[str, Any]] = []
        self.placements: list[Placement] = []
        self.tasks = [*self._playbook(f"playbooks/{name}.yml", frozenset())]

    def notified(self, task: Task) -> list[Task]:
        """The handlers that run if the task changes something."""
        topics = {each for scope in task.scopes for each in tag_set(scope.entry.get("notify"))}
        if not topics:
            return []
        roles = {each.role: None for each in self.tasks if each.play is task.play}
        waiting = [
            handler
            for role in roles
            for file in self._index.matching(f"roles/{role}/handlers/main.y*ml")
            for handler in self._file(file, Task(task.play, task.tags, role), ())
        ]
        found: list[Task] = []
        while more := [
            each for each in waiting if topics & {each.name, *tag_set(each.entry.get("listen"))}
        ]:
            found += more
            waiting = [each for each in waiting if each not in more]
            topics = {topic for each in more for topic in tag_set(each.entry.get("notify"))}
        return found

    def _playbook(self, file: str, above: frozenset[str]) -> Iterator[Task]:
        for play in self._index.entries(file):
            self.plays.append(play)
            parent = Task(play, above | tag_set(play.get("tags")))
            if imported := play.get("import_playbook"):
                yield from self._playbook(f"playbooks/{imported}", parent.tags)
            for section in _SECTIONS:
                if section == "roles":
                    yield from self._roles(play.get(section), parent, ())
                else:
                    yield from self._entries(play.get(section), parent, (file,))

    def _roles(self, entries: Any, parent: Task, stack: tuple[str, ...]) -> Iterator[Task]:
        for each in entries or ():
            entry = each if isinstance(each, Mapping) else {"role": each}
            role = str(entry.get("role") or entry.get("name"))
            words = words_of(
                str({key: value for key, value in entry.items() if key not in ("role", "tags")})
            )
            task = parent._replace(
                role=role,
                tags=parent.tags | tag_set(entry.get("tags")),
                words=parent.words | words,
                scopes=(*parent.scopes, Scope(entry)),
            )
            if not stack:
                self.placements.append(Placement(role, task.tags, words))
            yield from self._dependencies(task, stack)
            for file in self._index.matching(f"roles/{role}/tasks/main.y*ml"):
                yield from self._file(file, task, stack)

    def _dependencies(self, task: Task, stack: tuple[str, ...]) -> Iterator[Task]:
        for meta in self._index.matching(f"roles/{task.role}/meta/main.y*ml"):
            yield from self._roles(
                (self._index.document(meta) or {}).get("dependencies"), task, stack
            )

    def _file(self, file: str, parent: Task, stack: tuple[str, ...]) -> Iterator[Task]:
        if file not in stack:
            yield from self._entries(self._index.entries(file), parent, (*stack, file))

    def _entry(self, written: Mapping[str, Any]) -> tuple[dict[str, Any], str, frozenset[str]]:
        if id(written) not in self._read:
            entry = {key.rpartition(".")[2]: value for key, value in written.items()}
            text = str(
                [value for key, value in entry.items() if key not in (*BLOCKS, "name", "tags")]
            )
            self._read[id(written)] = entry, text, words_of(text.replace("\\n", " "))
        return self._read[id(written)]

    def _entries(self, entries: Any, parent: Task, stack: tuple[str, ...]) -> Iterator[Task]:
        for each in entries if isinstance(entries, list) else ():
            entry, text, words = self._entry(each)
            templates = self._templates(parent.role, entry, text)
            task = parent._replace(
                source=(stack[-1], entry.get(LINE, 0)),
                tags=parent.tags | tag_set(entry.get("tags")),
                words=parent.words | words | self._words(templates),
                scopes=(*parent.scopes, Scope(entry)),
                templates=templates,
            )
            action, options = include_of(entry)
            if "block" in entry:
                for part in BLOCKS:
                    yield from self._entries(entry.get(part), task, stack)
            elif action:
                if action.startswith("include"):
                    yield task
                    applied = tag_set(options.get("apply", {}).get("tags"))
                    task = task._replace(tags=parent.tags | applied, gates=(*task.gates, task.tags))
                yield from self._included(task, stack)
            elif "include_vars" in entry:
                yield self._with_vars(task)
            else:
                register = str(entry.get("register", ""))
                yield task._replace(facts=frozenset(sets(entry) - {register}), register=register)

    def _included(self, include: Task, stack: tuple[str, ...]) -> Iterator[Task]:
        action, options = include_of(include.entry)
        is_role, template = action.endswith("role"), str(options.get("file") or options.get("name"))
        for file in self._index.matching(self._index.target(stack[-1], include.entry)):
            task = include._replace(role=role_and_kind(file)[0]) if is_role else include
            if "{{" in template:
                scope = Scope(
                    include.entry, template, task.role if is_role else posixpath.basename(file)
                )
                task = task._replace(scopes=(*task.scopes[:-1], scope))
            if is_role and not stack[-1].startswith("roles/"):
                self.placements.append(Placement(task.role, task.tags, frozenset()))
            if is_role:
                yield from self._dependencies(task, stack)
            yield from self._file(file, task, stack)

    def _templates(self, role: str, entry: Mapping[str, Any], text: str) -> tuple[str, ...]:
        if "template" not in entry and not _OTHER_TEMPLATE.search(text):
            return ()
        options = entry.get("template")
        name = str(options.get("src", "")) if isinstance(options, Mapping) else ""
        named = (
            self._index.matching(f"roles/{role}/templates/{pattern_of(name)}")
            if name[:1].isalnum()
            else []
        )
        if named and not any(
            _OTHER_TEMPLATE.search(each) for each in (text, *map(self._index.text, named))
        ):
            return tuple(named)
        return self._all_templates(role)

    def _templates_of(self, role: str) -> tuple[str, ...]:
        directory = f"roles/{role}/templates/"
        return tuple(file for file in self._index.contents if file.startswith(directory))

    def _with_vars(self, task: Task) -> Task:
        files = self._index.matching(f"roles/{task.role}/vars/*.y*ml")
        names = frozenset(
            name
            for file in files
            if "/main." not in file
            for name in self._index.document(file) or ()
        )
        if not any(posixpath.basename(file).startswith(("redhat", "uniontech")) for file in files):
            task = task._replace(words=task.words - _RED_HAT_FACTS)
        return task._replace(facts=names)


_playbook = lru_cache(maxsize=4)(Playbook)


def playbook(index: Index, name: str = "cluster") -> Playbook:
    """Return the parsed playbook, cached. Raises KubesprayError."""
    return _playbook(index, name)


def tag_set(value: object) -> frozenset[str]:
    """Normalize a keyword that takes one name or a list, such as `tags` or `notify`, to a set."""
    return frozenset(map(str, value if isinstance(value, list) else [value] if value else []))

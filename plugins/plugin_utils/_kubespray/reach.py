# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the Kubespray roles that read a variable, and the cluster.yml tags that run those roles.

This analyzes the source of the installed Kubespray. Every word that could be a variable counts as one, so the result
may run too much, but never too little.
"""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterable, Iterator
from functools import cached_property
from pathlib import Path
from typing import Any, NamedTuple

from .contract.declared import Role, Search, Tag
from .index import source
from .index.parsing import sets, words_of
from .index.tasks import playbook

# Role subdirectories that define variables, that read variables, and that contain tasks.
_GIVE, _READ, _RUN = ("defaults", "vars"), ("tasks", "handlers", "templates"), ("tasks", "handlers")
_GIVEN = re.compile(r"^([A-Za-z_]\w*)\s*:", re.MULTILINE)
_DOWNLOAD = re.compile(r"^  (\w+)\s*:", re.MULTILINE)
_COMMENT = re.compile(r"^\s*#.*$", re.MULTILINE)
_ROLE = re.compile(r"\brole:\s*[\"']?([\w/-]+)")
_HOSTVARS = re.compile(r"\bhostvars\b(?:[^}\n]|\n\s*\|)*")
_MADE = re.compile(Search.ADDON_DIRECTORY)
# The roles in _ALONE can be run on a live cluster without the rest of cluster.yml; those in _PER_HOST also affect only
# their own host. _NOT_ALONE is an exception, because it needs results from the calico role.
_PER_HOST = (Role.ENGINES, Role.NODE, Role.NODE_LABEL, Role.NODE_TAINT)
_ALONE = (*_PER_HOST, Role.ADDONS, Role.CONTROL_PLANE)
_NOT_ALONE = (Role.POLICY_CONTROLLER,)


class Reach(NamedTuple):
    """The part of cluster.yml that must run to apply a changed variable to a live cluster.

    `tags` is None if the whole playbook must run, and empty if nothing in it reads the variable. `upgrades` is true if
    kubeadm writes the value into the static pods, which requires upgrade_cluster_setup. `per_host` is true if a host's
    value affects only that host.
    """

    tags: frozenset[str] | None
    upgrades: bool
    per_host: bool = False


class _Text(NamedTuple):
    """The possible variable names in one piece of source: a role's file, a play, or a play's entry for a role.

    `condition` is true for such an entry, whose words come from its `when` and its parameters.
    """

    role: str
    words: frozenset[str]
    tasks: str = ""
    condition: bool = False


class Roles:
    """The roles of one Kubespray, named by their paths under roles/."""

    def __init__(self, root: Path) -> None:
        """Raises KubesprayError if a file cannot be read."""
        self.root = root
        self.index = source.of(root)
        self.playbook = playbook(self.index)
        self._texts: list[_Text] = []
        # Both keyed by variable. _made_of has the words in its default value, and _given_by the roles that define it.
        self._made_of: dict[str, set[str]] = {}
        self._given_by: dict[str, set[str]] = {}
        # By role: the tags of each place where the playbook runs it.
        self._places: dict[str, set[frozenset[str]]] = {}
        self._read_by_other_hosts: set[str] = set()
        for file in self.index.files(*_GIVE, *_READ):
            (role, kind), text = source.role_and_kind(file), self.index.text(file)
            if "hostvars" in text:
                self._read_by_other_hosts |= words_of(" ".join(_HOSTVARS.findall(text)))
            if kind in _READ:
                self._texts.append(
                    _Text(role, self.index.words(file), file if kind in _RUN else "")
                )
            else:
                self._give(role, _COMMENT.sub("", text))
        for role, tags, words in self.playbook.placements:
            self._places.setdefault(role, set()).add(tags)
            self._texts.append(_Text(role, words, condition=True))
        for play in self.playbook.plays:
            rest = {key: value for key, value in play.items() if key not in ("name", "roles")}
            self._texts.append(_Text("", words_of(str(rest))))
        included = {task.role for task in self.playbook.tasks if not self._place(task.role)} - {
            "",
            *self._named,
        }
        for task in self.playbook.tasks:
            if task.role in included:
                self._places.setdefault(task.role, set()).add(task.tags)

    def _give(self, role: str, text: str) -> None:
        for name, block in _blocks(_GIVEN, text):
            parts = _blocks(_DOWNLOAD, block) if name == "downloads" else [("", block)]
            for part, content in parts:
                whole = f"{name}.{part}" if part else name
                self._made_of.setdefault(whole, set()).update(words_of(content))
            if role != Role.DEFAULTS:
                self._given_by.setdefault(name, set()).add(role)

    @cached_property
    def _named(self) -> frozenset[str]:
        """The roles that appear in a `role:` entry of any playbook."""
        books = self.index.matching("playbooks/*.yml")
        return frozenset(role for file in books for role in _ROLE.findall(self.index.text(file)))

    def readers(self, variable: str) -> set[str]:
        """Return the roles that read the variable or one derived from it. "" stands for a play."""
        return self.trace(variable)[0]

    def sources(self, names: Iterable[str]) -> set[str]:
        """Return `names` plus all variables that their defaults are computed from."""
        found: set[str] = set()
        new = set(names)
        while new:
            found |= new
            new = {word for name in new for word in self._made_of.get(name, ())} - found
        return found

    def derived(self, names: Iterable[str]) -> set[str]:
        """Return `names` plus all variables whose defaults are computed from them."""
        found = set(names)
        while new := {name for name, words in self._made_of.items() if words & found} - found:
            found |= new
        return found

    def trace(self, variable: str) -> tuple[set[str], set[str]]:
        """Return the roles that read the variable, and the variables that depend on it, including itself."""
        found: set[str] = set()
        seen: set[str] = set()
        new = {variable}
        while new:
            seen |= new
            more = {name for name, words in self._made_of.items() if words & new}
            for text in self._texts:
                if text.words & new:
                    found.add(text.role)
                    if text.tasks and self._place(text.role):
                        more |= set(_set_by(self.index.document(text.tasks), new))
            # A role that defines the variable counts as a reader, because its templates may build the name from parts.
            found |= {role for name in new for role in self._given_by.get(name, ())}
            new = more - seen
        return found, seen

    def reach(self, variable: str) -> Reach:
        """Return the part of cluster.yml that must run to apply the variable to a live cluster."""
        tags: set[str] = set()
        whole = upgrades = False
        readers, names = self.trace(variable)
        per_host = not names & self._read_by_other_hosts
        for role in readers:
            place = self._place(role)
            if place is None:
                # cluster.yml does not list this role. If another playbook does, ignore it. Otherwise it is included in
                # a way that this analysis cannot see, so all of cluster.yml must run.
                whole = whole or not _is_below(role, self._named)
                continue
            needed = {self._rarest(each) for each in self._places[place] if "always" not in each}
            # The download role only fetches files for other roles, and changes nothing else.
            if role != Role.DOWNLOAD and needed:
                upgrades = upgrades or role == Role.CONTROL_PLANE
                alone = _is_below(role, _ALONE) and not _is_below(role, _NOT_ALONE)
                whole = whole or None in needed or not alone
                per_host = per_host and _is_below(role, _PER_HOST)
                tags |= {tag for tag in needed if tag}
        # If the variable affects a download but no tag was found, run all of cluster.yml: a role may install the
        # downloaded file by its path, without mentioning the variable.
        whole = whole or (not tags and any(name.startswith("downloads.") for name in names))
        return Reach(None if whole else frozenset(tags), upgrades, per_host and not whole)

    def _place(self, role: str) -> str | None:
        """Return the role that the playbook lists for `role`: the role itself or its nearest parent, else None."""
        while role and role not in self._places:
            role = role.rpartition("/")[0]
        return role or None

    def _rarest(self, tags: frozenset[str]) -> str | None:
        """Return the one of `tags` that selects the fewest roles, but prefer container-engine if it is among them.

        Up to Kubespray v2.30, each container engine also has a tag of its own, which would otherwise win.
        """
        if Tag.ENGINE in tags:
            return Tag.ENGINE
        count = {
            tag: sum(any(tag in each for each in places) for places in self._places.values())
            for tag in tags
        }
        return min(sorted(tags), key=count.__getitem__, default=None)

    def addon(self, variable: str) -> tuple[str, list[str]] | None:
        """Return the add-on that the variable enables and its manifest directories, or None if it enables none."""
        for text in self._texts:
            if text.condition and variable in text.words and _is_below(text.role, (Role.ADDONS,)):
                files = self.index.matching(f"roles/{text.role}/tasks/*.y*ml")
                made = {name for file in files for name in _MADE.findall(self.index.text(file))}
                return text.role.rpartition("/")[2], sorted(made)
        return None


def _is_below(role: str, folders: Iterable[str]) -> bool:
    return any(role == folder or role.startswith(f"{folder}/") for folder in folders)


def _blocks(begin: re.Pattern[str], text: str) -> Iterator[tuple[str, str]]:
    """Split `text` at each key that `begin` matches, and yield (key, text up to the next key)."""
    found = list(begin.finditer(text))
    ends = [match.start() for match in found[1:]]
    for match, end in itertools.zip_longest(found, ends):
        yield match[1], text[match.end() : end]


def _set_by(tasks: Any, names: set[str], above: bool = False) -> Iterator[str]:
    """Yield the variables set by the tasks that read one of `names`. `above` is true if a parent block reads one."""
    for task in tasks if isinstance(tasks, list) else ():
        parts = ("block", "rescue", "always")
        rest = {key: value for key, value in task.items() if key not in parts}
        reads = above or bool(words_of(str(rest)) & names)
        if reads:
            yield from sets(rest)
        for part in parts:
            yield from _set_by(task.get(part), names, reads)

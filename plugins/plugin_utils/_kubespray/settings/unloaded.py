# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find files in group_vars and host_vars that set variables for the cluster, but that Ansible never loads.

Ansible's loader decides which files it loads. This module only explains why it leaves out the others.
"""

from __future__ import annotations

import difflib
import os
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

from ansible import context

from ..._inventory import groups as _groups
from ..._text.outside import OutsideError, read_bytes, show
from ..index.parsing import parse
from .unread import is_own
from .values import Values

_GROUPS, _HOSTS = "group_vars", "host_vars"
_NODES = "k8s_cluster"
# Matches the names of files that were disabled on purpose: hidden files, backups, examples and templates.
_DISABLED = re.compile(
    r"^\.|~$|[._-](?:bak|backup|old|orig|rej|save|swp|tmp|off|disabled?|example|sample|dist|template|tm?pl|j2|md)"
    r"[\d._-]*(?:ya?ml|json)?$",
    re.IGNORECASE,
)
# Matches the Kubespray variables that other roles use too. They prove nothing in a file that may be for other hosts.
_COMMON = re.compile(
    r"[^_]+$|(?:ntp|docker|dns|sysctl|https?|no|access|bin|download|yum|epel|debian|ubuntu)_"
)
_LONGEST = 10**6


class Unloaded(NamedTuple):
    """A file that Ansible does not load, the variables that are lost, and the reason.

    `target` is the file in which they would take effect, or None if that is unknown. `can_move` is true if the whole
    file can be renamed to it.
    """

    path: Path
    names: tuple[str, ...]
    reason: str
    target: Path | None
    can_move: bool


class Layout(NamedTuple):
    """The inventory sources of a run, the other directories that users expect Ansible to search, and the -e files."""

    sources: Sequence[Path]
    others: Sequence[Path]
    extra: Sequence[Path]

    @classmethod
    def of_run(cls, manager: Any) -> Layout:
        def existing(names: Any) -> list[Path]:
            paths = (os.path.abspath(os.path.expanduser(name)) for name in names or ())
            return [Path(path) for path in paths if os.path.exists(path)]

        extra = [
            each[1:] for each in context.CLIARGS.get("extra_vars") or () if each.startswith("@")
        ]
        playbooks = existing(context.CLIARGS.get("args"))
        return cls(
            existing(manager._inventory._sources),
            [*(each.parent for each in playbooks), Path.cwd()],
            existing(extra),
        )


class Search:
    """Searches the directories of a Layout. `known` names Kubespray's variables, and `values` has their values."""

    def __init__(self, layout: Layout, loader: Any, known: Collection[str], values: Values) -> None:
        self._layout, self._loader, self._known, self._values = layout, loader, known, values
        self._inventories = [
            *dict.fromkeys(each if each.is_dir() else each.parent for each in layout.sources)
        ]
        groups: Mapping[str, Sequence[str]] = values.raw("groups")
        cluster = {*_groups.hosts(groups)}
        self._existing = {
            _GROUPS: {*groups, *_groups.CLUSTER_GROUPS},
            _HOSTS: {*groups["all"], "localhost"},
        }
        self._ours = {
            _GROUPS: {_NODES, *(name for name, hosts in groups.items() if cluster & {*hosts})},
            _HOSTS: cluster,
        }

    def find(self) -> list[Unloaded]:
        files = {
            os.path.realpath(path): (directory, kind, path)
            for directory in reversed(
                [*self._inventories, *self._layout.others] if self._inventories else []
            )
            for kind in (_GROUPS, _HOSTS)
            for path in _files(directory / kind)
        }
        owners = {
            (kind, self._owner(directory, kind, path)) for directory, kind, path in files.values()
        }
        loaded = {
            os.path.realpath(file)
            for kind, owner in owners
            if owner in self._existing[kind]
            for directory in self._inventories
            for file in self._loaded(directory / kind, owner)
        }
        loaded.update(map(os.path.realpath, self._layout.extra))
        found = (
            self._explain(*place) for real, place in sorted(files.items()) if real not in loaded
        )
        return [each for each in found if each]

    def _loaded(self, directory: Path, owner: str) -> list[Path]:
        with suppress(OSError):
            return [
                Path(os.fsdecode(each))
                for each in self._loader.find_vars_files(str(directory), owner)
            ]
        return []

    def _owner(self, directory: Path, kind: str, path: Path) -> str:
        """Return the name of the group or host that a file is for."""
        entry = path.relative_to(directory / kind).parts[0]
        stem, extension = os.path.splitext(entry)
        has_extension = stem in self._existing[kind] or extension in (".yml", ".yaml", ".json")
        return stem if has_extension and entry not in self._existing[kind] else entry

    def _explain(self, directory: Path, kind: str, path: Path) -> Unloaded | None:
        owner, is_beside = self._owner(directory, kind, path), directory not in self._inventories
        is_ours = owner in self._ours[kind]
        if not is_ours and (is_beside or owner in self._existing[kind]):
            return None
        names = self._lost(
            path, is_ours and not (is_beside and owner not in _groups.CLUSTER_GROUPS)
        )
        if not names:
            return None
        if is_beside:
            reason = f"Ansible loads {kind} for Kubespray's plays only from beside the inventory"
            return self._moved(path, names, reason, self._inventories[0] / kind, owner)._replace(
                can_move=False
            )
        if is_ours:
            return self._moved(
                path,
                names,
                self._why_skipped(directory / kind, owner, path),
                directory / kind,
                owner,
            )
        if self._in_other_inventory(directory, owner):
            return None
        if kind == _HOSTS:
            return Unloaded(path, names, f"the inventory has no host {owner}", None, False)
        # The sample's group_vars/k8s_cluster would override group_vars/all, but etcd hosts need not be in that group.
        default = "all" if any(name.startswith(("k8n_", "etcd_")) for name in names) else _NODES
        meant = difflib.get_close_matches(owner, self._ours[kind], n=1, cutoff=0.8) or [default]
        return self._moved(
            path, names, f"the inventory has no group {owner}", directory / kind, meant[0]
        )

    def _why_skipped(self, directory: Path, owner: str, path: Path) -> str:
        entry = directory / path.relative_to(directory).parts[0]
        if (directory / owner).is_dir() and entry.name != owner:
            return f"the directory {owner} beside it hides it"
        loaded = self._loaded(directory, owner)
        if loaded and loaded[0].parent == directory and entry != loaded[0]:
            return f"Ansible loads only {loaded[0].name} for {owner}"
        return "Ansible ignores the extension of this file or of its directory"

    def _moved(
        self, path: Path, names: tuple[str, ...], reason: str, directory: Path, owner: str
    ) -> Unloaded:
        loaded = self._loaded(directory, owner)
        # A new directory would hide the file that Ansible loads now.
        if loaded and not (directory / owner).is_dir():
            return Unloaded(path, names, reason, loaded[0], False)
        # Ansible loads a directory in alphabetical order, and the last value wins.
        target = directory / owner / f"z-{path.name.partition('.')[0]}.yml"
        return Unloaded(path, names, reason, target, not os.path.lexists(target))

    def _lost(self, path: Path, is_for_cluster: bool) -> tuple[str, ...]:
        """Return the file's variables for Kubespray or this collection that do not have its value anyway."""
        content = parse(_text(path)).get("content")
        own = {"k8n_own_variables": self._values.raw("k8n_own_variables")}
        return tuple(
            name
            for name, value in (content.items() if isinstance(content, dict) else ())
            if isinstance(name, str)
            and (name in self._known or name.startswith("k8n_"))
            and not name.startswith("ansible_")
            and (is_for_cluster or not _COMMON.match(name))
            and not is_own(name, own)
            and show(value, _LONGEST) != show(self._values.raw(name), _LONGEST)
        )

    def _in_other_inventory(self, directory: Path, owner: str) -> bool:
        """Return whether another inventory that shares the directory names this group or host."""
        pattern = re.compile(rf"^[ \[]*{re.escape(owner)}(?![\w.-])", re.MULTILINE)
        return directory not in self._layout.sources and any(
            pattern.search(_text(path))
            for path in directory.glob("*")
            if path.suffix in ("", ".ini", ".yml", ".yaml") and path not in self._layout.sources
        )


def _files(top: Path) -> Iterator[Path]:
    for directory, below, names in os.walk(top):
        below[:] = [name for name in below if not _DISABLED.search(name)]
        yield from (Path(directory, name) for name in names if not _DISABLED.search(name))


def _text(path: Path) -> str:
    with suppress(OSError, OutsideError):
        if path.is_file():
            return read_bytes(path).decode(errors="replace")
    return ""

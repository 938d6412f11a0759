# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Compare a Kubespray with the contract, and refuse an operation that needs a missing item."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from functools import cache, cached_property
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from ..._text.words import some
from .. import collection, versions
from ..index import source
from ..index.cache import cached
from ..index.tasks import playbook
from . import declared, variables
from .declared import Item, Use

ITEMS = (*declared.ITEMS, *variables.ITEMS)
_CHECKED = {Use.SETTINGS, Use.DOWNLOADS}
# The items that each operation needs. Other operations, such as a snapshot or a reset, work with any release.
NEEDS = {
    "bundle": _CHECKED,
    "preflight": _CHECKED,
    "kubespray": {Use.GUARDS},
    "deploy": {*_CHECKED, Use.GUARDS},
    "restore": {*_CHECKED, Use.GUARDS, Use.RESTORE},
    "plan": {*_CHECKED, Use.GUARDS, Use.RESTORE, Use.PLAN},
}
_MOST = 8


def missing(root: Path, operation: str = "") -> list[Item]:
    """Return the items that the Kubespray in `root` lacks: all, or those of one operation. Raises KubesprayError."""
    index, version = source.of(root), versions.order(_version(root))[0]
    key = hashlib.sha256(f"{index.digest}{ITEMS!r}".encode()).hexdigest()
    absent = cached(f"contract-{key}", lambda: {"absent": _Release(index).absent()})["absent"]
    return [
        item
        for item in (ITEMS[number] for number in absent)
        if (not operation or item.use in NEEDS[operation])
        and versions.order(item.since)[0] <= version
        and not (item.before and versions.order(item.before)[0] <= version)
    ]


def refusal(root: Path | None, operation: str) -> tuple[str, Fix] | None:
    """Return the reason and the fix if the operation cannot use the Kubespray in `root`.

    Return None if no Kubespray with a version is installed, which needs.usable() reports.
    """
    try:
        version = _version(root) if root else ""
    except collection.KubesprayError:
        return None
    try:
        if root is None or not (items := missing(root, operation)):
            return None
        # The guards protect from tasks of Kubespray's roles, so a playbook without roles needs none.
        if operation == "kubespray" and not playbook(source.of(root)).placements:
            return None
        reason = f"Kubespray {version} in {root} lacks {lacking(items)}."
    except collection.KubesprayError as exc:
        reason = exc.why
    install = "ansible-playbook k8n.cluster.controller -e k8n_dir=. -e kubespray_version="
    return (
        reason,
        Fix(
            "Install an unmodified, supported release, or a version of k8n.cluster that supports this one. A "
            "deployed cluster needs the release that it runs, or the next one. Supported: "
            f"{', '.join(collection.SUPPORTED.values())}.",
            [
                on_control_node(
                    f"{install}{collection.SUPPORTED.get(version, collection.DEFAULT_VERSION)} && . ./activate",
                    purpose="In the cluster directory",
                )
            ],
        ),
    )


def lacking(items: Sequence[Item]) -> str:
    """Name the missing items and their purpose, as the object of the verb "lacks"."""
    uses = "; ".join(dict.fromkeys(item.use.value for item in items))
    return f"what k8n.cluster needs to {uses}: {some(map(str, items), _MOST)}"


def untested(version: str) -> str:
    """Return a warning if the Kubespray version is newer than every supported release, or else ""."""
    newest = max(collection.SUPPORTED, key=versions.order)
    if versions.order(version)[0] <= versions.order(newest)[0]:
        return ""
    return (
        f"Kubespray {version} is untested: the newest release that this version of k8n.cluster was tested with is "
        f"{newest}."
    )


def _version(root: Path) -> str:
    return str(collection.metadata(root)["version"])


def role_variables(index: source.Index) -> dict[str, Any]:
    """Return the unrendered defaults and vars of all roles. Raises KubesprayError."""
    roles = {source.role_and_kind(file)[0]: None for file in index.files("defaults", "vars")}
    return {
        name: value
        for kind in ("defaults", "vars")
        for role in roles
        for name, value in index.variables(role, kind).items()
    }


class _Release:
    """Looks up items in one Kubespray. Raises KubesprayError."""

    def __init__(self, index: source.Index) -> None:
        self._index = index
        self._defined = role_variables(index)
        self._tags = cache(self._tags_of)

    def absent(self) -> list[int]:
        """Return the positions in ITEMS of the items that are not found."""
        return [number for number, item in enumerate(ITEMS) if not self._has(item)]

    def _has(self, item: Item) -> bool:
        index, name = self._index, item.name
        tests = {
            "role": lambda: any(fnmatchcase(file, f"roles/{name}/*") for file in index.contents),
            "file": lambda: index.matching(name),
            "tag": lambda: name in self._tags(item.where),
            "name": lambda: name in self._names,
            "pattern": lambda: any(
                re.search(name, index.text(file)) for file in index.matching(item.where)
            ),
            "variable": lambda: name in self._words,
            "default": lambda: name in self._defined,
            "list variable": lambda: isinstance(self._defined.get(name), list),
            "dictionary variable": lambda: isinstance(self._defined.get(name), Mapping),
            "key": lambda: [*_at(self._defined, name.split("."))],
        }
        return bool(tests[item.kind]())

    def _tags_of(self, name: str) -> set[str]:
        if not self._index.matching(f"playbooks/{name}.yml"):
            return set()
        return {tag for task in playbook(self._index, name).tasks for tag in task.tags}

    @cached_property
    def _names(self) -> str:
        files = [*self._index.matching("playbooks/*.yml"), *self._index.files("tasks")]
        return "\n".join(re.findall(r"name: .*", "\n".join(map(self._index.text, files))))

    @cached_property
    def _words(self) -> frozenset[str]:
        files = (file for file in self._index.contents if "/molecule/" not in file)
        return frozenset().union(*map(self._index.words, files))


def _at(value: object, path: Sequence[str]) -> Iterator[object]:
    """Yield the values at a path of dictionary keys, in which * stands for any key."""
    if not path:
        yield value
    elif isinstance(value, Mapping):
        for key in value if path[0] == "*" else value.keys() & {path[0]}:
            yield from _at(value[key], path[1:])

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the user's settings that a copy of Kubespray's sample outranks."""

from __future__ import annotations

import os
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

from ansible.errors import AnsibleError

from ..._text.outside import show
from . import unread
from .values import Values

_LONGEST = 10**6


class Overridden(NamedTuple):
    """A variable, and the FILE:LINE of the user's value and of the sample's."""

    name: str
    own: str
    sample: str


def find(
    directory: Path, copies: Collection[str], manager: Any, loader: Any, values: Values
) -> Iterator[Overridden]:
    """Yield each setting of the host of `values` that loses to one of `copies`, the files that init has copied."""
    groups = ["all", *(values.raw("group_names") or ())]
    files = {
        os.path.relpath(os.fsdecode(path), directory): _variables(loader, path)
        for group in groups
        for path in loader.find_vars_files(str(directory / "group_vars"), group)
    }
    winners = {
        name: file
        for file, variables in files.items()
        for name in variables
        if file in copies and _is_effective(name, variables, values)
    }
    own = [(file, variables) for file, variables in files.items() if file not in copies]
    known = manager._inventory.groups
    inventory = os.path.basename(str(values.raw("inventory_file")))
    own += [(inventory, known[group].vars) for group in groups if group in known]
    lost = {
        name: file
        for file, variables in own
        for name in winners.keys() & variables.keys()
        if not _is_effective(name, variables, values)
    }
    places = unread.places(directory, lost)
    for name, file in sorted(lost.items()):
        lines = {each.rpartition(":")[0]: each for each in places.get(name, ())}
        yield Overridden(name, lines.get(file, file), lines.get(winners[name], winners[name]))


def _is_effective(name: str, variables: Mapping[str, Any], values: Values) -> bool:
    return show(variables[name], _LONGEST) == show(values.raw(name), _LONGEST)


def _variables(loader: Any, path: Any) -> Mapping[str, Any]:
    with suppress(AnsibleError):
        if isinstance(data := loader.load_from_file(os.fsdecode(path), cache="none"), Mapping):
            return data
    return {}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Determine the inventory's options other than its node list."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

from . import inventory_options, nodes, record
from .mistakes import InitError


def is_user_edited(inventory: Path, last: record.Record, overwrite: Collection[str]) -> bool:
    """Return whether the user has written or edited the inventory, so that init must leave it unchanged."""
    there = inventory.is_file() and nodes.FILE not in overwrite
    return there and not _is_ours(inventory, last)


def _is_ours(inventory: Path, last: record.Record) -> bool:
    return record.checksum(inventory.read_bytes()) == last.files.get(nodes.FILE)


def of_inventory(
    inventory: Path,
    entries: Sequence[Any] | None,
    requested: Mapping[str, Any],
    last: record.Record,
    overwrite: Collection[str] = (),
) -> dict[str, Any]:
    """Merge the requested options with those that an earlier init run wrote to the inventory.

    Raises InitError if options are requested but cannot be applied because the inventory will not be rewritten: no
    nodes (`entries`) were given, or the user has edited the file.
    """
    found = inventory_options.options(requested)
    there = inventory.is_file()
    users = is_user_edited(inventory, last, overwrite)
    if found and there and (users or not entries):
        names = ", ".join(inventory_options.VARIABLES[name] for name in requested)
        fix = (
            f"give {nodes.VARIABLE} as well, or set it in {nodes.FILE}, which already exists and takes precedence"
            if not users
            else f"set it in {nodes.FILE}, which you have edited and which takes precedence"
        )
        raise InitError(f"{names}: {fix}.")
    ours = there and _is_ours(inventory, last)
    text = inventory.read_text(encoding="utf-8", errors="replace") if ours else ""
    return inventory_options.merged(inventory_options.kept(text), found)

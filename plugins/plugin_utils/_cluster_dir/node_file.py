# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A file, JSON list or shell array as the value of k8n_nodes."""

from __future__ import annotations

import os.path
import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

from .._inventory.address_checks import find_duplicates
from .._inventory.formats.literals import read_literal
from .._inventory.items import Item, split_words, valid_entry
from .._inventory.mistakes import IpListError, Mistakes
from .._inventory.nodes import read_nodes
from .._inventory.sources import read_nodes_file
from . import names
from .mistakes import InitError

# No entry or DNS name matches this pattern, so a match is a path even if the file is missing.
_PATH = re.compile(
    r"^[@~./]|^[A-Za-z][\w.-]*/|\.(txt|csv|tsv|json|lst|list|ya?ml|ini|xlsx?)(#.+)?$", re.IGNORECASE
)


def read(value: str, warn: Callable[[str], object]) -> list[Any] | None:
    """The entries, or None if the value is an ordinary list of words. Raises InitError."""
    mistakes = Mistakes(is_new_cluster=True)
    items = read_literal(value, names.VARIABLE, mistakes)
    if items is None:
        if not _is_path(value):
            return None
        items = read_nodes_file(
            value.removeprefix("@"), Path.cwd(), mistakes, option=names.VARIABLE, strict=True
        )
    # Validate here, while the line numbers are known. DNS names are resolved later.
    find_duplicates(
        read_nodes((item for item in items if not _is_dns_name(item)), mistakes), mistakes
    )
    try:
        mistakes.raise_if_any()
    except IpListError as error:
        raise InitError(*error.mistakes) from error
    for warning in mistakes.warnings:
        warn(warning)
    return [item.value for item in items]


def _is_dns_name(item: Item) -> bool:
    """Return whether the item is a DNS name alone on its line. Several words are more likely a title."""
    return isinstance(item.value, str) and names.is_name(item.value) and ", word " not in item.place


def _is_path(value: str) -> bool:
    if _PATH.search(value):
        return True
    # Use os.path.isfile: Path.is_file() raises if the value is longer than a file name can be.
    if not any(map(os.path.isfile, (value, value.rpartition("#")[0]))) or all(
        map(valid_entry, split_words(value))
    ):
        return False
    # A hostname keeps its meaning if a file happens to have the same name.
    try:
        return not (names.is_name(value) and names.look_up(value))
    except (OSError, UnicodeError):
        return True

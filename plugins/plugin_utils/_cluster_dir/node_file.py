# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read the node list if k8n_nodes is a file name, a JSON list or a shell array."""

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

# Matches a value that looks like a file path. No node entry or DNS name matches, so such a value is treated as a path
# even if the file is missing.
_PATH = re.compile(
    r"^[@~./]|^[A-Za-z][\w.-]*/|\.(txt|csv|tsv|json|lst|list|ya?ml|ini|xlsx?)(#.+)?$", re.IGNORECASE
)


def read(
    value: str, warn: Callable[[str], object], stated: Callable[[list[str]], object]
) -> list[Any] | None:
    """Return the entries in the file or array `value`, or None if it is a plain list of hosts. Raises InitError.

    `stated` receives the addresses that a table calls control plane hosts.
    """
    mistakes = Mistakes(is_new_cluster=True)
    items = read_literal(value, names.VARIABLE, mistakes)
    if items is None:
        if not _is_path(value):
            return None
        items = read_nodes_file(
            value.removeprefix("@"), Path.cwd(), mistakes, option=names.VARIABLE, strict=True
        )
    # Validate the entries now, so that errors can name the line in the file. Skip DNS names, which have no address yet.
    find_duplicates(
        read_nodes((item for item in items if not _is_dns_name(item)), mistakes), mistakes
    )
    try:
        mistakes.raise_if_any()
    except IpListError as error:
        raise InitError(*error.mistakes) from error
    for warning in mistakes.warnings:
        warn(warning)
    stated(mistakes.stated_control_plane)
    return [item.value for item in items]


def _is_dns_name(item: Item) -> bool:
    """Return whether the item is a DNS name alone on its line.

    A line with several such words is more likely a title than a list of hosts.
    """
    return isinstance(item.value, str) and names.is_name(item.value) and ", word " not in item.place


def _is_path(value: str) -> bool:
    if _PATH.search(value):
        return True
    # Use os.path.isfile: Path.is_file() raises if the value is longer than a file name can be.
    if not any(map(os.path.isfile, (value, value.rpartition("#")[0]))) or all(
        map(valid_entry, split_words(value))
    ):
        return False
    # If the value is also a host name that resolves, treat it as a host and ignore the file of the same name.
    try:
        return not (names.is_name(value) and names.look_up(value))
    except (OSError, UnicodeError):
        return True

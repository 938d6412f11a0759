# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The entries of a node list before validation, and the tokens that all list formats share."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any, NamedTuple

from .entries import Entry, EntryError, parse_entry
from .names import name_mistake

# Matches the separator between entries: whitespace, or a comma before whitespace or at the end. Any other comma joins
# the fields of one entry, as in ip,access_ip.
_SEPARATOR = re.compile(r",?\s+|,$")
_TOKEN = re.compile(r"[0-9A-Fa-f.:/-]+")


class Item(NamedTuple):
    """One entry and its location in the input."""

    place: str
    value: str | Mapping[Any, object]


def split_words(text: str) -> list[str]:
    return [word for word in _SEPARATOR.split(text) if word]


def numbered(place: str, words: list[str]) -> list[Item]:
    """One item per word; the location has the word number only if there are several."""
    if len(words) == 1:
        return [Item(place, words[0])]
    return [Item(f"{place}, word {number}", word) for number, word in enumerate(words, 1)]


def valid_entry(word: str) -> Entry | None:
    """The parsed word, or None if it is not a complete node entry."""
    try:
        entry = parse_entry(word)
    except EntryError:
        return None
    return None if entry.first is None or (entry.name and name_mistake(entry.name)) else entry


def is_address(text: str) -> bool:
    """Whether the text is one address or range, with or without a prefix length."""
    return bool(_TOKEN.fullmatch(text) and valid_entry(text.partition("/")[0]))


def mentions_address(text: str) -> bool:
    """Return whether the text contains an address, so that ignoring it could drop a host."""
    return any(map(is_address, _TOKEN.findall(text)))


def host_item(place: str, fields: Mapping[str, str]) -> Item:
    """Return a host's fields as an entry: the string name,ip,access_ip if it can express them, otherwise a mapping."""
    short = {key: fields[key] for key in ("name", "ip", "access_ip") if key in fields}
    fits = all(
        not name_mistake(value) if key == "name" else is_address(value)
        for key, value in short.items()
    )
    return Item(
        place, ",".join(short.values()) if fits and "ip" in short and short == fields else fields
    )

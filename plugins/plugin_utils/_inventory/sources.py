# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

from __future__ import annotations

import codecs
import os.path
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from .._text.outside import OutsideError, read_bytes, show
from .._text.words import describe
from .formats.lines import is_plain, read_lines
from .formats.literals import is_json, read_literal
from .formats.marks import are_clear
from .formats.table import read_table
from .items import Item, numbered, split_words, valid_entry
from .mistakes import Mistakes

_LINE_END = re.compile(r"\r\n|\r|\n")
# Byte order marks, zero-width spaces from web pages, and the end-of-file mark of DOS.
_INVISIBLE = re.compile("[\ufeff\u200b\x1a]")
# Markdown code fences, and comment lines of JSONC and HCL.
_MARKUP = re.compile(r"\s*(```\w*\s*|//.*)")
# The first _SAMPLE_LENGTH characters of a large file are parsed first. If they have more than _MAX_SAMPLE_ERRORS
# errors, the file is rejected as not being an address list.
_SAMPLE_LENGTH, _MAX_SAMPLE_ERRORS = 2**16, 200
_NO_TEMPLATES = (
    "templates are not evaluated here; write the addresses themselves, or give them in nodes_file"
    " or the environment variable K8N_NODES"
)


def read_list(value: object, place: str, mistakes: Mistakes) -> Iterable[Item]:
    """Return the entries of the `nodes` option. A multi-line string is parsed like a file."""
    if isinstance(value, str) and "{{" not in value:
        if _LINE_END.search(value.strip()):
            return _read_text(value, place, mistakes, strict=False)
        if (items := read_literal(value, place, mistakes)) is not None:
            return items
        entry = valid_entry(value.strip())
        if entry and entry.access and not entry.name:
            mistakes.add(
                place,
                f"{show(value)} can mean two hosts, or one host with its access address; for two, separate them"
                " with a space; for one, write it as an item of a list, or as name,ip,access_ip",
            )
            return []
    return read_items(value, place, mistakes)


def read_items(value: object, place: str, mistakes: Mistakes) -> Iterator[Item]:
    """Yield the entries of an option: a list of strings and mappings, or one space-separated string."""
    if isinstance(value, str) and "{{" in value:
        mistakes.add(place, _NO_TEMPLATES)
    elif isinstance(value, str):
        for number, word in enumerate(split_words(value), 1):
            yield Item(f"{place}, word {number}", word)
    elif isinstance(value, (list, tuple)):
        for number, item in enumerate(value, 1):
            yield from _read_item(item, f"{place}, item {number}", mistakes)
    else:
        mistakes.add(
            place,
            f"this is {describe(value)}; expected a list of entries, or a"
            " space-separated string of entries",
        )


def _read_item(item: object, place: str, mistakes: Mistakes) -> Iterator[Item]:
    if isinstance(item, Mapping):
        yield Item(place, item)
    elif isinstance(item, str) and "{{" in item:
        mistakes.add(place, _NO_TEMPLATES)
    elif isinstance(item, str):
        if words := split_words(item):
            yield from numbered(place, words)
        else:
            mistakes.add(place, "this entry is empty; add an address or remove the item")
    else:
        mistakes.add(
            place,
            f"this is {describe(item)}; expected a string such as 10.10.1.2, or a mapping",
        )


def read_nodes_file(
    name: str, folder: Path, mistakes: Mistakes, option: str = "nodes_file", strict: bool = False
) -> list[Item]:
    """Return the entries of a file in any supported format. If `strict`, an ambiguous plain list is an error.

    FILE#A,B reads only the columns or outputs A and B.
    """
    only: list[str] = []
    if "#" in name and not os.path.exists(os.path.join(folder, os.path.expanduser(name))):
        name, _mark, chosen = name.rpartition("#")
        only = chosen.split(",")
    try:
        path = folder / Path(name).expanduser()
        raw = read_bytes(path)
    # These mean, in order: an unreadable file, a NUL in the name, an unknown ~user, an oversized or endless file.
    except (OSError, ValueError, RuntimeError, OutsideError) as e:
        reason = e.strerror if isinstance(e, OSError) else e
        mistakes.add(
            option,
            f"cannot read {name} (searched in {folder}): {reason}; give the path of a readable"
            " text file",
        )
        return []
    if raw.startswith(b"$ANSIBLE_VAULT;"):
        mistakes.add(
            option,
            f"{name} is encrypted with Ansible Vault; decrypt it, or list the hosts under nodes in the"
            " inventory file and encrypt that file",
        )
        return []
    utf16 = raw.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    # Replace undecodable bytes. Names and addresses are ASCII, so a legacy encoding affects only comments and ignored
    # columns.
    text = raw.decode("utf-16" if utf16 else "utf-8", errors="replace")
    if "\0" in re.sub("#.*", "", text):
        mistakes.add(option, f"{name} is not a text file; save it as CSV or plain text in UTF-8")
        return []
    if (
        len(text) > _SAMPLE_LENGTH
        and not is_json(text)
        and _errors_in(text[:_SAMPLE_LENGTH], only) > _MAX_SAMPLE_ERRORS
    ):
        mistakes.add(
            option, f"{name} is not an address list; expected one address per line, a table or JSON"
        )
        return []
    before = len(mistakes)
    items = _read_text(text, name, mistakes, strict, only)
    if not items and len(mistakes) == before:
        mistakes.add(option, f"{path} contains no nodes; add at least one address")
    return items


def _errors_in(sample: str, only: Sequence[str]) -> int:
    """Count the parse errors in `sample`, the beginning of a node list file.

    A single word on a line is not an error, because it may be a DNS name. Quotes around a word are ignored, because the
    sample may end in the middle of an array.
    """
    found = Mistakes()
    words = (
        str(item.value)
        for item in _read_text(sample, "", found, False, only)
        if ", word " in item.place
    )
    return sum(not valid_entry(word.strip("\"',")) for word in words) + len(found)


def _read_text(
    text: str, source: str, mistakes: Mistakes, strict: bool, only: Sequence[str] = ()
) -> list[Item]:
    lines = _LINE_END.split(_INVISIBLE.sub("", text))
    if not are_clear(lines, source, mistakes):
        return []
    items = None
    # A valid plain list is never read as another format.
    if not all(map(is_plain, lines)):
        lines = ["" if _MARKUP.fullmatch(line) else line for line in lines]
        items = read_literal("\n".join(lines), source, mistakes, only)
        if items is None:
            items = read_table(lines, source, mistakes, only)
    if only and items is None:
        mistakes.add(
            source, "this file has no named columns or outputs; remove the # and what follows it"
        )
    return list(read_lines(lines, source, mistakes, strict)) if items is None else items

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Safely display and read untrusted values from hosts, programs and files.

Such a value may be huge, recursive or contain terminal escapes, so no more of it is processed than is shown.
"""

from __future__ import annotations

import errno
import ipaddress
import os
import re
import stat
from collections.abc import Iterable, Iterator, Mapping
from collections.abc import Set as AbstractSet
from pathlib import Path

_MOST_TEXT = 2000
# Matches a string that is safe in a command: no spaces, quotes, or shell or template metacharacters, and no leading "-"
# that would make it an option.
_WORD = re.compile(r"[A-Za-z0-9/][A-Za-z0-9._/:=@-]*")
_SHOWN = 60
# Limits for user input, whether handwritten or generated. A thousand hosts with ten variables each stay below them.
MOST_VALUES = 1_000_000
MOST_DEPTH = 100
MOST_BYTES = 10 * 2**20


class OutsideError(Exception):
    """An untrusted value or file exceeds a limit. The message names the limit."""


def printable(text: object, longest: int = _MOST_TEXT) -> str:
    """Return `text` truncated to `longest` characters, with unprintable ones replaced by "?"."""
    shown = text[:longest] if isinstance(text, str) else show(text, longest)
    if shown.isprintable():
        return shown
    return "".join(each if each.isprintable() else "?" for each in shown)


def printable_lines(text: str) -> str:
    """Replace unprintable characters other than newlines with "?", without truncating."""
    if text.replace("\n", "").isprintable():
        return text
    return "".join(each if each == "\n" or each.isprintable() else "?" for each in text)


def is_word(text: str) -> bool:
    """Return whether `text` is a plain name, address or path that is safe in a command or a file that Ansible reads.

    Any other string could inject a shell command or a template.
    """
    return _WORD.fullmatch(text) is not None


def word(text: str) -> str:
    """Return `text` if is_word() accepts it, else the placeholder NAME. Use it in suggested commands and settings."""
    return text if is_word(text) else "NAME"


def address(value: object) -> str | None:
    """Return the canonical form of an IP address, or None if `value` is invalid or has a zone (%eth0).

    Zones are rejected because Python accepts any text after the %, including line breaks.
    """
    if not isinstance(value, str) or "%" in value:
        return None
    try:
        return str(ipaddress.ip_address(value))
    except ValueError:
        return None


def show(value: object, longest: int = _SHOWN) -> str:
    """Return a repr() of `value` for a message, truncated to `longest` characters. The rest is never traversed."""
    if value is None:
        return "nothing"
    text = ""
    for piece in _pieces(value, longest):
        text += piece
        if len(text) > longest:
            return f"{text[:longest]}..."
    return text


def is_vaulted(value: object) -> bool:
    """Return whether `value` is an inline !vault value, which is not a str."""
    return type(value).__name__ in ("AnsibleVaultEncryptedUnicode", "EncryptedString")


def _pieces(value: object, longest: int, depth: int = 0) -> Iterator[str]:
    """Yield the repr() of `value` piece by piece, down to MOST_DEPTH levels."""
    if depth > MOST_DEPTH:
        yield "..."
    elif isinstance(value, (str, bytes)):
        # Keep one extra character, so that the caller notices the truncation.
        yield repr(value[: longest + 1])
    elif isinstance(value, Mapping):
        yield "{"
        for number, (key, each) in enumerate(value.items()):
            yield ", " if number else ""
            yield from _pieces(key, longest, depth + 1)
            yield ": "
            yield from _pieces(each, longest, depth + 1)
        yield "}"
    elif isinstance(value, (list, tuple, AbstractSet)):
        begin, end = "[]" if isinstance(value, list) else "()" if isinstance(value, tuple) else "{}"
        yield begin
        for number, each in enumerate(value):
            yield ", " if number else ""
            yield from _pieces(each, longest, depth + 1)
        yield end
    elif isinstance(value, int) and not isinstance(value, bool):
        # Show a huge integer in hexadecimal. repr() raises ValueError above 4300 digits, and a hexadecimal literal in
        # the input can produce such a number.
        yield repr(value) if value.bit_length() <= 4 * longest else hex(value)
    elif is_vaulted(value):
        # The repr() of a vault-encrypted value would reveal the secret, so describe it instead.
        yield "a value that is encrypted with ansible-vault"
    else:
        yield repr(value)


def bounded(value: object) -> None:
    """Raise OutsideError if `value` is too large or too deeply nested to traverse, or contains itself.

    A list or mapping that is referenced several times counts each time, because nested YAML aliases let a few lines
    expand exponentially.
    """
    _count(value, {}, 0)


def _count(value: object, known: dict[int, int], depth: int) -> int:
    """Return the number of values after expanding aliases.

    `known` caches the count of each list and mapping by id; 0 marks one that is still being counted.
    """
    if depth > MOST_DEPTH:
        raise OutsideError(f"more than {MOST_DEPTH} levels of nested lists and mappings")
    inside: Iterable[object]
    if isinstance(value, Mapping):
        inside = value.values()
    elif isinstance(value, (list, tuple)):
        inside = value
    else:
        return 1
    key = id(value)
    if key not in known:
        known[key] = 0
        count = 1
        for each in inside:
            count += _count(each, known, depth + 1)
            if count > MOST_VALUES:
                raise OutsideError(
                    f"more than {MOST_VALUES} values, after expanding YAML aliases (*NAME)"
                )
        known[key] = count
    elif not known[key]:
        raise OutsideError("a list or mapping that contains itself (*NAME)")
    return known[key]


def read_bytes(path: Path, most: int = MOST_BYTES) -> bytes:
    """Read an untrusted regular file of at most `most` bytes. Raises OSError and OutsideError."""
    check_file(path, most)
    with path.open("rb") as file:
        return file.read(most)


def check_file(path: Path, most: int = MOST_BYTES) -> None:
    """Require a regular file of at most `most` bytes: a device or pipe may never end. Raises OSError, OutsideError."""
    found = path.stat()
    if stat.S_ISDIR(found.st_mode):
        raise IsADirectoryError(errno.EISDIR, os.strerror(errno.EISDIR), str(path))
    if not stat.S_ISREG(found.st_mode):
        raise OutsideError("it is a device or a pipe, not a regular file")
    if found.st_size > most:
        raise OutsideError(
            f"its size is {found.st_size >> 20} MiB, over the limit of {most >> 20} MiB"
        )

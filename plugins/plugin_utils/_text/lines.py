# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Format text for a terminal: display widths, durations, tables, and removal of control sequences."""

from __future__ import annotations

import re
import textwrap
import unicodedata
from collections.abc import Sequence

_CONTROL = re.compile(r"\x1b\[[0-?]*[ -/]*[@-~]|\x1b[@-_]|[\x00-\x08\x0b-\x1f\x7f-\x9f]")
_COLLECTION = re.compile(r"^\w+\.\w+\.(?=\S+ : )")
# Unicode bidirectional controls, which can make text display differently from its content.
_BIDI = re.compile("[\u200e\u200f\u202a-\u202e\u2066-\u2069]")


def printable(text: str) -> str:
    """Remove escape sequences and control characters, but keep tabs and line breaks."""
    return _BIDI.sub("", _CONTROL.sub("", text.replace("\r\n", "\n").replace("\r", "\n")))


def width(text: str) -> int:
    """Return the display width of `text` in terminal columns."""
    return len(text) if text.isascii() else sum(_width(character) for character in text)


def _width(character: str) -> int:
    if unicodedata.combining(character) or unicodedata.category(character) in ("Cf", "Mn", "Me"):
        return 0
    return 2 if unicodedata.east_asian_width(character) in "WF" else 1


def clip(text: str, columns: int) -> str:
    """Return `text` as one line of at most `columns` columns, ending in "..." if it was truncated."""
    text = " ".join(printable(text).split())
    if width(text) <= columns:
        return text
    dots = "..."[: max(columns, 0)]
    left = columns - len(dots)
    kept = ""
    for character in text:
        left -= _width(character)
        if left < 0:
            break
        kept += character
    return kept.rstrip() + dots


def short(task: str) -> str:
    """Strip the collection from a task name: "a.b.etcd : Install" becomes "etcd : Install"."""
    return _COLLECTION.sub("", task)


def duration(seconds: float) -> str:
    """Format seconds as M:SS or H:MM:SS, such as 0:07, 12:30 or 1:02:03."""
    whole = max(0, int(seconds))
    minutes, rest = divmod(whole, 60)
    hours, minutes = divmod(minutes, 60)
    return f"{hours}:{minutes:02}:{rest:02}" if hours else f"{minutes}:{rest:02}"


def table(head: Sequence[str], rows: Sequence[Sequence[str]]) -> list[str]:
    """Return the lines of a table with aligned columns. The last column is not padded."""
    widths = [max(len(row[number]) for row in (head, *rows)) for number in range(len(head) - 1)]
    return [
        "  ".join(
            [*(cell.ljust(width) for cell, width in zip(row, widths, strict=False)), row[-1]]
        ).rstrip()
        for row in (head, *rows)
    ]


def counted(number: int, noun: str = "host") -> str:
    """Return a count with its noun, such as "1 host" or "2 hosts"."""
    return f"{number} {noun}{'' if number == 1 else 's'}"


def wrapped(text: str, columns: int, indent: str) -> list[str]:
    """Wrap trusted text to `columns` without breaking words. The text is not sanitized."""
    return textwrap.wrap(
        text,
        columns,
        initial_indent=indent,
        subsequent_indent=indent,
        break_long_words=False,
        break_on_hyphens=False,
    )

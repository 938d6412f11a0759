# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Fit the cause of a failure into the rows that the summary leaves free on an 80x24 terminal."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from itertools import chain

from .._text.lines import width, wrapped

# The usable size of an 80x24 terminal: the shell prompt takes the last row.
ROWS, COLUMNS = 23, 80
_LEAST_ROWS = 5
_HEADING = re.compile(r"( *)(?:Run|\S.*? run) on .+:")
_REST = "  The rest, with the fix, is above and in the log."


def rows(lines: Iterable[str]) -> int:
    """Count the terminal rows that these lines occupy, including wrapped ones."""
    return sum(max(1, -(-width(line) // COLUMNS)) for line in lines)


def cause(text: str, free: int, recent: Sequence[str] = ()) -> list[str]:
    """Return the CAUSE section for `text` in at most `free` rows, or [] if the cause is still on the screen.

    `recent` holds the lines that were printed last. If the text must be shortened, all of its commands are dropped, so
    that a command never appears without a warning that belongs to it. A line is never cut, and the first two are kept
    even if they need more rows.
    """
    lines = [line for line in text.splitlines() if line.strip()]
    visible = (line for at, line in enumerate(recent) if rows(recent[at:]) <= free)
    if not lines or lines[0] in visible:
        return []
    blocks, before_commands, command = [["", "CAUSE"]], None, None
    for line in lines[:ROWS]:
        if heading := _HEADING.fullmatch(line):
            command, before_commands = f"{heading[1]}  ", before_commands or len(blocks)
            blocks.append([f"  {line.strip()}"])
        elif command and line.startswith(command):
            blocks.append([f"    {line.strip()}"])
        else:
            command = None
            blocks.append(wrapped(line.strip()[: ROWS * COLUMNS], COLUMNS - 1, "  "))
    free, kept = max(free, _LEAST_ROWS), blocks
    if rows(chain(*blocks)) > free:
        kept = blocks[:before_commands]
        while kept[3:] and rows(chain(*kept)) >= free:
            kept.pop()
    return [*chain(*kept), *([_REST] if kept != blocks else [])]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Fit the cause of a failure into the rows that the summary leaves free on an 80x24 terminal."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from .._text.lines import clip, width, wrapped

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
    that a command never appears without a warning that belongs to it.
    """
    lines = [line for line in text.splitlines() if line.strip()]
    visible = (line for at, line in enumerate(recent) if rows(recent[at:]) <= free)
    if not lines or lines[0] in visible:
        return []
    free, shown, before_commands, command = max(free, _LEAST_ROWS), ["", "CAUSE"], None, None
    for line in lines[:ROWS]:
        if heading := _HEADING.fullmatch(line):
            command, before_commands = f"{heading[1]}  ", before_commands or len(shown)
            shown.append(f"  {line.strip()}")
        elif command and line.startswith(command):
            shown.append(f"    {line.strip()}")
        else:
            command = None
            shown += wrapped(line.strip()[: ROWS * COLUMNS], COLUMNS - 1, "  ")
    if rows(shown) <= free:
        return shown
    kept = shown[2:before_commands][: free - 3]
    return [*shown[:2], *(f"  {clip(line, COLUMNS - 3)}" for line in kept), _REST]

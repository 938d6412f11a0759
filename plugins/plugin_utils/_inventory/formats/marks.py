# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Refuse lines whose punctuation leaves it open whether a host is commented out."""

from __future__ import annotations

import re
from collections.abc import Sequence

from ..items import mentions_address
from ..mistakes import Mistakes

_SPREADSHEET_ERROR = re.compile(r'\s*"?(#(?:N/A|REF!|VALUE!|NAME\?|DIV/0!|NUM!|NULL!))')


def are_clear(lines: Sequence[str], source: str, mistakes: Mistakes) -> bool:
    """Report the first line of each ambiguous kind, and return whether there is none."""
    found: dict[str, tuple[int, str]] = {}
    # In a table whose delimiter is a semicolon, every row has one, and a leading one is an empty cell.
    has_plain_row = any(
        ";" not in line and mentions_address(line.partition("#")[0]) for line in lines
    )
    for number, line in enumerate(lines, 1):
        if (error := _SPREADSHEET_ERROR.match(line)) and mentions_address(line):
            text = f"{error[1]} is a spreadsheet error, but # also starts a comment; fill in the cell or remove the row"
            found.setdefault("error", (number, text))
        elif line.lstrip().startswith(";") and has_plain_row and mentions_address(line):
            text = "; does not start a comment here; write # to leave the host out, or remove the ;"
            found.setdefault("semicolon", (number, text))
    for number, text in found.values():
        mistakes.add(f"{source}, line {number}", text)
    return not found

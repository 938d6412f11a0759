# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the text of a cure says to run, and where."""

from __future__ import annotations

import re
from typing import NamedTuple

_SECTION = re.compile(
    r"^( *)(?:Run|(\S.*?),? run) on (.+?)(?: as (\S+))?:((?:\n\1  .+)+)", re.MULTILINE
)


class Printed(NamedTuple):
    """A command and its heading, as a user reads them."""

    line: str
    where: str
    user: str
    purpose: str


def printed(text: str) -> list[Printed]:
    """Every command in a printed fix, report or plan. The summary of a run only repeats one."""
    return [
        Printed(line.strip(), where, user, purpose)
        for _indent, purpose, where, user, lines in _SECTION.findall(
            re.sub(r"\nCAUSE\n(  .+\n)+", "", text)
        )
        for line in lines.strip().splitlines()
    ]


def written(fix: str) -> tuple[str, ...] | None:
    """Host and command, the command on this host into which its output is pasted, and the command that follows."""
    if "To save that output" not in fix:
        return None
    make, save, then = printed(fix)
    return make.where, make.line, save.line, then.line


def commands(fix: str) -> list[tuple[str, str]]:
    """Host and command of what can be run without a decision; nothing if the fix starts with a diagnosis."""
    found = printed(fix)
    if not found or found[0].purpose not in ("", "Otherwise"):
        return []
    return [(each.where, each.line) for each in found if each.purpose in ("", "Otherwise", "Then")]

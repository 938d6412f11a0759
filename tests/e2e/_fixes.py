# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Parse the fix instructions that the playbooks print into commands and the hosts to run them on."""

from __future__ import annotations

import re
from typing import NamedTuple

_SECTION = re.compile(
    r"^( *)(?:Run|(\S.*?),? run) on (.+?)(?: as (\S+))?:((?:\n\1  .+)+)", re.MULTILINE
)


class Printed(NamedTuple):
    """A command that a playbook printed, with the host, user and purpose named in the heading above the command."""

    line: str
    where: str
    user: str
    purpose: str


def printed(text: str) -> list[Printed]:
    """Return every command in a printed fix, report or plan.

    Skip the CAUSE section of the final summary, which repeats earlier commands.
    """
    return [
        Printed(line.strip(), where, user, purpose)
        for _indent, purpose, where, user, lines in _SECTION.findall(
            re.sub(r"\nCAUSE\n(  .+\n)+", "", text)
        )
        for line in lines.strip().splitlines()
    ]


def written(fix: str) -> tuple[str, ...] | None:
    """Parse a fix of the form "run a command on one host, save its output on another host, then run a third".

    Return (first host, first command, saving command, third command), or None if the fix has another form.
    """
    if "To save that output" not in fix:
        return None
    make, save, then = printed(fix)
    return make.where, make.line, save.line, then.line


def commands(fix: str) -> list[tuple[str, str]]:
    """Return (host, command) for each command of a fix that a test can run without human judgement.

    Return [] if the fix starts with a diagnostic command.
    """
    found = printed(fix)
    if not found or found[0].purpose not in ("", "Otherwise"):
        return []
    return [(each.where, each.line) for each in found if each.purpose in ("", "Otherwise", "Then")]

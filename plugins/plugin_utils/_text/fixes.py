# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Format a fix for a terminal. Its text may be wrapped or shortened, but its commands never are."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    THIS_HOST,
    Command,
    Fix,
    sections,
)

from .lines import wrapped
from .outside import printable


class Caution(Fix):
    """A sentence of a plan that names a loss, or leaves a decision to its reader. Only a person may approve it."""


def printable_fix(fix: str) -> Fix:
    """Return the fix with its text on one printable line, so that data from a host cannot pose as a command."""
    fix = Fix(fix)
    return Fix(printable(fix.text), fix.commands)


def for_host(fix: str, host: str) -> Fix:
    """Return the fix with the host's name instead of "this host" in the headings of its commands."""
    fix = Fix(fix)
    return Fix(
        fix.text,
        (
            {**each, "where": printable(host)} if each["where"] == THIS_HOST else each
            for each in fix.commands
        ),
    )


def extended(fix: str, more: str) -> Fix:
    """Return the fix with `more` appended to its text, before the commands."""
    fix = Fix(fix)
    return Fix(fix.text + more, fix.commands)


def fix_lines(fix: str, indent: str = "", columns: int | None = None) -> list[str]:
    """Return the output lines of a fix (a string or a Fix). The text is wrapped only if `columns` is given."""
    fix = printable_fix(fix)
    return [*_prose(fix.text, indent, columns), *command_lines(fix.commands, indent, columns)]


def command_lines(
    commands: Iterable[Command], indent: str = "", columns: int | None = None
) -> Iterator[str]:
    """Yield each command on its own line, under a heading that tells where and as which user to run it."""
    for heading, lines in sections(commands):
        yield from _prose(heading, indent, columns)
        yield from (f"{indent}  {line}" for line in lines)


def joined(texts: Iterable[str]) -> str:
    """Join texts with spaces, or with newlines if any of them has several lines.

    A multi-line text may end in a command, and the next text must not continue on that command's line.
    """
    texts = list(texts)
    return ("\n" if any("\n" in each for each in texts) else " ").join(texts)


def _prose(text: str, indent: str, columns: int | None) -> list[str]:
    return wrapped(text, columns, indent) if columns else [indent + text]

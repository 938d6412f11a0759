# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A fix as terminal text: sentences may be wrapped or shortened, commands never are."""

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


def printable_fix(fix: str) -> Fix:
    """The fix with its sentences on one line, so that text from a host cannot pose as a command."""
    fix = Fix(fix)
    return Fix(printable(fix.text), fix.commands)


def for_host(fix: str, host: str) -> Fix:
    """The fix with a name instead of "this host" above its commands."""
    fix = Fix(fix)
    return Fix(
        fix.text,
        (
            {**each, "where": printable(host)} if each["where"] == THIS_HOST else each
            for each in fix.commands
        ),
    )


def extended(fix: str, more: str) -> Fix:
    """The fix with more text after its sentences and before its commands."""
    fix = Fix(fix)
    return Fix(fix.text + more, fix.commands)


def fix_lines(fix: str, indent: str = "", columns: int | None = None) -> list[str]:
    """The lines of a fix, which may be a Fix. Without columns, nothing is wrapped."""
    fix = printable_fix(fix)
    return [*_prose(fix.text, indent, columns), *command_lines(fix.commands, indent, columns)]


def command_lines(
    commands: Iterable[Command], indent: str = "", columns: int | None = None
) -> Iterator[str]:
    """Each command on a line of its own, below where and as whom to run it."""
    for heading, lines in sections(commands):
        yield from _prose(heading, indent, columns)
        yield from (f"{indent}  {line}" for line in lines)


def joined(texts: Iterable[str]) -> str:
    """Several texts as one, in which nothing follows a command on its line."""
    texts = list(texts)
    return ("\n" if any("\n" in each for each in texts) else " ").join(texts)


def _prose(text: str, indent: str, columns: int | None) -> list[str]:
    return wrapped(text, columns, indent) if columns else [indent + text]

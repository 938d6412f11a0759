# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Split the command line of ansible-playbook into options, so that a child run can inherit some of them."""

from __future__ import annotations

from argparse import Action
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple


class Option(NamedTuple):
    """A command-line option. `name` is its key in context.CLIARGS; `words` are the flag and its value, if any."""

    name: str
    words: tuple[str, ...]


def of_command(argv: list[str]) -> list[Option]:
    """The options of a command line that ansible-playbook has accepted."""
    # Import inside the function, because importing ansible.cli exits the process if the standard streams are not those
    # of a command-line run.
    from ansible.cli.playbook import PlaybookCLI

    cli = PlaybookCLI(argv)
    cli.init_parser()
    return list(split(argv[1:], cli.parser._option_string_actions))


def split(arguments: Sequence[str], actions: Mapping[str, Action]) -> Iterator[Option]:
    """Yield the options in an accepted command line. `actions` maps the parser's flags to argparse actions."""
    words = iter(arguments)
    for word in words:
        if word == "--":
            return
        for flag, attached in _flags(word, actions):
            action = actions[flag]
            if action.nargs == 0:
                yield Option(action.dest, (flag,))
                continue
            value = next(words, "") if attached is None else attached
            yield Option(
                action.dest, (f"{flag}={value}",) if value.startswith("-") else (flag, value)
            )


def _flags(word: str, actions: Mapping[str, Action]) -> Iterator[tuple[str, str | None]]:
    """Yield (flag, attached value) for each flag in a word such as --user=admin, --use or -bKuadmin."""
    if word.startswith("--"):
        prefix, equals, value = word.partition("=")
        flag = min((each for each in actions if each.startswith(prefix)), key=len)
        yield flag, value if equals else None
    elif word.startswith("-"):
        for end, letter in enumerate(word[1:], 2):
            yield f"-{letter}", word[end:].removeprefix("=") if word[end:] else None
            if actions[f"-{letter}"].nargs != 0:
                return

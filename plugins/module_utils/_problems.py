# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The format in which every check returns the problems that it finds, and their fixes.

Pass the commands of a fix separately, never inside its text:

    block(
        check.id,
        f"{unit} is not running.",
        "Correct the error in its log, then start it.",
        commands=[
            on_host(["journalctl", "-u", unit, "-n", "50"]),
            on_host(["systemctl", "start", unit]),
            on_control_node("ansible-playbook k8n.cluster.verify -b", purpose="To check the result"),
        ],
    )

The fix is printed as follows, and a command is never wrapped:

    Correct the error in its log, then start it.
    Run on this host as root:
      journalctl -u etcd -n 50
      systemctl start etcd
    To check the result, run on the control node:
      ansible-playbook k8n.cluster.verify -b

A list is shell-quoted. A string is taken as shell text, so its variable parts need shlex.quote(). Quoting does not
make a value from a host trustworthy: validate it first, for example with word() of plugin_utils/_text/outside.py.

Name kubectl, crictl and Kubespray's other binaries without a directory: plugin_utils/_execution/fix_paths.py adds the
host's bin_dir. If a fix must be passed as a single string, such as an error message, use Fix(text, commands).
"""

from __future__ import annotations

import shlex
from itertools import groupby
from typing import Any, Iterable, Iterator, Mapping, Sequence, TypedDict

# The values for `where` in a Command. THIS_HOST is the host on which the problem was found.
THIS_HOST = "this host"
CONTROL_NODE = "the control node"
CONTROL_PLANE = "a control plane node"
# The `purpose` of a Command that only investigates, and changes nothing.
DIAGNOSE = "To find the cause"


class Command(TypedDict):
    """One command line for a POSIX shell.

    `where` is THIS_HOST, CONTROL_NODE, CONTROL_PLANE or an inventory host name. `user` is empty for the user who runs
    Ansible. `purpose` is empty, or starts the heading: "To read the log", "If the node is gone", "Then".
    """

    line: str
    where: str
    user: str
    purpose: str


def on_host(
    line: str | Sequence[str], host: str = THIS_HOST, *, user: str = "root", purpose: str = ""
) -> Command:
    """Return a command to run on `host`, by default the host on which the problem was found."""
    return {
        "line": _printable(line if isinstance(line, str) else shlex.join(line)),
        "where": _printable(host),
        "user": _printable(user),
        "purpose": _printable(purpose),
    }


def on_control_plane(line: str | Sequence[str], *, purpose: str = "") -> Command:
    """A command for root on any control plane node, where Kubespray sets up kubectl."""
    return on_host(line, CONTROL_PLANE, purpose=purpose)


def on_control_node(line: str | Sequence[str], *, user: str = "", purpose: str = "") -> Command:
    """A command for the machine that runs Ansible."""
    return on_host(line, CONTROL_NODE, user=user, purpose=purpose)


def _printable(text: str) -> str:
    return "".join(each if each.isprintable() else "?" for each in text)


def sections(commands: Iterable[Command]) -> Iterator[tuple[str, list[str]]]:
    """Group consecutive commands by heading, and yield (heading, command lines)."""
    for heading, group in groupby(commands, _heading):
        yield heading, [each["line"] for each in group]


def _heading(command: Command) -> str:
    purpose, user = command["purpose"], command["user"]
    verb = f"{purpose}{',' if ' ' in purpose else ''} run" if purpose else "Run"
    return f"{verb} on {command['where']}{f' as {user}' if user else ''}:"


class Fix(str):
    """The full text of a fix, as a string that also keeps its `text` and `commands` separately.

    Formatting it into another string loses them: use Fix(f"{fix.text} More.", fix.commands).
    """

    text: str
    commands: tuple[Command, ...]

    def __new__(cls, text: str, commands: Iterable[Command] = ()) -> Fix:
        """If `text` is itself a Fix, `commands` are appended to its commands."""
        if isinstance(text, Fix):
            commands = (*text.commands, *commands)
            text = text.text
        commands = tuple(commands)
        listed = "".join(
            "\n  ".join([f"\n{heading}", *lines]) for heading, lines in sections(commands)
        )
        fix = super().__new__(cls, text + listed)
        fix.text, fix.commands = text, commands
        return fix


class _Required(TypedDict):
    id: str
    severity: str
    message: str
    fix: str


class Problem(_Required, total=False):
    """One problem that a check found.

    `id` is a stable snake_case name. `severity` is "block" if Kubespray would fail, otherwise "warn". `message` states
    the value found and the value required. `fix` is the full text, including its commands. `commands` repeats those as
    data, and is absent if there are none.
    """

    commands: list[Command]


def fix_of(problem: Mapping[str, Any]) -> Fix:
    """Return a problem's Fix.

    The problem's "commands" are kept only if its "fix" text ends with the same commands, so that the two never
    disagree.
    """
    whole = problem["fix"]
    try:
        commands = [
            on_host(each["line"], each["where"], user=each["user"], purpose=each["purpose"])
            for each in problem.get("commands", ())
        ]
    except (AttributeError, KeyError, TypeError):
        return Fix(whole)
    listed = Fix("", commands)
    return Fix(whole[: -len(listed)], commands) if listed and whole.endswith(listed) else Fix(whole)


def problem_of(problem_id: str, severity: str, message: str, fix: str) -> Problem:
    """Return a Problem of the given severity as plain data. If `fix` is a Fix, its commands are included."""
    problem: Problem = {"id": problem_id, "severity": severity, "message": message, "fix": str(fix)}
    if isinstance(fix, Fix) and fix.commands:
        problem["commands"] = list(fix.commands)
    return problem


def block(problem_id: str, message: str, fix: str, commands: Iterable[Command] = ()) -> Problem:
    """A problem that would make Kubespray fail on this host."""
    return problem_of(problem_id, "block", message, Fix(fix, commands))


def warn(problem_id: str, message: str, fix: str, commands: Iterable[Command] = ()) -> Problem:
    """A problem that would not make Kubespray fail."""
    return problem_of(problem_id, "warn", message, Fix(fix, commands))

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Print the result of the playbook up after Ansible's recap.

up starts without the ansible.cfg that enables the progress callback, so nothing else would print a summary. Its tasks
and its child run write their closing lines to a file, and Ansible's main process prints that file when it exits. If the
file does not exist or cannot be written, they print their lines immediately.
"""

from __future__ import annotations

import atexit
import json
import multiprocessing
import os
import sys
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from ansible import constants as C
from ansible.utils.display import Display

from .._text.outside import printable_lines
from . import command, journal, resume

# One piece of the closing output: (text, kind). The kind is good, bad, interrupted or plain, and selects the color.
Part = tuple[str, str]
COLORS = {"good": C.COLOR_OK, "bad": C.COLOR_ERROR, "interrupted": C.COLOR_WARN}
# The kind of the default message "up did not finish.", which is printed only if no task adds a real result.
_UNEXPLAINED = "unexplained"
# The PID of Ansible's main process, or None if a worker was the first to import this module. Normally the main process
# imports it with an action plugin. Only that process runs exit handlers, so only it can print at exit.
_MAIN_PID = None if multiprocessing.parent_process() else os.getpid()


def has_default_callback() -> bool:
    return C.DEFAULT_STDOUT_CALLBACK in ("default", "ansible.builtin.default")


def postpone() -> None:
    """Make this run collect its closing lines, and print them after Ansible's recap.

    This applies only with the default stdout callback: another one may print no recap, or its output may be parsed by a
    program.
    """
    if _MAIN_PID and has_default_callback():
        _write(journal.own(), [("\nup did not finish.", _UNEXPLAINED)])


def is_postponed(run: Path | None) -> bool:
    """Return True if the run whose journal file is `run` has called postpone() to print after its recap."""
    return run is not None and _read(run) is not None


def add(parts: Sequence[Part], run: Path | None = None) -> bool:
    """Queue texts to be printed after a run's recap. Return False if the caller must print them itself.

    `run` is the path of that run's journal file; the default is this run's.
    """
    run = run or journal.own()
    before = _read(run)
    return before is not None and _write(
        run, [*(each for each in before if each[1] != _UNEXPLAINED), *parts]
    )


def add_failure(cause: str, message: str) -> bool:
    """Queue a failed task's cause and message to be printed after the recap. Return False if that is not possible.

    Nothing is added if a failed child run has already queued its own, more detailed summary.
    """
    if any(kind == "bad" for _text, kind in _read(journal.own()) or ()):
        return True
    text = "\n".join(filter(None, (cause.strip("\n"), message)))
    return add([("\nFAILED.", "bad"), (text, "plain"), _next_command()])


def _next_command() -> Part:
    shown, hidden = command.masked(sys.argv)
    failed = resume.Failed(["localhost"], False, "")
    lines = resume.advice(shown, hidden, failed, once=command.only_once(sys.argv))
    return "\n".join(["", *lines]), "plain"


@atexit.register
def _print() -> None:
    if os.getpid() != _MAIN_PID:
        return
    parts = _read(journal.own()) or []
    if parts and parts[0][1] == _UNEXPLAINED:
        parts.append(_next_command())
    with suppress(OSError):
        for number, (text, kind) in enumerate(parts):
            # Strip the leading newlines of the first text, because Ansible's recap already ends with an empty line.
            shown = text if number else text.lstrip("\n")
            Display().display(printable_lines(shown), color=COLORS.get(kind))


def _read(run: Path) -> list[Part] | None:
    try:
        stored = json.loads(run.with_suffix(".ending").read_bytes())
        return [(str(text), str(kind)) for text, kind in stored]
    except (OSError, TypeError, ValueError):
        return None


def _write(run: Path, parts: Sequence[Part]) -> bool:
    try:
        run.with_suffix(".ending").write_text(json.dumps(parts), encoding="utf-8")
    except OSError:
        return False
    return True

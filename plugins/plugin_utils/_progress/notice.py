# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The notice that every playbook prints about another run of apply, up, maintain or restore.

It appears if that run is still in progress, is unfinished, or finished after its terminal was closed.
"""

from __future__ import annotations

import os
import shlex
import time
from pathlib import Path
from typing import NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from .._files.state import operation
from .._files.state.store import DIRECTORY, StateError
from .._text.outside import printable_lines
from .._text.secrets import HIDDEN
from .command import INHERITED

_FINISHED_SECONDS = 86400


class Notice(NamedTuple):
    """The notice's text, and the resume command that it contains, if any."""

    text: str = ""
    resumes: str = ""


def command(attempt: operation.Attempt) -> str:
    """Return the command line of a recorded run, with a `cd` if it ran in another directory than the current one."""
    is_here = attempt.cwd in ("", os.getcwd())
    return attempt.command if is_here else f"(cd {shlex.quote(attempt.cwd)} && {attempt.command})"


def of(directory: Path) -> Notice:
    """Return the notice about the newest unfinished run of apply, up, maintain or restore in `directory`.

    Taking the newest means that an unfinished restore is reported instead of the failed change that made it necessary.
    If no run is unfinished, the last finished one is considered.
    """
    # Show no notice in a child run: the recorded run in progress is its own parent.
    if INHERITED in os.environ:
        return Notice()
    try:
        record = operation.read(directory)
    except StateError:
        return Notice()
    maintain = record.unfinished.get(operation.MAINTAIN)
    if (
        maintain
        and maintain.state != operation.RUNNING
        and not (directory / DIRECTORY / "maintain.json").exists()
    ):
        record.forget(operation.MAINTAIN)
    if not record.attempts:
        return Notice()
    name, attempt = [*(record.unfinished or record.attempts).items()][-1]
    output = directory / operation.OUTPUT
    log = str(output) if output.exists() and name == [*record.attempts][-1] else attempt.log
    text, resumes = _described(name, attempt, log)
    return Notice(printable_lines(text), resumes)


def _described(name: str, attempt: operation.Attempt, log: str) -> Notice:
    run = f"{name} of {time.strftime('%Y-%m-%d %H:%M UTC', time.gmtime(attempt.began))}"
    step = f" in {attempt.step}" if attempt.step else ""
    if attempt.state == operation.RUNNING:
        follow = [on_control_node(["tail", "-f", log], purpose="To follow it")] if log else []
        return Notice(Fix(f"RUNNING: {run}, process {attempt.pid}{step}.", follow))
    where = f"\nIts log: {log}" if log and attempt.pid != os.getpid() else ""
    if attempt.state == operation.FINISHED:
        is_news = time.time() - attempt.began < _FINISHED_SECONDS and attempt.pid != os.getpid()
        return Notice(
            f"FINISHED: {run} succeeded after its terminal was closed.{where}" if is_news else ""
        )
    ended = "failed" if attempt.state == operation.FAILED else "was interrupted"
    secret = f" Replace {HIDDEN} with the real value." if HIDDEN in attempt.command else ""
    resume = on_control_node(command(attempt), purpose="To resume it")
    return Notice(
        Fix(f"UNFINISHED: {run} {ended}{step}.{secret}{where}", [resume]), attempt.command
    )

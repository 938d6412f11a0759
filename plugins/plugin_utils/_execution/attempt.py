# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Record one run of up, apply, maintain or restore, from its last confirmation prompt to its result."""

from __future__ import annotations

import os
import sys
import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path

from .._files.state import git, operation
from .._progress import command, journal, notice
from . import hangup, processes, streams
from .child import StoppedError


def without_terminal(directory: Path) -> AbstractContextManager[None]:
    """Return a context in which the run continues if its terminal is closed."""
    return hangup.survived(directory / operation.OUTPUT, streams.STANDARD[1:])


@contextmanager
def recorded(directory: Path, name: str) -> Iterator[None]:
    """Record the enclosed code in operation.json as a run of `name`: up, apply, maintain or restore.

    Any exception leaves the run marked as unfinished. Raises StateError.
    """
    # Do not overwrite the entry of a run that is still in progress. up gets this far because it does not take the
    # cluster lock itself: the site.yml run that it starts does, and will be refused.
    if name == operation.UP and operation.is_running(directory):
        streams.say(notice.of(directory).text)
        yield
        return
    git.protect(directory)
    own = operation.Attempt(
        command.masked(sys.argv)[0],
        os.getcwd(),
        int(time.time()),
        processes.main_pid(),
        journal.Operation.read(journal.own()).log,
        operation.RUNNING,
    )
    with operation.editing(directory) as record:
        own.resumes = record.unfinished.get(name, operation.Attempt()).began
        others = {other: each for other, each in record.unfinished.items() if other != name}
        # A child run is resumed through its parent, because its own command line names files that end with it.
        running = [each for each in others.values() if each.state == operation.RUNNING]
        if running and command.INHERITED in os.environ:
            own.command, own.cwd = running[0].command, running[0].cwd
        record.attempts = {**others, name: own}
    # Delete the old operation.log, unless this run has already lost its terminal: then an earlier import of this
    # playbook in the same run may be writing to it.
    if not any(map(hangup.is_lost, streams.STANDARD[1:])):
        (directory / operation.OUTPUT).unlink(missing_ok=True)
    state = operation.FAILED
    with operation.holding(directory), without_terminal(directory):
        try:
            yield
            state = operation.FINISHED
        except StoppedError:
            state = operation.INTERRUPTED
            raise
        finally:
            _end(directory, name, own, state)


def _end(directory: Path, name: str, own: operation.Attempt, state: str) -> None:
    with operation.editing(directory) as record:
        own = record.attempts.get(name, own)
        if own.state == operation.FINISHED:
            record.forget(name)
            return
        own.state, own.log = state, journal.Operation.read(journal.own()).log
        if state == operation.FINISHED:
            # This run has verified the cluster, so also forget an unfinished restore or up. Repeating that restore
            # would only discard this run's changes.
            record.forget(name, operation.RESTORE, operation.UP)
        # Keep a successful run on record too if its output went to operation.log, because the user has not seen the
        # result.
        if state != operation.FINISHED or (directory / operation.OUTPUT).exists():
            record.attempts[name] = own

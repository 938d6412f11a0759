# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Give action plugins access to the stdin, stdout and stderr of Ansible's main process.

Since ansible-core 2.19, worker processes have no standard streams, and Display does not flush a pipe. Ansible imports
an action plugin in the main process before it forks the worker, so this module duplicates the streams on import.
"""

from __future__ import annotations

import io
import multiprocessing
import os
import re
import sys

from ansible.utils.display import Display

from .._progress import journal
from .._text.outside import printable_lines
from . import hangup

# A child run still has its pseudo-terminal after the real one is closed, so it keeps drawing its status line.
_DRAWING = re.compile(rb"\r[^\r\n\x1b]*\x1b\[K|\x1b\[[0-9;]*m")


def _duplicate() -> tuple[int, ...]:
    try:
        return () if multiprocessing.parent_process() else tuple(map(os.dup, range(3)))
    except OSError:
        return ()


STANDARD = _duplicate()
# The descriptors in STANDARD that are terminals. Computed on import, because isatty() returns false once a terminal is
# closed.
TERMINALS = frozenset(filter(os.isatty, STANDARD))
if STANDARD:
    hangup.install()
# Without line buffering, a plan or a warning would reach a pipe after the output of the child runs that follow it.
if STANDARD and isinstance(sys.stdout, io.TextIOWrapper):
    sys.stdout.reconfigure(line_buffering=True)


def in_runner() -> bool:
    """Whether ansible-runner reads this run's output as events."""
    return os.environ.get("ANSIBLE_STDOUT_CALLBACK") == "awx_display"


def is_direct() -> bool:
    """Whether output is written straight to stdout and stderr, instead of line by line through Ansible's Display."""
    return bool(STANDARD) and not in_runner()


def write(descriptor: int, data: bytes) -> None:
    """Write all of `data`. If stdout or stderr closes during up, apply, maintain or restore, use operation.log."""
    try:
        while data:
            data = data[os.write(descriptor, data) :]
    except OSError:
        if descriptor not in STANDARD:
            raise
        with hangup.replacement() as file:
            write(file, _DRAWING.sub(b"", data))


def say(text: str) -> None:
    """Print a message at once, in order with the output of child runs."""
    if is_direct():
        write(STANDARD[1], f"{printable_lines(text)}\n".encode())
        journal.log(printable_lines(text))
    else:
        Display().display(printable_lines(text))

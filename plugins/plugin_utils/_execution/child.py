# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run a command under a supervisor and wait for it."""

from __future__ import annotations

import os
import select
import signal
from collections.abc import Callable
from functools import partial

from ansible.utils.display import Display

from . import processes, streams, supervisor


class StoppedError(Exception):
    """The Ansible run was interrupted by a signal or killed, so no further command may start."""


def run(command: supervisor.Command) -> int:
    """Run the command and return its exit status. Raises StoppedError, but only after the command has stopped."""
    return supervised(partial(supervisor.supervise, command))


def supervised(work: Callable[[int, int, int], int]) -> int:
    """Call `work` in a detached process, and return its exit status. Raises StoppedError like run().

    `work` receives the PID of Ansible's main process, a pipe that closes when it must stop, and a pipe for its output.
    """
    main = processes.main_pid()
    if not processes.is_alive(main):
        raise StoppedError
    (watched, lifeline), (lines, output) = os.pipe(), os.pipe()
    received: list[int] = []

    def stop(number: int, _frame: object) -> None:
        received.append(number)
        os.write(lifeline, b"\n")

    handlers = {
        number: signal.signal(number, stop)
        for number in (signal.SIGINT, signal.SIGTERM)
        if signal.getsignal(number) != signal.SIG_IGN
    }
    try:
        with processes.Group(supervisor.GROUP) as children:
            children.join()
            pid = processes.detach(
                partial(work, main, watched, output),
                (*streams.STANDARD, watched, output, children.descriptor),
            )
        code = _wait(pid, lines, main, received)
    finally:
        for number, handler in handlers.items():
            signal.signal(number, handler)
        for descriptor in (watched, lifeline, lines, output):
            os.close(descriptor)
    if received or not processes.is_alive(main):
        raise StoppedError
    return code


def _wait(pid: int, lines: int, main: int, received: list[int]) -> int:
    """Display the output of the process `pid` until it exits, and return its exit status.

    This does not wait for end of file, because a daemon that the process started may keep the pipe open.
    """
    pending, ended, status = b"", 0, 0
    while True:
        if select.select([lines], [], [], 0 if ended else processes.POLL_SECONDS)[0]:
            complete, newline, pending = (pending + os.read(lines, 65536)).rpartition(b"\n")
            # Drop the output after a signal, or if Ansible's main process is gone: Display would block without a
            # reader.
            if newline and not received and processes.is_alive(main):
                Display().display((complete + newline).decode(errors="replace"))
        elif ended:
            if pending:
                Display().display(pending.decode(errors="replace"))
            return os.waitstatus_to_exitcode(status)
        else:
            ended, status = os.waitpid(pid, os.WNOHANG)

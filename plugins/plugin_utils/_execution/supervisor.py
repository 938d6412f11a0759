# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A process that starts a child ansible-playbook run for a task, and supervises it.

It stops the child if the task or Ansible's main process exits, even by SIGKILL.
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import select
import signal
import stat
import subprocess
import termios
import threading
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from . import processes, streams
from .relay import Pipe, Relay

GROUP = "children"
# The signals to try before SIGKILL, each with the seconds to wait. Since ansible-core 2.19, a signal reaches Ansible's
# workers only if ansible-playbook can catch and forward it.
_ESCALATION = ((signal.SIGINT, 3), (signal.SIGTERM, 3))
_NOT_FOUND, _SIGNALLED = 127, 128


class Command(NamedTuple):
    """A command to supervise. `pipes` maps paths to content, such as a password, that the command reads once.

    Each path is created as a named pipe, so the content is never on disk.
    """

    argv: Sequence[str]
    environment: Mapping[str, str]
    pipes: Mapping[Path, bytes]


def supervise(command: Command, main: int, lifeline: int, output: int) -> int:
    """Run the command, and return its exit status. Stop it if the process `main` exits or the pipe `lifeline` closes.

    `output` is a pipe to the task, which prints the command's output if it cannot go straight to stdout.
    """
    (stdin, stdout, stderr), relay, pipes = _connect(output)
    try:
        _make(command.pipes)
        # pylint: disable-next=subprocess-popen-preexec-fn  # This process has no threads yet.
        child = subprocess.Popen(
            command.argv,
            env=command.environment,
            stdin=stdin,
            stdout=stdout,
            stderr=stderr,
            start_new_session=True,
            preexec_fn=None if stdin == subprocess.DEVNULL else _take_terminal,
        )
    except OSError as exc:
        streams.write(output, f"Cannot run {command.argv[0]}: {exc}\n".encode())
        return _NOT_FOUND
    for each in pipes:
        each.start()
    try:
        _fill(command.pipes)
        _watch(child, relay, main, lifeline)
    finally:
        if child.poll() != 0:
            _stop(child, relay)
        if relay:
            relay.close()
        for each in pipes:
            each.close()
    code = child.wait()
    return code if code >= 0 else _SIGNALLED - code


def _connect(output: int) -> tuple[list[int], Relay | None, list[Pipe]]:
    """Return stdin, stdout and stderr for the child process, and the Relay and Pipe objects behind them.

    Those keep the child running if the user's terminal or pipe is closed.
    """
    keyboard = streams.STANDARD[0] if streams.STANDARD else subprocess.DEVNULL
    targets = streams.STANDARD[1:] if streams.is_direct() else (output, output)
    terminals = [each for each in (*targets, keyboard) if each in streams.TERMINALS]
    relay = Relay(terminals[-1], terminals[0], keyboard in terminals) if terminals else None
    found, pipes = (
        [relay.terminal if relay and keyboard in terminals else subprocess.DEVNULL],
        list[Pipe](),
    )
    for target in targets:
        if relay and target in terminals:
            found.append(relay.terminal)
        elif target == output or stat.S_ISREG(os.fstat(target).st_mode):
            found.append(target)
        else:
            # With 2>&1, use one pipe for both streams to keep their order.
            if not (pipes and os.path.sameopenfile(*targets)):
                pipes.append(Pipe(target))
            found.append(pipes[-1].inlet)
    return found, relay, pipes


def _take_terminal() -> None:
    fcntl.ioctl(0, termios.TIOCSCTTY, 0)


def serve(pipes: Mapping[Path, bytes]) -> None:
    """Provide the named pipes of a command that runs without supervise(). Raises OSError."""
    _make(pipes)
    _fill(pipes)


def _make(pipes: Mapping[Path, bytes]) -> None:
    for path in pipes:
        os.mkfifo(path, 0o600)


def _fill(pipes: Mapping[Path, bytes]) -> None:
    for pipe in pipes.items():
        threading.Thread(target=_serve, args=pipe, daemon=True).start()


def _serve(path: Path, content: bytes) -> None:
    with contextlib.suppress(OSError), open(os.open(path, os.O_WRONLY), "wb") as pipe:
        # Unlink the named pipe once it is open. Ansible reopens a file to quote it in an error message, and a second
        # open would block forever.
        path.unlink()
        pipe.write(content)


def _watch(child: subprocess.Popen[bytes], relay: Relay | None, main: int, lifeline: int) -> None:
    suspended = False
    while child.poll() is None and processes.is_alive(main):
        if select.select([lifeline], [], [], 0 if relay else processes.POLL_SECONDS)[0]:
            return
        if suspended != processes.is_suspended(main):
            suspended = not suspended
            _signal(child, signal.SIGSTOP if suspended else signal.SIGCONT)
        if relay:
            relay.pump(processes.is_foreground(main))


def _stop(child: subprocess.Popen[bytes], relay: Relay | None) -> None:
    for number, seconds in _ESCALATION:
        _signal(child, number)
        _signal(child, signal.SIGCONT)
        deadline = time.monotonic() + seconds
        while child.poll() is None and time.monotonic() < deadline:
            if relay:
                relay.pump(foreground=False)
            else:
                time.sleep(processes.POLL_SECONDS)
    _signal(child, signal.SIGKILL)


def _signal(child: subprocess.Popen[bytes], number: int) -> None:
    with contextlib.suppress(OSError):
        os.killpg(child.pid, number)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Keep up, apply, maintain or restore running after the terminal is closed, with the output sent to a file.

This starts only after their last prompt. At any other time SIGHUP terminates Ansible as usual, because it would
otherwise wait forever for an answer.
"""

from __future__ import annotations

import errno
import os
import select
import signal
import termios
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from . import processes

# The errors of a closed terminal: EIO on Linux, and ENXIO or, once it is revoked, EBADF on macOS and BSD.
_CLOSED_TERMINAL = (errno.EIO, errno.ENXIO, errno.EBADF)


def _link() -> Path:
    """Return the path of a symlink to the file that receives the output once the terminal is closed.

    The symlink exists only inside survived(), so it also tells other processes whether to survive SIGHUP.
    """
    return processes.run_directory() / "k8n-output"


def install() -> None:
    """Install the SIGHUP handler. Call this in the main process; its tasks inherit the handler."""
    if (
        threading.current_thread() is threading.main_thread()
        and signal.getsignal(signal.SIGHUP) == signal.SIG_DFL
    ):
        signal.signal(signal.SIGHUP, _hung_up)


def _hung_up(number: int, _frame: object) -> None:
    if not _link().is_symlink():
        signal.signal(number, signal.SIG_DFL)
        os.kill(os.getpid(), number)
    with suppress(OSError), replacement() as file:
        for descriptor in filter(is_lost, (1, 2)):
            os.dup2(file, descriptor)


def is_lost(descriptor: int) -> bool:
    """Return whether the descriptor is a closed terminal, or a pipe without a reader."""
    # Ask a terminal for its settings, because poll() does not support devices on macOS.
    try:
        termios.tcgetattr(descriptor)
    except termios.error as exc:
        return exc.args[0] in _CLOSED_TERMINAL or _has_no_reader(descriptor)
    return False


def _has_no_reader(descriptor: int) -> bool:
    poll = select.poll()
    poll.register(descriptor, select.POLLOUT)
    return any(events & (select.POLLERR | select.POLLHUP) for _descriptor, events in poll.poll(0))


@contextmanager
def replacement() -> Iterator[int]:
    """Open the log file that takes the place of a closed stdout or stderr. Raises OSError outside survived()."""
    descriptor = os.open(_link().readlink(), os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)
    try:
        yield descriptor
    finally:
        os.close(descriptor)


@contextmanager
def survived(output: Path, streams: tuple[int, ...]) -> Iterator[None]:
    """Survive a hangup in this context by writing to `output`. `streams` are the main process's stdout and stderr."""
    with suppress(FileExistsError):
        _link().symlink_to(output)
    try:
        yield
    finally:
        if not any(map(is_lost, streams)):
            _link().unlink(missing_ok=True)
        else:
            # stdout or stderr is closed. A closed pipe, unlike a terminal, causes no SIGHUP, so send one to make
            # Ansible's main process redirect its output to `output`.
            with suppress(OSError):
                os.kill(processes.main_pid(), signal.SIGHUP)

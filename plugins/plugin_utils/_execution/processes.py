# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Start and track background processes that outlive an Ansible task, and inspect Ansible's main process."""

from __future__ import annotations

import contextlib
import fcntl
import multiprocessing
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Callable, Collection
from functools import lru_cache
from pathlib import Path
from typing import NamedTuple

from ansible import constants as C

POLL_SECONDS = 0.1
_PROC = Path("/proc")
_PS_SECONDS = 0.5


class _Status(NamedTuple):
    """A process's state letter, its process group, and the foreground group of its terminal. Empty if unknown."""

    state: str = ""
    group: str = ""
    foreground: str = ""


def main_pid() -> int:
    """Return the process ID of this Ansible run's main process."""
    parent = multiprocessing.parent_process()
    return parent.pid if parent and parent.pid else os.getpid()


def run_directory() -> Path:
    """A private directory that the tasks of this run share. Ansible deletes it on exit."""
    return Path(C.DEFAULT_LOCAL_TMP)


def _status(pid: int) -> _Status:
    if not (_PROC / "self" / "stat").exists():
        return _status_from_ps(pid, int(time.monotonic() / _PS_SECONDS))
    try:
        fields = (_PROC / str(pid) / "stat").read_bytes().rpartition(b")")[2].decode().split()
        return _Status(fields[0], fields[2], fields[5])
    except (OSError, IndexError):
        return _Status()


@lru_cache(maxsize=4)
def _status_from_ps(pid: int, _period: int) -> _Status:
    """Return the status on a system without /proc, such as macOS. Callers poll, so ps runs only once per period."""
    command = ["ps", "-o", "stat=", "-o", "pgid=", "-o", "tpgid=", "-p", str(pid)]
    try:
        done = subprocess.run(command, capture_output=True, check=False, text=True)
        state, group, foreground = done.stdout.split()
    except (OSError, ValueError):
        return _Status()
    return _Status(state[0], group, foreground)


def is_alive(pid: int) -> bool:
    """Return whether the process exists and is not a zombie."""
    try:
        os.kill(pid, 0)
    except OSError:
        return False
    return _status(pid).state != "Z"


def is_suspended(pid: int) -> bool:
    """Return whether the process is stopped, as after Ctrl-Z."""
    return _status(pid).state == "T"


def is_foreground(pid: int) -> bool:
    """Return whether the process is in the terminal's foreground group.

    tcgetpgrp() would work only within the process's session.
    """
    status = _status(pid)
    # Without a terminal, the foreground group is -1 on Linux and 0 on macOS.
    return status.foreground in (status.group, "-1", "0")


def detach(work: Callable[[], int], keep: Collection[int]) -> int:
    """Run `work` in a forked process with a new session, and return its PID.

    Signals to Ansible's process group, such as Ctrl-C, do not reach it. It keeps only the file descriptors in `keep`,
    so that a program that reads Ansible's output does not wait for it to exit.
    """
    if pid := os.fork():
        return pid
    code = 1
    try:
        os.setsid()
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            # Ignore the signal with a no-op handler. SIG_IGN would be inherited by the commands that `work` starts.
            signal.signal(number, lambda *_arguments: None)
        null = os.open(os.devnull, os.O_RDWR)
        for descriptor in set(map(int, os.listdir("/dev/fd"))) - {null, *keep}:
            # Redirect instead of closing: inherited file objects would write to whatever reuses the descriptor.
            os.dup2(null, descriptor)
        code = work()
    finally:
        os._exit(code)


def remove_run_directory_at_exit() -> None:
    """Delete Ansible's local temporary directory when Ansible exits. Call this before writing a secret there.

    Ansible deletes it on a normal exit, but not if a signal terminates it.
    """
    directory, watched = run_directory(), (main_pid(), os.getpid())

    def remove() -> int:
        for pid in reversed(watched):
            while is_alive(pid):
                time.sleep(2 * POLL_SECONDS)
        shutil.rmtree(directory, ignore_errors=True)
        return 0

    detach(remove, ())


class Group(contextlib.AbstractContextManager["Group"]):
    """A set of this run's processes, which other processes can wait for without being their parent."""

    def __init__(self, name: str) -> None:
        self.descriptor = os.open(run_directory() / f"k8n-{name}", os.O_RDWR | os.O_CREAT, 0o600)

    def __exit__(self, *_exception: object) -> None:
        os.close(self.descriptor)

    def join(self) -> None:
        """Join the group. Membership lasts until every process that inherited the descriptor has closed it."""
        fcntl.flock(self.descriptor, fcntl.LOCK_SH)

    def wait(self) -> None:
        """Block until the group is empty."""
        fcntl.flock(self.descriptor, fcntl.LOCK_EX)
        fcntl.flock(self.descriptor, fcntl.LOCK_UN)

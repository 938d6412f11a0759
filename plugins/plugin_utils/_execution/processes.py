# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Processes that outlive a task, and the Ansible run that they belong to."""

from __future__ import annotations

import contextlib
import fcntl
import multiprocessing
import os
import shutil
import signal
import time
from collections.abc import Callable, Collection
from pathlib import Path

from ansible import constants as C

POLL_SECONDS = 0.1


def main_pid() -> int:
    """The main process of this Ansible run."""
    parent = multiprocessing.parent_process()
    return parent.pid if parent and parent.pid else os.getpid()


def run_directory() -> Path:
    """A private directory that the tasks of this run share. Ansible deletes it on exit."""
    return Path(C.DEFAULT_LOCAL_TMP)


def _stat(pid: int) -> list[str]:
    """The fields of proc_pid_stat(5) from the state on; empty without /proc."""
    try:
        return Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].decode().split()
    except OSError:
        return []


def is_alive(pid: int) -> bool:
    """A zombie is not."""
    try:
        os.kill(pid, 0)
    except OSError:
        return False
    return _stat(pid)[:1] != ["Z"]


def is_suspended(pid: int) -> bool:
    """As after Ctrl-Z."""
    return _stat(pid)[:1] == ["T"]


def is_foreground(pid: int) -> bool:
    """Whether keyboard input is meant for it. tcgetpgrp() works only within its session."""
    fields = _stat(pid)
    return not fields or fields[5] in (fields[2], "-1")


def detach(work: Callable[[], int], keep: Collection[int]) -> int:
    """Fork work into its own session, beyond signals to the run's process group. Returns its pid.

    Only the descriptors in keep are inherited, so that no reader of Ansible's pipes waits for it.
    """
    if pid := os.fork():
        return pid
    code = 1
    try:
        os.setsid()
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            # Not SIG_IGN, which the commands that it starts would inherit.
            signal.signal(number, lambda *_arguments: None)
        null = os.open(os.devnull, os.O_RDWR)
        for descriptor in set(map(int, os.listdir("/dev/fd"))) - {null, *keep}:
            # Not closed: inherited objects would write to whatever reuses the number.
            os.dup2(null, descriptor)
        code = work()
    finally:
        os._exit(code)


def remove_run_directory_at_exit() -> None:
    """Ansible leaves it behind if a signal ends the run. Call this before writing a secret there."""
    directory, watched = run_directory(), (main_pid(), os.getpid())

    def remove() -> int:
        for pid in reversed(watched):
            while is_alive(pid):
                time.sleep(2 * POLL_SECONDS)
        shutil.rmtree(directory, ignore_errors=True)
        return 0

    detach(remove, ())


class Group(contextlib.AbstractContextManager["Group"]):
    """Processes of this run that others can wait for without being their parent."""

    def __init__(self, name: str) -> None:
        self.descriptor = os.open(run_directory() / f"k8n-{name}", os.O_RDWR | os.O_CREAT, 0o600)

    def __exit__(self, *_exception: object) -> None:
        os.close(self.descriptor)

    def join(self) -> None:
        """Membership lasts until the last process has closed the descriptor."""
        fcntl.flock(self.descriptor, fcntl.LOCK_SH)

    def wait(self) -> None:
        """Block until the group is empty."""
        fcntl.flock(self.descriptor, fcntl.LOCK_EX)
        fcntl.flock(self.descriptor, fcntl.LOCK_UN)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the lock that lets only one run at a time change the installations in a directory."""

from __future__ import annotations

import errno
import fcntl
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import (
    folders,
    lock,
)


@pytest.fixture
def other() -> Iterator[subprocess.Popen[bytes]]:
    """Yield a second process that runs until the test kills it."""
    with subprocess.Popen([sys.executable, "-c", "input()"], stdin=subprocess.PIPE) as process:
        yield process
        process.kill()


def mark(process: subprocess.Popen[bytes] | None = None) -> str:
    return folders.run(process.pid if process else os.getpid())


def test_second_run_fails_with_the_pid_of_the_lock_holder(
    tmp_path: Path, other: subprocess.Popen[bytes]
) -> None:
    lock.take(tmp_path, mark(other))
    with pytest.raises(lock.LockedError) as caught:
        lock.take(tmp_path, mark())
    assert str(caught.value) == (
        f"Another run of k8n.cluster.controller, process {other.pid}, is using {tmp_path}. Wait for it to finish, "
        "then run the playbook again."
    )
    # The process that holds the lock can take it again, for example in a later role of the same playbook.
    lock.take(tmp_path, mark(other))


def test_lock_held_by_an_exited_process_can_be_acquired(
    tmp_path: Path, other: subprocess.Popen[bytes]
) -> None:
    lock.take(tmp_path, mark(other))
    other.kill()
    other.wait()
    lock.take(tmp_path, mark())
    # The lock is also stale if another process has reused the PID.
    (tmp_path / lock.FILE).write_text(f"{os.getppid()} 1")
    lock.take(tmp_path, mark())
    assert (tmp_path / lock.FILE).read_text() == mark()


def test_only_the_holder_can_release_the_lock(
    tmp_path: Path, other: subprocess.Popen[bytes]
) -> None:
    lock.take(tmp_path, mark(other))
    lock.free(tmp_path, mark())
    with pytest.raises(lock.LockedError):
        lock.take(tmp_path, mark())
    lock.free(tmp_path, mark(other))
    assert list(tmp_path.iterdir()) == []
    lock.take(tmp_path, mark())


@pytest.mark.parametrize("text", ["", "x", "-1 2", "0 ", "\x00", "9" * 90])
def test_lock_file_with_invalid_content_is_ignored(tmp_path: Path, text: str) -> None:
    (tmp_path / lock.FILE).write_text(text)
    lock.take(tmp_path, mark())
    assert (tmp_path / lock.FILE).read_text() == mark()


def test_lock_excludes_a_second_run_even_if_flock_is_unsupported(
    tmp_path: Path, other: subprocess.Popen[bytes], monkeypatch: pytest.MonkeyPatch
) -> None:
    """flock() on a directory fails on NFS, where a user's home directory may be."""

    def refused(*_arguments: object) -> None:
        raise OSError(errno.EBADF, "Bad file descriptor")

    monkeypatch.setattr(fcntl, "flock", refused)
    lock.take(tmp_path, mark(other))
    with pytest.raises(lock.LockedError):
        lock.take(tmp_path, mark())


def test_lock_does_not_write_through_a_symlink(tmp_path: Path) -> None:
    target = tmp_path / "target"
    target.write_text("mine")
    (tmp_path / "home").mkdir()
    (tmp_path / "home" / lock.FILE).symlink_to(target)
    lock.take(tmp_path / "home", mark())
    assert target.read_text() == "mine"
    assert (tmp_path / "home" / lock.FILE).read_text() == mark()

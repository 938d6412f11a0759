# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A lock that lets only one Ansible run at a time install Kubespray into a cluster directory.

Each Ansible task is a separate, short-lived process, so the lock file stores the id of the run's main process. If that
process has exited, the lock is stale and is ignored.
"""

from __future__ import annotations

import contextlib
import fcntl
import os
from collections.abc import Iterator
from pathlib import Path

from . import folders

FILE = ".run"
_LONGEST = 100


class LockedError(Exception):
    """Another run holds the lock. The message names its process and the next step."""


def take(home: Path, mark: str) -> None:
    """Lock the installations directory for the run identified by `mark`. Raises LockedError or OSError."""
    file = home / FILE
    with flocked(home):
        other = _read(file)
        if other != mark and folders.is_alive(other):
            process = other.partition(" ")[0]
            raise LockedError(
                f"Another run of k8n.cluster.controller, process {process}, is using {home}. Wait for it to finish, "
                "then run the playbook again."
            )
        if other != mark:
            file.unlink(missing_ok=True)
            handle = os.open(file, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
            with os.fdopen(handle, "w", encoding="ascii") as stream:
                stream.write(mark)


def free(home: Path, mark: str) -> None:
    """Release the lock if this run holds it. Raises OSError."""
    with flocked(home):
        if _read(home / FILE) == mark:
            (home / FILE).unlink()


def _read(file: Path) -> str:
    try:
        with file.open("rb") as stream:
            return stream.read(_LONGEST).decode("ascii", "replace")
    except FileNotFoundError:
        return ""


@contextlib.contextmanager
def flocked(home: Path) -> Iterator[None]:
    """Serialize access to the lock file with a flock on its directory, since the file itself comes and goes.

    NFS cannot flock a directory, so that error is ignored. On NFS, two runs can then both take the lock, but only if
    they start at the same instant.
    """
    handle = os.open(home, os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC)
    try:
        with contextlib.suppress(OSError):
            fcntl.flock(handle, fcntl.LOCK_EX)
        yield
    finally:
        os.close(handle)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Write all files of a plan, and roll back the changes if an error occurs."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from pathlib import Path

from .._files import private_file
from . import record
from .mistakes import InitError
from .plan import REMOVE, REPLACE, Step

# Modes for the cluster directory and its files. Only the owner has access, because it will hold credentials.
PRIVATE_DIRECTORY = 0o700
PRIVATE_FILE = 0o600
# The mode for parents of the cluster directory, limited by the umask.
_SHARED_DIRECTORY = 0o777


def apply(
    directory: Path,
    folders: Iterable[str],
    steps: Iterable[Step],
    more: Mapping[str, bytes],
    stamp: str,
) -> list[str]:
    """Create the directories, apply the steps and write the files in `more`. Return the backup file names.

    New files are readable only by their owner, and existing files keep their mode. On an error, rolls back all changes
    and raises InitError.
    """
    changes = _Changes()
    backups = []
    try:
        changes.folder(directory.parent, _SHARED_DIRECTORY)
        changes.folder(directory, PRIVATE_DIRECTORY)
        for folder in (str(record.FILE.parent), *folders):
            changes.folder(directory / folder, PRIVATE_DIRECTORY)
        for step in steps:
            path = directory / step.path
            if step.kind == REPLACE and step.before is not None:
                backups.append(f"{step.path}.{stamp}~")
                changes.write(directory / backups[-1], step.before, _mode(path))
            if step.kind == REMOVE:
                changes.remove(path)
            elif step.writes and step.after is not None:
                changes.write(path, step.after, PRIVATE_FILE)
        for name, content in more.items():
            # Write through symlinks, so that a file shared by several cluster directories stays shared.
            changes.write((directory / name).resolve(), content, PRIVATE_FILE)
    except OSError as exc:
        changes.undo()
        raise InitError(
            f"{exc.filename or directory}: {exc.strerror}. Nothing was changed; fix the error and run "
            "the command again."
        ) from exc
    except BaseException:
        # Also roll back on Ctrl-C.
        changes.undo()
        raise
    return backups


def _mode(path: Path) -> int:
    return path.stat().st_mode & 0o777


class _Changes:
    """Applies changes to files and directories, and records how to undo them."""

    def __init__(self) -> None:
        self._back: list[Callable[[], object]] = []

    def undo(self) -> None:
        while self._back:
            self._back.pop()()

    def folder(self, path: Path, mode: int) -> None:
        """Create a directory and its missing parents. An existing directory is left unchanged."""
        if path.is_dir():
            return
        if not path.parent.is_dir():
            self.folder(path.parent, mode)
        path.mkdir(mode)
        self._back.append(path.rmdir)

    def write(self, path: Path, content: bytes, mode: int) -> None:
        """Write a file atomically."""
        before = path.read_bytes() if path.exists() else None
        if before == content:
            return
        if before is not None:
            mode = _mode(path)
        self.folder(path.parent, PRIVATE_DIRECTORY)
        private_file.write(path, content, mode)
        self._back.append(
            path.unlink if before is None else lambda: private_file.write(path, before, mode)
        )

    def remove(self, path: Path) -> None:
        content, mode = path.read_bytes(), _mode(path)
        path.unlink()
        self._back.append(lambda: private_file.write(path, content, mode))

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Write all files of a plan, and roll back the changes if an error occurs."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

from ansible import constants as C

from .._files import private_file
from .._files.state.store import DIRECTORY, StateError, StateFile, deleting
from .._kubespray.installation.lock import flocked
from . import record
from .mistakes import InitError
from .plan import REMOVE, REPLACE, Step

# Modes for the cluster directory and its files. Only the owner has access, because it will hold credentials.
PRIVATE_DIRECTORY = 0o700
PRIVATE_FILE = 0o600
# The mode for parents of the cluster directory, limited by the umask.
_SHARED_DIRECTORY = 0o777


# Exists while the files are written. Maps each to its checksum from before, and to its new content or None.
_UNFINISHED = StateFile(
    DIRECTORY / "init-unfinished.json",
    1,
    lambda data: {
        name: (before, None if content is None else bytes.fromhex(content))
        for name, (before, content) in data["files"].items()
    },
    deleting("Delete it."),
)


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
    changes, steps = _Changes(), [*steps]
    backups = []
    try:
        changes.folder(directory.parent, _SHARED_DIRECTORY)
        changes.folder(directory, PRIVATE_DIRECTORY)
        for folder in (str(record.FILE.parent), *folders):
            changes.folder(directory / folder, PRIVATE_DIRECTORY)
        for step in steps:
            if step.kind == REPLACE and step.before is not None:
                backups.append(f"{step.path}.{stamp}~")
                changes.write(directory / backups[-1], step.before, _mode(directory / step.path))
        wanted = {**{step.path: step.after for step in steps if step.writes}, **more}
        changes.write(directory / _UNFINISHED.path, _intent(directory, wanted), PRIVATE_FILE)
        for step in steps:
            path = directory / step.path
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
    (directory / _UNFINISHED.path).unlink()
    return backups


def checksum_of(path: Path) -> str:
    """Return the checksum of a file, or "" if there is none. Raises OSError."""
    return record.checksum(path.read_bytes()) if path.is_file() else ""


@contextmanager
def locked() -> Iterator[None]:
    """Let one run of this user at a time compare and write. The cluster directory may not exist yet."""
    with flocked(Path(C.DEFAULT_LOCAL_TMP).parent):
        yield


def _intent(directory: Path, wanted: Mapping[str, bytes | None]) -> bytes:
    files = {
        name: [checksum_of(directory / name), None if content is None else content.hex()]
        for name, content in wanted.items()
    }
    return _UNFINISHED.dumps({"files": files}).encode()


def finish(directory: Path) -> None:
    """Complete the writes of a run that was killed, except to files that have changed since.

    Otherwise the files that it wrote would count as the user's. Raises InitError and OSError.
    """
    with locked():
        try:
            files = _UNFINISHED.read(directory)
        except StateError as exc:
            raise InitError(str(exc)) from exc
        if files is None:
            return
        for name, (before, content) in files.items():
            path = (directory / name).resolve()
            if checksum_of(path) != before:
                continue
            if content is None:
                path.unlink(missing_ok=True)
            else:
                _Changes().write(path, content, PRIVATE_FILE)
        (directory / _UNFINISHED.path).unlink()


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

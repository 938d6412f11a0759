# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Create the directories for a Kubespray installation (a "release"), and remove them if the run fails.

Other Ansible runs may be installing at the same time. So a release directory is removed recursively only if its marker
file names this run, and a parent directory only if this run created it and it is empty.
"""

from __future__ import annotations

import contextlib
import os
import shutil
import subprocess
from collections.abc import Iterable
from pathlib import Path

# The marker file in an incomplete release directory. It identifies the run that is installing there.
MARK = ".installing"
_PRIVATE, _SHARED = 0o700, 0o755
_PROCESSES = Path("/proc")


def run(process: int) -> str:
    """Return a unique id for a run: the PID of its main process plus the start time, because PIDs are reused."""
    return f"{process} {_started(process)}"


def is_being_installed(release: Path) -> bool:
    """Return whether a run that is still alive is installing into this release directory."""
    try:
        mark = (release / MARK).read_text(encoding="utf-8", errors="replace")[:100]
    except OSError:
        return False
    return is_alive(mark)


def is_alive(mark: str) -> bool:
    """Return whether the run identified by `mark` is still running."""
    try:
        process = int(mark.split(" ")[0])
    except ValueError:
        return False
    return process > 0 and _started(process) != "" and run(process) == mark


def make(directory: Path, release: Path, mark: str) -> list[Path]:
    """Create the release directory, which must not exist, and its parents. Write the run id `mark` into it.

    A new cluster directory gets mode 0700, because it will hold credentials. Return the created directories, outermost
    first. On OSError, nothing is left behind.
    """
    made: list[Path] = []
    try:
        for path in (*reversed(release.parents), release):
            if path == release or not path.is_dir():
                path.mkdir(_PRIVATE if path == directory else _SHARED)
                made.append(path)
        (release / MARK).write_text(mark, encoding="utf-8")
    except OSError:
        if release in made:
            # Remove the marker, so that the directory is empty: on a full disk, the failed write may have created it.
            (release / MARK).unlink(missing_ok=True)
        _remove_empty(made)
        raise
    return made


def undo(made: Iterable[Path], release: Path, mark: str) -> list[Path]:
    """Remove the release directory if this run owns it, then the directories in `made` that are empty."""
    removed = []
    with contextlib.suppress(OSError):
        if (release / MARK).read_text(encoding="utf-8") == mark:
            shutil.rmtree(release)
            removed.append(release)
    return removed + _remove_empty(path for path in made if path != release)


def _remove_empty(made: Iterable[Path]) -> list[Path]:
    removed = []
    for path in reversed(list(made)):
        # Ignore errors: a directory into which another process has put files is not empty, and must stay.
        with contextlib.suppress(OSError):
            path.rmdir()
            removed.append(path)
    return removed


def _started(process: int) -> str:
    """Return the start time of a process as the kernel reports it, or "" if the process does not exist."""
    if not _PROCESSES.is_dir():  # macOS
        return subprocess.run(
            ["ps", "-o", "lstart=", "-p", str(process)],
            capture_output=True,
            check=False,
            text=True,
            # Fix the locale and time zone, because the output is compared between runs.
            env={**os.environ, "LC_ALL": "C", "TZ": "UTC0"},
        ).stdout.strip()
    try:
        text = (_PROCESSES / str(process) / "stat").read_text(encoding="utf-8", errors="replace")
    except OSError:
        return ""
    # Skip past the command name in parentheses, which may contain any character.
    return text.rpartition(")")[2].split()[19]

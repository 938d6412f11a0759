# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Keep the state files that a team must share in git, and all private files out of git."""

from __future__ import annotations

import contextlib
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from .. import private_file
from .store import DIRECTORY

SHARED = ("deployed.json", "hosts.json", "init.json", "settings.json")
# The content of .k8n/.gitignore: ignore everything except the SHARED files. It takes precedence over a "/.k8n/*" rule
# in the cluster directory's .gitignore.
RULES = "*\n" + "".join(f"!/{name}\n" for name in (".gitignore", *SHARED))
_OF_KUBESPRAY = ("artifacts", "credentials")
_PRIVATE = (*_OF_KUBESPRAY, "batches", "logs", "reports")
_TIMEOUT_SECONDS = 20


def protect(directory: Path) -> None:
    """Write .k8n/.gitignore, and one in each of Kubespray's private directories, unless they exist.

    Errors are ignored, because the caller writes a state file there next, and reports the same problem.
    """
    path = directory / DIRECTORY / ".gitignore"
    with contextlib.suppress(OSError):
        if not path.exists():
            path.parent.mkdir(mode=0o700, exist_ok=True)
            private_file.write(path, RULES, 0o644)
        for each in _OF_KUBESPRAY:
            if (directory / each).is_dir():
                make_private(directory / each)


def before_kubespray(directory: Path) -> None:
    """Create the directories in which Kubespray stores keys, if that is possible."""
    with contextlib.suppress(OSError):
        for each in _OF_KUBESPRAY:
            make_private(directory / each)


def make_private(path: Path) -> None:
    """Create a directory for private files that git ignores. Raises OSError.

    An existing directory with another name than ours may hold the user's files too, and is left alone.
    """
    if path.is_dir() and path.name not in _PRIVATE:
        return
    path.mkdir(mode=0o700, parents=True, exist_ok=True)
    if not (path / ".gitignore").exists():
        private_file.write(path / ".gitignore", "*\n", 0o644)


def ignored(directory: Path, names: Sequence[str]) -> list[str]:
    """Return the names that git ignores. They are relative to `directory`, and need not exist."""
    if not names:
        return []
    try:
        done = subprocess.run(
            ["git", "-C", str(directory), "check-ignore", "-z", "--stdin"],
            input="\0".join(names).encode(),
            capture_output=True,
            check=False,
            timeout=_TIMEOUT_SECONDS,
        )
    except (OSError, subprocess.SubprocessError):
        return []
    return [name for name in names if name.encode() in done.stdout.split(b"\0")]


def warnings(directory: Path) -> Iterator[str]:
    """Yield a warning if git ignores a SHARED state file."""
    shared = [str(DIRECTORY / name) for name in SHARED if (directory / DIRECTORY / name).is_file()]
    if missing := ignored(directory, shared):
        yield Fix(
            f"git ignores {', '.join(missing)}, so other clones have no record of the cluster. Remove the rule from "
            ".gitignore, or add the files anyway.",
            [on_control_node(["git", "-C", str(directory), "add", "--force", *missing])],
        )

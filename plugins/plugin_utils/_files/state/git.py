# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Keep the state files that a team must share in git, and the rest of the .k8n directory out of git."""

from __future__ import annotations

import contextlib
import subprocess
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from .. import private_file
from .store import DIRECTORY

SHARED = ("deployed.json", "hosts.json", "init.json", "settings.json")
# The content of .k8n/.gitignore: ignore everything except the SHARED files. It takes precedence over a "/.k8n/*" rule
# in the cluster directory's .gitignore.
RULES = "*\n" + "".join(f"!/{name}\n" for name in (".gitignore", *SHARED))
_PRIVATE = ("artifacts", "batches", "credentials", "logs", "reports")
_TIMEOUT_SECONDS = 20


def protect(directory: Path) -> None:
    """Write .k8n/.gitignore unless it exists.

    Errors are ignored, because the caller writes a state file there next, and reports the same problem.
    """
    path = directory / DIRECTORY / ".gitignore"
    with contextlib.suppress(OSError):
        if not path.exists():
            path.parent.mkdir(mode=0o700, exist_ok=True)
            private_file.write(path, RULES, 0o644)


def warnings(directory: Path) -> Iterator[str]:
    """Yield warnings if git ignores a SHARED state file, or does not ignore a private directory such as credentials.

    Private directories are checked only if init created the cluster directory.
    """
    shared = [str(DIRECTORY / name) for name in SHARED if (directory / DIRECTORY / name).is_file()]
    from_init = (directory / DIRECTORY / "init.json").is_file()
    private = [name for name in _PRIVATE if from_init and (directory / name).is_dir()]
    git = ["git", "-C", str(directory)]
    try:
        done = subprocess.run(
            [*git, "check-ignore", "--", *shared, *private],
            capture_output=True,
            check=False,
            timeout=_TIMEOUT_SECONDS,
        )
    except (OSError, subprocess.SubprocessError):
        return
    # Any other status, such as 128 outside a git repository, leaves nothing to warn about.
    if done.returncode not in (0, 1):
        return
    ignored = done.stdout.decode(errors="replace").splitlines()
    if missing := [name for name in shared if name in ignored]:
        yield Fix(
            f"git ignores {', '.join(missing)}, so other clones have no record of the cluster. Remove the rule from "
            ".gitignore, or add the files anyway.",
            [on_control_node([*git, "add", "--force", *missing])],
        )
    if exposed := [f"/{name}/" for name in private if name not in ignored]:
        yield (
            f"git does not ignore directories that can hold credentials or host details. Add these lines to "
            f"{directory / '.gitignore'}: {' '.join(exposed)}"
        )

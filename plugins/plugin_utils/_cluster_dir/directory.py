# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Validate the path of a cluster directory, and detect commands that would act on another cluster."""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Iterable
from pathlib import Path

from .._files import safe_directory
from . import record
from .mistakes import InitError, expand

VARIABLE = "k8n_dir"
# Characters that have a special meaning in ansible.cfg, ssh options or Ansible templates.
_UNSAFE = re.compile(r"""[\x00-\x1f\ud800-\udfff"\\;#%{}$]""")


def resolve(given: str) -> Path:
    """Return the absolute path. Raises InitError if it cannot be used as a cluster directory."""
    if not given.strip():
        raise InitError(
            f"{VARIABLE}: not set; specify the cluster directory, such as -e {VARIABLE}=prod, or -e {VARIABLE}=. for "
            "the current directory."
        )
    # Normalize "." and "..", so that the path that is checked is the path that is written to.
    path = Path(os.path.abspath(expand(given, VARIABLE)))
    if safe_directory.is_root_directory(str(path)):
        raise InitError(safe_directory.root_mistake(VARIABLE, given))
    unsafe = _UNSAFE.search(str(path))
    if unsafe:
        raise InitError(
            f"{VARIABLE}: {str(path)!r} contains {unsafe.group()!r}, which ansible.cfg does not allow in a path; "
            "choose another name."
        )
    try:
        above = next(part for part in (path, *path.parents) if part.exists())
    except OSError as exc:
        raise InitError(f"{VARIABLE}: {exc.filename}: {exc.strerror}; choose another one.") from exc
    here = Path.cwd()
    if above != path and here in path.parents and (here / record.FILE).is_file():
        raise InitError(
            f"{VARIABLE}: {here} is a cluster directory, and {path} would be nested inside it. Use -e {VARIABLE}=. "
            "for the current directory, or a path outside it."
        )
    if not above.is_dir():
        raise InitError(
            f"{VARIABLE}: {above} is not a directory; choose another name, or move it away."
        )
    try:
        mistakes = safe_directory.mistakes(path, VARIABLE)
    except OSError as exc:
        raise InitError(f"{VARIABLE}: {exc.filename}: {exc.strerror}.") from exc
    if mistakes:
        raise InitError(*mistakes)
    for folder in (path, path / record.FILE.parent):
        if folder.is_dir() and not os.access(folder, os.R_OK | os.X_OK):
            raise InitError(
                f"{VARIABLE}: permission denied for {folder}; another user or a run with sudo may have created it. "
                "Run as its owner, or choose another directory."
            )
    return path


def wrong_cluster_errors(config: str | None, playbooks: Iterable[str], here: Path) -> list[str]:
    """Return an error if ANSIBLE_CONFIG (`config`) selects a different cluster than the user is working on.

    The intended cluster is the one whose directory holds the playbook, or else the working directory `here`. The
    mismatch arises because a cluster directory's activate script sets ANSIBLE_CONFIG, which stays set after `cd`.
    """
    if not config:
        return []
    theirs = Path(config).expanduser().absolute().parent
    ours = next((Path(each).absolute().parent for each in playbooks if Path(each).is_file()), here)
    if not all((each / record.FILE).is_file() for each in (ours, theirs)) or ours.samefile(theirs):
        return []
    return [
        f"This command would act on the cluster in {theirs} instead of the one in {ours}: ANSIBLE_CONFIG is "
        f"{config}, set by that directory's activate script. Run first: {switch_to(ours)}"
    ]


def switch_to(directory: Path) -> str:
    """Return the shell command that points Ansible at the cluster in this directory."""
    script = directory / "activate"
    return f". {shlex.quote(str(script))}" if os.path.isfile(script) else export_config(directory)


def export_config(directory: Path) -> str:
    """Return the shell command that points ANSIBLE_CONFIG at this directory's ansible.cfg."""
    return f"export ANSIBLE_CONFIG={shlex.quote(str(directory / 'ansible.cfg'))}"

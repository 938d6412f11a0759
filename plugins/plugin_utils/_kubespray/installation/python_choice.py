# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Decide as early as possible whether a Python must be downloaded, and get the user's consent."""

from __future__ import annotations

import contextlib
import os
import sys
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from ..._ansible import terminal
from ..._ansible.refused import RefusedError
from ..._progress.command import masked
from .. import collection
from ..collection import Kubespray
from . import origin, pythons

# The import can fail only in ansible-test's import check, because ansible-core itself depends on packaging.
with contextlib.suppress(ImportError):
    from packaging.specifiers import SpecifierSet

OPTION = "controller_download_python"
# Maps a minor release of Kubespray to the minor version of its ansible-core. It serves only the check before the
# clone; the installation reads the requirement from the clone.
RELEASE_CORES = {"2.29": 17, "2.30": 17, "2.31": 18, "2.32": 19}


def expected(version: str) -> Kubespray | None:
    """Return the requirements of a kubespray_version without fetching it, or None if they are unknown."""
    version = version or collection.DEFAULT_VERSION
    if version == origin.INSTALLED or origin.is_folder(version):
        folder = collection.find() if version == origin.INSTALLED else os.path.expanduser(version)
        try:
            return collection.read(Path(folder)) if folder else None
        except (collection.KubesprayError, OSError):
            # The installation plan reports this error.
            return None
    number = collection.number_of(version)
    if not (core := RELEASE_CORES.get(".".join(number.split(".")[:2]))):
        return None
    return Kubespray(Path(), number, SpecifierSet(f">=2.{core}.0,<2.{core + 1}.0"))


def choose(
    kubespray: Kubespray, asked_for: str, directory: Path, *, agreed: bool, display: Any
) -> pythons.Python | None:
    """Return a suitable Python, or None if one must be downloaded and the user agrees. Raises RefusedError.

    `asked_for` is controller_python, which rules out a download. Unless `agreed`, this prompts on `display`.
    """
    try:
        return pythons.wanted(kubespray, asked_for, os.environ.get("PATH", ""), directory)
    except pythons.MissingError as exc:
        question = f"{exc.why} Download a suitable Python with uv into {directory / pythons.HOME}?"
        if not asked_for and (agreed or _agrees(display, question)):
            return None
        options = [*(["-e", "controller_python="] if asked_for else []), "-e", f"{OPTION}=true"]
        again = on_control_node(
            masked([*sys.argv, *options])[0], purpose="To download it into the cluster directory"
        )
        text = f"{exc.why} Let the playbook download a suitable Python, or install one and run the playbook again."
        raise RefusedError(Fix(text, [again, *exc.commands]), pythons.UNSUITABLE) from exc
    except pythons.PythonError as exc:
        raise RefusedError(str(exc), pythons.UNSUITABLE) from exc


def _agrees(display: Any, question: str) -> bool:
    try:
        return bool(terminal.agreed(display, question, default=True))
    except terminal.StoppedError as exc:
        raise RefusedError("", "Interrupted at a prompt. Nothing was changed.") from exc

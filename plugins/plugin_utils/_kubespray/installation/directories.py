# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Validate the cluster directory that Kubespray is to be installed into."""

from __future__ import annotations

import os
import re
from pathlib import Path

import yaml

from ..._files import safe_directory
from ..._text.outside import show


def mistakes(directory: str) -> list[str]:
    """Return the reasons why this user-supplied path cannot be the cluster directory."""
    if not directory:
        return ["No cluster directory was specified. Add: -e k8n_dir=NAME"]
    path = Path(os.path.abspath(os.path.expanduser(directory)))
    if safe_directory.is_root_directory(str(path)):
        return [safe_directory.root_mistake("k8n_dir", directory)]
    if re.search(r"[:\x00-\x1f\ud800-\udfff]", str(path)):
        # Reject a colon, because the path becomes part of ANSIBLE_COLLECTIONS_PATH, where a colon separates entries.
        return [
            f"k8n_dir is {show(str(path))}; the path must not contain colons or non-printable characters."
        ]
    nearest = next(parent for parent in (path, *path.parents) if parent.exists())
    if not nearest.is_dir():
        return [f"k8n_dir is {path}, but {nearest} is not a directory."]
    if not os.access(nearest, os.W_OK | os.X_OK):
        return [f"k8n_dir is {path}, and you cannot write to {nearest}."]
    return safe_directory.mistakes(path, "k8n_dir")


def inside_mistakes(directory: Path, own: Path) -> list[str]:
    """Return an error if `directory` is inside this collection's checkout (`own`).

    The installation copies the collection, and would copy the directory into itself.
    """
    if not directory.is_relative_to(own):
        return []
    try:
        ignored = yaml.safe_load((own / "galaxy.yml").read_text(encoding="utf-8"))["build_ignore"]
    except (OSError, yaml.YAMLError, KeyError, TypeError):
        ignored = []
    if directory != own and directory.relative_to(own).parts[0] in ignored:
        return []
    return [
        f"k8n_dir is {directory}, inside the collection {own} that would be copied into it. "
        f"Choose a directory outside that path."
    ]

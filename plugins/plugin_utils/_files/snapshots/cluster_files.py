# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The inventory, settings and state files inside a snapshot. Functions raise StoreError and OSError."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path

from ..._text.outside import show
from ..._text.words import some
from .. import private_file
from ..state.git import SHARED
from .options import StoreError, plain_str

PREFIX = "cluster-directory/"
_PATTERNS = (
    *(f".k8n/{name}" for name in (*SHARED, "key.json", ".gitignore")),
    *(f"{name}/**/*" for name in ("group_vars", "host_vars", "credentials")),
    "ansible.cfg", "known_hosts", ".gitignore", "*.yml", "*.yaml", "*.ini",
)  # fmt: skip
_NODES_FILE = re.compile(r"""^nodes_file: *["']?([^"'#\n]*[^"'#\s])""", re.MULTILINE)
# The archive's reader holds at most 64 MiB, certificates included.
_MAX_BYTES = 32 * 2**20


def collect(
    directory: Path, inventories: Iterable[str], warn: Callable[[str], None]
) -> dict[str, bytes]:
    """The files by their names in the archive. One that is too large or unreadable must not prevent a backup."""
    paths = [Path(plain_str(each)) for each in inventories]
    paths += (path for pattern in _PATTERNS for path in sorted(directory.glob(pattern)))
    files: dict[str, bytes] = {}
    left, skipped = _MAX_BYTES, []
    while paths:
        path = paths.pop(0)
        name = f"{PREFIX}{os.path.relpath(path, directory)}"
        if name in files or not os.path.isfile(path):
            continue
        if "/../" in name or path.stat().st_size > left or not os.access(path, os.R_OK):
            skipped.append(str(path))
            continue
        files[name] = path.read_bytes()
        left -= len(files[name])
        paths += (
            path.parent / each for each in _NODES_FILE.findall(files[name].decode(errors="replace"))
        )
    if skipped:
        warn(
            f"The snapshot lacks {some(skipped)}: it holds up to {_MAX_BYTES >> 20} MiB of readable files from "
            f"{directory}. Back up the others separately."
        )
    return files


def others(files: Mapping[str, bytes]) -> dict[str, bytes]:
    return {name: data for name, data in files.items() if not name.startswith(PREFIX)}


def unpack(files: Mapping[str, bytes], directory: Path, check_mode: bool = False) -> None:
    """Create the cluster directory. Nothing is written if an existing file differs."""
    own = {
        Path(name[len(PREFIX) :]): data for name, data in files.items() if name.startswith(PREFIX)
    }
    if not own:
        raise StoreError(
            "This snapshot has no cluster directory: releases before 0.3.0 did not include it. Use your copy of the "
            "directory, or create it with k8n.cluster.init and the same nodes and settings."
        )
    for path, data in own.items():
        if path.is_absolute() or ".." in path.parts:
            raise StoreError(
                f"The snapshot has the invalid path {show(str(path))}. Use another snapshot."
            )
        if (directory / path).exists() and (directory / path).read_bytes() != data:
            raise StoreError(
                f"{directory / path} exists and differs from the snapshot. Set k8n_dir to a new directory."
            )
    for path, data in () if check_mode else own.items():
        directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        (directory / path).parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        private_file.write(directory / path, data)

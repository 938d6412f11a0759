# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Tell whether the snapshot directory is on network storage, and whether that is mounted."""

from __future__ import annotations

import os
import shlex
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._host.files import text

from .options import DIRECTORY, StoreError

_REMOTE = ("nfs", "cifs", "smb", "ceph", "fuse.", "9p", "virtiofs")
_MOUNTED, _CONFIGURED = "/proc/self/mounts", "/etc/fstab"


def is_remote(directory: Path) -> bool:
    types, path = _mount_points(_MOUNTED), directory.resolve()
    found = next((types[each] for each in (path, *path.parents) if each in types), "")
    return found.startswith(_REMOTE)


def require_mounted(directory: Path, cluster_directory: Path) -> None:
    """Raise StoreError if snapshots would go to the local disk below the mount point of a missing share."""
    path = directory.resolve()
    if cluster_directory.resolve() in (path, *path.parents):
        return
    # This also triggers an automount.
    existing = next(filter(Path.is_dir, (path, *path.parents)))
    mounted = _mount_points(_MOUNTED)
    absent = _mount_points(_CONFIGURED).keys() - mounted.keys() if mounted else set()
    if point := next((each for each in (path, *path.parents) if each in absent), None):
        raise StoreError(
            f"{DIRECTORY} is {directory}, but {point} of {_CONFIGURED} is not mounted. Mount it: "
            f"sudo mount {shlex.quote(str(point))}"
        )
    if existing != path and not os.path.ismount(existing) and not any(existing.iterdir()):
        raise StoreError(
            f"{DIRECTORY} is {directory}, which does not exist, and {existing} is empty like the mount point of a "
            f"missing share. Mount the share. To use the local disk instead: mkdir -p -m 700 {shlex.quote(str(path))}"
        )


def _mount_points(table: str) -> dict[Path, str]:
    """Return the file system type of each mount point in a file with the format of fstab."""
    lines = (line.partition("#")[0].split() for line in (text(table) or "").splitlines())
    return {Path(each[1].replace("\\040", " ")): each[2] for each in lines if len(each) > 2}

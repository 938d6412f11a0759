# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Try the overlay mount that a container runtime makes in its directory."""

from __future__ import annotations

import os
import tempfile
from pathlib import Path
from typing import Any, Mapping

from .._commands import run
from . import mounts
from .etcd_disk import existing
from .files import text

# These always support an overlay.
_SUITABLE = ("ext4", "btrfs")
_MOST_MOUNTS = 2**22
_MOUNT = 'cd "$1" && mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work overlay merged'


def collect(wants: Mapping[str, Any]) -> dict[str, Any]:
    """Return the file system's "type", and the "error" of the mount: "" if it works, None if it was not tried."""
    directory = wants.get("overlay_directory")
    if not directory:
        return {"type": None, "error": None}
    folder = existing(Path(directory).resolve())
    mount = mounts.of_path(
        mounts.parse(text("/proc/self/mountinfo", _MOST_MOUNTS) or ""), str(folder)
    )
    kind = mount.kind if mount else None
    # A runtime that has unpacked an image there has tried it already.
    if kind in _SUITABLE or any(Path(directory).glob("*overlay*/snapshots/*")):
        return {"type": kind, "error": ""}
    try:
        with tempfile.TemporaryDirectory(prefix=".k8n-overlay-", dir=folder) as scratch:
            return {"type": kind, "error": _try(Path(scratch))}
    except OSError:
        return {"type": kind, "error": None}


def _try(scratch: Path) -> str | None:
    if not _lists_file_types(scratch):
        return "its directories do not record file types, as on XFS with ftype=0"
    for name in ("lower", "upper", "work", "merged"):
        (scratch / name).mkdir()

    def in_own_namespace(script: str) -> dict[str, Any]:
        # The mount ends with the namespace, whatever happens to this process.
        argv = ["unshare", "--mount", "sh", "-c", script, "sh", str(scratch)]
        return run({"kind": "command", "argv": argv}, 10.0)

    if not in_own_namespace(_MOUNT)["rc"]:
        return ""
    # Blame the file system only if the same mount works on another one.
    on_tmpfs = f'mount -t tmpfs none "$1" && cd "$1" && mkdir lower upper work merged && {_MOUNT}'
    return (
        None
        if in_own_namespace(on_tmpfs)["rc"]
        else "the kernel refuses it as the upper layer of an overlay"
    )


def _lists_file_types(scratch: Path) -> bool:
    """A directory entry without a type needs a stat call, which fails once the file is gone."""
    (scratch / "file").touch()
    (entry,) = [*os.scandir(scratch)]
    os.unlink(entry)
    return entry.is_file(follow_symlinks=False)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Collect the free space and mount options of the directories that a cluster will use."""

from __future__ import annotations

import contextlib
import os
from pathlib import Path
from typing import Any, Mapping

from . import mounts
from .files import text

_MEGABYTE = 2**20
# The temporary space to require, which is more than the unpacked size of any built-in Ansible module.
_MODULE_BYTES = _MEGABYTE
# Marker paths of immutable systems: Flatcar, and those based on ostree.
_IMMUTABLE = ("usr/share/flatcar", "run/ostree-booted")
_MOST_MOUNTS = 2**22


def remote_tmp(path: str) -> dict[str, Any]:
    """Check Ansible's remote_tmp. Call this as the SSH user, because root can write anywhere.

    "above" is the nearest existing directory, and "writable" is whether the user can create files in it.
    """
    path = os.path.expanduser(path)
    above = _existing(path)
    return {"path": path, "above": above, "writable": os.access(above, os.W_OK | os.X_OK)}


def check_temp_space() -> None:
    """Raise OSError if none of the directories that tempfile tries has space for an Ansible module."""
    named = (os.environ.get(name) for name in ("TMPDIR", "TEMP", "TMP"))
    for folder in [*filter(None, named), "/tmp", "/var/tmp", "/usr/tmp", os.getcwd()]:
        with contextlib.suppress(OSError):
            # An unnamed file, so that nothing is left behind in any case.
            file = os.open(folder, os.O_TMPFILE | os.O_WRONLY, 0o600)
            try:
                os.posix_fallocate(file, 0, _MODULE_BYTES)
                return
            finally:
                os.close(file)
    # Fallback for file systems without O_TMPFILE. Importing tempfile takes longer than all of the above.
    import tempfile  # pylint: disable=import-outside-toplevel

    with tempfile.TemporaryFile() as scratch:
        os.posix_fallocate(scratch.fileno(), 0, _MODULE_BYTES)


def collect(wants: Mapping[str, Any], root: Path = Path("/")) -> dict[str, Any]:
    """Return the mount and free space for each directory in `wants`, which need not exist yet.

    "places" maps each directory's name to its path and mount point ("?" without a mount table). "mounts" maps each
    mount point to type, read_only, noexec, free_mb and size_mb (in MiB), and inodes and inodes_free (None if the file
    system has no fixed number). "immutable" is true if /usr is read-only by design. "remote_tmp" is the result of
    remote_tmp(), or None if not requested; it is also in "places".

    `root` is the root for /proc and the marker files.
    """
    directories = dict(wants.get("directories") or {})
    own = wants.get("remote_tmp")
    if own:
        directories["remote_tmp"] = own["path"]
    mounted = mounts.parse(text(root / "proc/self/mountinfo", _MOST_MOUNTS) or "")
    places, found = {}, {}
    for name, path in directories.items():
        real = os.path.realpath(path)
        mount = mounts.of_path(mounted, real)
        point = mount.point if mount else "?"
        places[name] = {"path": path, "mount": point}
        if point not in found:
            found[point] = {**_options(mount), **_disk_usage(real)}
    return {
        "immutable": any((root / mark).exists() for mark in _IMMUTABLE),
        "places": places,
        "mounts": found,
        "remote_tmp": {**own, "login": wants.get("login")} if own else None,
    }


def _options(mount: mounts.Mount | None) -> dict[str, Any]:
    if mount is None:
        return dict.fromkeys(("type", "read_only", "noexec"))
    return {
        "type": mount.kind,
        "read_only": "ro" in mount.options,
        "noexec": "noexec" in mount.options,
    }


def _existing(path: str) -> str:
    """Return the path, or its nearest existing ancestor."""
    while not os.path.exists(path) and path != os.path.dirname(path):
        path = os.path.dirname(path)
    return path


def _disk_usage(path: str) -> dict[str, Any]:
    """Return the space and inode counts for a directory, or for its nearest existing ancestor."""
    try:
        found = os.statvfs(_existing(path))
    except OSError:
        return dict.fromkeys(("free_mb", "size_mb", "inodes", "inodes_free"))
    return {
        "free_mb": found.f_bavail * found.f_frsize // _MEGABYTE,
        "size_mb": found.f_blocks * found.f_frsize // _MEGABYTE,
        "inodes": found.f_files or None,
        "inodes_free": found.f_favail if found.f_files else None,
    }

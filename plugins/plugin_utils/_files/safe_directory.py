# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that a directory on the control node is safe for code and secrets.

Any user who can write to a directory can replace the files and subdirectories in it.
"""

from __future__ import annotations

import contextlib
import grp
import os
import pwd
import re
import shlex
import stat
from collections.abc import Collection, Iterator
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

_ROOT = 0
# The UID shown for an owner that is not mapped into the current container or user namespace.
_UNMAPPED = 65534
_MOUNTS = Path("/proc/self/mounts")


def is_root_directory(given: str) -> bool:
    """Return whether the path resolves to the root directory, following ~, .. and symlinks."""
    try:
        return bool(given) and os.path.realpath(os.path.expanduser(given)) == os.sep
    except ValueError:  # the path contains a NUL or is otherwise invalid
        return False


def root_mistake(variable: str, given: str) -> str:
    """Return the error message for a variable that points to the root directory."""
    return (
        f"{variable} is {given!r}, which is the root directory; a shell variable in the path was probably empty. "
        "Specify a subdirectory, such as /srv/prod."
    )


def mistakes(path: Path, variable: str) -> list[str]:
    """Return the reasons why `path` is unsafe for code and secrets. The path need not exist yet.

    Raises OSError, for example if a directory is not accessible.
    """
    if is_root_directory(str(path)):
        return [root_mistake(variable, str(path))]
    whole = Path(os.path.realpath(path))
    there = [part for part in (*reversed(whole.parents), whole) if part.is_dir()]
    found: list[str] = []
    for place, directory in enumerate(there):
        below = there[place + 1].stat().st_uid if place + 1 < len(there) else None
        # In a parent such as /tmp, the sticky bit keeps other users from replacing a trusted user's subdirectory. It
        # does not help on `path` itself, where they could still create files that do not exist yet.
        sticky_helps = directory != whole and (below is None or below in _trusted())
        unsafe = [*_mistakes(directory, variable, sticky_helps)]
        if unsafe and is_on_windows_drive(directory):
            return [_windows_mistake(whole, variable)]
        found += unsafe
    return found


def is_on_windows_drive(path: Path) -> bool:
    """Return whether `path` is on a drive that WSL mounts, such as /mnt/c. By default, chmod has no effect there."""
    try:
        lines = _MOUNTS.read_text(encoding="utf-8", errors="replace").splitlines()
    except OSError:
        return False
    # WSL 1 has drvfs as the type. WSL 2 has it in the options of 9p, or in the source of virtiofs.
    drives = {
        point.replace("\\040", " "): kind == "drvfs"
        or (kind in ("9p", "virtiofs") and "drvfs" in f"{source} {options}")
        for source, point, kind, options in (
            fields[:4] for fields in map(str.split, lines) if len(fields) >= 4
        )
    }
    whole = Path(os.path.realpath(path))
    return next(
        (drives[str(each)] for each in (whole, *whole.parents) if str(each) in drives), False
    )


def _windows_mistake(path: Path, variable: str) -> str:
    target = "~/" + re.sub(r"[^\w.-]", "-", path.name)
    text = (
        f"{variable}: {path} is on a Windows drive, where WSL lets other users replace its files, and ignores "
        f"changes of permissions. Use a directory in the Linux file system: {variable}={target}"
    )
    if not path.is_dir():
        return text
    # Drop the modes: every file there is executable, and Ansible would run an inventory or a password file.
    copy = f"mkdir -m 700 {target} && cp -RT --no-preserve=mode {shlex.quote(str(path))} {target}"
    return Fix(text, [on_control_node(copy, purpose="To copy the files there")])


def _trusted() -> set[int]:
    """Return the UIDs that may own the directories in a path: root, the current user and the user who ran sudo."""
    sudo = os.environ.get("SUDO_UID", "") if os.geteuid() == _ROOT else ""
    return {_ROOT, os.geteuid(), *([int(sudo)] if sudo.isdecimal() and len(sudo) < 11 else [])}


def _mistakes(directory: Path, variable: str, sticky_helps: bool) -> Iterator[str]:
    found = directory.stat()
    shown, mode = shlex.quote(str(directory)), stat.S_IMODE(found.st_mode)
    theirs = f"its mode is {mode:04o}, so the files in it can be replaced"
    if found.st_uid not in _trusted() and found.st_uid != _UNMAPPED:
        name = _user(found.st_uid)
        yield (
            f"{variable}: {directory} belongs to {name}, who may write to it and replace its files. Run "
            f"as {name}, choose another directory, or change its owner."
            + _run(f"chown {shlex.quote(_user(os.geteuid()))} {shown}", "root")
        )
    if mode & stat.S_ISVTX and sticky_helps:
        return
    if mode & stat.S_IWOTH:
        yield f"{variable}: all users may write to {directory}: {theirs}." + _run(
            f"chmod o-w {shown}"
        )
    elif mode & stat.S_IWGRP and (others := _others(found.st_gid)):
        yield (
            f"{variable}: {', '.join(sorted(others)[:3])} in the group {_group(found.st_gid)} may write to "
            f"{directory}: {theirs}." + _run(f"chmod g-w {shown}")
        )


def _others(gid: int) -> Collection[str]:
    """Return the names of a group's members, excluding trusted users."""
    trusted = _trusted()
    users = pwd.getpwall()
    names = {user.pw_name for user in users if user.pw_gid == gid}
    with contextlib.suppress(KeyError):
        names.update(grp.getgrgid(gid).gr_mem)
    ours = {user.pw_name for user in users if user.pw_uid in trusted}
    return names - ours


def _run(line: str, user: str = "") -> str:
    return Fix("", [on_control_node(line, user=user)])


def _user(uid: int) -> str:
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)


def _group(gid: int) -> str:
    try:
        return grp.getgrgid(gid).gr_name
    except KeyError:
        return str(gid)

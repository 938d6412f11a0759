# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Determine which ansible.cfg is in effect, and which others exist but are ignored."""

from __future__ import annotations

import os
import shlex
import stat
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    Problem,
    on_control_node,
    warn,
)

from ..._files.safe_directory import is_on_windows_drive

NAME = "ansible.cfg"
SYSTEM = Path("/etc/ansible") / NAME
# The reasons why Ansible does not read a candidate file.
_MISSING, _UNREADABLE, _LATER = "missing", "unreadable", "later"
_WORLD_WRITABLE = "world_writable"


@dataclass(frozen=True)
class Place:
    """A location where Ansible looks for ansible.cfg. `state` is "in_effect" or the reason why it is not read."""

    path: str
    source: str
    state: str


def places(
    in_effect: str | None, environ: Mapping[str, str], cwd: Path, system: Path = SYSTEM
) -> list[Place]:
    """Return all candidate locations in Ansible's search order. `in_effect` is the file that Ansible loaded."""
    looked: list[tuple[str, Path]] = []
    named = environ.get("ANSIBLE_CONFIG")
    if named is not None:
        path = Path(os.path.abspath(os.path.expanduser(os.path.expandvars(named))))
        looked.append(("ANSIBLE_CONFIG", path / NAME if os.path.isdir(path) else path))
    looked.append(("current directory", cwd / NAME))
    looked.append(("home directory", Path(os.path.expanduser("~")) / f".{NAME}"))
    looked.append(("system directory", system))
    found, taken = [], False
    for source, path in looked:
        effective = in_effect is not None and _same(path, Path(in_effect))
        if effective and taken:
            continue  # another path to the same file
        taken = taken or effective
        state = "in_effect" if effective else _state(path, source) or _LATER
        found.append(Place(str(path), source, state))
    return found


def _state(path: Path, source: str) -> str:
    """Return why Ansible cannot use this file, regardless of precedence, or "" if it can."""
    # Use os.path.exists(), because Path.exists() raises if permission is denied.
    if not os.path.exists(path):
        return _MISSING
    if source == "current directory" and path.parent.stat().st_mode & stat.S_IWOTH:
        return _WORLD_WRITABLE
    return "" if os.access(path, os.R_OK) else _UNREADABLE


def _same(one: Path, other: Path) -> bool:
    return one == other or (os.path.exists(one) and os.path.exists(other) and one.samefile(other))


def values(found: Iterable[Place]) -> dict[str, Any]:
    """Return the result values: the file in effect, why it was chosen, and all candidate locations."""
    found = list(found)
    chosen = next((place for place in found if place.state == "in_effect"), None)
    if chosen is None:
        why = "No ansible.cfg was found, so Ansible's defaults are in effect."
    elif chosen.source == "ANSIBLE_CONFIG":
        why = "The environment variable ANSIBLE_CONFIG points to this file."
    else:
        before = [
            f"{place.source}: {place.state.replace('_', ' ')}"
            for place in found[: found.index(chosen)]
        ]
        why = f"The file is in the {chosen.source}" + (
            f" ({'; '.join(before)})." if before else "."
        )
    return {
        "file": chosen.path if chosen else None,
        "why": why,
        "places": [asdict(place) for place in found],
    }


def check(found: Iterable[Place], neighbours: Mapping[str, Path]) -> list[Problem]:
    """Return warnings about configuration files that Ansible ignores.

    `neighbours` maps a description, such as "the inventory", to a directory in which a user may expect an ansible.cfg
    to be read.
    """
    found = list(found)
    chosen = next((place.path for place in found if place.state == "in_effect"), None)
    instead = f"Ansible is using {chosen}" if chosen else "Ansible is using no configuration file"
    problems = []
    for place in found:
        if place.source == "ANSIBLE_CONFIG" and place.state in (_MISSING, _UNREADABLE):
            is_not = "does not exist" if place.state == _MISSING else "cannot be read by this user"
            problems.append(
                warn(
                    "config_named_missing",
                    f"The environment variable ANSIBLE_CONFIG points to {place.path}, which {is_not}; {instead}.",
                    "Correct the variable, or unset it.",
                    [on_control_node("unset ANSIBLE_CONFIG", purpose="To unset it")],
                )
            )
        elif place.state == _WORLD_WRITABLE:
            problems.append(_world_writable(Path(place.path), instead))
    if (unread := _unread(found, neighbours)) is not None:
        problems.append(_not_read(*unread, instead))
    return problems


def _unread(found: Iterable[Place], neighbours: Mapping[str, Path]) -> tuple[Path, str] | None:
    """Find an ansible.cfg that Ansible ignores although the user probably expects it to be read.

    The directories in `neighbours` are searched first, then the current one, and only the first file found is
    considered. Return its path and a phrase such as "beside the inventory", or None if that file is in effect or is
    reported by another check.
    """
    here = [Path(place.path) for place in found if place.source == "current directory"]
    # Do not report an ignored file in the home or system directory: those are general defaults, which users override on
    # purpose.
    fallbacks = [
        Path(place.path)
        for place in found
        if place.state != "in_effect" and place.source in ("home directory", "system directory")
    ]
    said = [Path(place.path) for place in found if place.state == _WORLD_WRITABLE]
    effective = [Path(place.path) for place in found if place.state == "in_effect"]
    places = [(folder / NAME, f"beside {what}") for what, folder in neighbours.items()]
    for path, where in [*places, *((path, "") for path in here)]:
        if not os.path.isfile(path) or any(_same(path, other) for other in fallbacks):
            continue
        if any(_same(path, other) for other in (*effective, *said)):
            return None
        is_here = any(_same(path, other) for other in here)
        return path, "in the current directory" if is_here else where
    return None


def _world_writable(path: Path, instead: str) -> Problem:
    status = path.parent.stat()
    # Do not suggest chmod for a directory that is shared on purpose (such as /tmp) or owned by another user.
    shared = status.st_mode & stat.S_ISVTX or os.geteuid() not in (0, status.st_uid)
    if is_on_windows_drive(path.parent):
        fix: str = Fix(
            "WSL ignores changes of permissions on a Windows drive. Move the directory to the Linux file system, or "
            "point ANSIBLE_CONFIG at the file.",
            [on_control_node(f"export ANSIBLE_CONFIG={shlex.quote(str(path))}")],
        )
    elif shared:
        fix = "Move the file to a directory that you own, and run Ansible from there."
    else:
        fix = Fix(
            "Remove write permission for other users.",
            [on_control_node(["chmod", "o-w", str(path.parent)])],
        )
    return warn(
        "config_world_writable",
        f"{path} is not read, because {path.parent} is world-writable; {instead}.",
        fix,
    )


def _not_read(path: Path, where: str, instead: str) -> Problem:
    export = [on_control_node(f"export ANSIBLE_CONFIG={shlex.quote(str(path))}")]
    if not os.access(path, os.R_OK):
        fix = "Make the file readable for this user, or remove it."
    elif path.parent.stat().st_mode & stat.S_IWOTH:
        # Do not suggest running from the file's directory: Ansible ignores an ansible.cfg in a world-writable current
        # directory.
        fix = Fix("To use this file, point ANSIBLE_CONFIG at it.", export)
    else:
        fix = Fix(
            f"To use this file, run from {path.parent} with ANSIBLE_CONFIG unset, or point ANSIBLE_CONFIG at it.",
            export,
        )
    return warn("config_not_read", f"{path} {where} is not read; {instead}.", fix)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Plan the installation of the requested Kubespray into a cluster directory, without changing anything."""

from __future__ import annotations

import hashlib
import json
import os
import shutil
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from ..._text.words import MistakesError
from .. import collection
from . import directories, folders, origin, proxy, pythons, release, tree
from .origin import Origin

# The root of the running copy of this collection.
OWN = Path(__file__).resolve().parents[4]
# This collection's directories that are used at run time. Only these are hashed, because the other files differ between
# a checkout and an installed copy.
_OWN_PARTS = ("meta", "playbooks", "plugins", "roles")


class PlanError(MistakesError):
    """Kubespray cannot be installed with the given options."""


@dataclass(frozen=True)
class Wanted:
    """The user's installation options. An empty string selects the default."""

    directory: str
    version: str = ""
    source: str = ""
    python: str = ""
    lock_file: str = ""
    wheelhouse: str = ""
    proxy: str = ""
    ara: bool = False
    # The ansible-core to install, if the Kubespray release supports it.
    ansible_core: str = ""


@dataclass(frozen=True)
class Plan:
    """The installation plan. All paths are absolute."""

    directory: Path
    origin: Origin
    # True if the user pinned the commit, false if it was only resolved from the name.
    commit_given: bool
    # The URL to clone a tag or branch from.
    repository: str
    own_collection: Path
    digest: str
    release: Path
    # True if this Kubespray is already installed at `release`, and passes release.check().
    ready: bool
    # The installation that the `current` symlink points to.
    current: Path | None
    # The directories of all complete Kubespray installations.
    complete: list[Path]
    # The interpreter that the user requested, or "".
    python: str
    lock_file: str
    wheelhouse: str
    requirements: list[str]
    ansible_core: str
    # The directories of incomplete installations, left by interrupted runs.
    half_made: list[Path]
    # The installations to remove once `current` points to the new one. The new one, the previous one and the one that
    # runs this Ansible are kept.
    obsolete: list[Path]

    @property
    def changes(self) -> bool:
        """Whether the plan changes anything other than the `activate` script."""
        return bool(not self.ready or self.current != self.release or self.half_made)

    def text(self) -> str:
        """Describe the planned actions, one per line."""
        label = f"Kubespray {self.origin.version} ({self.origin.kind}, {self.origin.identity[:12]})"
        lines = [f"{label} is installed in {self.release}"]
        if not self.ready:
            lines = [
                f"{label} from {self.origin.place} will be installed in {self.release}",
                *self._not_pinned(),
            ]
        if self.current not in (None, self.release):
            lines.append(f"It replaces {self.current}, which is kept for rollback")
        lines += [f"Older installation to remove: {path}" for path in self.obsolete]
        lines += [f"Incomplete installation to remove: {path}" for path in self.half_made]
        return "\n".join(lines)

    def _not_pinned(self) -> list[str]:
        """Return warnings about downloads that are not pinned by hash, with what to do about them."""
        lines = []
        if self.origin.kind in ("tag", "branch") and not self.commit_given:
            lines.append(
                f"{self.origin.version} is at commit {self.origin.identity}, which is pinned from now on. Compare it "
                "with a trusted source"
            )
        if not self.lock_file and not self.wheelhouse:
            lines.append(
                "Python packages are pinned by version only; set controller_lock_file to verify their hashes"
            )
        return lines

    def diff(self) -> dict[str, str]:
        """Return the list of Kubespray installations before and after the plan, in Ansible's diff format."""
        gone = {*self.half_made, *self.obsolete}
        before = {*self.complete, *self.half_made}
        return {
            "before_header": str(self.directory / release.HOME),
            "after_header": str(self.directory / release.HOME),
            "before": _listing(before, self.current),
            "after": _listing({*before, self.release} - gone, self.release),
        }

    def facts(self) -> dict[str, Any]:
        """Return the plan as a task result."""
        return {
            "directory": str(self.directory),
            "origin": asdict(self.origin),
            "repository": self.repository,
            "own_collection": str(self.own_collection),
            "digest": self.digest,
            "release": str(self.release),
            "ready": self.ready,
            "python": self.python,
            "lock_file": self.lock_file,
            "wheelhouse": self.wheelhouse,
            "requirements": self.requirements,
            "ansible_core": self.ansible_core,
            "half_made": [str(path) for path in self.half_made],
            "obsolete": [str(path) for path in self.obsolete],
        }


def make(wanted: Wanted, running: Path) -> Plan:
    """Compute the plan. Raises PlanError with all errors.

    `running` is the prefix of the current Python. The Kubespray installation that contains it is never removed.
    """
    try:
        return _make(wanted, running)
    except OSError as exc:
        # For example, a name that is too long, or a directory that this user cannot read.
        raise PlanError(f"{exc.filename}: {exc.strerror}.") from exc


def _make(wanted: Wanted, running: Path) -> Plan:
    mistakes = [*directories.mistakes(wanted.directory), *proxy.mistakes(wanted.proxy)]
    # If the directory or the proxy is invalid, keep collecting other errors, but do not read the directory (another
    # user may own it) or use the network.
    unfit = bool(mistakes)
    directory = Path(os.path.abspath(os.path.expanduser(wanted.directory)))
    lock_file, wheelhouse = (
        os.path.abspath(os.path.expanduser(path)) if path else ""
        for path in (wanted.lock_file, wanted.wheelhouse)
    )
    if lock_file and not os.path.isfile(lock_file):
        mistakes.append(f"controller_lock_file: {lock_file} is not a file.")
    if wheelhouse and not os.path.isdir(wheelhouse):
        mistakes.append(f"controller_wheelhouse: {wheelhouse} is not a directory.")
    python, python_mistakes = requested_python(wanted.python)
    mistakes += python_mistakes
    mistakes += directories.inside_mistakes(directory, OWN)
    home = directory / release.HOME
    complete, half_made = ([], []) if unfit else _releases(home)
    found = None
    try:
        found = _origin(wanted, complete, unfit)
    except PlanError as exc:
        mistakes += exc.mistakes
    except origin.OriginError as exc:
        mistakes.append(str(exc))
    if (
        found
        and found.kind == "path"
        and directory.resolve().is_relative_to(Path(found.place).resolve())
    ):
        mistakes.append(
            f"k8n_dir is {directory}, inside the checkout {found.place} that would be copied "
            f"into it. Choose a directory outside that path."
        )
    if mistakes or found is None:
        raise PlanError(*mistakes)

    digest = _digest(found, wanted, lock_file)
    same = [path for path in complete if (release.record(path) or {}).get("digest") == digest]
    # A lock file or a wheelhouse has its own version of ansible-core.
    core = "" if lock_file or wheelhouse else wanted.ansible_core
    sound = next((path for path in same if _is_sound(path, wanted.ara, core)), None)
    link = home / release.CURRENT
    linked = home / os.readlink(link) if link.is_symlink() else None
    current = linked if linked in complete else None
    chosen = sound or _new_name(home, found.version, digest, set(complete))
    in_use = (path for path in complete if running.resolve().is_relative_to(path.resolve()))
    keep = {chosen, current, *in_use}
    return Plan(
        directory=directory,
        origin=found,
        commit_given=bool(collection.pinned(wanted.version or collection.DEFAULT_VERSION)[1]),
        repository=origin.repository(found.place),
        own_collection=OWN,
        digest=digest,
        release=chosen,
        ready=sound is not None,
        current=current,
        complete=complete,
        python=python,
        lock_file=lock_file,
        wheelhouse=wheelhouse,
        requirements=release.extra_requirements(wanted.ara),
        ansible_core=core,
        half_made=half_made,
        obsolete=[path for path in complete if path not in keep] if chosen != current else [],
    )


def requested_python(name: str) -> tuple[str, list[str]]:
    """Return the path of controller_python, or "" if it is not set, and an error if it does not work."""
    path = shutil.which(os.path.expanduser(name)) if name else None
    if name and not (path and pythons.probe(path)):
        return "", [f"controller_python: {name} is not a working Python 3."]
    return path or "", []


def _origin(wanted: Wanted, complete: list[Path], unfit: bool) -> Origin:
    """Resolve the Kubespray source. If `unfit` is true (invalid directory or proxy), do not use the network."""
    version = wanted.version or collection.DEFAULT_VERSION
    source = wanted.source or collection.SOURCE
    if version == origin.INSTALLED:
        return origin.installed()
    if origin.is_folder(version):
        return origin.of_folder(Path(os.path.abspath(os.path.expanduser(version))))
    name, commit = collection.pinned(version)
    mistakes = origin.name_mistakes(name) + origin.source_mistakes(source)
    if mistakes or unfit:
        raise PlanError(*mistakes)
    # Tags are assumed not to move, so reuse an installed tag or commit without network access, unless the user
    # requested a different source or commit.
    for known in (Origin(**(release.record(path) or {})["origin"]) for path in complete):
        is_same = known.identity == commit if commit else known.kind == "tag"
        if is_same and known.version == name and wanted.source in ("", known.place):
            return known
    return origin.resolve(version, source, wanted.proxy)


def _digest(found: Origin, wanted: Wanted, lock_file: str) -> str:
    """Hash all inputs that determine the content of a Kubespray installation.

    An automatically chosen Python is excluded, so that adding a Python to the machine does not cause a reinstall.
    """
    parts = {
        "kubespray": [found.kind, found.version, found.identity],
        "collection": tree.digest(*(OWN / part for part in _OWN_PARTS)),
        "lock": hashlib.sha256(Path(lock_file).read_bytes()).hexdigest() if lock_file else "",
        "python": wanted.python,
        "ara": wanted.ara,
    }
    return hashlib.sha256(json.dumps(parts, sort_keys=True).encode()).hexdigest()


def _releases(home: Path) -> tuple[list[Path], list[Path]]:
    """Return the complete Kubespray installations in `home`, and the incomplete ones left by interrupted runs."""
    if not home.is_dir():
        return [], []
    found = sorted(path for path in home.iterdir() if path.is_dir() and not path.is_symlink())
    complete = [path for path in found if release.record(path) is not None]
    rest = (path for path in found if path not in complete)
    # Skip a release that another run is still installing.
    return complete, [path for path in rest if not folders.is_being_installed(path)]


def _is_sound(path: Path, ara: bool, core: str) -> bool:
    try:
        release.check(path, ara, core)
    except release.ReleaseError:
        return False
    return True


def _new_name(home: Path, version: str, digest: str, taken: set[Path]) -> Path:
    """Return an unused directory for a new installation. A damaged one is not repaired: the new one goes beside it."""
    base = f"{version.replace('/', '-')}-{digest[:8]}"
    names = (home / (f"{base}.{number}" if number > 1 else base) for number in range(1, 1000))
    return next(
        path for path in names if path not in taken and not folders.is_being_installed(path)
    )


def _listing(releases: set[Path], current: Path | None) -> str:
    lines = [f"{path.name}\n" for path in sorted(releases)]
    return "".join(lines) + (f"{release.CURRENT} -> {current.name}\n" if current else "")

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Locate and verify a release: one self-contained Kubespray installation in a cluster directory."""

from __future__ import annotations

import contextlib
import importlib.metadata
import json
import os
import re
import shlex
import subprocess
from dataclasses import dataclass, fields
from pathlib import Path
from typing import Any

from ..._files.state.store import StateFile, deleting
from .. import collection as _kubespray
from .. import needs
from .origin import Origin

# The import can fail only in ansible-test's import check, because ansible-core itself depends on packaging.
with contextlib.suppress(ImportError):
    from packaging.requirements import Requirement
    from packaging.specifiers import SpecifierSet

# The directory that holds the Kubespray installations, relative to the cluster directory.
HOME = Path(".k8n") / "controller"
CURRENT = "current"
# The metadata file of an installation. It is written last, so an installation without it is incomplete.
RECORD = "release.json"
OWN_COLLECTION = "k8n.cluster"
# `ansible-galaxy collection install` needs this package for Kubespray, but Kubespray does not declare it.
DISTLIB = "distlib"
# The `server` extra provides ARA's database and web interface.
ARA = "ara[server]"
_START_SECONDS = 60


@dataclass(frozen=True)
class ValidRelease:
    """The versions installed in a release that meets all of Kubespray's requirements."""

    kubespray: str
    ansible_core: str
    python: str


class ReleaseError(Exception):
    """A release does not meet Kubespray's requirements. The message has one line per problem."""


def collection(release: Path, name: str) -> Path:
    """Return the path of a collection inside a release."""
    return release / "collections" / "ansible_collections" / Path(*name.split("."))


def _parse(data: dict[str, Any]) -> dict[str, Any]:
    origin = {field.name: str(data["origin"][field.name]) for field in fields(Origin)}
    return {**data, "path": str(data["path"]), "origin": origin}


# The definition of release.json, which the controller role writes at the end of an installation.
STATE = StateFile(
    Path(RECORD),
    1,
    _parse,
    deleting("Delete the file, then run k8n.cluster.controller to reinstall that release."),
    oldest=0,
)


def record(release: Path) -> dict[str, Any] | None:
    """Return the content of release.json, or None if the installation is incomplete, or was moved or copied.

    A moved one is unusable, because a venv works only at the path where it was created. Raises StateError.
    """
    data = STATE.read(release)
    try:
        return data if data and os.path.samefile(data["path"], release) else None
    except (OSError, ValueError):
        return None


def extra_requirements(ara: bool) -> list[str]:
    """Return the packages to install in addition to Kubespray's requirements.txt."""
    return [DISTLIB, ARA] if ara else [DISTLIB]


def core_requirements(kubespray: _kubespray.Kubespray, core: str) -> list[str]:
    """Return the requirement for this version of ansible-core, or none if it is empty or suits another Kubespray."""
    return [f"ansible-core=={core}"] if core and kubespray.ansible_core.contains(core) else []


def check(release: Path, ara: bool, pinned_core: str = "") -> ValidRelease:
    """Verify a release against its Kubespray's requirements, and return the versions. Raises ReleaseError."""
    python = _python_version(release)
    try:
        path = collection(release, _kubespray.COLLECTION)
        kubespray = _kubespray.read(path)
        wanted = [each for each in needs.requirements(path) if needs.applies(each, python)]
        dependencies = {
            name: (text, needs.collection_range(path, name, text))
            for name, text in needs.dependencies(path).items()
        }
    except _kubespray.KubesprayError as exc:
        raise ReleaseError(exc.why) from exc
    mistakes = []
    # Use the interpreter's actual version: after a Python upgrade, the old site-packages is no longer searched.
    minor = python.rpartition(".")[0]
    libraries = release / "venv" / "lib" / f"python{minor}" / "site-packages"
    packages = _packages(libraries)
    ours = [*extra_requirements(ara), *core_requirements(kubespray, pinned_core)]
    for requirement in [*wanted, *map(Requirement, ours)]:
        mistakes += _mistakes(packages.get(_normal(requirement.name)), requirement)
    core = packages.get("ansible-core")
    mistakes += _mistakes(core, Requirement(f"ansible-core{kubespray.ansible_core}"))
    if not (collection(release, OWN_COLLECTION) / "MANIFEST.json").is_file():
        mistakes.append(f"the collection {OWN_COLLECTION} is missing")
    for name, (text, versions) in dependencies.items():
        mistakes += _dependency_mistakes(release, libraries, name, text, versions)
    if mistakes:
        raise ReleaseError(
            f"Kubespray {kubespray.version} has missing dependencies in {release}:\n"
            + "\n".join(f"  - {mistake}" for mistake in mistakes)
        )
    return ValidRelease(kubespray.version, str(core), python)


def usage(sound: ValidRelease, activate: str) -> str:
    """Return the final message of the installation. Its last line is the command to copy."""
    return (
        f"Kubespray {sound.kubespray}, ansible-core {sound.ansible_core}, Python {sound.python}. "
        f"To use them in this shell:\n. {shlex.quote(activate)}"
    )


def _python_version(release: Path) -> str:
    """Get the version by running the venv's Python, which a system upgrade may have removed or replaced."""
    python = release / "venv" / "bin" / "python"
    code = "import sys; print('.'.join(map(str, sys.version_info[:3])))"
    try:
        done = subprocess.run(
            [str(python), "-I", "-c", code],
            capture_output=True,
            check=True,
            text=True,
            timeout=_START_SECONDS,
        )
    except (OSError, subprocess.SubprocessError) as exc:
        raise ReleaseError(f"{python} does not start: {exc}") from exc
    return done.stdout.strip()


def _packages(libraries: Path) -> dict[str, str]:
    """The Python packages in a folder, with their versions."""
    found = importlib.metadata.distributions(path=[str(libraries)])
    return {_normal(package.name): package.version for package in found}


def _mistakes(version: str | None, requirement: Requirement) -> list[str]:
    if version is not None and requirement.specifier.contains(version, prereleases=True):
        return []
    return [f"{requirement}: {'not installed' if version is None else f'{version} is installed'}"]


def _dependency_mistakes(
    release: Path, libraries: Path, name: str, text: str, versions: SpecifierSet
) -> list[str]:
    """Return errors if a collection that Kubespray requires is missing or has the wrong version.

    The `ansible` package normally provides all of these collections.
    """
    places = [collection(release, name), libraries / "ansible_collections" / Path(*name.split("."))]
    for place in places:
        try:
            manifest = json.loads((place / "MANIFEST.json").read_text(encoding="utf-8"))
            version = str(manifest["collection_info"]["version"])
        except (OSError, ValueError, KeyError):
            continue
        if needs.Need("collection", name, versions, version).fits:
            return []
        return [f"the collection {name} {text}: {version} is installed"]
    return [f"the collection {name} {text}: not installed, and not part of the ansible package"]


def _normal(name: str) -> str:
    """Normalize a package name as PyPI does."""
    return re.sub(r"[-_.]+", "-", name).lower()

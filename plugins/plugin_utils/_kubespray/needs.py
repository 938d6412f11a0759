# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check the current Ansible and Python environment against Kubespray's requirements."""

from __future__ import annotations

import contextlib
import importlib.metadata
import platform
import shlex
import sys
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from .collection import (
    Kubespray,
    KubesprayError,
    find,
    installing,
    metadata,
    not_installed,
    pip_install,
    read,
    text,
)

# The import can fail only in ansible-test's import check, because ansible-core itself depends on packaging.
with contextlib.suppress(ImportError):
    from packaging.requirements import InvalidRequirement, Requirement
    from packaging.specifiers import InvalidSpecifier, SpecifierSet
    from packaging.version import InvalidVersion, Version


@dataclass(frozen=True)
class Need:
    """A collection or Python library that Kubespray depends on.

    `found` is the installed version, None if it is not installed, or "*" if its version is unknown.
    """

    kind: str
    name: str
    wanted: SpecifierSet
    found: str | None

    @property
    def fits(self) -> bool:
        """Whether the installed version is in the required range."""
        if self.found in (None, "*"):
            return self.found is not None
        try:
            return self.wanted.contains(Version(str(self.found)), prereleases=True)
        except InvalidVersion:
            return True  # accept a non-standard version, which cannot be compared


def dependencies(path: Path) -> dict[str, str]:
    """Return Kubespray's collection dependencies, each with its version specifier."""
    named = metadata(path).get("dependencies") or {}
    if not isinstance(named, Mapping):
        raise KubesprayError(
            f"{path}: the dependencies in MANIFEST.json or galaxy.yml are not a mapping of collection names to "
            "versions.",
            path,
        )
    return {name: str(spec) for name, spec in named.items()}


def requirements(path: Path) -> list[Requirement]:
    """Parse Kubespray's requirements.txt, skipping comments, blank lines and pip options."""
    file = path / "requirements.txt"
    found = []
    for line in text(path, file).splitlines() if file.is_file() else []:
        with contextlib.suppress(InvalidRequirement):
            found.append(Requirement(line.partition("#")[0].strip()))
    return found


def needs(path: Path) -> list[Need]:
    """Return the collections and Python libraries that Kubespray requires, with their installed versions.

    The `ansible` package is not required: ansible-core plus the collections is enough.
    """
    found = [
        Need("collection", name, collection_range(path, name, wanted), _collection_version(name))
        for name, wanted in dependencies(path).items()
    ]
    for requirement in requirements(path):
        if requirement.name == "ansible" or not applies(requirement):
            continue
        try:
            version = importlib.metadata.version(requirement.name)
        except importlib.metadata.PackageNotFoundError:
            version = None
        found.append(Need("library", requirement.name, requirement.specifier, version))
    return found


def applies(requirement: Requirement, python: str = platform.python_version()) -> bool:
    """Return whether the requirement's environment marker matches this Python version and system."""
    of_python = {"python_version": python.rpartition(".")[0], "python_full_version": python}
    return requirement.marker is None or requirement.marker.evaluate(of_python)


def collection_range(path: Path, name: str, wanted: str) -> SpecifierSet:
    """Parse an ansible-galaxy version range: "*" is any version, and a bare version is an exact match."""
    parts = [part.strip() for part in wanted.split(",")]
    try:
        return SpecifierSet(
            ",".join(
                f"=={part}" if part[:1].isdigit() else part
                for part in parts
                if part not in ("", "*")
            )
        )
    except InvalidSpecifier as exc:
        raise KubesprayError(
            f"{path}: cannot determine which {name} version Kubespray requires: {exc}.", path
        ) from exc


def _collection_version(name: str) -> str | None:
    """Return a collection's installed version, None if it is missing, or "*" if it declares no version."""
    place = find(name)
    if place is None:
        return None
    try:
        return str(metadata(place)["version"])
    except KubesprayError:
        return "*"


def venv_command(path: Path) -> str:
    """Return the command that creates a venv for the Kubespray at `path`."""
    return (
        f"python3 -m venv kubespray-venv && "
        f"kubespray-venv/bin/pip install distlib -r {shlex.quote(str(path / 'requirements.txt'))}"
    )


def accepts(kubespray: Kubespray, core_version: str) -> bool:
    """Return whether Kubespray accepts this ansible-core version.

    Pre-releases within the range are accepted, as in Kubespray's own check.
    """
    return kubespray.ansible_core.contains(Version(core_version), prereleases=True)


def usable(path: Path | None, core_version: str) -> Kubespray:
    """Return the Kubespray at `path` if it can run here. Otherwise raise KubesprayError with the fix."""
    if path is None:
        raise KubesprayError(not_installed())
    kubespray = read(path)
    if not accepts(kubespray, core_version):
        raise KubesprayError(
            Fix(
                f"Kubespray {kubespray.version} in {path} requires ansible-core {kubespray.window}; "
                f"this is ansible-core {core_version}.\n"
                "  Create a virtual environment for it, or install a Kubespray release whose meta/runtime.yml "
                "accepts this ansible-core.",
                [on_control_node(f"{venv_command(path)} && . kubespray-venv/bin/activate")],
            )
        )
    missing = [need.name for need in needs(path) if need.found is None]
    if missing:
        requirements_file = shlex.quote(str(path / "requirements.txt"))
        raise KubesprayError(
            Fix(
                f"Kubespray {kubespray.version} in {path} needs libraries that this Python ({sys.executable}) does "
                f"not have: {', '.join(missing)}.",
                [installing(pip_install(f"-r {requirements_file}"))],
            )
        )
    return kubespray

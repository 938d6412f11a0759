# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check the versions of ansible-core, Python, libraries and collections against Kubespray's requirements."""

from __future__ import annotations

import importlib.metadata
import platform
import shlex
import sys
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    Problem,
    block,
    on_control_node,
    warn,
)

from ..._kubespray import collection
from ..._kubespray import needs as _needs
from ..isolation import isolated
from ..model import Finding, Skipped, Unknown

# The checks that need a readable Kubespray installation.
_AGAINST_KUBESPRAY = (
    "ansible_core_version",
    "library_missing",
    "library_version",
    "collection_missing",
    "collection_version",
)
_CLASSIFIER = "Programming Language :: Python :: 3."


def check(path: Path | None, core_version: str) -> tuple[dict[str, Any], list[Finding]]:
    """Return the versions in use, and findings for mismatches. `path` is the Kubespray directory, if installed."""
    values: dict[str, Any] = {
        "ansible_core": core_version,
        "python": {"path": sys.executable, "version": platform.python_version()},
        "kubespray": None,
    }
    return values, [
        *isolated("python_version", lambda: _python(core_version, supported_pythons())),
        *isolated(
            ("kubespray_missing", "kubespray_unreadable", *_AGAINST_KUBESPRAY),
            _kubespray,
            path,
            core_version,
            values,
        ),
    ]


def _kubespray(path: Path | None, core_version: str, values: dict[str, Any]) -> list[Finding]:
    """Check Kubespray's requirements, and store its details in values["kubespray"]."""
    findings: list[Finding] = []
    if path is None:
        script = collection.own_installation()
        fix = (
            Fix(
                "Activate the Kubespray installation in this directory.",
                [on_control_node([".", str(script)], purpose="In each new shell")],
            )
            if script
            else Fix("Install Kubespray.", [on_control_node(collection.install_command())])
        )
        findings.append(warn("kubespray_missing", collection.NOT_INSTALLED, fix))
        findings.append(Skipped("kubespray_unreadable", "Kubespray is not installed."))
        return findings + _not_judged("Kubespray is not installed.")
    try:
        kubespray = collection.read(path)
        needs = _needs.needs(path)
    except collection.KubesprayError as exc:
        fix = Fix(
            "Move this copy aside and reinstall Kubespray.",
            [on_control_node(collection.install_again(path))],
        )
        findings.append(block("kubespray_unreadable", exc.why, fix))
        return findings + _not_judged("Kubespray's files cannot be read.")
    values["kubespray"] = {
        "version": kubespray.version,
        "path": str(path),
        "ansible_core_window": kubespray.window,
    }
    if not _needs.accepts(kubespray, core_version):
        findings += isolated("ansible_core_version", lambda: [_core(kubespray, core_version)])
    for need in needs:
        ids = (f"{need.kind}_missing", f"{need.kind}_version")
        findings += isolated(ids, lambda each: [] if each.fits else [_need(kubespray, each)], need)
    return findings


def supported_pythons() -> list[str]:
    """Return the Python versions in ansible-core's package metadata, or [] if it is not installed as a package."""
    try:
        names = importlib.metadata.metadata("ansible-core").get_all("Classifier") or []
    except importlib.metadata.PackageNotFoundError:
        return []
    minors = {
        int(name.removeprefix(_CLASSIFIER))
        for name in map(str, names)
        if name.startswith(_CLASSIFIER) and name.removeprefix(_CLASSIFIER).isdigit()
    }
    return [f"3.{minor}" for minor in sorted(minors)]


def _not_judged(reason: str) -> list[Finding]:
    return [Unknown(name, reason) for name in _AGAINST_KUBESPRAY]


def _python(core_version: str, supported: list[str]) -> list[Finding]:
    this = ".".join(platform.python_version_tuple()[:2])
    if not supported:
        return [
            Unknown(
                "python_version", "This ansible-core does not list its supported Python versions."
            )
        ]
    if this in supported:
        return []
    return [
        warn(
            "python_version",
            f"ansible-core {core_version} supports Python {', '.join(supported)}; this is Python {this} "
            f"({sys.executable}).",
            f"Recreate Ansible's virtual environment with Python {supported[-1]}.",
        )
    ]


def _core(kubespray: collection.Kubespray, core_version: str) -> Problem:
    return block(
        "ansible_core_version",
        f"Kubespray {kubespray.version} in {kubespray.path} requires ansible-core {kubespray.window}; this is "
        f"ansible-core {core_version}.",
        "Create a virtual environment with a matching ansible-core.",
        [
            collection.installing(collection.IN_A_VENV),
            on_control_node(
                f"{_needs.venv_command(kubespray.path)} && . kubespray-venv/bin/activate",
                purpose="Without a cluster directory",
            ),
        ],
    )


def _need(kubespray: collection.Kubespray, need: _needs.Need) -> Problem:
    wanted = f"{need.name}{' ' if str(need.wanted) else ''}{need.wanted}"
    if need.kind == "library":
        package = shlex.quote(f"{need.name}{need.wanted}")
        fix = Fix(
            "Install the required version.", [on_control_node(collection.pip_install(package))]
        )
    else:
        package = shlex.quote(f"{need.name}:{need.wanted}" if str(need.wanted) else need.name)
        galaxy = f"ansible-galaxy collection install --upgrade {package}"
        fix = Fix("Install the required version.", [on_control_node(galaxy)])
        if need.found is None:
            file = shlex.quote(str(kubespray.path / "requirements.txt"))
            bundle = collection.pip_install(f"-r {file}")
            fix = Fix(
                "Install Kubespray's requirements, which include this collection.",
                [
                    on_control_node(bundle),
                    on_control_node(galaxy, purpose="To install only the collection instead"),
                ],
            )
    asks = f"Kubespray {kubespray.version} requires the {need.kind} {wanted}"
    if need.found is None:
        return block(
            f"{need.kind}_missing", f"{asks}, which is not installed ({sys.executable}).", fix
        )
    return warn(f"{need.kind}_version", f"{asks}; {need.found} is installed.", fix)

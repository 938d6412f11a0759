# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import importlib.metadata
import json
import platform
import sys
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    block,
    on_control_node,
    warn,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node import versions
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Skipped, Unknown
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection, needs

INSTALL = (
    f"{sys.executable} -m pip install distlib && ansible-galaxy collection install --force --no-deps "
    f"git+https://github.com/kubernetes-sigs/kubespray.git,{collection.revision(collection.DEFAULT_VERSION)}"
)
AGAINST_KUBESPRAY = (
    "ansible_core_version",
    "library_missing",
    "library_version",
    "collection_missing",
    "collection_version",
)
PYTEST = importlib.metadata.version("pytest")


@pytest.fixture(autouse=True)
def supported(monkeypatch: pytest.MonkeyPatch) -> None:
    """Treat the running Python as supported, whichever ansible-core is installed."""
    this = ".".join(platform.python_version_tuple()[:2])
    monkeypatch.setattr(versions, "supported_pythons", lambda: [this])


@pytest.fixture
def installed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return a fake Kubespray that requires two libraries. The collection c.old 1.5.0 is installed."""
    (tmp_path / "meta").mkdir()
    (tmp_path / "playbooks").mkdir()
    (tmp_path / "meta" / "runtime.yml").write_text("requires_ansible: '>=2.18.0,<2.19.0'\n")
    (tmp_path / "playbooks" / "ansible_version.yml").write_text("[]\n")
    (tmp_path / "requirements.txt").write_text(f"ansible==11.13.0\npytest=={PYTEST}\n")
    manifest(tmp_path, {})
    old = tmp_path / "old"
    old.mkdir()
    (old / "galaxy.yml").write_text("version: 1.5.0\n")
    monkeypatch.setattr(needs, "find", {"c.old": old}.get)
    return tmp_path


def manifest(path: Path, dependencies: dict[str, str]) -> None:
    info = {"version": "2.31.0", "dependencies": dependencies}
    (path / "MANIFEST.json").write_text(json.dumps({"collection_info": info}))


def test_ansible_core_libraries_and_collections_that_meet_kubespray_requirements_pass(
    installed: Path,
) -> None:
    manifest(installed, {"c.old": ">=1.0.0,<2.0.0"})
    assert versions.check(installed, "2.18.19") == (
        {
            "ansible_core": "2.18.19",
            "python": {"path": sys.executable, "version": platform.python_version()},
            "kubespray": {
                "version": "2.31.0",
                "path": str(installed),
                "ansible_core_window": ">=2.18.0,<2.19.0",
            },
        },
        [],
    )


@pytest.mark.usefixtures("tested_core")
def test_missing_kubespray_only_warns_and_makes_the_version_checks_unknown() -> None:
    values, findings = versions.check(None, "2.21.0")
    assert values["kubespray"] is None
    assert findings == [
        warn(
            "kubespray_missing",
            "Kubespray is not installed: the collection kubernetes_sigs.kubespray was not found in "
            "Ansible's collection paths.",
            "Install Kubespray.",
            [on_control_node(INSTALL)],
        ),
        Skipped("kubespray_unreadable", "Kubespray is not installed."),
        *(Unknown(name, "Kubespray is not installed.") for name in AGAINST_KUBESPRAY),
    ]


@pytest.mark.usefixtures("tested_core")
def test_kubespray_installation_without_a_version_in_its_manifest_blocks(installed: Path) -> None:
    (installed / "MANIFEST.json").write_text("{}")
    values, findings = versions.check(installed, "2.18.0")
    assert values["kubespray"] is None
    again = f'mv {installed} "$(mktemp -d ~/kubespray.XXXX)" && {INSTALL}'
    assert findings == [
        block(
            "kubespray_unreadable",
            f"{installed}: no version in MANIFEST.json or galaxy.yml.",
            "Move this copy aside and reinstall Kubespray.",
            [on_control_node(again)],
        ),
        *(Unknown(name, "Kubespray's files cannot be read.") for name in AGAINST_KUBESPRAY),
    ]


def test_unsupported_ansible_core_blocks(installed: Path) -> None:
    assert versions.check(installed, "2.21.5")[1] == [
        block(
            "ansible_core_version",
            f"Kubespray 2.31.0 in {installed} requires ansible-core >=2.18.0,<2.19.0; this is ansible-core 2.21.5.",
            "Create a virtual environment with a matching ansible-core.",
            [
                on_control_node(
                    "ansible-playbook k8n.cluster.controller -e k8n_dir=NAME && . NAME/activate",
                    purpose="With your cluster directory as NAME",
                ),
                on_control_node(
                    "python3 -m venv kubespray-venv && kubespray-venv/bin/pip install distlib -r "
                    f"{installed}/requirements.txt && . kubespray-venv/bin/activate",
                    purpose="Without a cluster directory",
                ),
            ],
        )
    ]


def test_missing_library_blocks_and_wrong_version_warns(installed: Path) -> None:
    (installed / "requirements.txt").write_text(
        "ansible==11.13.0\n# why\npytest==1.0\nno-such-library<6 # bound\n"
        "no-such-pin==1.0\npytest>=1\nnot-for-this ; python_version < '3'\n-r other.txt\n"
    )
    assert versions.check(installed, "2.18.0")[1] == [
        warn(
            "library_version",
            f"Kubespray 2.31.0 requires the library pytest ==1.0; {PYTEST} is installed.",
            "Install the required version.",
            [on_control_node(f"{sys.executable} -m pip install pytest==1.0")],
        ),
        block(
            "library_missing",
            f"Kubespray 2.31.0 requires the library no-such-library <6, which is not installed ({sys.executable}).",
            "Install the required version.",
            [on_control_node(f"{sys.executable} -m pip install 'no-such-library<6'")],
        ),
        block(
            "library_missing",
            f"Kubespray 2.31.0 requires the library no-such-pin ==1.0, which is not installed ({sys.executable}).",
            "Install the required version.",
            [on_control_node(f"{sys.executable} -m pip install no-such-pin==1.0")],
        ),
    ]


def test_missing_collection_blocks_and_wrong_version_warns(installed: Path) -> None:
    manifest(installed, {"c.old": ">=2.5.0", "c.none": "*"})
    assert versions.check(installed, "2.18.0")[1] == [
        warn(
            "collection_version",
            "Kubespray 2.31.0 requires the collection c.old >=2.5.0; 1.5.0 is installed.",
            Fix(
                "Install the required version.",
                [on_control_node("ansible-galaxy collection install --upgrade 'c.old:>=2.5.0'")],
            ),
        ),
        block(
            "collection_missing",
            f"Kubespray 2.31.0 requires the collection c.none, which is not installed ({sys.executable}).",
            "Install Kubespray's requirements, which include this collection.",
            [
                on_control_node(f"{sys.executable} -m pip install -r {installed}/requirements.txt"),
                on_control_node(
                    "ansible-galaxy collection install --upgrade c.none",
                    purpose="To install only the collection instead",
                ),
            ],
        ),
    ]


@pytest.mark.parametrize(
    ("wanted", "fits"),
    [("*", True), ("1.5.0", True), ("1.5", True), ("1.6.0", False), (">=1,!=1.5.0", False)],
)
def test_collection_version_ranges_are_interpreted_as_ansible_galaxy_does(
    installed: Path, wanted: str, fits: bool
) -> None:
    manifest(installed, {"c.old": wanted})
    assert (versions.check(installed, "2.18.0")[1] == []) is fits


def test_invalid_version_range_is_reported(installed: Path) -> None:
    manifest(installed, {"c.old": "newest"})
    [problem] = [each for each in versions.check(installed, "2.18.0")[1] if isinstance(each, dict)]
    assert problem["id"] == "kubespray_unreadable"
    assert problem["message"].startswith(
        f"{installed}: cannot determine which c.old version Kubespray requires: "
    )


def test_installed_collection_that_declares_no_version_passes_the_version_check(
    installed: Path,
) -> None:
    (installed / "old" / "galaxy.yml").write_text("{}\n")
    manifest(installed, {"c.old": ">=2.5.0"})
    assert versions.check(installed, "2.18.0")[1] == []


def test_python_unsupported_by_ansible_core_warns(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(versions, "supported_pythons", lambda: ["3.7", "3.8"])
    this = ".".join(platform.python_version_tuple()[:2])
    assert versions.check(None, "2.18.0")[1][0] == warn(
        "python_version",
        f"ansible-core 2.18.0 supports Python 3.7, 3.8; this is Python {this} ({sys.executable}).",
        "Recreate Ansible's virtual environment with Python 3.8.",
    )


def test_python_check_is_unknown_if_ansible_core_lists_no_versions(
    installed: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(versions, "supported_pythons", list)
    assert versions.check(installed, "2.18.0")[1] == [
        Unknown("python_version", "This ansible-core does not list its supported Python versions.")
    ]


def test_installed_ansible_core_supports_the_running_python(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.undo()
    this = ".".join(platform.python_version_tuple()[:2])
    assert this in versions.supported_pythons()


def test_fix_commands_quote_paths_with_spaces(
    installed: Path, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr(sys, "executable", "/my venv/bin/python3")
    (installed / "requirements.txt").write_text("no-such-pin==1.0\n")
    [problem] = versions.check(installed, "2.18.0")[1]
    assert isinstance(problem, dict)
    assert problem["fix"] == (
        "Install the required version.\n"
        "Run on the control node:\n"
        "  '/my venv/bin/python3' -m pip install no-such-pin==1.0"
    )

    monkeypatch.chdir(tmp_path)
    directory = tmp_path / "my cluster"
    (directory / ".k8n/controller/current").mkdir(parents=True)
    (directory / "activate").touch()
    monkeypatch.chdir(directory)
    problem = versions.check(None, "2.18.0")[1][0]
    assert isinstance(problem, dict)
    assert problem["fix"].endswith(f"\n  . '{directory}/activate'")

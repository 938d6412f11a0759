# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests against a hypothetical Kubespray v2.33: which changes work as they are, and which are reported.

tests/unit/plugins/action/test_kubespray_settings.py covers variables that have moved.
"""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node import versions
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection, needs
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import pythons

FILES = {
    "galaxy.yml": "{namespace: kubernetes_sigs, name: kubespray, version: 2.33.0, dependencies: {no.such: '>=7'}}",
    "meta/runtime.yml": "requires_ansible: '>=2.21.0,<2.23.0'",
    "playbooks/ansible_version.yml": "[{hosts: all, vars: {minimal_ansible_version: 2.22.0, "
    "maximal_ansible_version: 2.23.0}}]",
    "requirements.txt": "ansible==15.1.0\nno-such-library==3.0\n",
    "roles/kubespray_defaults/defaults/main/download.yml": "new_in_2_33: true\n",
}


@pytest.fixture
def next_one(tmp_path: Path) -> Path:
    for name, text in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    return tmp_path


def blocked(path: Path, core: str) -> dict[str, str]:
    """Return the problems of the version check as a mapping of check id to message."""
    _values, findings = versions.check(path, core)
    return {
        each["id"]: each["message"]
        for each in findings
        if isinstance(each, dict) and each["id"] != "python_version"
    }


def test_requirements_of_a_future_kubespray_are_read_if_its_file_layout_is_unchanged(
    next_one: Path,
) -> None:
    kubespray = collection.read(next_one)
    assert kubespray.version == "2.33.0"
    assert [core for core in ("2.21.9", "2.22.0", "2.22.7", "2.23.0") if needs.accepts(kubespray, core)] == [
        "2.22.0",
        "2.22.7",
    ]  # fmt: skip
    assert collection.role_default(next_one, "new_in_2_33")
    assert [(need.name, str(need.wanted)) for need in needs.needs(next_one)] == [
        ("no.such", ">=7"),
        ("no-such-library", "==3.0"),
    ]


def test_unknown_future_ansible_core_requires_the_newest_known_minimum_python(
    next_one: Path,
) -> None:
    (next_one / "meta/runtime.yml").write_text("requires_ansible: '>=2.30.0,<2.31.0'")
    (next_one / "playbooks/ansible_version.yml").write_text("[]")
    window = collection.read(next_one).ansible_core
    assert not pythons.is_too_old(window)
    assert pythons.bounds(window) == (13, None)


def test_unmet_requirements_are_reported_before_the_run(next_one: Path) -> None:
    found = blocked(next_one, "2.21.6")
    assert set(found) == {"ansible_core_version", "collection_missing", "library_missing"}
    assert found["ansible_core_version"] == (
        f"Kubespray 2.33.0 in {next_one} requires ansible-core >=2.22.0,>=2.21.0,<2.23.0; this is ansible-core 2.21.6."
    )


@pytest.mark.parametrize(
    "moved", ["galaxy.yml", "meta/runtime.yml", "playbooks/ansible_version.yml"]
)
def test_moved_metadata_file_is_named_in_the_error(next_one: Path, moved: str) -> None:
    (next_one / moved).rename(next_one / "elsewhere.yml")
    assert blocked(next_one, "2.22.0")["kubespray_unreadable"].startswith(
        f"Cannot read the Kubespray file {next_one}/{moved}: [Errno 2] No such file or directory"
    )


def test_kubespray_is_reported_as_unreadable_if_its_ansible_version_keys_are_renamed(
    next_one: Path,
) -> None:
    (next_one / "meta/runtime.yml").write_text("ansible_core: '>=2.22.0'")
    (next_one / "playbooks/ansible_version.yml").write_text("[{hosts: all, vars: {lowest: 2.22}}]")
    assert blocked(next_one, "2.22.0")["kubespray_unreadable"].startswith(
        f"{next_one}: neither meta/runtime.yml nor playbooks/ansible_version.yml specifies which ansible-core version "
        "Kubespray requires."
    )


@pytest.mark.parametrize(
    ("file", "text", "said"),
    [
        ("galaxy.yml", "{release: 2.33.0}", "no version in MANIFEST.json or galaxy.yml."),
        (
            "galaxy.yml",
            "{version: 2.33.0, dependencies: [{name: no.such, version: '>=7'}]}",
            "the dependencies in MANIFEST.json or galaxy.yml are not a mapping of collection names to versions.",
        ),
        (
            "galaxy.yml",
            "{version: 2.33.0, dependencies: {no.such: {from: 7}}}",
            "cannot determine which no.such version Kubespray requires: Invalid specifier: \"{'from': 7}\".",
        ),
        (
            "meta/runtime.yml",
            "requires_ansible: {from: 2.22}",
            "cannot determine which ansible-core version Kubespray requires: Invalid specifier: \"{'from': 2.22}\"",
        ),
    ],
)
def test_changed_kubespray_metadata_format_is_reported_with_a_reinstall_command(
    next_one: Path, file: str, text: str, said: str
) -> None:
    (next_one / file).write_text(text)
    _values, findings = versions.check(next_one, "2.22.0")
    (found,) = (
        each for each in findings if isinstance(each, dict) and each["id"] == "kubespray_unreadable"
    )
    assert found["message"].startswith(f"{next_one}: {said}")
    assert found["commands"][0]["line"] == collection.install_again(next_one)

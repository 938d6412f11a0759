# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import release
from release_tree import MINOR, PYTHON, install, manifest, package


@pytest.fixture
def sound(tmp_path: Path) -> Path:
    return install(tmp_path / "v2.31.0-12345678")


def lacks(path: Path, ara: bool = False) -> list[str]:
    """Return the lines of the release check's error that list missing dependencies."""
    with pytest.raises(release.ReleaseError) as caught:
        release.check(path, ara)
    first, *rest = str(caught.value).splitlines()
    assert first == f"Kubespray 2.31.0 has missing dependencies in {path}:"
    return rest


def test_installation_with_all_dependencies_passes_validation(sound: Path) -> None:
    assert release.check(sound, ara=False) == release.ValidRelease("2.31.0", "2.18.19", PYTHON)


def test_all_missing_or_mismatched_dependencies_are_reported_together(sound: Path) -> None:
    libraries = sound / "venv" / "lib" / MINOR / "site-packages"
    for name in ("Netaddr-1.3.0", "distlib-0.4.4", "ansible-11.13.0", "ansible_core-2.18.19"):
        shutil.rmtree(libraries / f"{name}.dist-info")
    package(sound, "ansible", "11.12.0")
    package(sound, "ansible-core", "2.19.0")
    manifest(libraries / "ansible_collections" / "ansible" / "utils", "2.4.9")
    (release.collection(sound, "k8n.cluster") / "MANIFEST.json").unlink()
    assert lacks(sound, ara=True) == [
        "  - ansible==11.13.0: 11.12.0 is installed",
        "  - netaddr==1.3.0: not installed",
        "  - distlib: not installed",
        "  - ara[server]: not installed",
        "  - ansible-core<2.19.0,>=2.18.0: 2.19.0 is installed",
        "  - the collection k8n.cluster is missing",
        "  - the collection ansible.utils >=2.5.0: 2.4.9 is installed",
    ]


def test_required_collection_that_is_not_installed_or_bundled_with_ansible_is_reported(
    sound: Path,
) -> None:
    shutil.rmtree(sound / "venv" / "lib" / MINOR / "site-packages" / "ansible_collections")
    assert lacks(sound) == [
        "  - the collection ansible.utils >=2.5.0: not installed, and not part of the ansible package"
    ]


def test_separately_installed_collection_takes_precedence_over_the_one_bundled_with_ansible(
    sound: Path,
) -> None:
    manifest(release.collection(sound, "ansible.utils"), "2.0.0")
    assert lacks(sound) == ["  - the collection ansible.utils >=2.5.0: 2.0.0 is installed"]


@pytest.mark.parametrize("versions", ["*", "5.1.2", ">=5,!=5.1.1"])
def test_dependency_versions_use_ansible_galaxy_syntax(sound: Path, versions: str) -> None:
    kubespray = release.collection(sound, "kubernetes_sigs.kubespray")
    manifest(kubespray, "2.31.0", ansible_utils=versions)
    assert release.check(sound, ara=False).kubespray == "2.31.0"
    manifest(kubespray, "2.31.0", ansible_utils="5.1.1")
    assert lacks(sound) == ["  - the collection ansible.utils 5.1.1: 5.1.2 is installed"]


def test_requirements_respect_python_version_markers(sound: Path) -> None:
    file = release.collection(sound, "kubernetes_sigs.kubespray") / "requirements.txt"
    file.write_text("tomli==2.0.1 ; python_version < '3.9'\n")
    assert release.check(sound, ara=False).kubespray == "2.31.0"
    file.write_text("tomli==2.0.1 ; python_version >= '3.9'\n")
    assert lacks(sound) == ['  - tomli==2.0.1; python_version >= "3.9": not installed']


def test_removed_python_interpreter_is_reported(sound: Path) -> None:
    python = sound / "venv" / "bin" / "python"
    python.unlink()
    python.symlink_to("/usr/bin/python3.0")
    with pytest.raises(release.ReleaseError) as caught:
        release.check(sound, ara=False)
    assert str(caught.value).startswith(f"{python} does not start: ")


def test_packages_are_reported_missing_after_a_system_python_upgrade(sound: Path) -> None:
    """After the upgrade the venv's python3 still starts, but looks in a site-packages directory of another version."""
    (sound / "venv" / "lib" / MINOR).rename(sound / "venv" / "lib" / "python3.2")
    assert "  - ansible==11.13.0: not installed" in lacks(sound)


def test_installation_without_the_kubespray_collection_fails_validation(sound: Path) -> None:
    shutil.rmtree(release.collection(sound, "kubernetes_sigs.kubespray"))
    with pytest.raises(release.ReleaseError, match=r"Cannot read .*/kubespray/meta/runtime\.yml"):
        release.check(sound, ara=False)


def record(folder: Path, **data: object) -> None:
    (folder / "release.json").write_text(json.dumps(data))


def test_release_json_is_ignored_if_the_installation_directory_was_moved(
    sound: Path, tmp_path: Path
) -> None:
    assert release.record(sound) is None
    origin = {"kind": "tag", "version": "v2.31.0", "place": "/k", "identity": "abc"}
    record(sound, path=str(sound), digest="1", origin=origin)
    assert release.record(sound) == {
        "path": str(sound),
        "digest": "1",
        "origin": origin,
        "version": 0,
    }
    (tmp_path / "link").symlink_to(tmp_path)
    assert release.record(tmp_path / "link" / sound.name) is not None
    moved = sound.rename(tmp_path / "moved")
    assert release.record(moved) is None


@pytest.mark.parametrize("text", ["", "{", "[]", "{}", '{"path": 1}'])
def test_corrupt_release_json_is_an_error(sound: Path, text: str) -> None:
    (sound / "release.json").write_text(text)
    with pytest.raises(StateError, match="cannot be read"):
        release.record(sound)


def test_usage_message_ends_with_a_shell_quoted_command_to_source_activate() -> None:
    said = release.usage(release.ValidRelease("2.31.0", "2.18.19", "3.11.2"), "/srv/a b/activate")
    assert said == (
        "Kubespray 2.31.0, ansible-core 2.18.19, Python 3.11.2. To use them in this shell:\n"
        ". '/srv/a b/activate'"
    )

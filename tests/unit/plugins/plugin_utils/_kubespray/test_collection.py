# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import importlib.metadata
import importlib.util
import json
import subprocess
import sys
import sysconfig
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import groups
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection, needs
from ansible_collections.k8n.cluster.tests.unit import real_kubespray

INSTALL = (
    f"{sys.executable} -m pip install distlib && ansible-galaxy collection install --force --no-deps "
    "git+https://github.com/kubernetes-sigs/kubespray.git,dbaabc563a8eedea4d88e6715f0616592c2d41a7"
)
PLAYBOOK = "ansible-playbook k8n.cluster.controller -e k8n_dir=NAME && . NAME/activate"


@pytest.fixture
def installed(tmp_path: Path) -> Path:
    """Return a directory with the metadata files of Kubespray v2.31.0."""
    (tmp_path / "meta").mkdir()
    (tmp_path / "playbooks").mkdir()
    (tmp_path / "meta" / "runtime.yml").write_text('---\nrequires_ansible: ">=2.18.0,<2.19.0"\n')
    (tmp_path / "playbooks" / "ansible_version.yml").write_text(
        "---\n- name: Check Ansible version\n  hosts: all\n  vars:\n"
        "    minimal_ansible_version: 2.18.0\n    maximal_ansible_version: 2.19.0\n"
    )
    manifest = {"collection_info": {"version": "2.31.0", "dependencies": {}}}
    (tmp_path / "MANIFEST.json").write_text(json.dumps(manifest))
    (tmp_path / "requirements.txt").write_text("ansible==11.13.0\n# a comment\npytest==9.2.0\n")
    return tmp_path


def test_kubespray_version_and_required_ansible_core_range_are_read_from_the_collection(
    installed: Path,
) -> None:
    kubespray = collection.read(installed)
    assert (kubespray.version, kubespray.window) == ("2.31.0", ">=2.18.0,<2.19.0")


def test_ansible_version_yml_narrows_the_ansible_core_range_of_runtime_yml(installed: Path) -> None:
    """Up to Kubespray 2.28, runtime.yml has no upper bound, but ansible_version.yml enforces one."""
    (installed / "meta" / "runtime.yml").write_text("requires_ansible: '>=2.18.0'\n")
    assert collection.read(installed).window == ">=2.18.0,<2.19.0"


@pytest.mark.parametrize("core", ["2.18.0", "2.18.19", "2.18.1rc1"])
def test_ansible_core_inside_the_supported_range_is_accepted(installed: Path, core: str) -> None:
    assert needs.usable(installed, core).version == "2.31.0"


@pytest.mark.parametrize("core", ["2.17.14", "2.19.0", "2.21.5"])
def test_unsupported_ansible_core_error_names_versions_and_commands(
    installed: Path, core: str
) -> None:
    with pytest.raises(collection.KubesprayError) as caught:
        needs.usable(installed, core)
    assert str(caught.value) == (
        f"Kubespray 2.31.0 in {installed} requires ansible-core >=2.18.0,<2.19.0; "
        f"this is ansible-core {core}.\n"
        "  Create a virtual environment for it, or install a Kubespray release whose meta/runtime.yml accepts this "
        "ansible-core.\nRun on the control node:\n  python3 -m venv kubespray-venv && "
        f"kubespray-venv/bin/pip install distlib -r {installed}/requirements.txt && . kubespray-venv/bin/activate"
    )


@pytest.mark.usefixtures("tested_core")
def test_missing_kubespray_error_includes_the_install_command() -> None:
    with pytest.raises(collection.KubesprayError) as caught:
        needs.usable(None, "2.18.0")
    assert str(caught.value) == (
        "Kubespray is not installed: the collection kubernetes_sigs.kubespray was not found in "
        f"Ansible's collection paths.\nRun on the control node:\n  {INSTALL}"
    )


@pytest.mark.parametrize("made_by", ["the system", "uv"])
@pytest.mark.usefixtures("tested_core")
def test_controller_playbook_is_suggested_if_pip_cannot_install(
    made_by: str, installed: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """pip cannot be suggested: it refuses Debian's system Python (PEP 668), and a uv venv has no pip."""
    if made_by == "uv":
        monkeypatch.setattr(importlib.util, "find_spec", lambda _name: None)
    else:
        (tmp_path / "EXTERNALLY-MANAGED").touch()
        monkeypatch.setattr(sysconfig, "get_path", lambda _name: str(tmp_path))
        # The EXTERNALLY-MANAGED marker does not apply inside a venv.
        monkeypatch.setattr(sys, "prefix", "/a/venv")
        assert collection.install_command() == INSTALL
        monkeypatch.setattr(sys, "prefix", sys.base_prefix)
    assert collection.install_command() == PLAYBOOK
    (installed / "requirements.txt").write_text("no-such-library==1\n")
    with pytest.raises(collection.KubesprayError) as caught:
        needs.usable(installed, "2.18.0")
    assert str(caught.value).endswith(
        f"no-such-library.\nWith your cluster directory as NAME, run on the control node:\n  {PLAYBOOK}"
    )


@pytest.mark.parametrize(
    ("core", "command"),
    [
        ("2.19.0rc1", INSTALL),
        ("2.19.15", INSTALL),
        ("2.17.14", PLAYBOOK),
        ("2.18.20", PLAYBOOK),
        ("2.21.6", PLAYBOOK),
        (None, PLAYBOOK),  # ansible-core runs from a source checkout
    ],
)
def test_separate_venv_is_suggested_if_ansible_core_is_incompatible(
    core: str | None, command: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    def version(name: str) -> str:
        if core is None or name != "ansible-core":
            raise importlib.metadata.PackageNotFoundError(name)
        return core

    monkeypatch.setattr(importlib.metadata, "version", version)
    assert collection.install_command() == command


@real_kubespray.needs_tags
def test_tested_ansible_core_version_is_the_one_that_the_tested_kubespray_requires() -> None:
    runtime = subprocess.run(
        ["git", "show", f"{collection.revision(collection.DEFAULT_VERSION)}:meta/runtime.yml"],
        cwd=real_kubespray.REPOSITORY, capture_output=True, text=True, check=True,
    ).stdout  # fmt: skip
    assert f">={collection.DEFAULT_CORE}." in runtime


def test_error_lists_the_missing_collections_and_python_libraries(installed: Path) -> None:
    manifest = {"collection_info": {"version": "2.31.0", "dependencies": {"no.such": ">=1"}}}
    (installed / "MANIFEST.json").write_text(json.dumps(manifest))
    (installed / "requirements.txt").write_text(
        "ansible==11.13.0\nno-such-library==1  # why\npytest\n"
    )
    missing = [need.name for need in needs.needs(installed) if need.found is None]
    assert missing == ["no.such", "no-such-library"]
    with pytest.raises(
        collection.KubesprayError, match=r"does not have: no\.such, no-such-library\."
    ):
        needs.usable(installed, "2.18.0")


@pytest.mark.parametrize(
    ("name", "content", "said"),
    [
        (
            "meta/runtime.yml",
            "requires_ansible: [",
            "Cannot read the Kubespray file {path}/meta/runtime.yml",
        ),
        (
            "playbooks/ansible_version.yml",
            "\t",
            "Cannot read the Kubespray file {path}/playbooks/ansible_version.yml",
        ),
        (
            "meta/runtime.yml",
            "requires_ansible: newest",
            "{path}: cannot determine which ansible-core",
        ),
        ("MANIFEST.json", "{", "Cannot read the Kubespray file {path}/MANIFEST.json"),
        ("MANIFEST.json", "{}", "{path}: no version in MANIFEST.json"),
    ],
)
def test_error_for_a_corrupt_kubespray_installation_names_the_broken_file(
    installed: Path, name: str, content: str, said: str
) -> None:
    (installed / name).write_text(content)
    with pytest.raises(collection.KubesprayError) as caught:
        collection.read(installed)
    assert str(caught.value).startswith(said.format(path=installed))


@pytest.mark.usefixtures("tested_core")
def test_undecodable_requirements_file_is_named_in_the_error(installed: Path) -> None:
    (installed / "requirements.txt").write_bytes(b"\xff")
    with pytest.raises(collection.KubesprayError) as caught:
        needs.usable(installed, "2.18.0")
    assert str(caught.value) == (
        f"Cannot read the Kubespray file {installed}/requirements.txt: 'utf-8' codec can't decode byte 0xff in "
        f"position 0: invalid start byte. Reinstall Kubespray.\nRun on the control node:\n  "
        f'mv {installed} "$(mktemp -d ~/kubespray.XXXX)" && {INSTALL}'
    )


@pytest.mark.parametrize(
    "plays", ["- text", "- hosts: all\n  vars:", "- hosts: all\n  vars: []", "{}"]
)
def test_ansible_core_range_comes_from_runtime_yml_if_ansible_version_yml_is_malformed(
    installed: Path, plays: str
) -> None:
    (installed / "playbooks" / "ansible_version.yml").write_text(plays)
    assert collection.read(installed).window == ">=2.18.0,<2.19.0"


def test_bare_number_is_not_a_valid_ansible_core_range(installed: Path) -> None:
    (installed / "meta" / "runtime.yml").write_text("requires_ansible: 2.18\n")
    with pytest.raises(collection.KubesprayError, match="cannot determine which ansible-core"):
        collection.read(installed)


def test_missing_ansible_core_range_is_an_error(installed: Path) -> None:
    (installed / "meta" / "runtime.yml").write_text("{}\n")
    (installed / "playbooks" / "ansible_version.yml").write_text("[]\n")
    with pytest.raises(
        collection.KubesprayError, match="specifies which ansible-core version Kubespray requires"
    ):
        collection.read(installed)


def test_error_suggests_activating_the_installation_in_the_current_directory(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / ".k8n" / "controller" / "current").mkdir(parents=True)
    (tmp_path / "activate").write_text("")
    monkeypatch.chdir(tmp_path)
    assert collection.not_installed() == (
        "Kubespray is not installed: the collection kubernetes_sigs.kubespray was not found in Ansible's collection "
        f"paths.\nIn each new shell, run on the control node:\n  . {tmp_path}/activate"
    )


@pytest.mark.parametrize(
    ("given", "made"),
    [
        (["kube_node"], {"kube_node", "k8s_cluster"}),
        (["etcd", "kube_control_plane"], {"etcd", "kube_control_plane", "k8s_cluster"}),
        (["etcd"], {"etcd"}),
        ([], set()),
    ],
)
def test_nodes_and_control_plane_hosts_are_implicitly_in_the_k8s_cluster_group(given, made):
    assert groups.with_k8s_cluster(given) == made

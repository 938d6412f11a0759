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
    "git+https://github.com/kubernetes-sigs/kubespray.git,v2.31.0"
)
PLAYBOOK = "ansible-playbook k8n.cluster.controller -e k8n_dir=NAME && . NAME/activate"


@pytest.fixture
def installed(tmp_path: Path) -> Path:
    """A folder with the files that are read, as Kubespray v2.31.0 has them."""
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


def test_reads_version_and_window_from_its_files(installed: Path) -> None:
    kubespray = collection.read(installed)
    assert (kubespray.version, kubespray.window) == ("2.31.0", ">=2.18.0,<2.19.0")


def test_the_playbooks_window_counts_where_runtime_yml_is_wider(installed: Path) -> None:
    """Up to Kubespray 2.28 runtime.yml has no upper bound, but the playbook refuses it."""
    (installed / "meta" / "runtime.yml").write_text("requires_ansible: '>=2.18.0'\n")
    assert collection.read(installed).window == ">=2.18.0,<2.19.0"


@pytest.mark.parametrize("core", ["2.18.0", "2.18.19", "2.18.1rc1"])
def test_a_core_inside_the_window_is_usable(installed: Path, core: str) -> None:
    assert needs.usable(installed, core).version == "2.31.0"


@pytest.mark.parametrize("core", ["2.17.14", "2.19.0", "2.21.5"])
def test_a_core_outside_the_window_names_both_and_the_commands(installed: Path, core: str) -> None:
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
def test_a_missing_kubespray_names_the_commands() -> None:
    with pytest.raises(collection.KubesprayError) as caught:
        needs.usable(None, "2.18.0")
    assert str(caught.value) == (
        "Kubespray is not installed: the collection kubernetes_sigs.kubespray was not found in "
        f"Ansible's collection paths.\nRun on the control node:\n  {INSTALL}"
    )


@pytest.mark.parametrize("made_by", ["the system", "uv"])
@pytest.mark.usefixtures("tested_core")
def test_where_pip_cannot_install_a_playbook_does(
    made_by: str, installed: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Into Debian's own Python (PEP 668), and into one without pip."""
    if made_by == "uv":
        monkeypatch.setattr(importlib.util, "find_spec", lambda _name: None)
    else:
        (tmp_path / "EXTERNALLY-MANAGED").touch()
        monkeypatch.setattr(sysconfig, "get_path", lambda _name: str(tmp_path))
        # Of a venv it says nothing.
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
        ("2.18.0rc1", INSTALL),
        ("2.18.19", INSTALL),
        ("2.17.14", PLAYBOOK),
        ("2.19.0", PLAYBOOK),
        ("2.21.6", PLAYBOOK),
        (None, PLAYBOOK),  # run from a checkout of it
    ],
)
def test_beside_another_core_kubespray_gets_a_venv_of_its_own(
    core: str | None, command: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    def version(name: str) -> str:
        if core is None or name != "ansible-core":
            raise importlib.metadata.PackageNotFoundError(name)
        return core

    monkeypatch.setattr(importlib.metadata, "version", version)
    assert collection.install_command() == command


@real_kubespray.needs_tags
def test_the_tested_core_is_the_one_that_the_tested_kubespray_wants() -> None:
    runtime = subprocess.run(
        ["git", "show", f"{collection.TESTED_VERSION}:meta/runtime.yml"],
        cwd=real_kubespray.REPOSITORY, capture_output=True, text=True, check=True,
    ).stdout  # fmt: skip
    assert f">={collection.TESTED_CORE}." in runtime


def test_missing_collections_and_libraries_are_named(installed: Path) -> None:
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
def test_a_broken_installation_names_its_file(
    installed: Path, name: str, content: str, said: str
) -> None:
    (installed / name).write_text(content)
    with pytest.raises(collection.KubesprayError) as caught:
        collection.read(installed)
    assert str(caught.value).startswith(said.format(path=installed))


@pytest.mark.usefixtures("tested_core")
def test_requirements_that_are_no_text_are_named(installed: Path) -> None:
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
def test_a_mangled_version_playbook_leaves_what_runtime_yml_says(
    installed: Path, plays: str
) -> None:
    (installed / "playbooks" / "ansible_version.yml").write_text(plays)
    assert collection.read(installed).window == ">=2.18.0,<2.19.0"


def test_a_bare_number_is_no_window(installed: Path) -> None:
    (installed / "meta" / "runtime.yml").write_text("requires_ansible: 2.18\n")
    with pytest.raises(collection.KubesprayError, match="cannot determine which ansible-core"):
        collection.read(installed)


def test_no_window_at_all_is_an_error_and_not_everything(installed: Path) -> None:
    (installed / "meta" / "runtime.yml").write_text("{}\n")
    (installed / "playbooks" / "ansible_version.yml").write_text("[]\n")
    with pytest.raises(
        collection.KubesprayError, match="specifies which ansible-core version Kubespray requires"
    ):
        collection.read(installed)


def test_an_installation_beside_that_is_not_in_use_is_the_cure(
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
def test_the_group_that_kubespray_makes(given, made):
    assert groups.with_made(given) == made

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The early check, the consent and the download. uv is a stub here; test_any_python.py runs the real one."""

from __future__ import annotations

import ast
import runpy
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import (
    install_commands,
    old_python,
    python_choice,
    python_download,
    pythons,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation.python_download import (
    Sources,
)

KUBESPRAY = python_choice.expected("v2.31.0")
TOO_NEW = pythons.Python("/usr/bin/python3.14", (3, 14, 4), True)


def program(path: Path, script: str = "") -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{script}\n")
    path.chmod(0o755)


@pytest.fixture(autouse=True)
def programs(tmp_path, monkeypatch):
    """The only directory in PATH, on a machine whose only Python is 3.14."""
    monkeypatch.setenv("PATH", str(tmp_path / "bin"))
    monkeypatch.delenv("CI", raising=False)
    monkeypatch.setattr(pythons, "on_this_machine", lambda _path: [TOO_NEW])
    monkeypatch.setattr(sys, "argv", ["ansible-playbook", "k8n.cluster.up", "-e", "token=s3cret"])
    return tmp_path / "bin"


@pytest.mark.parametrize(
    ("version", "window"),
    [
        ("", f">={collection.DEFAULT_CORE}.0"),
        ("v2.29.1", ">=2.17.0"),
        ("release-2.30", ">=2.17.0"),
        (f"v2.31.0@{'a' * 40}", ">=2.18.0"),
        ("master", None),
        ("v2.99.0", None),
        ("./missing", None),
    ],
)
def test_requirement_of_a_release_is_known_before_the_clone(version, window):
    found = python_choice.expected(version)
    assert (found and found.window.split(",")[0]) == window


def choose(directory, answer=None, agreed=False, asked_for=""):
    # Without prompt_until, as in ansible-core 2.14, no prompt is possible.
    display = SimpleNamespace(display=str)
    if answer is not None:
        display.prompt_until = lambda _question: answer
    return python_choice.choose(KUBESPRAY, asked_for, directory, agreed=agreed, display=display)


def test_download_is_allowed_by_the_option_or_at_the_prompt(tmp_path):
    assert choose(tmp_path, b"n", agreed=True) is None
    assert choose(tmp_path, b"") is None


@pytest.mark.parametrize("answer", [None, b"n"])
def test_refusal_prints_this_command_with_the_option(tmp_path, answer):
    with pytest.raises(RefusedError) as caught:
        choose(tmp_path, answer)
    assert (
        "\n  ansible-playbook k8n.cluster.up -e token=HIDDEN -e controller_download_python=true\n"
        in str(caught.value)
    )


def test_requested_python_is_never_replaced_by_a_download(tmp_path, monkeypatch):
    monkeypatch.setattr(pythons, "probe", lambda _path: TOO_NEW)
    with pytest.raises(RefusedError, match="-e controller_python= -e controller_download_python"):
        choose(tmp_path, b"y", agreed=True, asked_for="python3.14")


def test_python_of_another_cluster_directory_is_not_used(tmp_path, monkeypatch):
    other = pythons.Python("/srv/other/.k8n/python/cpython-3.13/bin/python3", (3, 13, 1), True)
    monkeypatch.setattr(pythons, "on_this_machine", lambda _path: [other])
    assert choose(tmp_path, agreed=True) is None


@pytest.mark.parametrize(
    ("wheels", "minor"),
    [
        ([], 13),
        (["a-1-cp311-abi3-x.whl", "b-1-cp314-cp314-x.whl"], 13),
        (["a-1-cp312-cp312-x.whl", "b-1-cp314-cp314-x.whl"], 12),
    ],
)
def test_downloaded_version_matches_the_wheelhouse(tmp_path, wheels, minor):
    for name in wheels:
        (tmp_path / name).touch()
    assert python_download.minor(KUBESPRAY, str(tmp_path)) == minor


def failure(directory, **sources):
    with pytest.raises(pythons.PythonError) as caught:
        python_download.install(KUBESPRAY, directory, Sources(**sources))
    return str(caught.value)


def test_failed_download_hides_credentials_and_leaves_nothing(tmp_path, programs):
    program(programs / "uv", 'echo "$https_proxy https://me:t0ken@mirror.example/a"; exit 2')
    text = failure(tmp_path, proxy="http://user:s3cret@proxy.example:3128")
    assert "uv exited with status 2.\n  | HIDDEN https://HIDDEN@mirror.example/a\n" in text
    assert not (tmp_path / pythons.HOME).exists()


def test_failed_download_keeps_earlier_pythons(tmp_path, programs):
    program(programs / "uv")
    program(earlier := tmp_path / pythons.HOME / "cpython-3.10.1/bin/python3")
    assert "it does not start" in failure(tmp_path)
    assert [*(tmp_path / pythons.HOME).iterdir()] == [earlier.parents[1]]


def test_uv_is_installed_by_hash_if_there_is_a_lock_file(tmp_path, monkeypatch):
    lock = tmp_path / "lock.txt"
    lock.write_text("distlib==0.4.0 --hash=sha256:aa\n")
    assert f"Add uv to {lock}." in failure(tmp_path, lock_file=str(lock))

    def run(name, command, *_rest):
        if name == "pip":
            seen.append(Path(command[command.index("--require-hashes") + 2]).read_text().split())

    seen = []
    monkeypatch.setattr(python_download, "_run", run)
    lock.write_text("uv==1.0 \\\n    --hash=sha256:bb\n    # via x\nzipp==1 --hash=sha256:cc\n")
    failure(tmp_path, lock_file=str(lock))
    assert seen == [["uv==1.0", "--hash=sha256:bb"]]


@pytest.mark.parametrize(
    ("name", "line", "user"),
    [
        ("apt-cache", "apt-get install python3.12 python3.12-venv", "root"),
        ("dnf", "dnf install python3.12", "root"),
        ("brew", "brew install python@3.13", ""),
        ("pyenv", "pyenv install 3.13", ""),
        ("uv", "uv python install 3.13", ""),
        ("ls", f"{sys.executable} -m venv ~/uv-venv && ~/uv-venv/bin/pip install uv", ""),
    ],
)
def test_first_command_uses_a_program_that_the_machine_has(programs, name, line, user):
    program(programs / name, "echo python3.12-venv python3.14-venv")
    first = pythons.commands(KUBESPRAY.ansible_core)[0]
    assert (first["line"], first["user"]) == (line, user)


def test_venv_package_is_installed_first_if_it_is_missing(programs, monkeypatch):
    program(programs / "apt-cache", "echo python3.14-venv")
    monkeypatch.setattr(install_commands.importlib.util, "find_spec", lambda _name: None)
    commands = pythons.commands(KUBESPRAY.ansible_core)
    assert commands[0]["line"] == f"apt-get install python3.{sys.version_info[1]}-venv"
    assert [each["purpose"] for each in commands] == ["With uv", "Then", "Then"]


def test_git_is_installed_with_the_package_manager_of_the_machine(programs):
    program(programs / "dnf")
    assert install_commands.for_package("git")["line"] == "dnf install git"


def test_old_python_is_refused_on_import_with_an_installed_replacement(monkeypatch):
    package = Path(pythons.__file__).parents[2] / "__init__.py"
    name = pythons.__name__.rsplit(".", 3)[0]
    monkeypatch.setattr(sys, "version_info", (3, 9, 0))
    with pytest.raises(AnsibleError, match=r"needs Python 3\.10 or later") as caught:
        runpy.run_path(str(package), run_name=f"{name}.__init__")
    assert "\n  /usr/bin/python3.14 -m venv ~/start-3.14 && " in str(caught.value)


@pytest.mark.parametrize("module", [old_python, install_commands, pythons, collection])
def test_refusal_has_only_the_syntax_of_python_3_8(module):
    assert ast.parse(Path(module.__file__).read_text(), feature_version=(3, 8)).body

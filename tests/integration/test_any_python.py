# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Control nodes whose only Python is 3.9, 3.10 or 3.14, with real interpreters and the real uv.

uv downloads from a mock mirror: see python_mirror.py.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
import python_mirror
from _terminal import at_terminal
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import (
    python_choice,
)
from conftest import Ran, run

pytestmark = pytest.mark.slow

PYTHONS = Path(os.environ.get("K8N_PYTHONS", "/opt"))
# Hides the system's Python 3 in a private mount namespace, and runs the arguments.
ALONE = 'for each in /usr/bin/python3.*[0-9]; do mount --bind /dev/null "$each"; done; exec "$@"'
UP = "ansible-playbook k8n.cluster.up -e k8n_dir=prod -e k8n_nodes=192.0.2.10 -e k8n_user=admin"
CONTROLLER = "ansible-playbook k8n.cluster.controller -e k8n_dir=prod -e kubespray_version=./small"
# A stub of Kubespray that installs in seconds.
SMALL = {
    "galaxy.yml": "{namespace: kubernetes_sigs, name: kubespray, version: 9.1.0, readme: README.md, authors: []}",
    "README.md": "small",
    "meta/runtime.yml": "requires_ansible: '>=2.18,<2.19'",
    "playbooks/ansible_version.yml": "[]",
    "requirements.txt": "ansible-core==2.18.19",
}


def prefix(version: str) -> Path:
    path = PYTHONS / f"py{version.replace('.', '')}"
    if not (path / "bin/python3").exists():
        pytest.skip(
            f"Python {version} is missing: micromamba create -y -p {path} -c conda-forge python={version} "
            "(K8N_PYTHONS selects another parent directory)"
        )
    return path


@dataclass
class ControlNode:
    """A home directory and a shell in which the README's virtual environment is active."""

    home: Path
    environment: dict[str, str]

    def argv(self, script: str) -> list[str]:
        return ["unshare", "--mount", "sh", "-ec", ALONE, "sh", "sh", "-ec", script]

    def run(self, script: str, **more: str) -> Ran:
        return run(*self.argv(script), cwd=self.home, env={**self.environment, "CI": "1", **more})


@pytest.fixture(scope="module")
def shared(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    folder = tmp_path_factory.mktemp("pythons")
    python_mirror.build(prefix("3.13"), folder / "mirror")
    yield folder
    shutil.rmtree(folder)


@pytest.fixture
def only(shared: Path, tmp_path: Path) -> Iterator[Callable[[str], ControlNode]]:
    """A function that returns a control node with only the given Python."""

    def control_node(version: str) -> ControlNode:
        venv = shared / version
        if not venv.exists():
            subprocess.run([prefix(version) / "bin/python3", "-m", "venv", venv], check=True)
            subprocess.run([venv / "bin/pip", "install", "-q", "ansible-core"], check=True)
        for name, text in SMALL.items():
            (tmp_path / "small" / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / "small" / name).write_text(text)
        environment = {
            "HOME": str(tmp_path),
            "PATH": f"{venv}/bin:/usr/bin:/bin",
            "PYENV_ROOT": "",
            "PYTHONPATH": "",
            **python_mirror.environment(shared / "mirror"),
        }
        return ControlNode(tmp_path, environment)

    yield control_node
    shutil.rmtree(tmp_path)


def printed(ran: Ran, purpose: str) -> str:
    """Return the commands under the heading that starts with `purpose`, and under a following "Then"."""
    found = re.search(rf"^{purpose}.*:\n(?:(?:  .*|Then run .*:)\n)+", ran.output, re.M)
    assert found, ran.output
    return "\n".join(line for line in found[0].splitlines() if line.startswith("  "))


@pytest.mark.parametrize("playbook", ["up", "controller", "init", "preflight", "apply", "unpack"])
def test_python_3_9_is_refused_without_a_crash(
    only: Callable[[str], ControlNode], playbook: str
) -> None:
    ran = only("3.9").run(f"ansible-playbook k8n.cluster.{playbook}")
    assert ran.code == 1, ran.output
    assert "k8n.cluster needs Python 3.10 or later on the control node" in ran.output
    assert "Unexpected Exception" not in ran.output


def test_commands_printed_on_python_3_9_give_a_working_ansible(
    only: Callable[[str], ControlNode],
) -> None:
    node = only("3.9")
    commands = printed(node.run(UP), "(?:Or w|W)ith uv")
    ran = node.run(f"{commands}\n{CONTROLLER} --check")
    assert ran.code == 0, ran.output
    assert "Kubespray 9.1.0 (path, " in ran.output
    assert "No installed Python is suitable" not in ran.output


@pytest.mark.parametrize("version", ["3.10", "3.14"])
def test_up_refuses_before_it_creates_or_fetches_anything(
    only: Callable[[str], ControlNode], version: str
) -> None:
    node = only(version)
    ran = node.run(f"{UP} -e kubespray_version=v2.31.0 -e k8n_kubespray_source=./missing")
    assert ran.code == 2
    assert f"runs on Python 3.11 to 3.13 with venv; found {version}." in ran.output
    assert ran.tasks() == ["Determine the cluster directory and the steps to run"]
    assert not (node.home / "prod").exists()


def test_printed_command_downloads_a_python_from_a_wheelhouse_and_a_mirror(
    only: Callable[[str], ControlNode],
) -> None:
    node = only("3.14")
    download = "-m pip download -q -d wheels"
    python = prefix("3.13") / "bin/python3"
    assert node.run(f"{python} {download} ansible-core==2.18.19 distlib uv").code == 0
    command = f"{CONTROLLER} -e controller_wheelhouse=wheels"

    ran = node.run(printed(node.run(command), "To download it"))

    assert ran.code == 0, ran.output
    assert "ansible-core 2.18.19, Python 3.13." in ran.output
    venv = node.home / "prod/.k8n/controller/current/venv"
    assert (venv / "bin/python").resolve().is_relative_to(node.home / "prod/.k8n/python")
    assert not list(node.home.glob(".local/**/*python*"))
    assert not (node.home / "prod/.k8n/python/.uv").exists()
    assert " changed=0 " in node.run(command).output
    # Another Kubespray uses the same Python, so it needs no consent. Another cluster directory does not use it.
    (node.home / "small/README.md").write_text("changed")
    preview = f". prod/activate; {command} --check"
    assert "No installed Python" not in node.run(preview).output
    assert "No installed Python" in node.run(f"{preview} -e k8n_dir=other").output


def test_up_downloads_a_python_after_one_prompt(only: Callable[[str], ControlNode]) -> None:
    node = only("3.10")
    # With init_overwrite, up installs Kubespray first. It then stops, because the stub has no sample inventory.
    command = f"{UP} -e kubespray_version=./small -e init_overwrite=site.yml"
    ended = at_terminal(
        node.argv(command), node.home, [("[Y/n]", "\r")], node.environment, 400, seconds=300
    )
    screen = "\n".join(ended.screen)
    assert screen.count("Download a suitable Python with uv into") == 1, screen
    assert "ansible-core 2.18.19, Python 3.13." in screen, screen
    assert "has no inventory/sample" in screen


def test_failed_download_leaves_nothing_and_prints_commands_that_work(
    only: Callable[[str], ControlNode],
) -> None:
    node = only("3.14")
    ran = node.run(
        f"{CONTROLLER} -e controller_download_python=true",
        UV_PYTHON_INSTALL_MIRROR=(node.home / "missing").as_uri(),
    )
    assert ran.code == 2
    assert "Cannot download Python 3.13: uv exited with status" in ran.output
    assert "Nothing was changed: the incomplete installation was removed" in ran.output
    assert not (node.home / "prod").exists()

    again = node.run(f"{printed(ran, '(?:Or w|W)ith uv')}\n{CONTROLLER} --check")
    assert again.code == 0, again.output
    assert "No installed Python" not in again.output


def test_requirements_assumed_before_the_clone_match_the_releases(repository: Path) -> None:
    git = ("git", "-C", str(repository))
    known = {tag: python_choice.expected(tag) for tag in run(*git, "tag").output.split()}
    assert known["v2.31.0"]
    for tag, kubespray in known.items():
        if kubespray:
            text = run(*git, "show", f"{tag}:playbooks/ansible_version.yml").output
            low, high = re.findall(r"mal_ansible_version: (\d+\.\d+)", text)
            assert kubespray.window == f">={low}.0,<{high}.0", tag

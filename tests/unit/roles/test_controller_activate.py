# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that the `activate` script in a copied cluster directory does not activate the original cluster."""

from __future__ import annotations

import os
import shlex
import shutil
import subprocess
from pathlib import Path

import jinja2
import pytest
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

TEMPLATE = isolated_ansible.CHECKOUT / "roles" / "controller" / "templates" / "activate.j2"


@pytest.fixture
def prod(tmp_path: Path) -> Path:
    """A cluster directory with every file that `activate` checks for."""
    directory = tmp_path / "my prod"
    (directory / ".k8n" / "controller" / "current").mkdir(parents=True)
    (directory / "ansible.cfg").touch()
    # The same Jinja settings as in Ansible.
    jinja = jinja2.Environment(trim_blocks=True, keep_trailing_newline=True, autoescape=False)
    jinja.filters |= {"quote": shlex.quote, "basename": os.path.basename}
    text = jinja.from_string(TEMPLATE.read_text()).render(
        __controller_plan={"directory": str(directory)},
        _controller_home=f"{directory}/.k8n/controller",
    )
    (directory / "activate").write_text(text)
    return directory


def source(shell: str, cwd: Path, file: str) -> subprocess.CompletedProcess[str]:
    if not shutil.which(shell):
        pytest.skip(f"{shell} is not installed: apt-get install {shell}")
    return subprocess.run(
        [shell, "-uc", f". '{file}' && echo \"$ANSIBLE_CONFIG\""],
        cwd=cwd,
        env={"PATH": "/usr/bin:/bin"},
        capture_output=True,
        text=True,
        check=False,
    )


@pytest.mark.parametrize("shell", ["dash", "bash", "zsh"])
def test_activate_fails_in_a_copied_directory(shell: str, prod: Path) -> None:
    staging = prod.parent / "staging"
    shutil.copytree(prod, staging)
    done = source(shell, staging, "./activate")
    assert (done.returncode, done.stdout) == (1, "")
    assert done.stderr == (
        f"./activate was copied or moved, and still points to {prod}. To use this directory, "
        "run k8n.cluster.controller with -e k8n_dir=.\n"
    )
    # Only bash and zsh expose the path of the sourced file.
    if shell != "dash":
        done = source(shell, prod.parent, f"{staging}/activate")
        assert done.stderr.endswith(f" with -e k8n_dir={staging}\n")


@pytest.mark.parametrize("shell", ["dash", "bash", "zsh"])
def test_activate_works_through_relative_absolute_and_symlinked_paths(
    shell: str, prod: Path
) -> None:
    (prod.parent / "link").symlink_to(prod)
    other = prod.parent / "other"
    other.mkdir()
    (other / "activate").write_text("of another cluster")
    for cwd, file in (
        (prod, "./activate"),
        (prod.parent, "link/activate"),
        (prod.parent / "link", "./activate"),
        (other, f"{prod}/activate"),
    ):
        done = source(shell, cwd, file)
        assert (done.returncode, done.stdout, done.stderr) == (0, f"{prod}/ansible.cfg\n", "")

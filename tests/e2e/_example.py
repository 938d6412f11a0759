# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A copy of examples/repository, with the built collection and Kubespray installed from its requirements.yml."""

import os
import shutil
import subprocess
from pathlib import Path

import yaml
from _release import REPOSITORY, WORKING_TREE

ROOT = Path(__file__).resolve().parents[2]
SITE = ("ansible-playbook", "site.yml", "--vault-password-file", "vault-password")
# Makes sudo on a lab host ask for the password in the example's vault, except for the tests' own kubectl.
REQUIRE_PASSWORD = (
    "echo server:change-me | chpasswd -c SHA512 && "
    "echo 'server ALL=(ALL) NOPASSWD: /usr/local/bin/kubectl' > /etc/sudoers.d/90-server"
)


def _environment() -> dict[str, str]:
    """Return the environment without the paths that would find the checkout instead of the installed collection."""
    return {
        name: value
        for name, value in os.environ.items()
        if not name.startswith("ANSIBLE_") and name != "PYTHONPATH"
    }


def run(directory: Path, *argv: object, **variables: str) -> subprocess.CompletedProcess[str]:
    """Run a command in the example's directory. stderr is merged into stdout."""
    return subprocess.run(
        [*map(str, argv)], cwd=directory, env={**_environment(), "COLUMNS": "1000", **variables},
        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
    )  # fmt: skip


def succeeds(directory: Path, *argv: object, **variables: str) -> str:
    done = run(directory, *argv, **variables)
    assert done.returncode == 0, done.stdout[-5000:]
    return done.stdout


def install(folder: Path) -> Path:
    """Build the collection, copy the example from that archive, and install its requirements. Return the copy."""
    source, directory = folder / "source", folder / "repository"
    source.mkdir()
    tree = subprocess.check_output(WORKING_TREE, cwd=ROOT)
    subprocess.run(["tar", "-x", "-C", source], input=tree, check=True)
    succeeds(source, "ansible-galaxy", "collection", "build", "--output-path", folder)
    (archive,) = folder.glob("k8n-cluster-*.tar.gz")
    succeeds(folder, "tar", "-xf", archive, "--strip-components=1", "examples/repository")
    shutil.rmtree(source)
    # Replace only the sources, which are on GitHub.
    requirements = yaml.safe_load((directory / "requirements.yml").read_text())
    ours, kubespray = requirements["collections"]
    ours.update(name=str(archive), type="file", version="*")
    kubespray["name"] = f"file://{REPOSITORY.resolve()}"
    (directory / "requirements.yml").write_text(yaml.safe_dump(requirements))
    succeeds(
        directory, "ansible-galaxy", "collection", "install", "--no-deps", "-r", "requirements.yml"
    )
    (directory / "vault-password").write_text("example")
    return directory


def connect(
    directory: Path, state: Path, nodes: list[str], web: str, settings: dict[str, str]
) -> None:
    """Point the inventory at lab hosts.

    `state` is the lab's directory in .lab, and `settings` has more files for group_vars/k8s_cluster.
    """
    inventory = directory / "inventory"
    for name, old, new in (
        ("cluster.k8n.yml", "10.10.1.11-13", " ".join(nodes)),
        ("web.yml", "10.10.1.21", web),
    ):
        (inventory / name).write_text((inventory / name).read_text().replace(old, new))
    shutil.copy(state / "vars.yml", inventory / "group_vars/all/z-lab.yml")
    shutil.copy(ROOT / "tests/lab/busy.yml", inventory / "group_vars/all")
    for name, text in settings.items():
        (inventory / "group_vars/k8s_cluster" / name).write_text(text)


def site(directory: Path, *options: str) -> str:
    """Run site.yml as the manual does, assert that it succeeds, and return its output."""
    return succeeds(directory, *SITE, *options)


def recap(output: str) -> dict[str, int]:
    """Return the number of changes on each host, from the last recap."""
    rows = (line.split() for line in output.rpartition("PLAY RECAP")[2].splitlines()[1:])
    return {row[0]: int(row[3].removeprefix("changed=")) for row in rows if row[1:2] == [":"]}

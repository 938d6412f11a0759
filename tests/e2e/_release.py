# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Use another Kubespray release, with its own ansible-core, as the `controller` playbook installs it."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "sessions"))
from _environment import this_collection_alone

# The demo and the benchmarks run as scripts, without this collection on Python's path.
sys.path.append(str(this_collection_alone()))
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection

DEFAULT = collection.DEFAULT_VERSION
# The version and commit of this collection's previous release.
LAST_RELEASE = ("0.5.0", "c3efba21")
# The path of Kubespray's git repository, which tests/setup.sh provides. k8n.cluster.init also reads Kubespray's sample
# inventory from it.
REPOSITORY = Path(__file__).resolve().parent.parent.parent / ".cache" / "kubespray.git"
# Prints the collection in the git working tree, without its tests, as a tar archive.
WORKING_TREE = (
    "sh",
    "-c",
    "git ls-files -co --exclude-standard . :!tests | tar -c --ignore-failed-read -T -",
)


def has(version: str) -> bool:
    """Whether the repository has this tag, branch or NAME@COMMIT."""
    commit = f"{collection.revision(version)}^{{commit}}"
    found = subprocess.run(
        ["git", "-C", str(REPOSITORY), "rev-parse", "-q", "--verify", commit, "--"],
        capture_output=True, check=False,
    )  # fmt: skip
    return found.returncode == 0


def missing(version: str) -> str | None:
    """Return a hint if the repository lacks this release, otherwise None."""
    if has(version):
        return None
    return (
        f"Kubespray {version} is not in .cache/kubespray.git. From a git checkout with all tags: "
        "K8N_KUBESPRAY_CHECKOUT=/path/to/kubespray make setup"
    )


def moved_on(folder: Path) -> Path:
    """Create a bare repository in which the branch of the default release is one commit past the pinned one."""
    branch, commit = collection.pinned(DEFAULT)
    git = ["git", "-C", str(folder), "-c", "user.name=test", "-c", "user.email=test@example.org"]
    subprocess.run(["git", "init", "-q", "--bare", "-b", branch, str(folder)], check=True)
    subprocess.run(
        [*git, "fetch", "-q", "--depth=1", REPOSITORY.resolve().as_uri(), commit], check=True
    )
    # The later commit has no files, so nothing works if it is installed instead.
    empty = subprocess.check_output([*git, "mktree"], input="", text=True).strip()
    later = subprocess.check_output(
        [*git, "commit-tree", "-m", "later", "-p", commit, empty], text=True
    )
    subprocess.run([*git, "update-ref", f"refs/heads/{branch}", later.strip()], check=True)
    return folder


def activated(directory: Path) -> dict[str, str]:
    """Return the environment after sourcing the directory's `activate` file, or the current one if it has none."""
    script = directory / "activate"
    if not script.is_file():
        return dict(os.environ)
    # Drop PYTHONPATH: it also contains this collection, and would hide the copy that `controller` installed.
    own = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
    said = subprocess.run(
        ["sh", "-c", '. "$0" && exec env -0', str(script)],
        check=True, stdout=subprocess.PIPE, text=True, env=own,
    ).stdout  # fmt: skip
    return dict(line.split("=", 1) for line in said.split("\0") if line)

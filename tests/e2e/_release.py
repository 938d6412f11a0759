# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Use another Kubespray release, with its own ansible-core, as the `controller` playbook installs it."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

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
    """Whether the repository has this tag, branch or commit."""
    commit = f"{version}^{{commit}}"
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

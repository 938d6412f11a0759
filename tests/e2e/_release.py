# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Another Kubespray than the installed one, with the ansible-core that it wants, as `controller` gives it to a user."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

# Where tests/setup.sh keeps Kubespray's repository, from which init takes the sample, too.
REPOSITORY = Path(__file__).resolve().parent.parent.parent / ".cache" / "kubespray.git"


def has(version: str) -> bool:
    """Whether the repository has this tag, branch or commit."""
    commit = f"{version}^{{commit}}"
    found = subprocess.run(
        ["git", "-C", str(REPOSITORY), "rev-parse", "-q", "--verify", commit, "--"],
        capture_output=True, check=False,
    )  # fmt: skip
    return found.returncode == 0


def missing(version: str) -> str | None:
    """What to do where this release cannot be installed from here, None where it can."""
    if has(version):
        return None
    return (
        f"Kubespray {version} is not in .cache/kubespray.git. From a git checkout with all tags: "
        "K8N_KUBESPRAY_CHECKOUT=/path/to/kubespray make setup"
    )


def activated(directory: Path) -> dict[str, str]:
    """The environment of a shell that has sourced what `controller` has put there; this one where there is nothing."""
    script = directory / "activate"
    if not script.is_file():
        return dict(os.environ)
    # That has this collection, too, and what it installs shall be found there.
    own = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
    said = subprocess.run(
        ["sh", "-c", '. "$0" && exec env -0', str(script)],
        check=True, stdout=subprocess.PIPE, text=True, env=own,
    ).stdout  # fmt: skip
    return dict(line.split("=", 1) for line in said.split("\0") if line)

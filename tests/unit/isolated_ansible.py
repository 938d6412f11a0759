# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the installed Ansible in isolation from the user's settings, with this collection and its own HOME.

Collections in the test's directory, such as a fake Kubespray, take precedence.
"""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

import ansible_collections.k8n.cluster
import pytest

# True under `make check`, which skips the tests that start an Ansible process.
QUICK = bool(os.environ.get("K8N_QUICK"))
CHECKOUT = Path(next(iter(ansible_collections.k8n.cluster.__path__)))


def environment(folder: Path, **more: str) -> dict[str, str]:
    """Return the environment for an isolated Ansible run. Under `make check`, skip the test instead."""
    if QUICK:
        pytest.skip("It starts an Ansible process, which is too slow for `make check`.")
    kept = {key: value for key, value in os.environ.items() if not key.startswith("ANSIBLE_")}
    return {
        **kept,
        "HOME": str(folder / "home"),
        "ANSIBLE_COLLECTIONS_PATH": f"{folder / 'collections'}:{CHECKOUT.parent.parent.parent}",
        "ANSIBLE_NOCOLOR": "1",
        **more,
    }


def ansible(folder: Path, *arguments: str, **more: str) -> subprocess.CompletedProcess[str]:
    """Run `python -m ansible` with these arguments in `folder`. stderr is merged into stdout."""
    return run(folder, [sys.executable, "-m", "ansible", *arguments], **more)


def run(folder: Path, command: Sequence[str], **more: str) -> subprocess.CompletedProcess[str]:
    """Run any command in the isolated Ansible environment."""
    return subprocess.run(
        command,
        cwd=folder,
        env=environment(folder, **more),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Paths for ARA, the web-based recorder of Ansible runs, in a cluster directory."""

from __future__ import annotations

import subprocess
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from .mistakes import InitError

# The Python of the venv that k8n.cluster.controller creates in a cluster directory.
INTERPRETER = Path(".k8n") / "controller" / "current" / "venv" / "bin" / "python"
# The directory of ARA's database, relative to the cluster directory.
FOLDER = ".k8n/ara"
_SECONDS = 60


def callback_plugins(directory: Path, running: str) -> str:
    """Return the directory of ARA's callback plugin. Raises InitError if ARA is not installed.

    ARA is looked up with the Python of the cluster directory's venv if that exists, otherwise with `running`, the
    current interpreter.
    """
    python = directory / INTERPRETER
    interpreter = str(python) if python.exists() else running
    argv = [interpreter, "-m", "ara.setup.callback_plugins"]
    try:
        done = subprocess.run(argv, capture_output=True, text=True, timeout=_SECONDS, check=False)
        folder = done.stdout.strip()
    except (OSError, subprocess.TimeoutExpired):
        folder = ""
    if not Path(folder).is_absolute() or not Path(folder).is_dir():
        raise InitError(
            Fix(
                f"k8n_ara: ARA is not installed for {interpreter}. Run k8n.cluster.controller with k8n_ara=true, "
                "or install it with pip.",
                [on_control_node([interpreter, "-m", "pip", "install", "ara[server]"])],
            )
        )
    # A relative path holds in every clone.
    return folder.removeprefix(f"{directory}/")

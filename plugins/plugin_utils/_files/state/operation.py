# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The start time of a change that apply has not finished. It protects the snapshot from before that change."""

from __future__ import annotations

import time
from pathlib import Path

from .store import DIRECTORY, StateFile, deleting

STATE = StateFile(
    DIRECTORY / "operation.json",
    1,
    lambda data: int(data["started"]),
    deleting("Copy the snapshots that you want to keep, then delete this file."),
)


def begin(directory: Path) -> None:
    """A retry keeps the time of the first attempt. Raises StateError."""
    if STATE.read(directory) is None:
        STATE.write(directory, STATE.dumps({"started": int(time.time())}))


def end(directory: Path) -> None:
    """Raises StateError."""
    if STATE.read(directory) is not None:
        (directory / STATE.path).unlink()

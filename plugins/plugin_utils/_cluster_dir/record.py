# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The state that k8n.cluster.init stores for a cluster directory, in .k8n/init.json."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .._files.state.store import StateError, StateFile
from .mistakes import InitError

FILE = Path(".k8n") / "init.json"


@dataclass(frozen=True)
class Record:
    """The files that the last init run wrote, and the Kubespray that it used."""

    # The version of the Kubespray whose sample was copied; "" before the first run.
    kubespray: str = ""
    # Path within the directory -> checksum of what was written there.
    files: Mapping[str, str] = field(default_factory=dict)
    # All variables that this Kubespray defines.
    variables: tuple[str, ...] = ()
    # Maps each variable that Kubespray has dropped since init first ran to the Kubespray version that dropped it and to
    # guesses of its new name.
    removed: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)

    def text(self) -> str:
        """Serialize the record for init.json."""
        return STATE.dumps(
            {
                "kubespray": self.kubespray,
                "files": dict(self.files),
                "removed": dict(self.removed),
                "variables": list(self.variables),
            }
        )


def _parse(data: Mapping[str, Any]) -> Record:
    return Record(
        str(data["kubespray"]),
        {str(name): str(value) for name, value in data["files"].items()},
        tuple(str(name) for name in data["variables"]),
        {str(name): dict(value) for name, value in data["removed"].items()},
    )


STATE = StateFile(
    FILE,
    1,
    _parse,
    "Restore it from version control, or delete it; init then treats files that differ from its own output as "
    "your edits, and keeps them.",
    oldest=0,
    sort_keys=True,
)


def checksum(content: bytes) -> str:
    """Return the checksum under which a file's content is recorded."""
    return hashlib.sha256(content).hexdigest()


def read(directory: Path) -> Record:
    """Return the directory's record, or an empty one if it has none. Raises InitError if it is damaged."""
    try:
        return STATE.read(directory) or Record()
    except StateError as exc:
        raise InitError(str(exc)) from exc

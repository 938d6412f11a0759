# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Track in .k8n/rollback.json a settings change that apply has not finished. Functions raise StateError."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from .store import DIRECTORY, StateFile, deleting

# The states of a change. KEPT means that it failed and was left in place, because k8n_rollback is false.
CHANGING, KEPT, ROLLING_BACK = STATES = "changing", "kept", "rolling back"


@dataclass
class Change:
    """A settings change that can be rolled back. `name` names the directory with each host's backup copies."""

    name: str = ""
    state: str = CHANGING
    # The digest of the inventory and settings from which the change was planned.
    digest: str = ""
    # `settings` has the plan's output lines about the changed variables, and `names` the variables' names.
    settings: list[str] = field(default_factory=list)
    names: list[str] = field(default_factory=list)
    # `touched` has the hosts that may have changed, in the order of the changes. `drained` has those that were drained.
    touched: list[str] = field(default_factory=list)
    drained: list[str] = field(default_factory=list)
    # The control plane hosts that hold a backup of the affected API objects.
    with_objects: list[str] = field(default_factory=list)
    # The blocking health findings that existed before the change, as "HOST CHECK_ID". They do not cause a rollback.
    known: list[str] = field(default_factory=list)
    # Lines that explain the failure.
    cause: list[str] = field(default_factory=list)


@dataclass
class Record:
    """The content of rollback.json.

    `attempted` has the variables that a step that cannot be rolled back may have applied in part.
    """

    attempted: list[str] = field(default_factory=list)
    change: Change | None = None


def _parse(data: dict[str, Any]) -> Record:
    change = Change(**data["change"]) if data["change"] else None
    lists = [data["attempted"]]
    if change:
        lists += (getattr(change, name) for name, each in vars(Change()).items() if each == [])
        if not re.fullmatch(r"\w+", change.name) or change.state not in STATES:
            raise ValueError("its structure is invalid")
    if not all(
        isinstance(each, list) and all(isinstance(one, str) for one in each) for each in lists
    ):
        raise ValueError("its structure is invalid")
    return Record(data["attempted"], change)


STATE = StateFile(
    DIRECTORY / "rollback.json",
    1,
    _parse,
    deleting("Delete the file. The unfinished change can then no longer be rolled back."),
    max_bytes=2**26,
)


def read(directory: Path) -> Record:
    return STATE.read(directory) or Record()


@contextmanager
def editing(directory: Path) -> Iterator[Record]:
    """Yield the content of rollback.json for editing, then save it. If it is empty, delete the file."""
    record = read(directory)
    yield record
    if record != Record():
        STATE.write(directory, STATE.dumps(asdict(record)))
    elif (directory / STATE.path).exists():
        (directory / STATE.path).unlink()


def clear(directory: Path) -> None:
    """Forget the unfinished change. Call this once the other state files describe the cluster again."""
    with editing(directory) as record:
        record.attempted, record.change = [], None

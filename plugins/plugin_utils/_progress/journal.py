# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Files in Ansible's temporary directory through which tasks and child runs inform the progress callback.

The data is for display only, so a file that cannot be read or written never fails a run.
"""

from __future__ import annotations

import hashlib
import json
import os
from contextlib import suppress
from dataclasses import asdict, dataclass, field
from pathlib import Path

from ansible import constants as C

from .._text.lines import printable
from .._text.mask import Mask, registered

# The name of the environment variable that tells a child run the path of its parent's journal file, in which the two
# exchange an Operation.
PARENT = "K8N_PARENT_JOURNAL"
# Read on import, because of_parent() removes the variable.
_parent = Path(os.environ[PARENT]) if os.environ.get(PARENT) else None


@dataclass
class Operation:
    """The log path, start time and totals that a playbook run shares with the ansible-playbook runs that it starts."""

    log: str = ""
    # The start time of the outermost run, in seconds since the epoch. It is 0 until a progress callback has started.
    began: float = 0.0
    # Whether the parent run prints a summary.
    is_summarised: bool = False
    tasks: int = 0
    hosts: list[str] = field(default_factory=list)
    changed: dict[str, int] = field(default_factory=dict)
    # The cause of the first failure in a child run.
    cause: str = ""
    # The description of the cluster that the action cluster_summary returned, to be printed after a successful run.
    summary: str = ""

    @classmethod
    def read(cls, path: Path) -> Operation:
        try:
            return cls(**json.loads(path.read_bytes()))
        except (OSError, TypeError, ValueError):
            return cls()

    def write(self, path: Path) -> None:
        with suppress(OSError):
            path.write_text(json.dumps(asdict(self)), encoding="utf-8")


def own() -> Path:
    """Return the path of this run's journal, the file in which it exchanges an Operation with its child runs."""
    return Path(C.DEFAULT_LOCAL_TMP, "k8n-journal")


def of_parent() -> Path | None:
    """Return the path of the parent run's journal file, or None if this run has no parent.

    The environment variable that holds the path is removed, so that processes started by this run do not inherit it.
    """
    return Path(name) if (name := os.environ.pop(PARENT, "")) else None


def log(text: str) -> None:
    """Append `text` to the run's log file. Use it for messages that are not printed through Ansible's Display."""
    with suppress(OSError), open(Operation.read(own()).log, "a", encoding="utf-8") as file:
        file.write(f"{Mask()(text)}\n")


def is_first(key: str) -> bool:
    """Return False if any worker process of this run has already asked about `key`."""
    digest = hashlib.sha256(key.encode(errors="replace")).hexdigest()
    try:
        own().with_suffix(f".{digest}").touch(exist_ok=False)
    except OSError as exc:
        return not isinstance(exc, FileExistsError)
    return True


def note_cause(text: str) -> None:
    """Save the cause and fix of a failure that a task is about to report, for the progress callback's summary."""
    with suppress(OSError):
        own().with_suffix(".cause").write_text(
            registered(printable(text)).strip(), encoding="utf-8", errors="replace"
        )


def pass_cause(text: str) -> bool:
    """Pass the cause of this run's failure to the parent run, which ends later. Return False if there is none."""
    if _parent:
        with suppress(OSError):
            _parent.with_suffix(".child").write_text(text, encoding="utf-8", errors="replace")
    return bool(_parent)


def cause_of_child() -> str:
    """Return the cause that the last failed child run has passed, or ""."""
    try:
        return own().with_suffix(".child").read_text(encoding="utf-8")
    except OSError:
        return ""


def pass_own_fault() -> None:
    """Tell the parent run that this run has failed because of a fault in this collection."""
    if _parent:
        with suppress(OSError):
            _parent.with_suffix(".fault").touch()


def child_had_own_fault() -> bool:
    return own().with_suffix(".fault").exists()


def take_cause() -> str:
    path = own().with_suffix(".cause")
    try:
        text = path.read_text(encoding="utf-8")
        path.unlink()
    except OSError:
        return ""
    return text

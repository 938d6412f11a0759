# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The saved progress of a rolling maintenance.

Each change is recorded before it starts, so a run can be killed at any point.
"""

from __future__ import annotations

import time
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, NamedTuple

from ..._ansible.refused import RefusedError
from ..._files.state import git
from ..._files.state.store import DIRECTORY, StateFile, deleting
from ..._live.shape import fits
from ..._text.words import some
from ..options import DEAD
from .options import RESTART, Options, Work

# Saved progress older than this is discarded, so the next run maintains the already finished hosts again.
_MAX_AGE_SECONDS = 7 * 86400


class Active(NamedTuple):
    """A host whose maintenance has started."""

    # Whether this maintenance cordoned the node, and so must uncordon it.
    uncordon: bool
    # Whether the updates and tasks have finished.
    worked: bool = False
    # The boot identifier from before the required reboot. Empty if no reboot is needed.
    boot: str = ""


@dataclass
class Progress:
    """The progress of a maintenance. `hosts` lists every host that any of its runs has selected."""

    work: Work
    started: str
    hosts: list[str] = field(default_factory=list)
    done: list[str] = field(default_factory=list)
    active: dict[str, Active] = field(default_factory=dict)
    # True once the active hosts are being verified. From then on, an uncordoned host does not mean that the user
    # uncordoned it.
    verifying: bool = False

    @property
    def remaining(self) -> list[str]:
        return [host for host in self.hosts if host not in self.done]

    def save(self, directory: Path) -> None:
        """Write the state file, or delete it if the maintenance is finished."""
        if not self.remaining:
            (directory / STATE.path).unlink(missing_ok=True)
            return
        active = [{"host": host, **each._asdict()} for host, each in self.active.items()]
        git.protect(directory)
        STATE.write(
            directory, STATE.dumps({**vars(self), "work": self.work._asdict(), "active": active})
        )


_SHAPE = {
    "work": {"reboot": str, "update": bool, "tasks": str},
    "started": str,
    "hosts": [str],
    "done": [str],
    "active": [{"host": str, "uncordon": bool, "worked": bool, "boot": str}],
}


def _parse(data: Mapping[str, Any]) -> Progress:
    if not fits(data, _SHAPE):
        raise ValueError("its structure is invalid")
    active = {
        each["host"]: Active(*(each[key] for key in Active._fields)) for each in data["active"]
    }
    return Progress(
        Work(**data["work"]),
        data["started"],
        data["hosts"],
        data["done"],
        active,
        data.get("verifying") is True,
    )


STATE = StateFile(
    DIRECTORY / "maintain.json",
    1,
    _parse,
    deleting(
        "Uncordon the nodes that were under maintenance, then delete this file to start again."
    ),
)


def is_obsolete(directory: Path, saved: Progress, in_service: Collection[str]) -> bool:
    """Return whether the saved maintenance was finished manually or abandoned.

    `in_service` lists the active hosts that have been uncordoned.
    """
    if time.time() - (directory / STATE.path).stat().st_mtime > _MAX_AGE_SECONDS:
        return True
    return not saved.verifying and {*saved.remaining} <= {*in_service}


def load(
    directory: Path,
    options: Options,
    inventory: Collection[str],
    obsolete: bool = False,
    cordoned: Collection[str] = (),
) -> Progress:
    """Return the saved progress to resume from, or new progress. Raises RefusedError and StateError."""
    fresh = Progress(options.work, time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime()))
    saved = STATE.read(directory) or fresh
    active = {host: each for host, each in saved.active.items() if host in inventory}
    if obsolete:
        active = {host: each for host, each in active.items() if host in cordoned}
    if outside := [host for host in active if host not in options.hosts]:
        raise RefusedError(
            "",
            f"The maintenance of {some(outside)} is unfinished and must be completed first. Include it in --limit. "
            f"If it is a dead worker, add: -e {DEAD}={','.join(outside)}",
        )
    if options.restart or obsolete:
        saved, active = fresh, {host: Active(each.uncordon) for host, each in active.items()}
    if saved.work != options.work:
        raise RefusedError(
            "",
            f"The unfinished maintenance started at {saved.started} has different actions ({saved.work}) than "
            f"this run ({options.work}). "
            f"Resume it with the same variables. To restart with the new actions, add: -e {RESTART}=true",
        )
    hosts = [host for host in inventory if host in options.hosts or host in saved.hosts]
    return Progress(saved.work, saved.started, hosts, saved.done, active, saved.verifying)

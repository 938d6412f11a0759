# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Track unfinished operations (runs of apply, maintain, restore or up) in .k8n/operation.json.

The file holds the command that resumes each one, and the progress of an upgrade. Functions raise StateError.
"""

from __future__ import annotations

import fcntl
import os
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any, TypeVar

from .store import DIRECTORY, StateFile, deleting

APPLY, MAINTAIN, RESTORE, UP = "apply", "maintain", "restore", "up"
RUNNING, INTERRUPTED, FAILED, FINISHED = "running", "interrupted", "failed", "finished"
# The file that receives the output of apply, maintain, restore or up if the terminal is closed during the run.
OUTPUT = DIRECTORY / "operation.log"
_T = TypeVar("_T")


@dataclass
class Attempt:
    """The last run of apply, maintain, restore or up.

    `command` has its secrets masked. A killed run cannot update the file, so its `state` stays RUNNING.
    """

    command: str = "ansible-playbook k8n.cluster.apply -b"
    cwd: str = ""
    began: int = 0
    pid: int = 0
    log: str = ""
    state: str = INTERRUPTED
    step: str = ""
    # The start time of the earlier unfinished attempt that this one resumes, or 0.
    resumes: int = 0


@dataclass
class Upgrade:
    """The progress of an upgrade. Hosts are identified by name."""

    # For each host, a digest of the versions and settings that the upgrade installs on it.
    targets: dict[str, str] = field(default_factory=dict)
    done: list[str] = field(default_factory=list)
    # The batches of hosts, in the order in which the current Kubespray run drains them.
    waves: list[list[str]] = field(default_factory=list)
    # The hosts that were cordoned by someone else, which the upgrade must leave cordoned.
    kept: list[str] = field(default_factory=list)
    is_uncordoned: bool = False
    # The hosts on which Kubespray has finished the preparation plays, which precede the first drain.
    prepared: list[str] = field(default_factory=list)
    # The hosts whose kubelet was not yet at the target version when this attempt began.
    outdated: list[str] = field(default_factory=list)

    def drains(self, waves: list[list[str]]) -> None:
        self.waves, self.is_uncordoned = waves, False

    @property
    def active(self) -> list[str]:
        """The hosts that Kubespray was upgrading when it stopped: the unfinished hosts of the first incomplete wave."""
        done = {*self.done}
        return next(
            filter(None, ([host for host in wave if host not in done] for wave in self.waves)), []
        )

    @property
    def cordons(self) -> list[str]:
        """The hosts that the upgrade, not the user, may have left cordoned."""
        return [host for host in self.active if host not in self.kept and not self.is_uncordoned]


@dataclass
class Record:
    """The content of operation.json.

    `started` is the start time of the first attempt of an unfinished apply, or 0. It protects the snapshot taken before
    that change from pruning.
    """

    started: int = 0
    attempts: dict[str, Attempt] = field(default_factory=dict)
    upgrade: Upgrade | None = None

    @property
    def unfinished(self) -> dict[str, Attempt]:
        return {name: each for name, each in self.attempts.items() if each.state != FINISHED}

    def forget(self, *names: str) -> None:
        self.attempts = {name: each for name, each in self.attempts.items() if name not in names}


def _typed(kind: type[_T], data: dict[str, Any]) -> _T:
    if not all(isinstance(data[name], type(default)) for name, default in vars(kind()).items()):
        raise ValueError("its structure is invalid")
    return kind(**data)


def _parse(data: dict[str, Any]) -> Record:
    started = int(data["started"])
    # Release 0.3.0 stored only `started`, so treat such a file as one interrupted apply.
    if "attempts" not in data:
        return Record(started, {APPLY: Attempt(began=started)})
    attempts = {name: _typed(Attempt, each) for name, each in data["attempts"].items()}
    upgrade = (
        _typed(Upgrade, {"prepared": [], "outdated": [], **data["upgrade"]})
        if data["upgrade"]
        else None
    )
    if upgrade and not all(
        isinstance(host, str)
        for hosts in (upgrade.done, upgrade.prepared, upgrade.outdated, *upgrade.waves)
        for host in hosts
    ):
        raise ValueError("its structure is invalid")
    return Record(started, attempts, upgrade)


STATE = StateFile(
    DIRECTORY / "operation.json",
    1,
    _parse,
    deleting("Copy the snapshots that you want to keep, then delete this file."),
)


def read(directory: Path) -> Record:
    record = STATE.read(directory) or Record()
    for attempt in record.attempts.values():
        if attempt.state == RUNNING and not is_running(directory):
            attempt.state = INTERRUPTED
    return record


@contextmanager
def editing(directory: Path) -> Iterator[Record]:
    """Yield the record for editing, then save it. If the record is empty, delete the file."""
    record = read(directory)
    yield record
    if record != Record():
        STATE.write(directory, STATE.dumps(asdict(record)))
    elif (directory / STATE.path).exists():
        (directory / STATE.path).unlink()


def begin(directory: Path) -> None:
    """Record the start time of an apply. A retry keeps the time of the first attempt."""
    with editing(directory) as record:
        record.started = record.started or int(time.time())


def end(directory: Path) -> None:
    with editing(directory) as record:
        record.started, record.upgrade = 0, None


def abandon(directory: Path) -> None:
    """Record that the running apply was rolled back, so that there is nothing to resume."""
    with editing(directory) as record:
        record.started = 0
        if APPLY in record.attempts:
            record.attempts[APPLY].state = FINISHED


def note_step(directory: Path, step: str) -> None:
    with editing(directory) as record:
        for attempt in record.attempts.values():
            if attempt.state == RUNNING:
                attempt.step = step


def settle(directory: Path, *names: str) -> None:
    """Clear the unfinished runs of `names` (such as APPLY), once the live cluster shows nothing left to resume.

    Does nothing while apply, maintain, restore or up is running, because that run updates operation.json itself.
    """
    if not is_running(directory):
        with editing(directory) as record:
            record.forget(*{*names} - ({*record.attempts} - {*record.unfinished}))
            if APPLY in names:
                record.started, record.upgrade = 0, None


@contextmanager
def holding(directory: Path) -> Iterator[None]:
    """Hold a flock that tells other processes that apply, maintain, restore or up is running.

    Unlike a PID file, the lock disappears on a kill or reboot.
    """
    with ExitStack() as stack:
        with suppress(OSError):
            _lock(stack, directory, fcntl.LOCK_SH)
        yield


def is_running(directory: Path) -> bool:
    with ExitStack() as stack:
        try:
            _lock(stack, directory, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError as exc:
            return isinstance(exc, BlockingIOError)
    return False


def _lock(stack: ExitStack, directory: Path, how: int) -> None:
    descriptor = os.open(directory / DIRECTORY, os.O_RDONLY)
    stack.callback(os.close, descriptor)
    fcntl.flock(descriptor, how)

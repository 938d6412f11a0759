# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run Kubespray on workers through remote runners, in waves of parallel batches.

Before a host is assigned to another batch, its previous batch is fenced: it can run no more commands on the host.
"""

from __future__ import annotations

import re
import secrets
import tempfile
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from ..._execution.lock.lease import HostError
from ..._files import private_file
from ..._files.state import operation
from ..._files.state.store import DIRECTORY
from ..._lifecycle.playbooks import KUBESPRAY, OnRunners, limit
from ..._progress import journal
from ..._text.lines import counted
from ..._text.words import some
from ..transport import runners
from . import fence, waves
from .cluster import Cluster
from .options import Options
from .package import INVENTORY, Package

# The exit statuses of a rollout. After FAILED, no command is running on the hosts, so the caller may clean up. After
# HALTED, commands may still be running, so the caller must leave the nodes as they are.
FAILED, HALTED = 2, 3
WAIT_SECONDS, POLL_SECONDS = 300, 5
# A runner that prints nothing for this long counts as lost. The timeout is needed because Receptor does not report a
# dead node, and is long because a slow download prints nothing.
SILENCE_SECONDS = 900
_LAST_LINES = 20
_CHANGED = re.compile(r"^(\S+) +: ok=\d+ +changed=([1-9]\d{0,8})", re.MULTILINE)
_COLOR = re.compile(r"\x1b\[[\d;]*m")


@dataclass
class Rollout:
    """Runs the batches of workers for one step of apply.

    If the step drains nodes, `limits` has the maximum size of each wave. `arguments` are added to each batch's command.
    """

    work: OnRunners
    options: Options
    limits: Sequence[int]
    arguments: Sequence[str]
    cluster: Cluster
    package: Package
    directory: Path
    say: Callable[[str], None]
    stopped: threading.Event = field(default_factory=threading.Event)

    def __post_init__(self) -> None:
        self._id = secrets.token_hex(6)
        self._runners = [*self.options.runners]
        self._batches: dict[int, Sequence[str]] = {}
        self._tasks: dict[int, str] = {}
        self._done: set[str] = set()
        self._lost: set[str] = set()
        self._codes: list[int] = []
        self._changes: list[tuple[str, str]] = []

    def run(self) -> int:
        """Returns 0, FAILED or HALTED."""
        limits = [*self.limits]
        while pending := [host for host in self.work.hosts if host not in self._done]:
            if not self._runners:
                self.say(f"No runner machine is available for {some(pending)}.")
                return FAILED
            if not (wave := self._plan(pending, limits[0] if limits else 0)):
                return HALTED
            self._note(wave[0])
            self._run_wave(*wave)
            self._note(wave[0])
            if self._codes:
                return max(self._codes)
            if not self._lost:
                limits = limits[1:] or limits
        return 0

    def _note(self, wave: list[str]) -> None:
        """Store the upgrade's progress in operation.json, and the changed-task counts for the final summary.

        The batches cannot do this themselves, because they run on other machines.
        """
        with operation.editing(self.directory) as record:
            if record.upgrade and self.work.drains:
                record.upgrade.done = sorted({*record.upgrade.done, *self._done})
                record.upgrade.drains([sorted({*wave, *self._lost})])
        totals = journal.Operation.read(journal.own())
        while self._changes:
            host, count = self._changes.pop()
            totals.hosts = sorted({*totals.hosts, host})
            totals.changed[host] = totals.changed.get(host, 0) + int(count)
        totals.write(journal.own())

    def _plan(self, pending: list[str], most: int) -> tuple[list[str], dict[str, object]] | None:
        deadline, last = time.monotonic() + WAIT_SECONDS, ""
        while not self.stopped.is_set():
            try:
                live = {
                    host: state
                    for host, state in self.cluster.states().items()
                    if host not in self.work.dead
                }
                wave = (
                    waves.to_upgrade(
                        pending, self._lost, live, most, self.cluster.loads() if most > 1 else {}
                    )
                    if self.work.drains
                    else waves.to_add(pending, self._lost, live, {*self.work.hosts})
                )
                if wave.hosts:
                    if again := [host for host in wave.hosts if host in self._lost]:
                        self.say(
                            f"Batch replanned from the current node states: {_states(again, live)}."
                        )
                    return wave.hosts, self.cluster.join_variables()
                reason = _states(wave.waits_for, live)
                if self.work.drains:
                    reason += f"; serial allows {counted(most, 'unavailable node')}"
            except HostError as exc:
                reason = f"cannot use the API on {self.cluster.first}: {exc}"
            if time.monotonic() >= deadline:
                self.say(f"No batch can start: {reason}.")
                break
            if reason != last:
                self.say(f"Waiting up to {WAIT_SECONDS} s before the next batch: {reason}.")
            last = reason
            self.stopped.wait(POLL_SECONDS)
        return None

    def _run_wave(self, hosts: list[str], variables: Mapping[str, object]) -> None:
        jobs = []
        for batch in waves.split(hosts, len(self._runners), self.options.size):
            number = len(self._batches) + 1
            self._batches[number] = batch
            arguments = ("-i", INVENTORY, *limit(*batch), *self.arguments)
            jobs.append(runners.Job(number, KUBESPRAY, arguments))
        runners.share(
            jobs,
            [*self._runners],
            partial(self._run_batch, variables),
            lambda job: self._tasks.get(job.number, ""),
            self.say,
            repeat=False,
        )

    def _run_batch(self, variables: Mapping[str, object], runner: str, job: runners.Job) -> str:
        """Run one batch under its own fencing token. Return why the runner failed or disconnected, or ""."""
        hosts = self._batches[job.number]
        reached = [*hosts, *self.cluster.shared]
        token = fence.Fence(self._id, job.number, reached, self.cluster.execute)
        extra = {**self.work.variables, **variables}
        if self.work.drains:
            extra["serial"] = "100%"
            if self._lost.intersection(hosts):
                # The lost batch may have left a node cordoned. Without this flag, Kubespray neither drains nor
                # uncordons a node that is already cordoned.
                extra["upgrade_node_always_cordon"] = True
        self.say(f"BATCH {job.number} on {runner}: {some(hosts)}")
        try:
            with tempfile.TemporaryDirectory(prefix="k8n-batches-") as root:
                self.package.write(Path(root), reached, extra, token.ssh())
                if errors := token.grant():
                    self._codes.append(HALTED)
                    self.say(
                        f"Cannot write the fencing token of batch {job.number}:{_list(errors)}"
                    )
                    return ""
                files, lost = runners.send(
                    runner,
                    Path(root),
                    job,
                    partial(self._tasks.__setitem__, job.number),
                    watchdog=runners.Watchdog(SILENCE_SECONDS, self.stopped),
                )
        finally:
            self._tasks[job.number] = "fencing: waiting for its last commands"
            errors = token.revoke()
        if not lost:
            self._record(job.number, token.token, files)
            return ""
        self._runners.remove(runner)
        self._lost.update(hosts)
        if errors:
            self._codes.append(HALTED)
            self.say(
                f"Batch {job.number} is not repeated, because its last command may still be running. Its tokens "
                f"expire within {fence.EXPIRY_SECONDS} s. Check these hosts:{_list(errors)}"
            )
        return lost

    def _record(self, number: int, name: str, files: Mapping[str, bytes]) -> None:
        log, output = (
            self.directory / DIRECTORY / "runners" / f"{name}.log",
            files.get(runners.OUTPUT, b""),
        )
        log.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        private_file.write(log, output)
        recap = _CHANGED.findall(
            _COLOR.sub("", output.decode(errors="replace").rpartition("PLAY RECAP")[2])
        )
        self._changes.extend([each for each in recap if each[0] in self._batches[number]])
        if files[runners.STATUS].strip() == b"0":
            self._done.update(self._batches[number])
            self._lost.difference_update(self._batches[number])
            return
        self._codes.append(FAILED)
        lines = [line for line in output.decode(errors="replace").splitlines() if line]
        failures = [n for n, line in enumerate(lines, 1) if line.startswith(("fatal:", "failed:"))]
        shown = lines[: max(failures, default=None)][-_LAST_LINES:]
        if any("on the control node" in line for line in shown):
            shown.append(
                "In this output, 'control node' means the runner machine that ran the batch."
            )
        self.say("\n".join([*shown, f"Batch {number} failed. Its full output is in {log}"]))


def _states(hosts: Sequence[str], live: Mapping[str, str]) -> str:
    return some(f"{host} is {live[host]}" for host in hosts)


def _list(errors: Mapping[str, str]) -> str:
    return "".join(f"\n- {host}: {error}" for host, error in sorted(errors.items()))

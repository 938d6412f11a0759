# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run a plan step with rollback: back up the hosts, change them in waves, check each wave, and undo a failure."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix

from ..._checks.commands import playbook
from ..._files.state import rollback
from ..._progress import journal
from ..._progress.causes.model import OWN_FAULT
from ..._text.words import some
from .. import result as plan_result
from ..context import Execution
from ..effects.model import CHECKPOINT
from ..playbooks import CHECKS, DEPLOY, KUBESPRAY, PREPARE, SNAPSHOT, Command, InWaves, limit
from ..step import Step
from . import child, undo, waves, wording

# The maximum number of hosts to watch for crash loops during a run, since each needs its own process and connection.
# The health checks after a wave still cover all of its hosts.
_MAX_WATCHED = 10
_SETTLE_SECONDS = 120


class Trial:
    """Runs the commands of one step, and rolls them back on failure. The methods raise StateError."""

    def __init__(self, step: Step, execution: Execution, commands: Sequence[Command]) -> None:
        self._step, self._execution, self._commands = step, execution, commands
        self._change = rollback.Change()
        self._cluster: Mapping[str, Any] = {}
        self._last = child.Result(0, {})
        self._wave: Sequence[str] = ()
        self._is_shown = False
        self._checkpoints = [each for each in step.follow_ups if each["action"] == CHECKPOINT]

    def run(self, command: Command) -> int:
        """Run one of the step's commands, and return its exit status.

        All hosts are backed up before the first command that can change one.
        """
        if command[0] in (SNAPSHOT, PREPARE):
            return self._execution.call(command)
        if not self._change.name and (code := self._begin()):
            return code
        if not isinstance(command, InWaves):
            return self._guarded(command)
        groups = self._waves(command)
        is_merged = command.is_complete and not self._checkpoints
        for number, hosts in enumerate(groups, 1):
            if groups[1:]:
                self._execution.say(f"\nWAVE {number} of {len(groups)}: {some(hosts, 10)}")
            # Run the original command, without --limit, as the last wave, so that the result is the same as without
            # waves.
            if is_merged and number == len(groups):
                return self._guarded(command, hosts)
            if code := self._guarded([*command.each_wave, *limit(*hosts)], hosts, is_wave=True):
                return code
        return self._guarded(command) if command.is_complete else 0

    def contain(self, failed: Command) -> str | None:
        """Roll back after the command `failed`, and return the final message for the user.

        Return None if no rollback is needed; the caller then reports the failure.
        """
        change = self._change
        if not change.name:
            return "This step has changed nothing. Fix the errors above, then run k8n.cluster.apply again."
        found = undo.new_findings(self._last, change.known)
        crashes = self._last.of("watch")
        # Do not roll back if only the snapshot failed, or if the health check ran and found nothing new: the change did
        # not cause this failure.
        if failed[0] == SNAPSHOT or ("findings" in self._last.reports and not (found or crashes)):
            return None
        request = {**self._request(), "inspected": change.touched, "shown": self._to_show()}
        inspected = child.run(self._execution.call, [child.ROLLBACK], request).of("inspect")
        where = f" on {some(self._wave)}" if self._wave else ""
        change.cause = (
            wording.failures(crashes)
            or [*wording.failures(inspected), *wording.findings(found)]
            or [f"A task failed{where}; its error is above."]
        )
        if journal.child_had_own_fault() and not crashes:
            change.cause = [OWN_FAULT.meaning]
        lines = [*wording.settings(change.settings), *change.cause]
        if why := wording.why_final(self._step):
            return undo.described(f"No rollback: {why}.", lines, undo.fix_for(change))
        change.state = (
            rollback.ROLLING_BACK if self._cluster.get("rollback", True) else rollback.KEPT
        )
        self._store()
        if change.state == rollback.KEPT:
            lines.append(f"Changed so far: {some(change.touched)}.")
            fix = Fix(
                "The failed state is kept.", [playbook("plan", purpose="To plan the rollback")]
            )
            return undo.described("Not rolled back, because k8n_rollback is false.", lines, fix)
        outcome = undo.roll_back(self._execution, abandons=True)
        return undo.described(
            f"{outcome.headline}.", [*lines, *outcome.lines], outcome.fix or undo.fix_for(change)
        )

    def _begin(self) -> int:
        """Check the cluster's health and back up the hosts. Return the exit status.

        A resumed change keeps the backups from its first attempt.
        """
        step, folder = self._step, self._execution.folder
        resumed = rollback.read(folder).change
        change = resumed or rollback.Change(
            time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()),
            digest=self._execution.digest,
            settings=[*(plan_result.STATE.read(folder) or {}).get("settings", ())],
            names=[*dict.fromkeys((*step.settings, *step.activates))],
        )
        request = {
            "name": change.name,
            "names": change.names,
            "follow_ups": step.follow_ups,
            "gated": undo.CLUSTER_HOSTS,
            "wait": 0,
            "test": True,
        }
        result = child.run(self._execution.call, [child.BEGIN], request)
        if result.code:
            # If this resumes an interrupted attempt, that attempt may be why the hosts fail their checks. Adopt it, so
            # that contain() rolls it back.
            self._change = resumed or self._change
            return result.code
        self._cluster, self._change = result.of("survey").get("", {}), change
        if not resumed:
            change.known = sorted({*map(undo.key, undo.new_findings(result, ()))})
            saved = result.of("save")
            # The first control plane host comes first: it has the manifests that identify Kubespray's objects.
            servers = self._cluster.get("control_plane", ())
            change.with_objects = [
                host for host in servers if saved.get(host, {}).get("has_objects")
            ]
            undo.keep_baseline(folder)
        return 0

    def _waves(self, command: InWaves) -> list[list[str]]:
        # Do not use waves when repairing an unhealthy cluster: Kubespray would wait in vain for a host that only a
        # later wave repairs.
        if self._change.known and not self._step.needs_ready_hosts:
            return []
        etcd = self._cluster.get("etcd", ()) if "--tags" not in command else ()
        servers = self._cluster.get("control_plane", ())
        return waves.split(command, servers, etcd, bool(self._checkpoints))

    def _guarded(self, command: Command, hosts: Sequence[str] = (), is_wave: bool = False) -> int:
        """Run a command while watching its hosts for crash loops, and return non-zero on a new problem.

        After a wave, also put the change into effect on its hosts and check their health.
        """
        change, everyone = self._change, self._cluster.get("hosts", self._step.hosts)
        reached = hosts if is_wave else (*hosts, *(_limited(command) or everyone))
        self._wave = hosts
        change.touched = [*dict.fromkeys((*change.touched, *reached))]
        request = {
            **self._request(),
            "playbook": command[0],
            "watched": [*dict.fromkeys(reached)][:_MAX_WATCHED],
        }
        if command[0] in (KUBESPRAY, DEPLOY):
            request["shown"] = self._to_show()
        if self._cluster.get("is_coupled") and not wording.why_final(self._step):
            request.update(self._pacing(command))
        if is_wave:
            request.update(self._after_wave(hosts, _drains(command)))
            change.drained = [*dict.fromkeys((*change.drained, *request["drained"]))]
        self._store()
        self._last = child.run(self._execution.call, [child.GUARDED, *command[1:]], request)
        self._is_shown |= "difference" in self._last.reports
        is_checked = is_wave or command[0] in CHECKS
        is_worse = is_checked and undo.new_findings(self._last, change.known)
        return self._last.code or int(bool(is_worse or self._last.of("watch")))

    def _pacing(self, command: Command) -> dict[str, Any]:
        """Return where to pace the rollouts before a command, and where to end that before or after it."""
        first = self._change.with_objects[:1]
        # The last command may be a check alone, which must find the DaemonSets as Kubespray has left them.
        if command[0] in CHECKS:
            return {"unpaced_before": first}
        return {"paced": first, "unpaced_after": first if command == self._commands[-1] else []}

    def _after_wave(self, hosts: Sequence[str], may_drain: bool) -> dict[str, Any]:
        paths = [*self._checkpoints_of(hosts)] if may_drain else []
        known = self._change.known
        # A setting that an add-on or the network plugin also reads works only once their API objects are updated too.
        # So after a wave, check only that the hosts are stable, and leave the health checks for the end.
        is_coupled = self._cluster.get("is_coupled")
        return {
            "activated": hosts,
            "drained": hosts if paths else [],
            "checkpoints": paths,
            "stable": hosts if is_coupled else [],
            "gated": [] if is_coupled else hosts,
            "wait": 30 if known else _SETTLE_SECONDS,
            "test": not known,
        }

    def _checkpoints_of(self, hosts: Sequence[str]) -> Iterator[str]:
        for each in self._checkpoints:
            if not each["hosts"] or {*each["hosts"]} & {*hosts}:
                yield each["target"]

    def _to_show(self) -> list[str]:
        """Return the first changed host, whose changed files are shown to the user, or [] once that is done."""
        return [] if self._is_shown else [*(self._wave or self._change.touched)][:1]

    def _request(self) -> dict[str, Any]:
        return {"name": self._change.name, "names": self._change.names}

    def _store(self) -> None:
        if wording.why_final(self._step):
            undo.attempt(self._execution.folder, self._change.names)
            return
        with rollback.editing(self._execution.folder) as record:
            record.change = self._change


def _limited(command: Command) -> list[str]:
    return command[command.index("--limit") + 1].split(",") if "--limit" in command else []


def _drains(command: Command) -> bool:
    """Return whether the command reconfigures the kubelet, so that its hosts may need a drain."""
    return "--tags" not in command or bool(
        {"kubelet", "node"} & {*command[command.index("--tags") + 1].split(",")}
    )

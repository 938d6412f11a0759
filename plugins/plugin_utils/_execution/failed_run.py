# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""After a task of this collection or of Kubespray has failed, read the hosts and describe the failure.

A callback drives this, because Ansible runs no further task after a fatal failure. A child run reads the hosts.
"""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
import tempfile
import time
from collections.abc import Mapping
from contextlib import suppress
from typing import Any, NamedTuple

from ansible.errors import AnsibleError
from ansible.plugins.loader import action_loader
from ansible_collections.k8n.cluster.plugins.module_utils._evidence.collect import FIREWALL, OLD

from .._cluster_dir import up
from .._evidence import masking, records, task
from .._lifecycle.rollback import child
from .._progress import failure, journal, quiet
from .._progress.attempts import Attempts
from .._progress.command import INHERITED
from .._progress.report import failure_of, has_rescue
from .._text.outside import printable
from .._text.words import some
from . import fix_options, processes, supervisor
from .parent import Parent

REQUEST, KIND = "_k8n_evidence", "evidence"
_PLAYBOOK = "k8n.cluster.__internal.evidence"
_SECONDS = 17
_DROPPED = (
    "subset",
    "tags",
    "skip_tags",
    "check",
    "diff",
    "step",
    "flush_cache",
    "forks",
    "verbosity",
)
_HEADING = "ERRORS ON THE HOSTS, most conclusive first"
_UNRELATED = "OTHER ERRORS ON THE HOSTS, which may be harmless"


class Explanation(NamedTuple):
    """`text` is the whole section. `evidence` has the lines that belong on the last screen."""

    text: str = ""
    evidence: str = ""


class FailedRun:
    """Remembers the first fatal failure of a run and the hosts that failed."""

    def __init__(self) -> None:
        self._first: Any = None
        self._began = time.time()
        self._attempts = Attempts()
        self._failure: failure.Failure | None = None
        self._hosts: list[str] = []
        self._gathered: set[str] = set()
        self._typed: Mapping[str, Any] = {}
        self._inventory: list[Any] | None = None

    def use_passwords(self, play_context: Any) -> None:
        self._typed = {"connection": play_context.password, "become": play_context.become_pass}

    def play_started(self, play: Any) -> None:
        """Collect the secrets for the mask, once for each inventory: up creates it while it runs."""
        hosts = [*play.get_variable_manager()._inventory.hosts.values()]
        if hosts != self._inventory:
            self._inventory = hosts
            masking.start(play, hosts, self._typed.values())

    def succeeded(self, result: Any) -> None:
        if result._task.action.endswith(("setup", "gather_facts")):
            self._gathered.add(result._host.name)

    def retried(self, result: Any) -> None:
        self._attempts.retried(failure_of(result, result._host.name))

    def failed(self, result: Any, is_ignored: bool) -> None:
        path = result._task.get_path() or ""
        is_ours = quiet.of_collection(path)
        if is_ignored or not (is_ours or quiet.of_kubespray(path)):
            return
        this = self._attempts.with_first(failure_of(result, result._host.name))
        if this.is_own_fault:
            journal.pass_own_fault()
        if has_rescue(result._task):
            return
        # A refusal has its own explanation.
        if is_ours and _only_refuses(result._task) and not this.is_own_fault:
            return
        self._first, self._failure = self._first or result, self._failure or this
        self._hosts += [str(result._task_fields.get("delegate_to") or ""), result._host.name]

    def cause(self, explanation: Explanation) -> str:
        """Describe the first failure of a task on a host for the last screen, or return ""."""
        if self._failure is None:
            return ""
        return failure.with_evidence(failure.cause("FAILED", self._failure), explanation.evidence)

    def explain(self) -> Explanation:
        """Read the hosts, and return the explanation. It is empty if no such task has failed."""
        # The hosts' logs cannot explain a fault of this collection.
        if self._failure is None or self._failure.is_own_fault:
            return Explanation()
        try:
            return self._explained(self._first._task, self._first._host)
        # The failure itself is already on the screen, and the run's summary must follow.
        except (AnsibleError, OSError) as exc:
            return Explanation(f"\nCould not collect the evidence: {printable(str(exc), 200)}")

    def _explained(self, failed: Any, host: Any) -> Explanation:
        manager = failed.get_variable_manager()
        is_read = _runs_on_host(failed)
        hosts = records.hosts_to_read(self._hosts, manager._inventory.get_groups_dict())
        by_host = self._read(failed, hosts) if is_read and hosts else {}
        found = records.ranked(by_host)
        error = "\n".join(failure.said(self._first._result))
        named = f"{failed.get_name()} {failed.get_path()} {error}"
        # Errors of running components are common during a deployment, so only those of a named one may be the cause.
        new = (each for each in found if each.kind != OLD)
        likely = [each for each in new if each.is_conclusive or _mentions(named, each)]
        shown = dict.fromkeys((*likely, *(each for each in found if each.persists)))
        lines = [*records.lines([*shown], _HEADING if likely else _UNRELATED)]
        if is_read and (silent := [each for each in hosts if each not in by_host]):
            lines.append(
                f"Could not read {some(silent)}: unreachable, or no response within {_SECONDS} s."
            )
        quoted = " ".join([error, *(each.line for each in likely)])
        mask = masking.of_hosts(
            failed.get_loader(), manager._hostvars, [host.name], self._typed.values()
        )
        if why := [*task.described(failed, host, quoted, host.name in self._gathered)]:
            lines = ["ABOUT THE FAILED TASK", *(f"  {mask(line)}" for line in why), *lines]
        cause = (f"> {each}" for each in records.shortlist(likely, 2))
        return Explanation("\n".join(["", *lines]), "\n".join(cause))

    def _read(self, failed: Any, hosts: list[str]) -> Mapping[str, Any]:
        """Return the records of each host that responds in time."""
        parent = Parent(failed.get_loader(), failed, self._typed)
        program, *options = parent.argv(_PLAYBOOK, _DROPPED)
        with tempfile.TemporaryDirectory(
            dir=processes.run_directory(), ignore_cleanup_errors=True
        ) as reports:
            request = json.dumps(
                {REQUEST: {"hosts": hosts, "reports": reports, "began": self._began}}
            )
            argv = [
                *up.program(program),
                *options,
                f"--forks={len(hosts)}",
                "-e",
                request,
                _PLAYBOOK,
            ]
            environment = {INHERITED: fix_options.of_run(), "ANSIBLE_STDOUT_CALLBACK": "default"}
            with parent.command(argv, _PLAYBOOK, environment) as command:
                _run_quietly(command)
            return child.read(reports).get(KIND, {})


def _action(failed: Any) -> Any:
    return action_loader.get(failed.action, class_only=True, collection_list=failed.collections)


def _runs_on_host(failed: Any) -> bool:
    return bool(getattr(_action(failed), "_requires_connection", True))


def _only_refuses(failed: Any) -> bool:
    """Return whether this task of the collection is a guard, or runs on the control node."""
    return not _runs_on_host(failed) or getattr(_action(failed), "only_refuses", False)


def _mentions(text: str, evidence: records.Evidence) -> bool:
    """Return whether the text names the evidence's component, or a port of its firewall rule."""
    ports = re.findall(r"\d+", "".join(re.findall(r"dports? ([\d,:{} ]+)", evidence.line)))
    names = ports if evidence.kind == FIREWALL else [evidence.component.removeprefix("kube-")]
    return records.has_name(text, names)


def _run_quietly(command: supervisor.Command) -> None:
    """Run the command without output, and kill it after _SECONDS."""
    supervisor.serve(command.pipes)
    with subprocess.Popen(
        command.argv, env=command.environment, start_new_session=True,
        stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
    ) as process:  # fmt: skip
        try:
            with suppress(subprocess.TimeoutExpired):
                process.wait(_SECONDS)
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)

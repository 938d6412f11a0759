# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Build the command that resumes a failed run, with --limit or --start-at-task if they are safe."""

from __future__ import annotations

import re
import shlex
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from .._text.lines import wrapped
from .._text.secrets import HIDDEN
from .._text.words import some
from .causes.components import NODES_READY

# Actions that leave state behind, on which a later task of the same run may depend.
_STATEFUL_ACTIONS = frozenset(
    (
        "set_fact", "include_vars", "include_tasks", "include_role", "add_host", "group_by", "set_stats", "setup",
        "gather_facts",
    )
)  # fmt: skip
# An extra variable that skips Kubespray's wait for Ready control plane nodes, by setting its number of tries to 0.
_NO_WAIT = "control_plane_node_become_ready_tries=0"
# Options to add to the resume command. Each is added if the failure's cause matches its pattern, which shows that the
# option was missing.
_MISSING = {
    "-b": "Run the same command with -b",
    "-K": "Add -K to the command|ansible-playbook with -K",
}
_OTHER_HOSTS = ("hostvars", "groups", "play_hosts", "ansible_play", "local_action")


@dataclass(frozen=True)
class Step:
    """The properties of a task that decide whether --start-at-task and --limit are safe.

    `leaves` is true if a later task may depend on its results. `shares` is true if it may involve other hosts.
    """

    name: str
    leaves: bool
    shares: bool


def step(task: Any) -> Step:
    """Analyze an Ansible task without running it."""
    source = str(task.get_ds())
    leaves = task.action.rsplit(".", 1)[-1] in _STATEFUL_ACTIONS or bool(
        task.register or task.notify
    )
    # Assume the worst for a task in a role, whose defaults, handlers and dependencies are not visible here.
    return Step(
        name=task.get_name(),
        leaves=leaves or task._role is not None,
        shares=leaves
        or task._role is not None
        or bool(task.run_once or task.delegate_to)
        or any(word in source for word in _OTHER_HOSTS),
    )


def plain(play: Any) -> bool:
    """Return True if the play only runs its tasks in order, without roles, handlers, batches or the like."""
    return not (
        play.roles
        or play.handlers
        or play.serial
        or play.vars_prompt
        or play.any_errors_fatal
        or play.max_fail_percentage is not None
        or play.strategy not in ("linear", "ansible.builtin.linear")
    )


def start_at(steps: Sequence[Step], failed: str) -> bool:
    """Return True if --start-at-task with the name `failed` skips nothing that a later task needs."""
    places = [index for index, step in enumerate(steps) if step.name == failed]
    return (
        len(places) == 1
        and "{{" not in failed
        and not any(step.leaves for step in steps[: places[0]])
    )


@dataclass(frozen=True)
class Failed:
    """Describes a failed run.

    `hosts` are the failed hosts, and `others` is true if any other host succeeded. `task` is the name of the first
    failed task, and `cause` explains its failure.
    """

    hosts: Sequence[str]
    others: bool
    task: str
    cause: str = ""


def advice(
    command: str,
    hidden: bool,
    failed: Failed,
    *,
    waits: bool = False,
    once: Sequence[str] = (),
    limit: bool = False,
    start: bool = False,
    columns: int = 79,
) -> list[str]:
    """Return the closing lines that tell the user how to resume a failed run.

    `hidden` is true if a secret in `command` was hidden. `limit` and `start` are true if it is safe to add --limit and
    --start-at-task. `once` lists the arguments that cannot be reused. `waits` is true if a rerun could hang in
    Kubespray's wait for Ready nodes because the network plugin is missing; the command then gets a variable that skips
    this wait.
    """
    limit = limit and failed.others and bool(failed.hosts)
    start = start and bool(failed.task)
    reasons = []
    for option, symptom in _MISSING.items():
        if re.search(symptom, failed.cause) and option not in command.split():
            command += f" {option}"
    if hidden:
        reasons.append(
            f"{HIDDEN} hides a value that may be a secret: replace it with the real value."
        )
    if once:
        gone = "is" if len(once) == 1 else "are"
        reasons.append(
            f"{some(list(once))} {gone} temporary shell input, valid only for this run: use what you originally typed."
        )
    if waits and re.search(NODES_READY, failed.task, re.I) and _NO_WAIT not in command:
        command += f" -e {_NO_WAIT}"
        reasons.append(
            "If the network plugin is not installed yet, Kubespray would wait for Ready nodes before installing it, "
            "and time out again. The added variable skips that wait."
        )
    if limit:
        command += f" --limit {shlex.quote(','.join(failed.hosts))}"
        reasons.append("The other hosts are done, and no task depends on another host.")
    if start:
        command += f" --start-at-task {shlex.quote(failed.task)}"
        reasons.append("Later tasks do not depend on the skipped ones.")
    first = "To retry, fix the error above, then run:" if failed.hosts else "To resume, run:"
    lines = [first, f"  {command}"]
    for reason in reasons:
        lines += wrapped(reason, columns, "  ")
    return lines

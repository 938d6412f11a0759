# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Execute the steps of a plan in order. Each step is a few Ansible runs, followed by a verification."""

from __future__ import annotations

import shlex
import time
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from .._checks.deployed.model import PLAN
from .._files import private_file
from .._files.state import operation
from .._files.state.store import DIRECTORY, StateError, StateFile, deleting
from .._text.fixes import extended
from .._text.words import some
from .context import Execution, RunContext, Runners
from .effects import outcome
from .effects.verdicts import Status
from .model import STATE, Plan
from .options import ENCRYPTS, POSTPONED
from .playbooks import CHECKS, extra_vars
from .rollback import undo
from .rollback.trial import Trial
from .step import Step, StepError

SAVED = STATE.path
STOPPED = "\nSTOPPED"
UPGRADE_WAITS = Fix(
    ". The upgrade is unfinished.", [on_control_node(PLAN, purpose="Once all hosts are up")]
)


def _seconds(data: dict[str, Any]) -> dict[str, float]:
    # A steps.json of format version 0 has no "seconds" key: the whole file maps step kinds to seconds.
    found = data["seconds"] if data.pop("version") else data
    return {kind: float(seconds) for kind, seconds in found.items()}


TIMES = StateFile(
    DIRECTORY / "steps.json",
    1,
    _seconds,
    deleting("The file contains only timing data. Delete it."),
    oldest=0,
)


def _stopped(step: Step, arguments: Sequence[str]) -> str:
    """Describe the cluster's state after the run `arguments` of a step failed, and what to do next."""
    if tuple(arguments) == step.first_run:
        return (
            f"This run has changed nothing. Fix the errors above, then run {step.resumed_by} again."
        )
    if arguments[0] in CHECKS:
        # Advise repeating only the check: apply would rerun the whole step, and an upgrade would drain each node again.
        again = shlex.join(["ansible-playbook", arguments[0], "-b", *arguments[1:]])
        rest = (
            f" Only then run {step.resumed_by} again for the remaining steps."
            if step.resumed_by
            else ""
        )
        return Fix(
            "The step is done, but its final check failed. Fix the errors above and repeat the check, with the "
            f"options that you passed to {'apply' if rest else 'this run'}.{rest}",
            [on_control_node(again, purpose="To repeat the check")],
        )
    return extended(
        step.advice(),
        f" Then run {step.resumed_by or 'the same command'} again: it resumes from the current state.",
    )


def times(folder: Path) -> dict[str, float]:
    """Return the last duration of each step kind, in seconds."""
    return TIMES.read(folder) or {}


def execute(
    steps: Sequence[Step],
    inventories: Sequence[str],
    folder: Path,
    call: Callable[[Sequence[str]], int],
    say: Callable[[str], None],
    runners: Runners | None = None,
    done: int = 0,
    digest: str = "",
) -> int:
    """Run the steps, skipping the first `done`. Return the exit status of the first failure, or 0.

    `call` runs ansible-playbook.
    """
    for number, step in enumerate(steps[done:], done + 1):
        execution = Execution(folder, partial(_call_for, step, call), say, digest)
        say(f"\nSTEP {number} of {len(steps)}: {step.title}")
        began, name = time.monotonic(), f"step {number} of {len(steps)} ({step.title})"
        operation.note_step(folder, name)
        checked = any(before.members for before in steps[: number - 1])
        context = RunContext(inventories, folder, checked)
        try:
            code, why = _run_step(step, context, execution, runners, is_first=number == 1)
        except StepError as exc:
            code, why = 1, f". {exc}"
        if code:
            say(f"{STOPPED} in {name}{why}")
            return code
        try:
            step.finish(folder)
            if step.is_protected or step.activates:
                undo.finish(folder)
            took = {**times(folder), step.kind: round(time.monotonic() - began, 1)}
            TIMES.write(folder, TIMES.dumps({"seconds": took}))
        except StateError as exc:
            say(f"{STOPPED} after step {number} of {len(steps)}: {exc}")
            return 1
    return 0


def _call_for(step: Step, call: Callable[[Sequence[str]], int], arguments: Sequence[str]) -> int:
    if not step.postponed:
        return call(arguments)
    return call([*arguments, *extra_vars(**{ENCRYPTS: False, POSTPONED: step.postponed})])


def _run_step(
    step: Step, context: RunContext, execution: Execution, runners: Runners | None, is_first: bool
) -> tuple[int, str]:
    """Return the status of the first command that fails, and the text that follows the step's name."""
    folder = execution.folder
    for path, content in step.files().items():
        private_file.write(folder / path, content)
    work = step.for_runners(runners.groups) if runners else None
    send = runners.prepare(work) if runners and work else None
    if runners and send:
        context = context._replace(remote=work, groups=runners.groups)
    runs = [*step.commands(context)]
    trial = Trial(step, execution, runs) if step.is_protected else None
    run_one = trial.run if trial else partial(step.run, execution=execution)
    for arguments in [[*step.first_run], *runs] if step.first_run and is_first else runs:
        if arguments is runs[0]:
            step.start(folder)
            if not trial:
                undo.attempt(folder, step.activates)
        if code := send() if send and arguments is work else run_one(arguments):
            for cleanup in step.cleanup(arguments, folder):
                step.run(cleanup, execution)
            if trial and (contained := trial.contain(arguments)):
                return code, f". {contained}"
            return code, f", at {arguments[0]}. {_stopped(step, arguments)}"
    return 0, ""


def run(
    plan: Plan,
    inventories: Sequence[str],
    folder: Path,
    call: Callable[[Sequence[str]], int],
    say: Callable[[str], None],
    runners: Runners | None = None,
) -> int:
    """Execute a saved plan, and delete it once it is done."""
    operation.begin(folder)
    if code := execute(plan.steps, inventories, folder, call, say, runners, digest=plan.digest):
        return code
    # Keep an upgrade marked as unfinished if the last step did not verify the cluster. That is so if the plan only
    # recovered a host, or left out a dead one.
    is_upgrading = operation.read(folder).upgrade and not plan.steps[-1].verifies
    if not is_upgrading:
        operation.end(folder)
    # Delete the saved plan, so that it cannot approve any further change.
    (folder / SAVED).unlink()
    end = (
        ", and the cluster is verified."
        if plan.steps[-1].verifies
        else Fix(". The cluster's hosts do not match the inventory yet.", [on_control_node(PLAN)])
    )
    if is_upgrading:
        end = UPGRADE_WAITS
    if settings := outcome.load(folder):
        say(outcome.text(settings))
    if pending := [name for name, each in settings.items() if each.status is Status.PENDING]:
        say(
            f"\nPENDING: all steps have run, but these settings are not in effect yet: {some(pending)}."
        )
    else:
        say(f"\nDONE: {len(plan.steps)} of {len(plan.steps)} steps{end}")
    return 0

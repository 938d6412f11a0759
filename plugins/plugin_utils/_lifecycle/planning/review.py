# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Show a plan, compare it with the saved one, ask for approval and save it."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    fix_of,
    on_control_node,
)

from ..._ansible import terminal
from ..._ansible.refused import RefusedError
from ..._checks.deployed.model import APPLY, PLAN
from ..._files.state import git, operation, rollback
from ..._files.state.store import StateError
from ..._inventory import deployed
from ..._progress import journal
from ..._text.words import some
from .. import guard, model, reset, result, run, text
from ..health import HEALTHY, Health
from ..maintenance import progress
from ..options import AUTO_APPROVE
from ..steps.install import Install
from ..steps.rollback import Rollback
from ..view import View
from . import markdown
from .proposal import Proposal

_WAIT = ("Another run is changing this cluster.", "Wait until it has finished.")


@dataclass(frozen=True)
class Review:
    """The review of a plan. `arguments` are those of cluster_plan, `display` prompts the user, and `say` prints.

    `auto_approve` is the value of k8n_auto_approve in the playbook converge.
    """

    arguments: Mapping[str, Any]
    check_mode: bool
    display: Any
    say: Callable[[str], None]
    auto_approve: bool = False

    def decide(self, proposal: Proposal) -> dict[str, Any]:
        """Show, confirm and save the plan, and return the task result. Raises RefusedError and StateError."""
        made, stored, folder = proposal.plan, proposal.view.stored, proposal.view.folder
        settings, findings = proposal.view.settings, proposal.findings
        path = folder / run.SAVED
        go = self.arguments["apply"] and bool(made.steps)
        # A saved plan without steps does not count as approval.
        saved = stored if go and stored and stored.steps else None
        # The approval of a change covers its rollback, and a rollback that has begun is always finished.
        if go and _is_agreed_rollback(made, proposal.view):
            saved = made
        left = made if saved is None else made.remainder_of(saved)
        if go and not (saved and left) and self._needs_no_review(made):
            saved = left = made
        if left is None:
            stale = f"The plan in {path} is out of date: the cluster, the inventory or the settings have changed since."
            summary = result.of(
                made._replace(steps=(), refused=((stale, ""),)), findings, settings.lines
            )
            self._report(folder, summary, stale)
            raise RefusedError(
                Fix("The saved plan is out of date.", [on_control_node(PLAN)]),
                f"{stale} Nothing was changed. Plan again, and review the new plan.",
                **summary,
            )
        made = left
        if not self.arguments["apply"] and operation.is_running(folder):
            made, proposal = _while_running(made, proposal)
        shown = "\n".join(self._lines(made, proposal))
        self.say(shown)
        summary = result.of(
            made,
            findings,
            settings.lines,
            any(each.fix for each in settings.open.values()),
            settings.changed.compared and not settings.uncompared,
        )
        self._report(folder, summary, shown)
        if made.refused and not made.steps:
            journal.note_cause("".join(text.refusals(made.refused[:1])))
            raise RefusedError(
                "", "Nothing was changed. See REFUSED above for the reasons.", **summary
            )
        if self.arguments["apply"] and not go and proposal.view.is_applying and findings.blocking:
            raise RefusedError(
                "",
                "The last apply is unfinished: no step is left, but the cluster is unhealthy. Fix the problems above, "
                "then run k8n.cluster.apply again.",
                **summary,
            )
        if go and proposal.view.record:
            self.say(reset.identity(folder, [host.name for host in proposal.view.record.hosts]))
        if go and saved is None and not self.check_mode:
            self._ask(made)
        if not self.check_mode:
            wiped = [host for step in made.steps if step.resets_hosts for host in step.hosts]
            if go and wiped:
                self._ask_before_reset(wiped, proposal.view)
            model.STATE.write(folder, made.text())
            if not made.steps and not findings.blocking:
                _settle(folder, findings, bool(proposal.view.record))
            if made.steps and not self.arguments["apply"]:
                self.say(
                    Fix(
                        f"The plan is in {path}.",
                        [
                            on_control_node(
                                APPLY + proposal.view.given.arguments(), purpose="To apply it"
                            )
                        ],
                    )
                    + "\n"
                )
        return {
            **summary,
            "path": str(path),
            "go": go and not self.check_mode,
            "changed": go and self.check_mode,
        }

    def _needs_no_review(self, made: model.Plan) -> bool:
        # A first installation needs no approval, as with deploy.
        return isinstance(made.steps[0], Install) or (
            self.auto_approve and not any(step.needs_review for step in made.steps)
        )

    def _ask(self, made: model.Plan) -> None:
        """Ask the user to confirm a plan that was not saved beforehand. Raises RefusedError."""
        try:
            agreed = terminal.agreed(self.display, "Apply this plan?", default=False)
        except terminal.StoppedError:
            agreed = False
        if agreed:
            return
        said = "No saved plan, and no terminal to confirm one" if agreed is None else "Stopped"
        advice = "Run k8n.cluster.plan first, then k8n.cluster.apply."
        if risky := [step.title for step in made.steps if step.needs_review and self.auto_approve]:
            advice += f" {AUTO_APPROVE} does not cover a step that can lose data or needs a decision: {some(risky)}."
        elif self.arguments.get("converge") and agreed is None:
            advice += f" To apply harmless plans without a review, set {AUTO_APPROVE}: true."
        raise RefusedError("", f"{said}. Nothing was changed. {advice}")

    def _ask_before_reset(self, hosts: Sequence[str], view: View) -> None:
        """Require the cluster's name as confirmation before hosts are reset.

        A line deleted from the inventory by accident must not wipe a host, even if a script runs plan and apply.
        """
        name = deployed.name_of(view.folder)
        self.say(f"RESET: {some(hosts)} of the cluster {name}.\n")
        given = view.extra.get(reset.VARIABLE)
        reset.named(name, given, self.display, "it" if len(hosts) == 1 else "them")

    def _report(self, folder: Path, summary: Mapping[str, Any], shown: str) -> None:
        if not self.check_mode:
            git.protect(folder)
            result.STATE.write(folder, result.STATE.dumps(summary))
            try:
                markdown.write(folder, summary, shown)
            except OSError as exc:
                self.display.warning(f"Cannot write {folder / markdown.FILE}: {exc.strerror}.")
        self.say(f"RESULT: {summary['outcome']}\n")

    def _lines(self, made: model.Plan, proposal: Proposal) -> Iterator[str]:
        settings = proposal.view.settings
        review = [
            *text.settings(settings.lines, settings.uncompared),
            *proposal.overwritten,
            *text.refusals(
                ((each["message"], fix_of(each)) for each in proposal.view.overridden), "WARNING"
            ),
            *text.refusals(proposal.foreseen, "APPLY WILL STOP"),
            *guard.confirmations(settings.risks, proposal.view.given.confirmed),
        ]
        if (now := proposal.view.situation).fix and _WAIT not in made.refused:
            # Print the diagnosis without its fix if the plan shows that fix below, as a step or as a refusal.
            planned = now.diagnosis.blocks or made.steps
            yield f"\nDIAGNOSIS: {now.message}" if planned else f"\n{now.text}"
        times = run.times(proposal.view.folder)
        # converge plans the installation of a cluster without state files, and another run may be about to write them.
        is_first = self.arguments.get("converge") and proposal.view.record is None
        compared = (
            settings.changed.compared or is_first or operation.is_running(proposal.view.folder)
        )
        lines = text.lines(
            made, times, compared, proposal.findings, review, settings.open, settings.uncompared
        )
        yield from ("", *lines, *text.offer(made, proposal.optional_step), "")


def _while_running(made: model.Plan, proposal: Proposal) -> tuple[model.Plan, Proposal]:
    """Replace the refusals with the advice to wait. They describe a state that the other run is changing."""
    if not made.refused:
        return made, proposal
    return made._replace(refused=(_WAIT,)), proposal._replace(findings=HEALTHY, optional_step=None)


def _is_agreed_rollback(made: model.Plan, view: View) -> bool:
    step, change = made.steps[0], view.unfinished.change
    if not (isinstance(step, Rollback) and change):
        return False
    return change.state == rollback.ROLLING_BACK or not step.is_requested


def _settle(folder: Path, findings: Health, is_recorded: bool) -> None:
    """Clear the unfinished runs from operation.json, since the cluster is healthy and matches the inventory.

    A maintenance is the exception: it stays unfinished if it still has hosts to do.
    """
    # Clear an interrupted `up` only if deployed.json exists. Without it, nothing shows that the first deployment
    # completed.
    finished = [operation.APPLY, operation.RESTORE, *([operation.UP] if is_recorded else [])]
    cordoned = {host for host, problem in findings.warnings if problem["id"] == "node_cordoned"}
    # Ignore a damaged maintenance progress file here. The maintain playbook reports it.
    with suppress(StateError):
        roll = progress.STATE.read(folder)
        if not roll or progress.is_obsolete(
            folder,
            roll,
            [host for host, each in roll.active.items() if each.worked and host not in cordoned],
        ):
            finished.append(operation.MAINTAIN)
    operation.settle(folder, *finished)

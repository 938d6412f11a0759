# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Format a plan for the user."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from types import MappingProxyType

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from .._checks.commands import redeploy
from .._checks.deployed.model import ADOPT, PLAN
from .._kubespray.settings.recorded import KEY
from .._text.fixes import command_lines, fix_lines
from .._text.lines import counted
from .._text.outside import printable
from .._text.words import some
from . import health
from .differences import changes
from .effects.verdicts import Verdict
from .messages import Refusal
from .model import Plan
from .options import REPAIR
from .playbooks import named
from .rollback import wording
from .step import Step


def lines(
    plan: Plan,
    times: Mapping[str, float],
    compared: bool = True,
    found: health.Health = health.HEALTHY,
    review: Iterable[str] = (),
    not_in_effect: Mapping[str, Verdict] = MappingProxyType({}),
    uncompared: Sequence[str] = (),
) -> Iterator[str]:
    """Yield the output lines of a plan.

    `times` maps step kinds to their last duration in seconds. `compared` is false if the deployed settings are unknown.
    """
    has_pending = any(each.fix for each in not_in_effect.values())
    yield _headline(plan, compared and not uncompared, found, has_pending)
    for number, step in enumerate(plan.steps, 1):
        yield f"\n{number}. {step.title}"
        variables = f" -e '{json.dumps(step.variables)}'" if step.variables else ""
        limit = f" --limit {','.join(step.limited_to)}" if step.limited_to else ""
        tags = f" --tags {step.tags}" if step.tags else ""
        yield (
            f"   {named(step.playbook)}"
            if step.is_ours
            else f"   Kubespray's {step.playbook}.yml{limit}{tags}{variables}"
        )
        yield from (line for each in step.effects for line in fix_lines(each, "   "))
        yield from (f"   {line}" for line in wording.promise(step))
        if step.kind in times:
            minutes, seconds = divmod(round(times[step.kind]), 60)
            yield f"   The last step of this kind took {minutes}:{seconds:02}."
    yield from review
    if not_in_effect:
        yield "\nSettings that are not in effect:"
        yield from (line for name, each in not_in_effect.items() for line in each.lines(name))
    if plan.steps and plan.etcd:
        moves = any(step.changes_etcd_members for step in plan.steps)
        yield f"\netcd: {plan.etcd}{'' if moves else ' No step changes its members.'}"
    if not compared:
        yield Fix(
            f"\nCannot detect changed settings: there is no {changes.FILE} yet.",
            [
                on_control_node(ADOPT, purpose="If the cluster already has the current settings"),
                redeploy(purpose="To apply all settings"),
            ],
        )
    # Show findings only for an empty plan. Otherwise they repeat what the plan fixes, such as an unjoined host.
    if not plan.steps and not plan.refused:
        yield from health.lines("UNHEALTHY", found.blocking)
        yield from health.lines("WARNING", found.warnings)
    yield from health.lines("DRIFT", found.drift)
    yield from refusals(plan.refused)


def _headline(plan: Plan, compared: bool, found: health.Health, has_pending: bool) -> str:
    if plan.steps:
        return f"PLAN: {counted(len(plan.steps), 'step')}. Nothing was changed."
    if plan.refused:
        return "PLAN: no step can run. See the reasons below."
    if found.blocking:
        return "PLAN: no steps, but the cluster is unhealthy."
    if found.drift:
        return f"PLAN: no steps, but there is drift on {counted(len(found.drift), 'host')}."
    if has_pending:
        return "PLAN: no steps, but not every setting is in effect."
    if not compared:
        return "PLAN: no steps, but not every setting could be compared."
    warnings = f" See {counted(len(found.warnings), 'warning')} below." if found.warnings else ""
    return f"PLAN: nothing to do. The cluster matches the hosts and the settings in the inventory.{warnings}"


def settings(changed: Sequence[str], uncompared: Sequence[str]) -> Iterator[str]:
    """Format the changed settings. `changed` holds lines of History.describe(); `uncompared` holds names of secrets."""
    if changed:
        yield "\nChanged settings:"
        yield from (f"   {printable(line, len(line))}" for line in changed)
    if uncompared:
        yield (
            f"\nSecrets not compared: {some(uncompared)}. They were not recorded with the {KEY.path} of this "
            "directory. Copy that file from the control node that recorded them."
        )


def offer(plan: Plan, repair: Step | None) -> Iterator[str]:
    """Yield the lines that explain how to request a repair step that is not in the plan."""
    if repair and repair.title not in (step.title for step in plan.steps):
        when = (
            "After you apply the other steps and resolve the refused changes"
            if plan.steps or plan.refused
            else "To request it"
        )
        yield f"\nOPTIONAL STEP: {repair.title}"
        yield from command_lines([on_control_node(f"{PLAN} -e {REPAIR}=true", purpose=when)], "   ")


def refusals(refused: Iterable[Refusal], label: str = "REFUSED") -> Iterator[str]:
    """Format each refusal with its fix."""
    for what, fix in refused:
        yield "\n".join([f"\n{label}: {printable(what)}", *fix_lines(fix, "   ")])

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A plan as a person reads it."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping

from .._checks.deployed.model import ADOPT
from .._text.lines import counted
from .._text.outside import printable
from . import changes, health
from .model import JOIN, LEAVE, REJOIN, RESTORE, Plan


def lines(
    plan: Plan,
    times: Mapping[str, float],
    compared: bool = True,
    found: health.Health = health.HEALTHY,
) -> Iterator[str]:
    """times has by the kind of a step how many seconds it took the last time; compared is as in changes.Changes."""
    if plan.steps:
        yield f"PLAN: {counted(len(plan.steps), 'step')}. Nothing was changed."
    elif plan.refused:
        yield "PLAN: nothing can be done as it is."
    elif found.blocking:
        yield "PLAN: no steps, but the cluster is unhealthy."
    elif found.drift:
        yield f"PLAN: no steps, but there is drift on {counted(len(found.drift), 'host')}."
    else:
        has = "hosts and the settings" if compared else "hosts"
        warnings = (
            f" See {counted(len(found.warnings), 'warning')} below." if found.warnings else ""
        )
        yield f"PLAN: nothing to do. The cluster has the {has} of the inventory.{warnings}"
    for number, step in enumerate(plan.steps, 1):
        yield f"\n{number}. {step.title}"
        variables = f" -e '{json.dumps(step.variables)}'" if step.variables else ""
        # Only deploy, which makes hosts part of the control plane, and an upgrade have no limit.
        every = step.playbook in ("cluster", "upgrade_cluster")
        limit = "" if every else f" --limit {','.join(step.hosts)}"
        tags = f" --tags {step.tags}" if step.tags else ""
        yield (
            f"   k8n.cluster.{step.playbook}"
            if step.is_ours
            else f"   Kubespray's {step.playbook}.yml{limit}{tags}{variables}"
        )
        yield from (f"   {printable(each)}" for each in step.effects)
        if step.kind in times:
            minutes, seconds = divmod(round(times[step.kind]), 60)
            yield f"   The last step of this kind took {minutes}:{seconds:02}."
    if plan.steps:
        moves = any(step.what in (LEAVE, JOIN, RESTORE, REJOIN) for step in plan.steps)
        yield f"\netcd: {plan.etcd}{'' if moves else ' No step changes its members.'}"
    if not compared:
        yield (
            f"\nWhether settings have changed is not known: there is no {changes.FILE} yet. The next "
            f"k8n.cluster.deploy writes it. If the cluster has all that is set now, this does: {ADOPT}"
        )
    # Otherwise the checks also report what the plan is about, such as a host that has not joined yet.
    if not plan.steps and not plan.refused:
        yield from health.lines("UNHEALTHY", found.blocking)
        yield from health.lines("WARNING", found.warnings)
    yield from health.lines("DRIFT", found.drift)
    for what, fix in plan.refused:
        yield f"\nREFUSED: {printable(what)}\n   {printable(fix)}"

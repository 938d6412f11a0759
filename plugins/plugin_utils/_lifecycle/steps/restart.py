# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Restart the components that have not loaded their configuration, if nothing else is planned."""

from __future__ import annotations

from collections.abc import Iterator

from ..._checks.deployed import loaded
from ..._text.words import some
from .. import step_runs
from ..context import PlanContext, RunContext
from ..effects.model import STEP
from ..messages import FIX_TASK
from ..playbooks import Command, extra_vars
from ..step import Step


class Restart(Step):
    what = "restart"
    heading = "Load the changed configuration on {}"
    resumes_by_host = True

    @classmethod
    def amend(cls, steps: list[Step], context: PlanContext) -> list[Step]:
        cluster = context.cluster
        stale = {host: found for host in cluster.hosts if (found := loaded.stale(cluster, host))}
        # Do not restart if there is drift: that would load an unreviewed manual edit.
        if steps or not stale or context.changed.drifted:
            return steps
        if any(loaded.rejected(cluster, host) for host in stale):
            return steps
        names = [*{each: None for found in stale.values() for each in found}]
        effects = [f"These restart, one host at a time: {some(names)}."]
        if len(cluster.control_plane) == 1 and any(
            each.startswith(("kube-apiserver", "etcd")) for each in names
        ):
            effects.append("The API may be down for a few seconds.")
        return [cls(tuple(stale), "activate", effects=tuple(effects))]

    def commands(self, context: RunContext) -> Iterator[Command]:
        yield from step_runs.own_playbook(
            self, context, *extra_vars(**{STEP: {"names": [], "follow_ups": [], "restart": True}})
        )

    def advice(self) -> str:
        return f"The remaining components keep their old configuration. {FIX_TASK}"

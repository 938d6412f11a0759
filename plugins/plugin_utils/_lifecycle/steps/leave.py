# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Remove one member from etcd."""

from __future__ import annotations

from collections.abc import Iterator

from ..._text.fixes import Caution
from ..context import PlanContext, RunContext
from ..playbooks import Command, extra_vars
from ..step import Planned
from ._membership import MembershipStep, quorum_after


class Leave(MembershipStep):
    what = "leave"
    heading = "Take {} out of etcd"
    changes_etcd_members = True

    @classmethod
    def plan(cls, context: PlanContext) -> Iterator[Planned]:
        cluster, change = context.cluster, context.etcd_change
        if not change or context.blocked:
            return
        etcd = cluster.etcd_state
        count = len(etcd.members or ())
        # Remove dead members first: they raise the quorum without voting, so etcd tolerates fewer failures while they
        # remain.
        for host in sorted(change.leave, key=lambda name: change.leave[name] in etcd.answering):
            count -= 1
            effects: list[str] = [
                Caution(f"An etcd snapshot is taken first. {quorum_after(count)}")
            ]
            there = host if host in cluster.hosts else ""
            if there:
                effects.append(
                    "The etcd data on that host is deleted. The host keeps its other roles."
                )
            variables = {"member": change.leave[host], "host": there}
            yield cls._for_change(change, (host,), "etcd_leave", variables, effects)

    def commands(self, context: RunContext) -> Iterator[Command]:
        yield from self._prepare(context)
        leave = {**self.variables, "through": self.through}
        yield ["k8n.cluster.__internal.etcd_leave", *extra_vars(_k8n_leave=leave)]

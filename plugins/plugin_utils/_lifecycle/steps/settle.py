# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Configure all hosts with the remaining etcd members, after a removal in which no new member joins."""

from __future__ import annotations

from collections.abc import Iterator

from ..context import PlanContext, RunContext
from ..playbooks import Command
from ..step import Planned
from ._membership import MembershipStep, reconfigure_effects


class Settle(MembershipStep):
    what = "settle"
    heading = "Set the etcd endpoints on all hosts to {}"
    stored_kind = "Tell all hosts that etcd is ..."

    @classmethod
    def plan(cls, context: PlanContext) -> Iterator[Planned]:
        change = context.etcd_change
        if change and not change.join and not context.blocked:
            effects = reconfigure_effects(context.cluster, change, context.new)
            yield cls._for_change(change, change.wanted, "cluster", {}, effects)

    def commands(self, context: RunContext) -> Iterator[Command]:
        yield from self._prepare(context)
        yield from self._reconfigure(context)

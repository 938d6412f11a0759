# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Add members to etcd. New nodes join in the same run."""

from __future__ import annotations

from collections.abc import Iterator

from ..context import PlanContext, RunContext
from ..playbooks import Command
from ..step import Planned
from ._membership import MembershipStep, reconfigure_effects

# The value that Kubespray's docs/operations/nodes.md advises for adding several members.
_RETRIES = {"etcd_retries": 10}


class Join(MembershipStep):
    what = "join"
    heading = "Add {} to etcd"
    changes_etcd_members = True

    @classmethod
    def plan(cls, context: PlanContext) -> Iterator[Planned]:
        change = context.etcd_change
        if change and change.join and not context.blocked:
            effects = reconfigure_effects(context.cluster, change, context.new)
            yield cls._for_change(change, change.join, "cluster", _RETRIES, effects)

    def commands(self, context: RunContext) -> Iterator[Command]:
        yield from self._prepare(context)
        yield from self._reconfigure(context)

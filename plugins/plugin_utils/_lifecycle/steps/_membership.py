# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Shared code of the steps that change etcd membership. Their preconditions are in members.py."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from ..._checks.commands import playbook
from ..._inventory.quorum import losses, majority
from ..._inventory.roles import CONTROL_PLANE, ETCD
from ..._live.cluster import Cluster
from ..._text.fixes import Caution
from ..._text.lines import counted
from ..._text.words import some
from .. import playbooks, step_runs
from ..context import RunContext
from ..differences import renewals
from ..differences.members import Change
from ..messages import ETCD_RUNS, WHOLE_RUN
from ..playbooks import AFTER_FULL_RUN, KUBESPRAY, PREFLIGHT, PREPARE, Command, extra_vars
from ..step import Step


class MembershipStep(Step):
    @classmethod
    def _for_change(
        cls,
        change: Change,
        hosts: tuple[str, ...],
        playbook: str,
        variables: Mapping[str, Any],
        effects: Iterable[str],
    ) -> Step:
        through = next((host for host in change.stay if host in change.heads), change.stay[0])
        return cls(
            hosts,
            playbook,
            variables,
            effects=tuple(effects),
            through=through,
            members=change.wanted,
            heads=change.heads,
        )

    def _prepare(self, context: RunContext) -> Iterator[Command]:
        if not context.checked:
            # Prepare and check the new hosts before any member leaves. k8n_planned makes preflight accept this
            # membership change, and no other.
            groups = {ETCD: [*self.members], CONTROL_PLANE: [*self.heads]}
            yield [PREPARE]
            yield [PREFLIGHT, *extra_vars(k8n_planned=groups)]
        yield step_runs.snapshot(self)

    def _reconfigure(self, context: RunContext) -> Iterator[Command]:
        yield from step_runs.before_kubespray(self)
        # Run Kubespray rather than deploy, whose verify would fail until the API servers have the new members.
        yield [KUBESPRAY, *extra_vars(**self.variables), *step_runs.skipped(self)]
        yield ["k8n.cluster.__internal.etcd_servers"]
        yield from step_runs.after_kubespray(self)
        # Use adopt rather than verify, because deployed.json still lists the previous etcd members.
        yield from step_runs.check(self, context, playbooks.ADOPT, *extra_vars(**AFTER_FULL_RUN))

    def advice(self) -> str:
        return ETCD_RUNS


def quorum_after(count: int) -> str:
    may = losses(count) or "none"
    return f"etcd then has {counted(count, 'member')}: quorum is {majority(count)}, and {may} may fail."


def reconfigure_effects(cluster: Cluster, change: Change, new: Collection[str]) -> Iterator[str]:
    """Describe the effects of the full Kubespray run that follows the removal of members."""
    before = len(cluster.etcd_state.members or ()) - len(change.leave)
    count = len(change.wanted)
    yield f"{WHOLE_RUN} Then the API servers restart with the new etcd endpoints, {renewals.api(cluster)}."
    if change.join:
        yield quorum_after(count)
    if change.join and before == 1:
        yield "etcd and the API are down for a few seconds, until the second member has started."
    if change.join and len(change.stay) == 2 and len(cluster.control_plane) > 1:
        yield (
            "Until they are reconfigured, the API servers use only two etcd members: the API may be down for a few "
            "seconds while those members restart."
        )
    if count % 2 == 0:
        yield (
            "With an even member count, Kubespray restarts half of the members at once: etcd and the API are down "
            "for a few seconds."
        )
    if others := [host for host in new if host not in change.join]:
        yield f"New nodes join in the same run: {some(others)}."
    etcd = cluster.etcd_state
    if again := [host for host in change.join if etcd.member_of.get(host) in etcd.answering]:
        yield Caution(
            f"Already an etcd member, but the join was not recorded as complete: {some(again)}.",
            [
                playbook(
                    "adopt",
                    purpose="If the host joined successfully, skip this plan. To record the join",
                )
            ],
        )

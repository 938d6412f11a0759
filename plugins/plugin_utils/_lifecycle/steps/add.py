# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Add workers or control plane hosts, all in one run."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, fix_of

from ..._checks.commands import playbook, redeploy
from ..._text.fixes import Caution, for_host
from ..._text.words import some
from .. import playbooks, step_runs
from ..context import PlanContext, RunContext
from ..messages import CONTROL_PLANE_RUNS, FIX_TASK, NODES_GUIDE, WHOLE_RUN, Refusal
from ..playbooks import PREFLIGHT_WITH_FACTS, PREPARE, Command, OnRunners, limit
from ..step import Planned, Step
from ._nodes import NodeStep


class Add(NodeStep):
    what = "add"
    heading = "Add the {}"

    @classmethod
    def plan(cls, context: PlanContext) -> Iterator[Planned]:
        # The Kubespray run that changes the etcd members also adds the new nodes.
        if context.etcd_change:
            return
        cluster, new = context.cluster, context.new
        heads = tuple(host for host in new if host in cluster.control_plane)
        workers = tuple(host for host in new if host not in heads)
        there = cluster.node_of
        again = [
            Caution(
                f"Already in the cluster, but the join was not recorded as complete: {host}.",
                [
                    playbook(
                        "adopt",
                        purpose="If the host joined successfully, skip this plan. To record the join",
                    )
                ],
            )
            for host in new
            if host in there
        ]
        if heads:
            effects = [WHOLE_RUN, "The API load balancers on the nodes also restart."]
            if workers:
                effects.append(f"New workers join in the same run: {some(workers)}.")
            yield cls(heads, "cluster", {}, {}, (*effects, *again), control_plane=True)
        elif workers:
            quiet = "No pod is evicted, and nothing restarts on the other hosts."
            yield cls(workers, "scale", {}, {}, (quiet, *again))

    @classmethod
    def conflicts(cls, steps: Sequence[Step], context: PlanContext) -> Iterator[Refusal]:
        cluster, lost, record = context.cluster, context.lost, context.record
        new, change = context.new, context.etcd_change
        left = (
            [member.name for member in record.control_plane if member.name not in cluster.hosts]
            if record
            else []
        )
        alive = {node.name for node in cluster.nodes or () if node.ready != "Unknown"}
        if new and left and not change:
            yield (
                f"{some(new)} would join while {some(left)} leaves the control plane: these changes must be applied "
                "separately.",
                f"Take {some(new)} out of the inventory until {some(left)} has left, then plan again.",
            )
        # Refuse this combination: Kubespray waits until the number of Ready control plane nodes equals the number in
        # the inventory, which cannot happen while the departing one is Ready.
        if change and (stays := [name for name in left if name in alive]):
            yield (
                f"{some(stays)} would leave the control plane while the etcd members change: these changes must be "
                "applied separately.",
                f"Add {some(stays)} back to all its inventory groups except etcd, and plan again. Remove it from "
                "the inventory after that plan is applied.",
            )
        for host in new:
            if host in lost:
                yield (
                    f"{host} is not added: {lost[host]['message']}",
                    for_host(fix_of(lost[host]), host),
                )
            elif change:
                continue
            elif host in cluster.etcd:
                yield (
                    f"{host} is not added: it is a dedicated etcd host, and scale.yml does not run on etcd members.",
                    Fix(
                        f"Follow {NODES_GUIDE}, unless the first installation was interrupted.",
                        [redeploy(purpose="If it was interrupted")],
                    ),
                )
            elif not {"kube_node", "kube_control_plane"} & cluster.hosts[host].groups:
                yield (
                    f"{host} is not added: it is not in the group kube_node, and Kubespray's scale.yml adds only "
                    "hosts of that group.",
                    Fix(
                        "Add it to kube_node, or deploy on all hosts.",
                        [redeploy(purpose="To deploy")],
                    ),
                )

    def commands(self, context: RunContext) -> Iterator[Command]:
        if self.is_whole_run:
            yield from step_runs.deploy(self)
        else:
            yield [PREPARE, *limit(*self.hosts)]
            yield from step_runs.on_all_hosts([PREFLIGHT_WITH_FACTS], self.dead)
            yield context.remote or step_runs.kubespray(self, *self.hosts)
            yield from self._check(context, playbooks.VERIFY)

    def for_runners(self, groups: Mapping[str, Sequence[str]]) -> OnRunners | None:
        variables = {"k8n_playbook": self.playbook, **self.variables}
        return None if self.is_whole_run else OnRunners(self.hosts, variables, False, self.dead)

    def advice(self) -> str:
        if self.control_plane:
            return CONTROL_PLANE_RUNS
        hosts = ", ".join(self.hosts)
        return (
            f"The existing nodes are unaffected: only {hosts} changed, and the other hosts only had facts gathered. "
            f"{FIX_TASK}"
        )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Upgrade all hosts to the installed Kubespray. The preconditions of an upgrade are in obstacles.py."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from pathlib import Path

from ..._inventory.groups import hosts as hosts_of
from ..._inventory.quorum import losses
from ..._kubespray import versions
from .. import playbooks, step_runs
from ..context import Execution, RunContext, UpgradeContext
from ..differences import changes
from ..playbooks import AFTER_FULL_RUN, KUBESPRAY, Command, OnRunners, extra_vars
from ..step import Step
from ..upgrades import interrupts, obstacles
from . import _draining
from ._upgrading import VARIABLES, Upgrading
from .upgrade_etcd import UpgradeEtcd

# The Kubespray variable for a pause before each drain, set if the upgrade interrupts etcd. The controller manager exits
# while etcd is down, and needs about 30 s to elect a leader afterwards. A drain during that time leaves the evicted
# pods in their Services' endpoints.
_PAUSE = "upgrade_node_pause_seconds"
_KUBE_PROXY = [KUBESPRAY, "--tags", "facts,kube-proxy"]
# The arguments for a run that only downloads, gathers facts, and tests the configured flags on the new binaries
# (argument-guard, a play of kubespray.yml).
_BEFORE_ANY_CHANGE = ["--tags", "argument-guard,download,facts"]
# The tags of the tasks that write to the Node object. They run again on already upgraded nodes, because an etcd restore
# may have undone them.
_ON_NODE_OBJECT = ("node-label", "node-taint")
# The final adopt command. upgrade_cluster.yml sets upgrade_cluster_setup itself, so pass it here too, to record the
# control plane's settings as applied.
_ADOPT = [playbooks.ADOPT, *extra_vars(**AFTER_FULL_RUN, upgrade_cluster_setup=True)]


class Upgrade(Upgrading):
    what = "upgrade"
    heading = "Upgrade the cluster"

    @classmethod
    def plan_upgrade(cls, context: UpgradeContext) -> Iterator[Step]:
        cluster, record, forecast, changed, release, roll = context
        there = cluster.node_of
        drains = {host: forecast[node.name] for host, node in there.items()}
        versions_of = {
            "Kubespray": (record.versions["kubespray"], release.kubespray),
            "Kubernetes": (obstacles.kubernetes_version(cluster, record), release.kubernetes),
            "etcd": (
                min(cluster.etcd_state.versions.values(), key=versions.order, default=""),
                release.etcd,
            ),
        }
        if any(UpgradeEtcd.plan_upgrade(context)):
            versions_of["etcd"] = (release.etcd, release.etcd)
        effects = [*interrupts.of_upgrade(cluster, versions_of, drains, roll)]
        if changed.reached:
            effects.append(changes.also_applied(changed.reached))
        effects += (each["message"] for each in release.problems)
        loses = tuple(pod for host in roll.pending(drains) for pod in drains[host]["lost"])
        # kubeadm points every kube-proxy at the first control plane host, and Kubespray reverts that only while
        # upgrading workers. A cluster without workers needs an extra run for it.
        only_heads = len(there) == len(cluster.control_plane) > 1
        if only_heads:
            effects.append(
                "Finally, each kube-proxy restarts to use its local API endpoint instead of the first control plane "
                "host."
            )
        variables: dict[str, object] = {**VARIABLES}
        if not losses(len(cluster.etcd)):
            # Keep a longer pause that the user has set, which our extra variable would override.
            own = str(cluster.hosts[cluster.control_plane[0]].variables.get(_PAUSE, 0))
            variables[_PAUSE] = max(60, int(own) if own.isdigit() else 0)
            effects.append(
                "Each drain is delayed by a minute, because the controller manager restarts when etcd does."
            )
        yield cls(
            (),
            "upgrade_cluster",
            variables,
            {},
            tuple(effects),
            only_heads,
            loses,
            verifies=not roll.dead,
            roll=roll._asdict(),
        )

    @property
    def outdates_kubeconfig(self) -> bool:
        return True

    def for_runners(self, groups: Mapping[str, Sequence[str]]) -> OnRunners | None:
        local = _local(groups)
        workers = self.nodes.pending(
            host for host in groups.get("kube_node", ()) if host not in local
        )
        variables = {"k8n_playbook": self.playbook, **self.variables}
        return OnRunners(workers, variables, True, self.nodes.dead) if workers else None

    def commands(self, context: RunContext) -> Iterator[Command]:
        nodes = self.nodes
        if nodes.cordons:
            yield _draining.uncordon(nodes.cordons)
        yield from (self._kept_snapshot(), *step_runs.before_kubespray(self))
        if context.remote:
            yield from self._before_workers(nodes.pending(_local(context.groups)))
            # Fix kube-proxy's ConfigMap now, which kubeadm has just reset. Otherwise the first batches would race to do
            # it.
            yield [*_KUBE_PROXY, *playbooks.limit(*context.groups["kube_control_plane"])]
            yield context.remote
        elif nodes.done or nodes.dead or nodes.has_waves:
            yield from self._before_workers(nodes.pending([*nodes.control_plane, *nodes.others]))
            if workers := nodes.pending(nodes.workers):
                yield _draining.Draining(partial(step_runs.kubespray, self), workers)
        else:
            yield _draining.Draining(partial(step_runs.kubespray, self), ())
        if self.control_plane:
            yield _KUBE_PROXY
        yield from (*step_runs.after_kubespray(self), *step_runs.check(self, context, *_ADOPT))

    def _before_workers(self, hosts: Sequence[str]) -> Iterator[Command]:
        nodes = self.nodes
        if {*nodes.pending(nodes.workers)} <= {*nodes.prepared}:
            yield from self._facts()
        else:
            # Download on all hosts first, in one run. Upgrading the control plane already rolls out new DaemonSets to
            # the workers, and Kubespray lists kube-proxy's image only in a run that includes a control plane host.
            downloads = [*step_runs.kubespray(self), *extra_vars(serial="100%")]
            yield from self._facts([*downloads, *_BEFORE_ANY_CHANGE])
        if hosts:
            yield _draining.Draining(partial(step_runs.kubespray, self), hosts)
        if done := [host for host in nodes.done if host not in nodes.dead]:
            tags = ",".join(["download", "facts", *nodes.cluster_tags, *_ON_NODE_OBJECT])
            yield [*step_runs.kubespray(self, *done), "--tags", tags]

    def run(self, command: Command, execution: Execution) -> int:
        if self.roll and isinstance(command, _draining.Draining):
            return _draining.run(command, self.nodes, execution)
        return _draining.call(command, execution)

    def cleanup(self, failed: Command, folder: Path) -> Iterator[Command]:
        return _draining.cleanup(folder) if failed[0] == KUBESPRAY else iter(())


def _local(groups: Mapping[str, Sequence[str]]) -> list[str]:
    """Return the hosts that are always upgraded from the control node, never by a remote runner."""
    return hosts_of(groups, ("kube_control_plane", "etcd", "calico_rr"))

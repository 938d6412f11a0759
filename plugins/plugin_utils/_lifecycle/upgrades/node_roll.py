# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Which nodes an upgrade has left to do, by its record and the live cluster."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from ..._files.state import operation
from ..._live.cluster import Cluster


class NodeRoll(NamedTuple):
    """Host names, in Kubespray's order. Plain values, so that plan.json can hold it."""

    control_plane: Sequence[str] = ()
    workers: Sequence[str] = ()
    # etcd hosts without a kubelet.
    others: Sequence[str] = ()
    limits: Sequence[int] = (1,)
    # The node of each host, and a digest of the versions and settings that it gets.
    names: Mapping[str, str] = {}
    targets: Mapping[str, str] = {}
    # The tags of Kubespray's roles that work on the cluster, such as the network plugin and the add-ons.
    cluster_tags: Sequence[str] = ()
    done: Sequence[str] = ()
    # Kubespray was working on these. They may be NotReady.
    active: Sequence[str] = ()
    # Cordoned by an earlier attempt, and by someone else since the upgrade began.
    cordons: Sequence[str] = ()
    kept: Sequence[str] = ()
    # Workers that are down. The upgrade leaves them out, and stays unfinished.
    dead: Sequence[str] = ()
    # As in operation.Upgrade. On prepared hosts, resume_tags select what is left.
    prepared: Sequence[str] = ()
    outdated: Sequence[str] = ()
    resume_tags: Sequence[str] = ()

    @classmethod
    def of(cls, cluster: Cluster, groups: Mapping[str, Sequence[str]]) -> NodeRoll:
        control_plane = [*groups["kube_control_plane"]]
        nodes = dict.fromkeys(
            [*groups.get("kube_node", ()), *groups.get("calico_rr", ()), *cluster.kubelets]
        )
        return cls(
            control_plane,
            [host for host in nodes if host not in control_plane],
            [host for host in cluster.hosts if host not in nodes],
        )

    def after(self, earlier: operation.Upgrade, cluster: Cluster, kubernetes: str) -> NodeRoll:
        """A new kubelet alone does not show that a node is finished, and neither does the record."""
        nodes, ours = cluster.node_of, earlier.cordons
        new = {host for host, node in nodes.items() if node.version.removeprefix("v") == kubernetes}
        same = {host for host in nodes if earlier.targets.get(host) == self.targets.get(host)}
        done = [host for host in earlier.done if host in new and host in same]
        # Kubespray prepares all hosts of a run before it upgrades the first.
        last_run = {host for wave in earlier.waves for host in wave}
        has_drained = last_run & {*done, *new.intersection(earlier.outdated)}
        prepared = {*earlier.prepared, *(last_run if has_drained else ())}
        cordoned = [host for host, node in nodes.items() if node.cordoned]
        return self._replace(
            done=done if self.cluster_tags else [],
            active=earlier.active,
            prepared=sorted(prepared & same),
            cordons=[host for host in cordoned if host in ours],
            kept=[host for host in cordoned if host not in ours],
        )

    def towards(self, cluster: Cluster, kubernetes: str, etcd: str) -> NodeRoll:
        """A recovery during the upgrade may have installed the old etcd again."""
        has_etcd = cluster.etcd_state.in_pods or {*cluster.etcd_state.versions.values()} == {etcd}
        return self._replace(
            prepared=self.prepared if has_etcd else [],
            outdated=[
                host
                for host, node in cluster.node_of.items()
                if node.version.removeprefix("v") != kubernetes
            ],
        )

    @property
    def after_preparation(self) -> list[str]:
        """The options of a run on prepared hosts."""
        return ["--tags", ",".join(["facts", *self.resume_tags])] if self.resume_tags else []

    @property
    def has_waves(self) -> bool:
        return max(self.limits) > 1 and len(self.workers) > 1

    def pending(self, hosts: Iterable[str]) -> list[str]:
        skipped = {*self.done, *self.dead}
        return [host for host in hosts if host not in skipped]

    def record(self, folder: Path) -> None:
        """Before the first change of an attempt. Raises StateError."""
        with operation.editing(folder) as record:
            record.upgrade = operation.Upgrade(
                dict(self.targets),
                [*self.done],
                [[*self.active]],
                [*self.kept],
                prepared=[*self.prepared],
                outdated=[*self.outdated],
            )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Track which nodes still need upgrading, from the progress in operation.json and the live cluster."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from ..._files.state import operation
from ..._kubespray.contract.declared import Tag
from ..._live.cluster import Cluster


class NodeRoll(NamedTuple):
    """The order and progress of an upgrade.

    Hosts are listed by name, in Kubespray's order. The fields are plain values, so that plan.json can store them.
    """

    control_plane: Sequence[str] = ()
    workers: Sequence[str] = ()
    # etcd hosts without a kubelet.
    others: Sequence[str] = ()
    limits: Sequence[int] = (1,)
    # By host: the Node name, and a digest of the target versions and settings.
    names: Mapping[str, str] = {}
    targets: Mapping[str, str] = {}
    # The tags of Kubespray's cluster-wide roles, such as the network plugin and the add-ons.
    cluster_tags: Sequence[str] = ()
    done: Sequence[str] = ()
    # The hosts that Kubespray was upgrading when it was interrupted. They may be NotReady.
    active: Sequence[str] = ()
    # Cordoned nodes: `cordons` by an earlier attempt of this upgrade, and `kept` by someone else. The latter stay
    # cordoned.
    cordons: Sequence[str] = ()
    kept: Sequence[str] = ()
    # Workers that are down. The upgrade skips them, and stays unfinished.
    dead: Sequence[str] = ()
    # `prepared` hosts have finished Kubespray's plays before the first drain, and need only the tasks in `resume_tags`.
    # `outdated` hosts do not run the target kubelet yet.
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
        """Return a copy with the progress of an `earlier` attempt.

        A node is done only if it is recorded as done and also runs the new kubelet. A control plane host is done only
        if kubeadm's objects in etcd have the new version too, because an etcd restore can undo that part of its
        upgrade.
        """
        nodes, ours = cluster.node_of, earlier.cordons
        new = {host for host, node in nodes.items() if node.version.removeprefix("v") == kubernetes}
        same = {host for host in nodes if earlier.targets.get(host) == self.targets.get(host)}
        done = [host for host in earlier.done if host in new and host in same]
        # Kubespray prepares all hosts of a run before it upgrades any. So if the last run upgraded one host, all of its
        # hosts are prepared.
        last_run = {host for wave in earlier.waves for host in wave}
        has_drained = last_run & {*done, *new.intersection(earlier.outdated)}
        prepared = {*earlier.prepared, *(last_run if has_drained else ())}
        if cluster.stored_versions != [kubernetes]:
            done = [host for host in done if host not in self.control_plane]
        cordoned = [host for host, node in nodes.items() if node.cordoned]
        return self._replace(
            done=done if self.cluster_tags else [],
            active=earlier.active,
            prepared=sorted(prepared & same),
            cordons=[host for host in cordoned if host in ours],
            kept=[host for host in cordoned if host not in ours],
        )

    def towards(self, cluster: Cluster, kubernetes: str, etcd: str) -> NodeRoll:
        """Return a copy with the nodes that do not run the target version marked as outdated.

        No host counts as prepared unless etcd is at its target version, because a recovery during the upgrade may have
        reinstalled the old etcd.
        """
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
        """The ansible-playbook arguments that skip the preparation, for a run on prepared hosts."""
        return ["--tags", ",".join([Tag.FACTS, *self.resume_tags])] if self.resume_tags else []

    @property
    def has_waves(self) -> bool:
        return max(self.limits) > 1 and len(self.workers) > 1

    def pending(self, hosts: Iterable[str]) -> list[str]:
        skipped = {*self.done, *self.dead}
        return [host for host in hosts if host not in skipped]

    def record(self, folder: Path) -> None:
        """Save the progress before an attempt makes its first change. Raises StateError."""
        with operation.editing(folder) as record:
            record.upgrade = operation.Upgrade(
                dict(self.targets),
                [*self.done],
                [[*self.active]],
                [*self.kept],
                prepared=[*self.prepared],
                outdated=[*self.outdated],
            )

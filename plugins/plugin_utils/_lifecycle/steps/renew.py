# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Renew certificates: those of Kubernetes with kubeadm and the kubelet, and those of etcd with Kubespray."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.certificates import (
    CLIENT,
    ETCD,
    KUBEADM,
    KUBELET,
)

from ..._checks.deployed.certificates import ending
from ..._live.cluster import Cluster
from ..._text.words import some
from .. import step_runs
from ..context import PlanContext, RunContext
from ..differences import renewals
from ..messages import FIX_TASK, WHOLE_RUN
from ..playbooks import VERIFY, Command
from ..step import Planned, Step
from ._partial import PartialStep

# Makes Kubespray renew all etcd certificates. Without it, a run creates only the missing ones.
_REFRESH = {"force_etcd_cert_refresh": True}


class Renew(PartialStep):
    what = "renew"
    heading = "Renew the certificates of {}"
    resumes_by_host = True
    needs_valid_certificates = False

    @classmethod
    def plan_urgent(cls, cluster: Cluster) -> Step | None:
        """Return the renewal step for a cluster that expired certificates have stopped, or None.

        Its nodes are not Ready, so nothing else can be planned until this step has run.
        """
        ready = {node.ready for node in cluster.node_of.values()}
        makers = (CLIENT,) if ready == {"True"} else (KUBEADM, CLIENT)
        hosts = tuple(
            host
            for host in cluster.hosts
            if any(each.ended and each.maker in makers for each in ending(cluster, host))
        )
        effect = (
            "The certificates have expired; no data is lost. Kubelets that can no longer authenticate get a new "
            "certificate and restart. Then the control plane restarts on each host with renewed certificates, one "
            "host at a time."
        )
        return cls(hosts, "renew", {}, {}, (effect,)) if hosts else None

    @classmethod
    def plan(cls, context: PlanContext) -> Iterator[Planned]:
        if step := cls.of_kubernetes(context.cluster, context.new):
            yield step
        if members := _due(context.cluster, context.new, ETCD):
            yield cls(tuple(members), "cluster", _REFRESH, {}, (WHOLE_RUN,))

    @classmethod
    def of_kubernetes(cls, cluster: Cluster, left_out: Collection[str]) -> Renew | None:
        """Return the step for the certificates of kubeadm and the kubelets, if any is due."""
        heads, kubelets = (_due(cluster, left_out, maker) for maker in (KUBEADM, KUBELET))
        if not (hosts := tuple(host for host in cluster.hosts if host in {*heads, *kubelets})):
            return None
        step = cls(hosts, "renew", {}, {}, tuple(_effects(cluster, heads, kubelets)))
        if not heads:
            return step
        through = min(cluster.etcd, key=lambda host: host not in cluster.control_plane)
        effects = ("An etcd snapshot is taken first.", *step.effects)
        return replace(step, through=through, effects=effects)

    @property
    def kind(self) -> str:
        return self.heading.format("Kubernetes" if self.is_ours else "etcd")

    @property
    def title(self) -> str:
        return f"{self.kind} on {', '.join(self.hosts)}"

    @property
    def outdates_kubeconfig(self) -> bool:
        return True

    def commands(self, context: RunContext) -> Iterator[Command]:
        if not self.is_ours:
            yield from step_runs.deploy(self)
            return
        if self.through:
            yield step_runs.snapshot(self)
        yield ["k8n.cluster.renew", *step_runs.without(self.dead)]
        yield from self._check(context, VERIFY)

    def advice(self) -> str:
        return f"Renewed certificates stay in place. The others remain valid until they expire. {FIX_TASK}"


def _due(cluster: Cluster, left_out: Collection[str], maker: str) -> list[str]:
    return [
        host
        for host in cluster.hosts
        if host not in left_out and any(each.maker == maker for each in ending(cluster, host))
    ]


def _effects(cluster: Cluster, heads: Collection[str], kubelets: Collection[str]) -> Iterator[str]:
    if heads:
        yield f"The control plane of {some(heads)} restarts, {renewals.api(cluster)}. Pods keep running."
    if kubelets:
        yield f"The kubelet restarts on {some(kubelets)}. Its pods keep running."

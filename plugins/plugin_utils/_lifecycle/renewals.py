# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""What is done about certificates that end soon: by kubeadm and kubelet, by Kubespray, or by hand."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.certificates import (
    CLIENT,
    ETCD,
    KUBEADM,
    KUBELET,
)

from .._checks.deployed import view
from .._checks.deployed.certificates import ending
from .._checks.deployed.etcd_view import in_pods
from .._checks.deployed.model import Cluster
from .._text.words import some
from .model import RENEW, WHOLE_RUN, Planned, Refusal, Step

# Kubespray's own switch; without it a run makes only those that are missing.
_REFRESH = {"force_etcd_cert_refresh": True}


def planned(cluster: Cluster, new: Collection[str]) -> Iterator[Planned]:
    """The steps, and what no step renews, with what to do; new hosts get theirs when they join."""
    by: dict[str, list[str]] = {}
    for host in cluster.hosts:
        for each in ending(cluster, host) if host not in new else ():
            if each.maker not in (ETCD, KUBEADM, KUBELET):
                yield f"{host}: {each.message}", each.fix
            elif host not in by.setdefault(each.maker, []):
                by[each.maker].append(host)
    heads, kubelets = by.get(KUBEADM, []), by.get(KUBELET, [])
    if hosts := tuple(host for host in cluster.hosts if host in {*heads, *kubelets}):
        step = Step(RENEW, hosts, RENEW, {}, {}, tuple(_effects(cluster, heads, kubelets)))
        if heads and not in_pods(cluster):
            through = min(cluster.etcd, key=lambda host: host not in cluster.control_plane)
            effects = ("A snapshot of etcd comes first.", *step.effects)
            step = step._replace(through=through, effects=effects)
        yield step
    if ETCD in by:
        yield Step(RENEW, tuple(by[ETCD]), "cluster", _REFRESH, {}, (WHOLE_RUN,))


def revival(cluster: Cluster) -> Step | None:
    """The step for a cluster that has stopped since certificates have ended.

    Nodes are not Ready then, and nothing else can be planned before it.
    """
    ready = {node["ready"] for node in view.nodes_of(cluster).values()}
    makers = (CLIENT,) if ready == {"True"} else (KUBEADM, CLIENT)
    hosts = tuple(
        host
        for host in cluster.hosts
        if any(each.ended and each.maker in makers for each in ending(cluster, host))
    )
    effect = (
        "They have ended; nothing is lost. Kubelets that can no longer log in get a new certificate and restart. Then "
        "the control plane restarts wherever its own are renewed, one host after another."
    )
    return Step(RENEW, hosts, RENEW, {}, {}, (effect,)) if hosts else None


def api(cluster: Cluster) -> str:
    """What it means for the API that the API servers restart."""
    if len(cluster.control_plane) > 1:
        return "one host after another, and the API goes on"
    return "and there is no API for some seconds, since it is the only one"


def _effects(cluster: Cluster, heads: Collection[str], kubelets: Collection[str]) -> Iterator[str]:
    if heads:
        yield f"The control plane of {some(heads)} restarts, {api(cluster)}. Pods go on."
    if kubelets:
        yield f"The kubelet restarts on {some(kubelets)}. Its pods go on."


def ended(cluster: Cluster, new: Collection[str]) -> Iterator[Refusal]:
    """What keeps other steps from being done: after each of them verify would find it."""
    for host in cluster.hosts:
        for each in ending(cluster, host) if host not in new else ():
            if each.blocks:
                yield f"{host}: {each.message}", each.fix

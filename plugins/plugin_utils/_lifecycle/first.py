# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The first control plane host leaves: before that the next one takes its place."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from pathlib import Path

from .._checks.deployed.etcd_view import in_pods
from .._checks.deployed.etcd_view import view as etcd_view
from .._checks.deployed.model import Cluster, hosts_of, normal
from .._inventory import deployed
from .._text.words import some
from .model import FIRST, Planned, Step


def planned(cluster: Cluster, record: deployed.Deployed | None) -> Iterator[Planned]:
    """Nothing where it stays. deployed_check has seen to it that another one stays, and comes first."""
    if record is None or record.control_plane[0].name in cluster.hosts:
        return
    old = record.control_plane[0]
    heads = tuple(each.name for each in record.control_plane if each.name in cluster.control_plane)
    bound = [host for host in cluster.kubelets if host not in heads and _asks(cluster, host, old)]
    if not heads or in_pods(cluster):
        why = "its member of etcd is a pod of kubeadm's" if heads else "it is the only one"
        yield (
            f"{old.name} stays the first control plane host: {why}.",
            "Write it back into the inventory.",
        )
    elif bound:
        yield (
            f"{old.name} stays the first control plane host: the kubelets of {some(bound)} know no other API server.",
            "Write it back, set loadbalancer_apiserver_localhost: true, and apply that first.",
        )
    else:
        effects = (
            f"A snapshot of etcd comes first. What leads to {old.address} then leads to hosts that stay: the "
            "kubeconfigs of the control plane, and what new hosts join by.",
            "Copies of admin.conf elsewhere keep the old address, but for artifacts/admin.conf.",
        )
        members = [*etcd_view(cluster).status]
        through = min(members, key=lambda host: host not in heads, default="")
        yield Step(
            FIRST, heads[:1], "api_endpoint", {}, {}, effects,
            control_plane=True, through=through, heads=heads, verifies=False,
        )  # fmt: skip


def _asks(cluster: Cluster, host: str, head: deployed.Member) -> bool:
    login = (cluster.part(host, "kubelet") or {}).get("login")
    return login is not None and normal(head.address) in hosts_of([login["server"]])


def write_down(folder: Path, heads: Sequence[str]) -> None:
    """These hosts come first from now on, so that the one that was first leaves as any other does."""
    if record := deployed.STATE.read(folder):
        order = sorted(record.control_plane, key=lambda member: member.name not in heads)
        deployed.STATE.write(folder, record._replace(control_plane=tuple(order)).text())

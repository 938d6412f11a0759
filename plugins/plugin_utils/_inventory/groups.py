# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Kubespray's groups, and the hosts of an inventory that are in them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

# The groups that hold Kubernetes nodes. If k8s_cluster is missing, Kubespray builds it from the other two.
NODE_GROUPS = ("k8s_cluster", "kube_control_plane", "kube_node")

# All groups whose hosts Kubespray manages.
CLUSTER_GROUPS = (*NODE_GROUPS, "etcd", "calico_rr")

# Kubespray's role dynamic_groups fills each of these groups with the hosts of the listed ones.
DYNAMIC = {
    "kube_control_plane": ("kube-master",),
    "kube_node": ("kube-node",),
    "calico_rr": ("calico-rr",),
    "no_floating": ("no-floating",),
    "k8s_cluster": ("kube_node", "kube_control_plane", "calico_rr"),
}


def hosts(groups: Mapping[str, Iterable[str]], names: Iterable[str] = CLUSTER_GROUPS) -> list[str]:
    """Return the hosts of the named groups, without duplicates, in group order."""
    return list(dict.fromkeys(host for name in names for host in groups.get(name, ())))


def with_k8s_cluster(groups: Iterable[str]) -> frozenset[str]:
    """Return a host's groups, adding k8s_cluster for a control plane host or worker, as Kubespray does."""
    known = frozenset(groups)
    return known | {NODE_GROUPS[0]} if known & set(NODE_GROUPS) else known


def missing(groups: Mapping[str, Iterable[str]]) -> dict[str, list[str]]:
    """Return the groups that Kubespray's dynamic_groups role will add each host to, in inventory order.

    The role makes one pass, so a host that is only in a legacy group such as kube-node does not end up in k8s_cluster.
    Such a host is skipped here, for the inventory check to report.
    """
    nodes = set(hosts(groups, ("k8s_cluster", *DYNAMIC["k8s_cluster"])))
    found: dict[str, list[str]] = {}
    for group, sources in DYNAMIC.items():
        for host in set(hosts(groups, sources)).difference(groups.get(group, ())):
            if host in nodes or group not in CLUSTER_GROUPS:
                found.setdefault(host, []).append(group)
    return {host: found[host] for host in groups.get("all", ()) if host in found}

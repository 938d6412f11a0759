# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Determine each host's effective groups. With etcd_deployment_type: kubeadm, they differ from the inventory's."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from . import groups as _groups

CONTROL_PLANE, ETCD = "kube_control_plane", "etcd"
DEPLOYMENT = "etcd_deployment_type"


def etcd_by_kubeadm(variables: Mapping[str, Any]) -> bool:
    """Return whether kubeadm manages etcd, given the variables of any host of the cluster."""
    return _is_kubeadm(variables.get(DEPLOYMENT))


def _is_kubeadm(value: object) -> bool:
    return str(value) == "kubeadm"


def groups(
    inventory: Mapping[str, Sequence[str]], hostvars: Mapping[str, Mapping[str, Any]]
) -> dict[str, Sequence[str]]:
    """Return the inventory's groups, with `etcd` set to the hosts that will actually run etcd."""
    found = dict(inventory)
    control_plane = found.get(CONTROL_PLANE) or ()
    # kubeadm runs a member on each control plane host, and the etcd group is ignored.
    if control_plane and etcd_by_kubeadm(hostvars[control_plane[0]]):
        found[ETCD] = control_plane
    return found


def etcd_members(
    inventory: Mapping[str, Sequence[str]], hostvars: Mapping[str, Mapping[str, Any]]
) -> list[str]:
    """Return the hosts that will be etcd members. If the etcd group is empty, these are the control plane hosts."""
    found = groups(inventory, hostvars)
    return list(found.get(ETCD) or found.get(CONTROL_PLANE) or ())


def of_host(group_names: Iterable[str], deployment: object) -> frozenset[str]:
    """Return a host's effective groups, given its etcd_deployment_type, including the implicit k8s_cluster."""
    names = set(group_names)
    if _is_kubeadm(deployment):
        names -= {ETCD}
        names |= {ETCD} if CONTROL_PLANE in names else set()
    return _groups.with_k8s_cluster(names)

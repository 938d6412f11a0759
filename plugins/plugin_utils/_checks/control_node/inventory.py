# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Detect inventory hosts that a run would silently ignore."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, warn

from ..._inventory import groups as _groups
from ..._text.words import some

# The group names that Kubespray used until 2021, and their replacements.
_OLD = {
    "kube-master": "kube_control_plane",
    "kube-node": "kube_node",
    "k8s-cluster": "k8s_cluster",
    "calico-rr": "calico_rr",
}
_BASTION = "bastion"
_NAMED = 5
NO_CONTROL_PLANE = (
    "The inventory has no host in the group kube_control_plane. Pass ansible-playbook a readable inventory with -i, "
    "such as -i cluster.k8n.yml; Ansible's warnings show what it could not parse."
)


def mistakes(groups: Mapping[str, Collection[str]], control_plane: bool = True) -> list[str]:
    """Return an error message for each problem with the groups.

    If `control_plane` is false, any cluster host is enough and kube_control_plane may be empty.
    """
    found = list(_old_names(groups))
    enough = groups.get("kube_control_plane") if control_plane else _groups.hosts(groups)
    if not enough and not groups.get("kube-master"):
        found.append(NO_CONTROL_PLANE)
    return found


def _old_names(groups: Mapping[str, Collection[str]]) -> Iterator[str]:
    """Yield an error for each group with an outdated name whose hosts are not all in the new group too."""
    made = {**groups, _groups.NODE_GROUPS[0]: _groups.hosts(groups, _groups.NODE_GROUPS)}
    for old, new in _OLD.items():
        lost = [host for host in groups.get(old, ()) if host not in made.get(new, ())]
        if lost:
            yield (
                f"The group {old} has an outdated name, which Kubespray does not put into k8s_cluster: "
                f"{some(lost, _NAMED)} would be left out. Rename it to {new} in the inventory and in group_vars."
            )


def spare(groups: Mapping[str, Collection[str]]) -> Iterator[Problem]:
    """Warn about hosts that are in no group and therefore have no role."""
    inside = {
        host for name, hosts in groups.items() if name not in ("all", "ungrouped") for host in hosts
    }
    lost = [
        host
        for host in groups.get("all", ())
        if host not in inside and host not in ("localhost", _BASTION)
    ]
    if lost:
        is_one = len(lost) == 1
        yield warn(
            "host_in_no_group",
            f"{some(lost, _NAMED)} {'is' if is_one else 'are'} in the inventory but not in any group: no check "
            f"covers {'it' if is_one else 'them'}, and Kubespray installs nothing there.",
            f"Add {'it' if is_one else 'them'} to kube_node, kube_control_plane or etcd. Put hosts that are not part "
            "of the cluster in a separate group.",
        )

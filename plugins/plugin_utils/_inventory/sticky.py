# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Keep the inventory consistent with the deployed cluster: etcd members, control plane hosts and names.

Roles given as counts would move to other hosts if the node list grows or is reordered. The deployed hosts hold the
cluster's data, so they keep their roles until the user lists other hosts explicitly.
"""

from __future__ import annotations

import itertools
from collections.abc import Collection, Sequence

from .deployed import FILE, Deployed
from .mistakes import Mistakes
from .model import Cluster
from .node import Node
from .options import Entries, Options
from .roles import ETCD

_GROUPS = {"control_plane": "a control plane host", "etcd": "an etcd member"}
_LEAVES = {
    "control_plane": "To remove it from the cluster, run k8n.cluster.plan after listing the remaining hosts",
    "etcd": "To remove it, run k8n.cluster.plan after listing the remaining members, followed by its replacement",
}


def settle(
    options: Options,
    written: Collection[str],
    deployed: Deployed,
    nodes: Sequence[Node],
    mistakes: Mistakes,
) -> Options:
    """Return the options with a count for `control_plane` or `etcd` replaced by the hosts deployed in that role.

    `written` are the option names set in the source file. An explicit host list is left unchanged.
    """
    known = {str(address) for node in nodes for address in node.addresses}
    kept: dict[str, Entries] = {}
    for option, what in _GROUPS.items():
        value, members = getattr(options, option), getattr(deployed, option)
        if isinstance(value, Entries):
            continue
        addresses = [member.address for member in members]
        if option in written and value is not None and value != len(members):
            mistakes.add(
                option,
                f"set to {value}, but the cluster was deployed with {len(members)} ({FILE}); to change the count, "
                f"list the hosts explicitly; the current ones, in order, are {option}: [{', '.join(addresses)}]",
            )
            continue
        missing = [address for address in addresses if address not in known]
        stay = ", ".join(address for address in addresses if address in known)
        for address in missing:
            mistakes.add(
                "nodes",
                f"{address} is {what} of the deployed cluster ({FILE}) but is no longer in the list; add it back. "
                f"{_LEAVES[option]}: {option}: [{stay}]; if the whole cluster is gone, delete {FILE}",
            )
        if not missing:
            kept[option] = Entries(addresses)
    return options._replace(
        control_plane=kept.get("control_plane", options.control_plane),
        etcd=kept.get("etcd", options.etcd),
        workers=options.workers if "workers" in written else deployed.workers,
    )


def check_names(
    deployed: Deployed, nodes: Sequence[Node], names: Sequence[str], mistakes: Mistakes
) -> None:
    """Report a deployed host that would be renamed. Kubernetes and etcd identify it by its name."""
    members = (*deployed.control_plane, *deployed.etcd, *deployed.hosts)
    known = {member.address: member.name for member in members}
    for node, name in zip(nodes, names, strict=True):
        for address in map(str, node.addresses):
            if name and known.get(address, name) != name:
                mistakes.add(
                    node.place,
                    f"{address} is {known[address]} in the deployed cluster ({FILE}) and would be renamed to "
                    f"{name}; write {known[address]},{address}",
                )


def keep_names(deployed: Deployed, cluster: Cluster) -> None:
    """Set etcd_member_name for each member whose name must differ from Kubespray's default, etcd<position>."""
    members = cluster.groups[ETCD]
    taken = {deployed.names[member] for member in members if member in deployed.names}
    found = {}
    for number, member in enumerate(members, 1):
        counted = f"etcd{number}"
        name = deployed.names.get(member)
        if name is None:
            # Name a new member etcd<position> if that name is free, because Kubespray assumes such names when it gives
            # a joining member the list of its peers. Otherwise use the first free number after the last position.
            numbers = itertools.chain([number], itertools.count(len(members) + 1))
            free = (f"etcd{each}" for each in numbers)
            name = next(each for each in free if each not in taken)
            taken.add(name)
        if name != counted:
            found[member] = name
    for host in cluster.hosts:
        if host.name in found:
            host.variables["etcd_member_name"] = found[host.name]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""What the inventory and the installed Kubespray want of a cluster, in the terms of its record."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from ..._inventory.deployed import Deployed, Settings, settings
from ..deployed.model import addresses as addresses_in

# The variables that say by which address Kubespray makes a host a member; without them it takes that of its facts.
_MEMBERS_BY = ("access_ip", "ip", "access_ip6", "ip6")


class Wanted(NamedTuple):
    """groups are those of the inventory, in their order; hosts has the name of each host by each of its addresses.

    settled is whether the inventory says by which address each host is a member; else its facts do. settings,
    kubernetes, etcd and kubespray are those of the installed Kubespray, empty where that is not known.
    """

    groups: Mapping[str, Sequence[str]]
    hosts: Mapping[str, str]
    settled: bool
    settings: Settings
    kubernetes: str
    etcd: str
    kubespray: str


def wanted_by(
    groups: Mapping[str, Sequence[str]],
    addresses: Mapping[str, Mapping[str, Any]],
    found: Mapping[str, Any],
) -> Wanted:
    """addresses are each host's own variables of addresses; found is what kubespray_settings returned."""
    network = found.get("network") or {}
    try:
        made = settings(
            found.get("cluster_name"),
            network.get("plugin"),
            found.get("container_manager"),
            network.get("services") or (),
            network.get("pods") or (),
        )
    except ValueError:
        # Kubespray's own assertion says which network is none.
        made = {}
    folders = found.get("directories") or {}
    etcd = found.get("etcd") or {}
    places = {
        "etcd_data_dir": folders.get("etcd"),
        "etcd_deployment_type": etcd.get("deployment"),
        "kube_config_dir": folders.get("config"),
    }
    if made.get("container_manager") == "containerd":
        places["containerd_storage_dir"] = folders.get("containerd")
    made = {**made, **{name: place for name, place in places.items() if place}}
    return Wanted(
        groups,
        {each: host for host, variables in addresses.items() for each in addresses_in(variables)},
        all(any(map(variables.get, _MEMBERS_BY)) for variables in addresses.values()),
        made,
        str(found.get("kube_version") or ""),
        str(etcd.get("version") or ""),
        str((found.get("kubespray") or {}).get("version") or ""),
    )


def is_upgrade(record: Deployed | None, wanted: Wanted) -> bool:
    """Whether other releases are wanted than those that the cluster was deployed with.

    Until the upgrade has ended and was written down, whatever runs meanwhile.
    """
    versions = record.versions if record else {}
    now = {"kubespray": wanted.kubespray, "kubernetes": wanted.kubernetes}
    return any(now[name] and versions.get(name, now[name]) != now[name] for name in now)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The cluster that the inventory and the installed Kubespray describe, in a form comparable with deployed.json."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from ..._inventory.deployed import Deployed, Settings, settings
from ..deployed.model import addresses as addresses_in

# The variables that set the address under which a host joins the cluster. If none is set, Kubespray takes it from the
# host's facts.
_MEMBERS_BY = ("access_ip", "ip", "access_ip6", "ip6")


class Wanted(NamedTuple):
    """The desired state of a cluster.

    `groups` has the inventory groups, with their hosts in order. `hosts` maps each address to its host name. `settled`
    is true if the inventory sets every host's member address, and false if some come from facts. `settings`,
    `kubernetes`, `etcd` and `kubespray` come from the installed Kubespray, and are empty if unknown.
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
    """Build the desired state.

    `addresses` maps each host to its address variables. `found` is the result of kubespray_settings.
    """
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
        # A subnet is invalid. Kubespray's own assertion reports that, so just leave these settings unknown.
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
    """Return whether the desired Kubespray or Kubernetes version differs from the recorded one.

    This stays true until the finished upgrade is recorded, whichever versions are running in the meantime.
    """
    versions = record.versions if record else {}
    now = {"kubespray": wanted.kubespray, "kubernetes": wanted.kubernetes}
    return any(now[name] and versions.get(name, now[name]) != now[name] for name in now)

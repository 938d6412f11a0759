# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the checks that compare hosts with each other."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import (
    addresses,
    check,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import groups as _groups

_ADDRESSES = ("ip", "ip6", "ansible_host")


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_checks/between_hosts."""

    spec: ClassVar = {
        "probes": {"type": "raw", "required": True},
        "settings": {"type": "raw", "default": {}},
        "batch": {"type": "bool", "default": False},
    }
    results = ("settings",)
    results_of_hosts = ("probes",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        groups = task_vars["groups"]
        found = check.known(arguments["probes"])
        unknown = [host for host in _groups.hosts(groups) if host not in found]
        return check.check(
            found,
            arguments["settings"],
            len(_groups.hosts(groups, _groups.NODE_GROUPS)),
            _addresses(task_vars["hostvars"], unknown),
            {
                host: _node(task_vars["hostvars"][host], found.get(host))
                for host in _groups.hosts(groups)
                # Include the hosts outside --limit too (except in a batch), to detect a new host that reuses the
                # address or name of one of them.
                if host in found or (found and not arguments["batch"])
            },
            () if arguments["batch"] else _groups.hosts(groups, ("kube_control_plane",)),
        )


def _node(variables: Mapping[str, Any], probed: Mapping[str, Any] | None) -> addresses.Node:
    settled = Settled(variables)
    given = {name: settled.get(name) for name in set(variables).intersection(addresses.VARIABLES)}
    return addresses.Node(_groups.with_k8s_cluster(variables["group_names"]), given, probed)


def _addresses(hostvars: Mapping[str, Any], hosts: Iterable[str]) -> Iterator[str]:
    """The addresses that the inventory gives these hosts."""
    for host in hosts:
        variables = Settled(hostvars[host])
        yield from (str(variables[name]) for name in _ADDRESSES if name in variables)

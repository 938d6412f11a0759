# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The traffic that prepare allows in a host's firewall."""

from __future__ import annotations

from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.module_utils._firewall.model import FirewallError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import firewall_rules
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Host
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import groups


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_checks/firewall_rules."""

    spec: ClassVar = {
        "settings": {"type": "raw", "required": True},
        "sources": {"type": "list", "elements": "str", "default": []},
        "public_ports": {"type": "list", "elements": "str", "default": []},
    }
    results = ("settings",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        name = task_vars["inventory_hostname"]
        host = Host(
            name,
            groups.with_k8s_cluster(task_vars["group_names"]),
            task_vars["hostvars"][name],
            arguments["settings"] or {},
        )
        cluster = groups.hosts(task_vars["groups"]) or task_vars["ansible_play_hosts_all"]
        peers = ((each, Settled(task_vars["hostvars"][each])) for each in cluster)
        try:
            return firewall_rules.rules(
                host, arguments["sources"], arguments["public_ports"], peers
            )
        except FirewallError as exc:
            raise RefusedError("", str(exc)) from exc

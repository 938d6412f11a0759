# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compare the inventory with the existing cluster."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import situation
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import ADDRESSES
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.probed import found
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import identity, kept
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.installed import parse


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_checks/settings/kept."""

    spec: ClassVar = {
        "probes": {"type": "raw", "required": True},
        "installed": {"type": "raw", "default": {}},
        "settings": {"type": "raw", "default": {}},
        "recorded": {"type": "bool", "default": True},
        "planned": {"type": "dict", "default": {}},
    }
    results = ("settings",)
    results_of_hosts = ("probes", "installed")

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view = RunView(self, task_vars)
        groups, hostvars = view.groups, view.hostvars
        # `probes` has results of kubeadm_state or node_probe. The latter nests the same data under host.kubeadm.
        states = {
            host: state
            for host, probe in arguments["probes"].items()
            if isinstance(state := found(probe, "host", "kubeadm") or probe, Mapping)
        }
        folder = view.directory if arguments["recorded"] else None
        result = kept.check(
            groups,
            {host: _addresses(Settled(hostvars[host])) for host in view.hosts},
            arguments["settings"],
            states,
            folder,
            arguments["planned"],
        )
        if situation.RECOVERING in view.extra:
            return result
        installed = situation.installed(arguments["installed"] or arguments["probes"])
        cas = {host: parse(each) for host, each in installed.items()}
        if folder and (hosts := identity.compared(folder, cas)):
            # The diagnosis reports hosts whose CAs differ from each other.
            problems = [*identity.judge(folder, hosts, view.confirmed, mixed=True)]
            result["cluster"]["problems"] += problems
            result["cluster"]["passed"] += [] if problems else [identity.OTHER]
        if arguments["planned"]:
            return result
        now = situation.of_run(groups, hostvars, situation.installed(arguments["probes"]))
        return situation.add_to(result, now)


def _addresses(variables: Settled) -> dict[str, Any]:
    return {name: variables.get(name) for name in ADDRESSES}

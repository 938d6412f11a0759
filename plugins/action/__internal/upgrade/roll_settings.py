# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read the options that protect workloads in an upgrade."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any, ClassVar

from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit import waiver_variable
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import operation
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.maintenance import options
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.command import STEP

_HOOK = Path(__file__).resolve().parents[4] / "playbooks/__internal/tasks/after_node_upgrade.yml"


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_lifecycle/maintenance/options."""

    spec: ClassVar = {"upgraded": {"type": "list", "elements": "str", "default": []}}

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if STEP in os.environ and not self._task.check_mode:
            self._record(arguments["upgraded"], task_vars)
        if "post_upgrade_hooks" in load_extra_vars(self._loader):
            say(
                "WARNING: -e post_upgrade_hooks disables the wait for evicted workloads. Set it in group_vars instead."
            )
        reader = waiver_variable.readers(self, task_vars)(task_vars["inventory_hostname"])
        nodes = {
            host: str(
                Settled(task_vars["hostvars"][host]).get("kube_override_hostname") or host
            ).lower()
            for host in task_vars["ansible_play_hosts"]
        }
        return {
            "gate": options.gate(reader, options.search_path())._asdict(),
            "nodes": nodes,
            "hook": str(_HOOK),
        }

    def _record(self, hosts: list[str], task_vars: dict[str, Any]) -> None:
        control_plane = task_vars["groups"]["kube_control_plane"]
        with operation.editing(
            Path(str(task_vars["hostvars"][control_plane[0]]["inventory_dir"]))
        ) as record:
            if not (upgrade := record.upgrade):
                return
            # An extra variable post_upgrade_hooks overrides the hook with which this collection records each upgraded
            # node. Progress is then unknown, so merge the waves (groups of nodes that upgrade together) into one.
            if "post_upgrade_hooks" in load_extra_vars(self._loader):
                upgrade.waves = [[host for wave in upgrade.waves for host in wave]]
            workers = {
                *task_vars["groups"].get("kube_node", ()),
                *task_vars["groups"].get("calico_rr", ()),
            } - {*control_plane}
            for host in hosts:
                upgrade.done.append(host)
                role, peers = (
                    ("worker", workers)
                    if host in workers
                    else ("control plane node", {*control_plane})
                )
                say(
                    f"Upgraded {role} {len(peers.intersection(upgrade.done))} of {len(peers)}: {host}"
                )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reject an inventory or variables that a run would misinterpret."""

from __future__ import annotations

from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import targets
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node import inventory
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import whose_cluster
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    bulleted,
    say_operation,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import groups
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import validation


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_checks/control_node/inventory and _variables."""

    spec: ClassVar = {
        "control_plane": {"type": "bool", "default": True},
        "all_hosts": {"type": "bool", "default": False},
        "read_only": {"type": "bool", "default": False},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        say_operation(task_vars)
        mistakes = inventory.mistakes(task_vars["groups"], arguments["control_plane"])
        mistakes += whose_cluster.mistakes()
        mistakes += targets.mistakes(
            self._task, task_vars, arguments["all_hosts"], arguments["read_only"]
        )
        mistakes += validation.mistakes(self, task_vars, checks=arguments["all_hosts"])
        if mistakes:
            # Put every error into the task's failure message too. If a run fails at its first task, that message is the
            # only record of the errors.
            said = mistakes[0] if len(mistakes) == 1 else bulleted(mistakes)
            raise RefusedError("" if len(mistakes) == 1 else said, " ".join(mistakes))
        first = groups.hosts(task_vars["groups"])[0]
        return {"directory": str(task_vars["hostvars"][first]["inventory_dir"])}

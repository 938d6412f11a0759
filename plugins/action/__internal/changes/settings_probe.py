# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check whether changed Kubespray variables have taken effect on a host."""

from __future__ import annotations

from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.module_utils._arguments import CONFIGURED
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.effects.model import checks_of


class ActionModule(ControllerAction):
    """Run the settings_probe module with only those checks from settings_expected that concern this host."""

    _requires_connection = True
    spec: ClassVar = {
        "expected": {"type": "raw", "required": True},
        "addons": {"type": "bool", "default": False},
        **CONFIGURED,
    }
    results = ("expected",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        host, expected = task_vars["inventory_hostname"], arguments["expected"]
        checks = checks_of(expected["settings"], host)
        files = [
            path
            for each in expected.get("files", ())
            if host in each["hosts"]
            for path in each["paths"]
        ]
        options = {
            **arguments,
            "expected": {
                "checks": {name: {**each, "hosts": []} for name, each in checks.items()},
                "files": files,
            },
        }
        result = self._execute_module(
            "k8n.cluster.__internal.changes.settings_probe", options, task_vars=task_vars
        )
        asked = [
            *(["addons", "calico"] if arguments["addons"] else []),
            *(["files"] if files else []),
        ]
        return {"states": result.get("states", {}), **{key: result.get(key) for key in asked}}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""List the deprecated APIs that clients requested. If the module fails, report the metrics as unreadable."""

from __future__ import annotations

from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.module_utils._arguments import LOGIN
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction


class ActionModule(ControllerAction):
    """Run the deprecated_apis module on the host."""

    _requires_connection = True
    spec: ClassVar = LOGIN

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        result = self._execute_module(
            "k8n.cluster.__internal.upgrade.deprecated_apis", arguments, task_vars=task_vars
        )
        return {"requested": result.get("requested")}

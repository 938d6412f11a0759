# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the steps of a saved plan."""

from __future__ import annotations

from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._batches.workers import remote
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import runs
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.parent import Parent


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_execution/runs."""

    spec: ClassVar = {"path": {"type": "path", "required": True}}

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if not arguments["path"]:
            return {"steps": [], "rc": 0}
        path = Path(arguments["path"]).absolute()
        parent = Parent(self._loader, self._task)
        runners = remote.of_task(parent, self._task, self._loader, task_vars, path.parent.parent)
        return runs.steps(parent, path, self._task.check_mode, runners)

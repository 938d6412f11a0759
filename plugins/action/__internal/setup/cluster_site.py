# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run site.yml of a cluster directory."""

from __future__ import annotations

from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import up
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import runs
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.parent import Parent
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress import ending


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_execution/runs."""

    spec: ClassVar = {"path": {"type": "path", "required": True}}

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        path = Path(arguments["path"]).absolute()
        # Drop this run's fallback closing message for an unexplained stop: from here on, the child run of site.yml
        # reports the result or an interruption.
        ending.add([])
        result = runs.site(Parent(self._loader, self._task), path, self._task.check_mode)
        if result["changed"] and (path / deployed.FILE).exists():
            closing = up.closing(path)
            if not ending.add([(closing, "plain")]):
                say(closing)
        return result

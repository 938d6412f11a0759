# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Take an etcd snapshot after a run of apply, deploy or restore has changed the cluster."""

from __future__ import annotations

import os
from typing import Any, ClassVar

from ansible import context
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit.waiver_variable import (
    readers,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import situation
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import closing
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.parent import Parent
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots.options import Options
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed, roles
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.options import flag
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.installed import parse
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.command import INHERITED

_ENABLED = "k8n_snapshot_after_change"


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_execution/closing."""

    spec: ClassVar = {
        "operation": {"type": "str", "required": True, "choices": ["apply", "deploy", "restore"]},
        "force": {"type": "bool", "default": False},
        "rotate": {"type": "bool", "default": True},
        "probes": {"type": "raw", "default": {}},
    }
    results_of_hosts = ("probes",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        options = Options(task_vars["groups"], task_vars["hostvars"])
        # Take no snapshot if another playbook of this collection started this run (it sets the environment variable
        # INHERITED), because that playbook takes one when it ends. A run with --limit takes none either,
        # unless it has applied a plan, which covers all hosts.
        has_applied = arguments["force"] and arguments["operation"] == "apply"
        is_part = INHERITED in os.environ or (context.CLIARGS.get("subset") and not has_applied)
        if is_part or self._task.check_mode or not (options.inventory_dir / deployed.FILE).exists():
            return {"taken": False}
        first = task_vars["groups"][roles.CONTROL_PLANE][0]
        enabled = readers(self, task_vars)(first)(_ENABLED)
        hosts = [*filter(None, map(parse, situation.installed(arguments["probes"]).values()))]
        operation = arguments["operation"]
        taken = (enabled is None or flag({_ENABLED: enabled}, _ENABLED)) and (
            arguments["force"] or closing.is_needed(options, hosts, operation)
        )
        if taken:
            closing.take(Parent(self._loader, self._task), options, operation, arguments["rotate"])
        return {"changed": taken, "taken": taken}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Show what a reset deletes, and require the cluster's name as confirmation."""

from __future__ import annotations

from pathlib import Path
from typing import Any, ClassVar

from ansible import context
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import drift
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import operation
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed, groups
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import recorded
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import reset
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.maintenance import progress
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.recovery.restore import model

display = Display()


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_lifecycle/reset."""

    spec: ClassVar = {"settings": {"type": "raw", "required": True}}
    results = ("settings",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if context.CLIARGS.get("subset"):
            raise RefusedError(
                "",
                "A reset covers the whole cluster: remove --limit. To remove one host, take it out of the inventory "
                "and run k8n.cluster.plan. Nothing was changed.",
            )
        hosts = groups.hosts(task_vars["groups"])
        folder = Path(str(task_vars["hostvars"][hosts[0]]["inventory_dir"]))
        record = deployed.STATE.read(folder)
        # Read each state file first: a reset must not delete one that it cannot parse.
        for file in (drift.STATE, recorded.STATE, operation.STATE, progress.STATE, model.STATE):
            file.read(folder)
        name = reset.name_of(record, arguments["settings"])
        say(
            "\n"
            + "\n".join(reset.lines(name, hosts, record))
            + f"\n\n{reset.identity(folder, hosts)}\n"
        )
        if self._task.check_mode:
            return {"confirmed": False, "snapshot": False, "directory": str(folder)}
        # Accept the confirmation only as an extra variable: in group_vars it would confirm every run.
        given = load_extra_vars(self._loader).get(reset.VARIABLE)
        snapshot = reset.confirmed(name, given, display)
        return {"confirmed": True, "snapshot": snapshot, "directory": str(folder)}

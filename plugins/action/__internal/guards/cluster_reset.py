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
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import operation, rollback
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed, groups
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import recorded
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import reset
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.maintenance import progress
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.options import flag
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.recovery.restore import model

display = Display()


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_lifecycle/reset."""

    spec: ClassVar = {"done": {"type": "bool", "default": False}}

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if context.CLIARGS.get("subset"):
            raise RefusedError(
                "",
                "A reset covers the whole cluster: remove --limit. To remove one host, take it out of the inventory "
                "and run k8n.cluster.plan. Nothing was changed.",
            )
        hosts = groups.hosts(task_vars["groups"])
        folder = Path(str(task_vars["hostvars"][hosts[0]]["inventory_dir"]))
        if arguments["done"]:
            try:
                return {"changed": reset.clear(folder, folder / "credentials")}
            except OSError as exc:
                raise RefusedError(
                    "",
                    f"The hosts are reset, but {exc.filename} cannot be removed: {exc.strerror}.",
                ) from exc
        record = deployed.STATE.read(folder)
        # Read each state file first: a reset must not delete one that it cannot parse.
        for file in (
            drift.STATE,
            recorded.STATE,
            operation.STATE,
            progress.STATE,
            model.STATE,
            rollback.STATE,
        ):
            file.read(folder)
        name = deployed.name_of(folder)
        say(
            "\n"
            + "\n".join(reset.lines(name, hosts, record))
            + f"\n\n{reset.identity(folder, hosts)}\n"
        )
        if self._task.check_mode:
            return {"confirmed": False, "snapshot": False}
        # Accept the confirmation only as an extra variable: in group_vars it would confirm every run.
        extra = load_extra_vars(self._loader)
        wanted = flag(extra, reset.SNAPSHOT, True)
        if snapshot := reset.confirmed(name, extra.get(reset.VARIABLE), display, wanted):
            say(
                "A snapshot is taken first if an etcd member has data. To reset without one, add: "
                f"-e {reset.SNAPSHOT}=false"
            )
        return {"confirmed": True, "snapshot": snapshot}

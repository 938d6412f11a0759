# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stop a run of Kubespray that would take stored data or access away."""

from __future__ import annotations

from pathlib import Path
from typing import Any, ClassVar

from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import groups, roles
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import (
    chosen,
    recorded,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.history import History
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import guard, options, text


class ActionModule(ControllerAction):
    """Glue: registered results and settings.json to plugin_utils/_lifecycle/guard."""

    spec: ClassVar = {"states": {"type": "raw", "required": True}}
    results_of_hosts = ("states",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        confirmed = options.read(load_extra_vars(self._loader), {}).confirmed
        in_play = set(task_vars["ansible_play_hosts_all"])
        hosts = [host for host in groups.hosts(task_vars["groups"]) if host in in_play]
        directory = task_vars["hostvars"][hosts[0]].get("inventory_dir") if hosts else None
        before = recorded.STATE.read(Path(directory)) if directory else None
        control_plane = task_vars["groups"].get(roles.CONTROL_PLANE, ())
        try:
            found = chosen.of_task(self._task, self._loader, hosts, ()) if before else None
            history = (
                History(found, before, recorded.KEY.read(Path(str(directory)))) if found else None
            )
            risks = guard.of_task(
                self._task,
                self._loader,
                control_plane,
                arguments["states"],
                history,
                deletes_leftovers=False,
            )
        except (collection.KubesprayError, OSError) as exc:
            raise RefusedError("", str(exc)) from exc
        if refused := guard.refusals(risks, confirmed):
            raise RefusedError(
                "\n".join(text.refusals(refused)),
                "Kubespray was not started: revert or confirm the changes above.",
            )
        for line in guard.confirmations(risks, confirmed):
            say(line)
        return {"confirmed": sorted({risk.variable for risk in risks})}

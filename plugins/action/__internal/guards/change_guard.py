# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stop a Kubespray run that would make stored data unreadable or revoke access to the cluster."""

from __future__ import annotations

from contextlib import suppress
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.commands import playbook
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import entry
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.history import History
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import guard, text
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import some


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_lifecycle/guard."""

    spec: ClassVar = {"states": {"type": "raw", "required": True}}
    results_of_hosts = ("states",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view = RunView(self, task_vars)
        confirmed, in_play = view.confirmed, set(task_vars["ansible_play_hosts_all"])
        hosts = [host for host in view.hosts if host in in_play]
        before = view.recorded_settings if hosts else None
        try:
            history = view.history(before, hosts=hosts) if before else None
            risks = guard.risks_of(view, arguments["states"], history, deletes_leftovers=False)
            changed = (
                _changed(view, history)
                if history and not entry.is_unprotected(self._loader)
                else []
            )
            risks += guard.out_of_sight(history, changed) if history and changed else []
        except (collection.KubesprayError, OSError) as exc:
            raise RefusedError("", str(exc)) from exc
        if refused := guard.refusals(risks, confirmed):
            raise RefusedError(
                "\n".join(text.refusals(refused)),
                "Kubespray was not started: revert or confirm the changes above.",
            )
        if unread := guard.unread(view.control_plane, arguments["states"]):
            source = "only with the recorded ones" if before else "with nothing"
            say(
                f"WARNING: cannot read the API server's settings on {some(unread)}. The settings for stored data and "
                f"API access were compared {source}."
            )
        for line in guard.confirmations(risks, confirmed):
            say(line)
        if changed:
            refusal = (
                f"This run would apply changed settings to all its hosts at once, without a rollback: {some(changed)}.",
                Fix(
                    "A plan tries them on one host first. To run Kubespray without that protection, add: "
                    f"-e {entry.UNPROTECTED}=true",
                    [playbook("plan")],
                ),
            )
            raise RefusedError(
                "\n".join(text.refusals([refusal])), "Kubespray was not started. See REFUSED above."
            )
        return {"confirmed": sorted({risk.variable for risk in risks})}


def _changed(view: RunView, history: History) -> list[str]:
    """Return the changed settings.

    Those that deployed.json records are left out, because settings.json never has them.
    """
    record = None
    with suppress(StateError):
        record = deployed.STATE.read(view.directory) if view.directory else None
    fixed = record.settings if record else ()
    return [name for name in history.changed(history.recorded.hosts) if name not in fixed]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""For each changed Kubespray variable, compute what the hosts and the cluster should show once it applies."""

from __future__ import annotations

from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings.wanted import wanted_by
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import options
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.effects.expectations import (
    Builder,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.effects.model import (
    IGNORED,
    STEP,
    Expected,
    nothing,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.risks import manual_edits
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_lifecycle/effects/expectations."""

    spec: ClassVar = {
        "settings": {"type": "raw", "required": True},
        "stage": {"type": "str", "choices": ["plan", "record", "adopt"], "required": True},
    }
    results = ("settings",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        try:
            found, files = self._expected(arguments, task_vars)
        except (collection.KubesprayError, OSError, StateError):
            # Ignore the error: the next task reads the same files, and reports it without no_log hiding it.
            found, files = {}, []
        except RefusedError as exc:
            say(exc.msg)
            raise
        hosts = {
            host for each in found.values() for check in each["checks"] for host in check["hosts"]
        }
        hosts.update(host for each in files for host in each["hosts"])
        return {"settings": found, "files": files, "hosts": sorted(hosts)}

    def _expected(
        self, arguments: dict[str, Any], task_vars: dict[str, Any]
    ) -> tuple[dict[str, Expected], list[dict[str, list[str]]]]:
        view, stage = RunView(self, task_vars), arguments["stage"]
        if not (view.control_plane and view.directory):
            return {}, []
        first = view.control_plane[0]
        ignored = options.name_list(Settled(view.hostvars[first]), IGNORED, "VARIABLE")
        before = None if stage == "adopt" else view.recorded_settings
        if before is None and stage != "adopt":
            return {}, []
        history = view.history(before, wanted_by(view.groups, {}, arguments["settings"]).settings)
        if history is None:
            return {}, []
        changed, builder = history.changed(history.recorded.hosts), Builder(history, first)
        applied = {*view.extra.get(STEP, {}).get("names", ())} - {*changed}
        unchanged = builder.unchanged(applied if stage == "record" else None)
        found = {**unchanged, **builder.changed(changed)}
        found |= {name: nothing(name in changed) for name in found if name in ignored}
        return found, [] if stage == "record" else manual_edits.files_to_read(history)

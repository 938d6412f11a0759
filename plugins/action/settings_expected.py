# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Predict what the running cluster should show for each setting."""

from __future__ import annotations

from pathlib import Path
from typing import Any, ClassVar

from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings.wanted import wanted_by
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import groups, roles
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import (
    chosen,
    recorded,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.history import History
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


class ActionModule(ControllerAction):
    """Glue: the inventory and settings.json to plugin_utils/_lifecycle/effects/expectations."""

    spec: ClassVar = {
        "settings": {"type": "raw", "required": True},
        "stage": {"type": "str", "choices": ["plan", "record", "adopt"], "required": True},
    }
    results = ("settings",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        try:
            found = self._expected(arguments, task_vars)
        except (collection.KubesprayError, OSError, StateError):
            # The next task reads the same files, and its error is not hidden by no_log.
            found = {}
        except RefusedError as exc:
            say(exc.msg)
            raise
        hosts = {
            host for each in found.values() for check in each["checks"] for host in check["hosts"]
        }
        return {"settings": found, "hosts": sorted(hosts)}

    def _expected(
        self, arguments: dict[str, Any], task_vars: dict[str, Any]
    ) -> dict[str, Expected]:
        inventory, stage = task_vars["groups"], arguments["stage"]
        first = next(iter(inventory.get(roles.CONTROL_PLANE, ())), None)
        variables = Settled(task_vars["hostvars"][first]) if first else {}
        if not first or not variables.get("inventory_dir"):
            return {}
        ignored = options.name_list(variables, IGNORED, "VARIABLE")
        directory = Path(variables["inventory_dir"])
        before = None if stage == "adopt" else recorded.STATE.read(directory)
        if before is None and stage != "adopt":
            return {}
        others = wanted_by(inventory, {}, arguments["settings"]).settings
        if (
            now := chosen.of_task(self._task, self._loader, groups.hosts(inventory), others)
        ) is None:
            return {}
        history = History(now, before, recorded.KEY.read(directory))
        changed, builder = history.changed(history.recorded.hosts), Builder(history, first)
        applied = {*load_extra_vars(self._loader).get(STEP, {}).get("names", ())} - {*changed}
        unchanged = builder.unchanged(applied if stage == "record" else None)
        found = {**unchanged, **builder.changed(changed)}
        return {
            name: nothing(name in changed) if name in ignored else each
            for name, each in found.items()
        }

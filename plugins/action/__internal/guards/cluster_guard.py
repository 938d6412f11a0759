# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stop a run whose hosts belong to another cluster than the recorded one."""

from __future__ import annotations

from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.module_utils._problems import fix_of
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import identity
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import text
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.installed import parse


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_checks/settings/identity."""

    spec: ClassVar = {
        "probes": {"type": "raw", "required": True},
        "mixed": {"type": "bool", "default": False},
    }
    results_of_hosts = ("probes",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view = RunView(self, task_vars)
        if view.directory is None:
            return {"compared": []}
        found = {host: parse(each) for host, each in arguments["probes"].items()}
        hosts = identity.compared(view.directory, found)
        for each in identity.judge(view.directory, hosts, view.confirmed, arguments["mixed"]):
            raise RefusedError(
                "\n".join(text.refusals([(each["message"], fix_of(each))])),
                "Nothing was changed. See REFUSED above.",
            )
        return {"compared": [*hosts]}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check whether a host already has Kubespray's downloads."""

from __future__ import annotations

import json
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import host_downloads
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import options
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.module_failure import one_line


class ActionModule(ControllerAction):
    """Run the download_probe module with the list from plugin_utils/_kubespray/settings/host_downloads."""

    _requires_connection = True
    spec: ClassVar = {"fetch": {"type": "bool", "default": False}}

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        full_run = self._templar.template(task_vars.get(options.FULL_RUN, False))
        is_full_run = options.flag({options.FULL_RUN: full_run}, options.FULL_RUN)
        view = RunView(self, task_vars)
        if view.root is None:
            return {"complete": False, "reason": "Kubespray is not installed"}
        try:
            values = view.variables.of_host(task_vars["inventory_hostname"]).resolved()
            if cached := host_downloads.cached_images(values):
                reason = "the download cache is in use"
                return {"complete": False, "reason": reason, "cached_images": cached}
            if is_full_run:
                return {"complete": False, "reason": f"{options.FULL_RUN} is set"}
            urls: dict[str, str] = {}
            expected = host_downloads.expected(values, urls)
        except (collection.KubesprayError, host_downloads.UnverifiableError) as exc:
            return {"complete": False, "reason": str(exc)}
        sources = (
            host_downloads.sources(values, urls, expected["images"]) if arguments["fetch"] else None
        )
        fetch = {"fetch": True, "sources": json.dumps(sources)} if sources else {}
        result = self._execute_module(
            "k8n.cluster.__internal.kubespray.download_probe",
            {"expected": expected, **fetch},
            task_vars=task_vars,
        )
        if result.get("complete") is True:
            return {"complete": True, "reason": "", "changed": result.get("changed") is True}
        return {
            "complete": False,
            "reason": one_line(str(result.get("reason") or result.get("msg"))),
        }

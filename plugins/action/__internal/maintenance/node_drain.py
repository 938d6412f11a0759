# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the node_drain module. With the `progress` option, print what the drain is waiting for."""

from __future__ import annotations

from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import say
from ansible_collections.k8n.cluster.plugins.plugin_utils._host_module import HostModule
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.outside import printable
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import some

_QUIET_SECONDS = 10
_OVERRIDE = " Fix them, or raise k8n_workload_timeout. To skip one, add: -e k8n_accept_workloads=NAMESPACE/NAME"


class ActionModule(HostModule):
    """Run node_drain for a few seconds, print what it still waits for, then run it with the full timeout.

    Two runs are needed because a module cannot print while it runs.
    """

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        given = self._task.args
        if not boolean(given.get("progress", False), strict=False) or str(given.get("wait")) == "0":
            return super().run(tmp, task_vars)
        brief = [
            {**each, "timeout": f"{_QUIET_SECONDS}s", "retries": 0}
            for each in given.get("attempts", ())[:1]
        ]
        self._task.args = {**given, "attempts": brief, "wait": _QUIET_SECONDS}
        result = super().run(tmp, task_vars)
        self._task.args = given
        if not result.get("failed"):
            if slow := result.get("waiting"):
                say(f"The next drains may wait for {some(map(printable, slow), 10)}.")
            return result
        if waiting := result.get("waiting"):
            say(f"Waiting for {some(map(printable, waiting), 10)}.")
        result = super().run(tmp, task_vars)
        if result.get("failed") and given["state"] == "recovered":
            result["msg"] = f"{result.get('msg')}{_OVERRIDE}"
        return result

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""An action plugin that runs the module of the same name, and sanitizes the result that the host returns."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.k8n.cluster.plugins.module_utils._problems import DIAGNOSE, Fix, on_host

from ._controller_action import say
from ._ssh.interpreter import rediscovering
from ._ssh.module_result import cleaned


class HostModule(ActionBase):
    """Runs the module. Facts are removed from its result, and each warning is prefixed with the host's name."""

    _supports_check_mode = True
    _supports_async = True

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        variables = task_vars or {}
        found = rediscovering(
            lambda: self._execute_module(task_vars=variables, wrap_async=self._task.async_val),
            variables,
        )
        host = str(self._task.delegate_to or variables.get("inventory_hostname"))
        python = self._discovered_interpreter if self._discovered_interpreter_key else None
        result = {**result, **cleaned(found, host, python)}
        if result.get("failed") and (fix := journal_fix(str(result.get("msg")), host)):
            say(str(fix))
        return result


def journal_fix(message: str, host: str) -> Fix | None:
    """Return a fix with the journalctl command if a module's error mentions the etcd or kubelet journal.

    The fix copies nothing from `message`, which comes from the host and is untrusted.
    """
    for unit in ("etcd", "kubelet"):
        if f"the {unit} journal" in message:
            command = on_host(["journalctl", "-u", unit, "-n", "50"], host, purpose=DIAGNOSE)
            return Fix(f"{unit} is not running on {host}.", [command])
    return None

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run a downloading module on the control node through an HTTP proxy."""

from __future__ import annotations

import os
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import proxy


class ActionModule(ActionBase):
    """Set the proxy in the environment of Ansible's worker process, from which the local module inherits it.

    The `environment` keyword would put the proxy and its password on a command line that every user can see. The
    setting does not affect other tasks, because each task has its own worker process.
    """

    TRANSFERS_FILES = False
    _supports_check_mode = True

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        arguments = self.validate_argument_spec(
            argument_spec={
                "module": {"type": "str", "required": True},
                "args": {"type": "dict", "default": {}},
                "proxy": {"type": "str", "default": "", "no_log": True},
            }
        )[1]
        mistakes = proxy.mistakes(arguments["proxy"])
        if self._connection.transport != "local":
            mistakes.append("through_proxy runs only on the control node; set connection: local")
        if mistakes:
            result.update(failed=True, msg=" ".join(mistakes))
            return result
        os.environ.update(proxy.environment(arguments["proxy"]))
        result.update(
            self._execute_module(
                module_name=arguments["module"],
                module_args=arguments["args"],
                task_vars=task_vars,
            )
        )
        cleaned: dict[str, Any] = proxy.redacted(result, proxy.secrets(arguments["proxy"]))
        return cleaned

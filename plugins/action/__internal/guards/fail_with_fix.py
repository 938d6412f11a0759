# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fail a task, and print the commands that fix the problem, one per line."""

from __future__ import annotations

from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    CONTROL_NODE,
    Fix,
    on_host,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.fixes import printable_fix


class ActionModule(ControllerAction):
    """Fail with the task's `msg`, and print its `commands` in a form that the user can paste."""

    spec: ClassVar[dict[str, Any]] = {
        "msg": {"type": "str", "required": True},
        "commands": {"type": "list", "elements": "str", "required": True},
        "host": {"type": "str"},
        "purpose": {"type": "str"},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        where, user = (arguments["host"], "root") if arguments["host"] else (CONTROL_NODE, "")
        commands = [
            on_host(line, where, user=user, purpose=arguments["purpose"] or "")
            for line in arguments["commands"]
        ]
        text = str(printable_fix(Fix(arguments["msg"], commands)))
        raise RefusedError(text if commands else "", text)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plan the changes that bring a live cluster in line with its inventory, and decide whether to apply them."""

from __future__ import annotations

from typing import Any, ClassVar

from ansible import context
from ansible.utils.display import Display
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.planning.proposal import (
    propose,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.planning.review import Review
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.view import View

display = Display()


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_lifecycle."""

    spec: ClassVar = {
        "probes": {"type": "dict", "required": True},
        "settings": {"type": "raw", "required": True},
        "differences": {"type": "raw", "required": True},
        "states": {"type": "raw", "default": {}},
        "expected": {"type": "raw", "default": {}},
        "observed": {"type": "raw", "default": {}},
        "apis": {"type": "raw", "default": {}},
        "runtimes": {"type": "raw", "default": {}},
        "forecast": {"type": "dict", "default": {}},
        "left_out": {"type": "list", "elements": "str", "default": []},
        "checks": {"type": "dict", "default": {}},
        "host_checks": {"type": "dict", "default": {}},
        "started": {"type": "str", "default": ""},
        "thresholds": {"type": "dict", "default": {}},
        "apply": {"type": "bool", "default": False},
    }
    results = ("settings", "differences", "expected")
    results_of_hosts = ("states", "observed", "apis", "runtimes")

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        limited = bool(context.CLIARGS.get("subset"))
        view = View(self, task_vars, arguments, limited)
        return Review(arguments, self._task.check_mode, display, say).decide(propose(view))

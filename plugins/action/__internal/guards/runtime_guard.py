# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stop a run of Kubespray that would uninstall a second container runtime."""

from __future__ import annotations

from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import text
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.risks import runtimes
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.outside import show


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_lifecycle/risks/runtimes."""

    _requires_connection = True
    only_refuses = True
    spec: ClassVar = {
        runtimes.MANAGER: {"type": "str", "default": "containerd"},
        runtimes.RUNC: {"type": "str", "default": "runc"},
        "kube_config_dir": {"type": "path", "default": "/etc/kubernetes"},
        "only_if": {"type": "path", "default": "/"},
        "inspect_only": {"type": "bool", "default": False},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        host, manager = task_vars["inventory_hostname"], arguments[runtimes.MANAGER]
        kubeconfig = f"{arguments['kube_config_dir']}/kubelet.conf"
        done = self._low_level_execute_command(
            runtimes.script(manager, arguments[runtimes.RUNC], kubeconfig, arguments["only_if"])
        )
        found = runtimes.Runtimes(
            host, manager, [line.strip() for line in done["stdout"].splitlines()]
        )
        if arguments["inspect_only"]:
            return {
                "others": found.others,
                "inspection": {"manager": manager, "lines": found.lines},
            }
        if "inspected" not in found.lines:
            why = show(done["stderr"] or done["stdout"])
            raise RefusedError(
                "",
                f"Cannot inspect the container runtimes on {host}: {why}. Run k8n.cluster.preflight.",
            )
        if refused := [*found.refusals(RunView(self, task_vars).confirmed)]:
            raise RefusedError(
                "\n".join(text.refusals(refused)), "Kubespray was not started. See REFUSED above."
            )
        return {"others": found.others, "drains": found.drains}

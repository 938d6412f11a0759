# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stop a run of Kubespray that would uninstall a second container runtime."""

from __future__ import annotations

import shlex
from typing import Any, ClassVar

from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_host
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import options
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.fixes import fix_lines

_VARIABLE = "container_manager"


class ActionModule(ControllerAction):
    """Asks systemd, as Kubespray's validate-container-engine does."""

    _requires_connection = True
    spec: ClassVar = {
        _VARIABLE: {"type": "str", "default": "containerd"},
        "only_if": {"type": "path", "default": "/"},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        units = [name for name in ("docker", "crio") if name != arguments[_VARIABLE]]
        script = (
            f"test -e {shlex.quote(arguments['only_if'])} && for unit in {' '.join(units)}; do "
            "systemctl show -p SubState $unit.service | grep -q =running && echo $unit; done"
        )
        running = self._low_level_execute_command(script)["stdout"].split()
        others, host = [name for name in units if name in running], task_vars["inventory_hostname"]
        if others and _VARIABLE not in options.read(load_extra_vars(self._loader), {}).confirmed:
            fix = Fix(
                f"To keep them, stop it for this run. To delete them, add: -e {options.CONFIRM}={_VARIABLE}",
                [on_host(["systemctl", "stop", *others], host)],
            )
            what = f"REFUSED: Kubespray would uninstall {others[0]} from {host}, with its containers and volumes."
            raise RefusedError(
                "\n".join([what, *fix_lines(fix, "   ")]),
                "Kubespray was not started. See REFUSED above.",
            )
        return {"others": others}

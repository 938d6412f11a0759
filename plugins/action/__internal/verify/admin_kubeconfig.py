# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build the admin kubeconfig from a host's admin.conf, and write it next to the inventory."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_host
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import kubeconfig
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import git
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed

# The kubeconfig is written to artifacts/admin.conf next to the inventory, where Kubespray would write it too.
_FOLDER, _FILE = "artifacts", "admin.conf"


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_cluster_dir/kubeconfig."""

    spec: ClassVar = {
        "slurped": {"type": "raw", "required": True},
        "host": {"type": "str", "required": True},
        "address": {"type": "str", "required": True},
    }
    results = ("slurped",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        host = arguments["host"]
        variables = task_vars["hostvars"][host]
        balancer = variables.get("loadbalancer_apiserver")
        known = {
            str(name).lower()
            for name in (
                variables.get("apiserver_loadbalancer_domain_name"),
                balancer.get("address") if isinstance(balancer, Mapping) else None,
            )
            if name
        }
        if not variables.get("inventory_dir"):
            raise RefusedError(
                "",
                f"{host} does not come from an inventory file, so there is no directory for its kubeconfig. Pass an "
                "inventory file with -i.",
            )
        control_plane = {
            str(name): Settled(task_vars["hostvars"][name])
            for name in task_vars["groups"].get("kube_control_plane", ())
        }
        directory = Path(str(variables["inventory_dir"]))
        try:
            text = kubeconfig.rebuild(
                str(arguments["slurped"].get("content")),
                deployed.name_of(directory),
                arguments["address"],
                known,
                control_plane,
            )
        except kubeconfig.KubeconfigError as exc:
            raise RefusedError(
                Fix(
                    "To regenerate admin.conf, rename the existing file first.",
                    [on_host("kubeadm init phase kubeconfig admin", str(host), purpose="Then")],
                ),
                f"The administrator's kubeconfig of {host} differs from kubeadm's format, so it was not saved: "
                f"{exc}. Find out who changed admin.conf on {host}.",
            ) from exc
        path = directory / _FOLDER / _FILE
        if not self._task.check_mode:
            # update() reports a directory that cannot be written.
            with suppress(OSError):
                git.make_private(path.parent)
        before = self.update(path, text)
        return {"changed": text != before, "path": str(path)}

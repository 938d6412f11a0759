# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stop a run of Kubespray that would delete the namespace of cert-manager."""

from __future__ import annotations

import shlex
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.module_utils._arguments import LOGIN
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.ask import BARE
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import text
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.risks import cert_manager
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_lifecycle/risks/cert_manager."""

    _requires_connection = True
    only_refuses = True
    spec: ClassVar = LOGIN

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view = RunView(self, task_vars)
        name = cert_manager.namespace(view, task_vars["inventory_hostname"])
        confirmed = view.confirmed
        if name and cert_manager.VARIABLE not in confirmed and self._may_exist(name, arguments):
            raise RefusedError(
                "\n".join(text.refusals([cert_manager.refusal(name)])),
                "Kubespray was not started. See REFUSED above.",
            )
        return {"namespace": name}

    def _may_exist(self, name: str, arguments: dict[str, Any]) -> bool:
        """Return whether the namespace may exist.

        If the API server is unreachable, return True: it may be reachable again by the time Kubespray deletes the
        namespace.
        """
        kubeconfig = f"{arguments['kube_config_dir']}/admin.conf"
        query = [
            *BARE, f"{arguments['bin_dir']}/kubectl", f"--kubeconfig={kubeconfig}", "--request-timeout=20s",
            "get", "namespace", name, "--ignore-not-found", "--output=name",
        ]  # fmt: skip
        done = self._low_level_execute_command(
            f"test ! -e {shlex.quote(kubeconfig)} || {shlex.join(query)}"
        )
        return bool(done["rc"]) or "namespace/" in done["stdout"]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stop a Kubespray run that would recreate the CAs, the keys or the etcd data of an existing cluster."""

from __future__ import annotations

from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import git
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.contract import check
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import text
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.recovery import identity
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.installed import Hosts


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_lifecycle/recovery/identity."""

    spec: ClassVar = {
        "probes": {"type": "raw", "required": True},
        "others": {"type": "dict", "default": {}},
    }
    results_of_hosts = ("probes",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view = RunView(self, task_vars)
        hosts = Hosts.of(view.groups, view.hostvars, {**arguments["others"], **arguments["probes"]})
        allowed = {*view.extra.get("_k8n_replaces", ()), *identity.external(hosts, view.hostvars)}
        probes = arguments["probes"]
        # This is the first guard of every run that configures hosts, so it also checks what the later guards rely on.
        if refused := (
            check.refusal(view.root, "kubespray")
            or identity.refusal(hosts, probes, allowed)
            or identity.uninspected(hosts, probes, allowed)
        ):
            raise RefusedError(
                "\n".join(text.refusals([refused])), "Kubespray was not started. See REFUSED above."
            )
        if view.directory and not self._task.check_mode:
            git.before_kubespray(view.directory)
        return {"established": hosts.established}

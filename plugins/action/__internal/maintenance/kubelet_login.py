# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check or replace the kubelet's client certificate."""

from __future__ import annotations

from typing import Any

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible import without_facts
from ansible_collections.k8n.cluster.plugins.plugin_utils._host_module import HostModule


class ActionModule(HostModule):
    """Run the kubelet_login module, and add the host's node name to the result."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        variables = task_vars or {}
        host = variables["inventory_hostname"]
        name = without_facts.of_hosts(variables["hostvars"])[host].get("kube_override_hostname")
        return {**super().run(tmp, task_vars), "node": str(name or host).lower()}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Render the files with which Kubespray signs etcd certificates."""

from __future__ import annotations

from typing import Any

from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import etcd_signing
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_kubespray/settings/etcd_signing."""

    sees_facts = True

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view = RunView(self, task_vars)
        members = {host: view.hostvars[host] for host in view.groups.get("etcd", ())}
        if view.root is None or not members:
            return {"files": []}
        values = view.variables.of_host(next(iter(members)))
        return {"files": etcd_signing.files(view.root, values, members)}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Choose and record the DNS settings, the kube-proxy mode and the encryption of a new cluster."""

from __future__ import annotations

from functools import cache, partial
from pathlib import Path
from typing import Any, ClassVar

from ansible.errors import AnsibleError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit.waiver_variable import (
    Reader,
    readers,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import choices
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import groups
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.collection import (
    KubesprayError,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import some


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_cluster_dir/choices."""

    spec: ClassVar = {
        "probes": {"type": "raw", "required": True},
        "required": {"type": "bool", "default": False},
    }
    results_of_hosts = ("probes",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view, probes = RunView(self, task_vars), arguments["probes"]
        if silent := [host for host, each in probes.items() if each.get("rc") != 0]:
            if arguments["required"]:
                raise RefusedError(
                    "",
                    f"Cannot read the DNS servers of {some(silent)}. Fix the error above, then run the same command "
                    "again. No host was changed.",
                )
            return {"decided": False, "variables": {}}
        reader = readers(self, task_vars)
        nodes = {*groups.hosts(view.groups, ("k8s_cluster", "kube_control_plane", "kube_node"))}
        hosts = [
            choices.Blank(
                host, str(each.get("stdout")), host in nodes, cache(partial(_get, reader(host)))
            )
            for host, each in probes.items()
        ]
        try:
            kubernetes = view.variables.of_host(hosts[0].name).text("kube_version")
        except KubesprayError as exc:
            raise RefusedError("", str(exc)) from exc
        chosen, obstacle = choices.make(hosts, kubernetes or "")
        # Refuse only after preflight, which may find the cause.
        if obstacle and arguments["required"]:
            raise RefusedError("", obstacle)
        choices.require_writable(view.directory, chosen)
        for each in chosen:
            path = (view.directory or Path()) / each.file
            self.update(path, each.text)
            say(f"{each.sentence}; see {path}.")
        variables = {each.name: each.value for each in chosen}
        return {"changed": bool(chosen), "decided": not obstacle, "variables": variables}


def _get(read: Reader, name: str) -> object:
    try:
        return read(name)
    except AnsibleError:
        # The variable is set, but needs facts or Kubespray's defaults.
        return "unknown"

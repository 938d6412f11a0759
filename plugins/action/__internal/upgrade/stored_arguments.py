# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Before an upgrade, drop arguments that are no longer configured from kubeadm's ConfigMaps."""

from __future__ import annotations

import json
from typing import Any

import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.ask import BARE
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import (
    stored_arguments,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.outside import printable
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import some


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_kubespray/settings/stored_arguments."""

    _requires_connection = True

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view = RunView(self, task_vars)
        root, dropped = view.root, []
        if root is None or self._task.check_mode:
            return {"dropped": []}
        values = view.variables.of_host(task_vars["inventory_hostname"])
        if unknown := stored_arguments.unknown(values):
            say(
                f"WARNING: cannot evaluate {some(unknown)} yet, so the new version first starts with the old feature "
                "gates and flags in the ConfigMap kube-system/kubeadm-config."
            )
            return {"dropped": []}
        login = [
            f"{values.text('bin_dir')}/kubectl",
            f"--kubeconfig={values.text('kube_config_dir')}/admin.conf",
        ]

        def kubectl(*words: str) -> str:
            argv = [*BARE, *login, "--namespace=kube-system", "--request-timeout=30s", *words]
            result = self._execute_module(
                "ansible.legacy.command", {"argv": argv}, task_vars=task_vars
            )
            if result.get("rc") != 0:
                why = printable(str(result.get("stderr") or result.get("msg")))
                raise RefusedError(
                    "", f"Cannot {words[0]} kubeadm's ConfigMaps: {why}. Run k8n.cluster.verify."
                )
            return str(result["stdout"])

        for name in stored_arguments.CONFIG_MAPS:
            if not (
                text := kubectl("get", "configmap", name, "--ignore-not-found", "--output=json")
            ):
                continue
            try:
                config_map = json.loads(text)
                found = stored_arguments.prune(
                    config_map, values.get, stored_arguments.template_flags(root)
                )
            except (AttributeError, KeyError, TypeError, ValueError, yaml.YAMLError) as exc:
                raise RefusedError(
                    "",
                    f"The ConfigMap kube-system/{name} is not in kubeadm's format. Correct it before the upgrade.",
                ) from exc
            if found:
                # Pass the ConfigMap in a file. Ansible would write a `stdin` argument to the host's log, including any
                # secret in a component's flags.
                path = f"{self._connection._shell.tmpdir or self._make_tmp_path()}/{name}.json"
                # Without --raw, kubectl would also rewrite last-applied-configuration.
                url = f"--raw=/api/v1/namespaces/kube-system/configmaps/{name}"
                kubectl(
                    "replace", url, "--filename", self._transfer_data(path, json.dumps(config_map))
                )
                say(
                    f"No longer configured, and removed from the ConfigMap {name}: {some(map(printable, found), 10)}."
                )
                dropped += found
        return {"changed": bool(dropped), "dropped": dropped}

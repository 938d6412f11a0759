# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Evaluate every check of Kubespray that ignore_assert_errors would switch off, before Kubespray runs."""

from __future__ import annotations

from dataclasses import asdict
from typing import Any, ClassVar

from ansible.errors import AnsibleError
from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit import report
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection, faults
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.assertions.evaluate import (
    Evaluator,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.assertions.flow import Reader
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.variables import (
    KubesprayVariables,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import (
    cleaned_facts,
    compiled_templates,
    found_plugins,
    switches,
)


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_kubespray/assertions."""

    spec: ClassVar = {
        "playbook": {"type": "str"},
        "measured": {"type": "raw", "default": {}},
        "before": {"type": "str", "default": ""},
    }
    results_of_hosts = ("measured",)

    sees_facts = True

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        before = task_vars.get(arguments["before"])
        if isinstance(before, dict) and "gates" in before and before.get("requests") == {}:
            return {
                key: before[key] for key in ("kubespray_version", "gates", "requests", "faults")
            }
        variables = self._task.get_variable_manager()
        # Enable the caches of the speed-up callbacks, because every host renders the same few hundred templates.
        if switches.is_on("compiled_templates"):
            compiled_templates.enable()
        if switches.is_on("loaded_filters"):
            found_plugins.enable()
        if switches.is_on("cleaned_facts"):
            cleaned_facts.enable(variables)
        # This task runs in a forked worker, so variables that the evaluation sets do not outlive the task.
        reader = Reader(variables, self._loader, variables._inventory)
        try:
            root = collection.find()
            if root is None:
                raise collection.KubesprayError(collection.not_installed())
            kubespray = collection.read(root)
            # Read k8n_playbook from the extra variables only. The real run does the same, because Ansible resolves
            # import_playbook before it loads inventory variables.
            extra_vars = load_extra_vars(self._loader)
            playbook = arguments["playbook"] or str(extra_vars.get("k8n_playbook") or "cluster")
            play_vars = self._task.get_play().vars
            flow = reader.read(root, playbook, play_vars)
            if isinstance(before, dict) and "faults" in before:
                met = faults.Met(**before["faults"])
            else:
                settings = KubesprayVariables(root, variables, self._loader, play_vars)
                met = faults.met(root, [playbook], task_vars["groups"], settings.of_host)
            # Evaluate the checks with the workarounds that the real run gets.
            for each in met.variables:
                variables.set_nonpersistent_facts(each["host"], {each["name"]: each["value"]})
            measured = _results(arguments["measured"])
            findings = Evaluator(reader, measured, kubespray.version, met.skip).run(flow)
        except (collection.KubesprayError, AnsibleError) as exc:
            raise RefusedError("", str(exc)) from exc
        return {
            "kubespray_version": kubespray.version,
            "gates": report.gates(flow, findings),
            "requests": findings.requests,
            "faults": asdict(met),
        }


def _results(measured: dict[str, Any]) -> dict[str, list[dict[str, Any]]]:
    """Return the results of kubespray_commands by host, omitting hosts on which it did not run."""
    return {
        host: given["results"]
        for host, given in measured.items()
        if isinstance(given, dict) and isinstance(given.get("results"), list)
    }

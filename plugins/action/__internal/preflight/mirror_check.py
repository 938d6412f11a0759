# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check from one host that an air-gapped mirror has everything that Kubespray will download."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import mirror
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.isolation import isolated
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Finding,
    Judged,
    Unknown,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.probed import found
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.module_failure import one_line


class ActionModule(ControllerAction):
    """Run the mirror_check module, and evaluate the result with plugin_utils/_checks/between_hosts/mirror."""

    _requires_connection = True
    spec: ClassVar = {
        "probes": {"type": "raw", "required": True},
        "settings": {"type": "raw", "required": True},
        "proxies": {"type": "dict", "default": {}, "no_log": True},
        "before": {"type": "str", "default": ""},
    }
    results = ("settings",)
    results_of_hosts = ("probes",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        downloads = arguments["settings"]["downloads"]
        machines = [
            machine
            for probe in arguments["probes"].values()
            if isinstance(machine := found(probe, "host", "system", "machine"), str)
        ]
        if not machines:
            return _unknown("No host reported its CPU architecture.")
        wants = mirror.wants(downloads, machines)
        asked = mirror.fingerprint(wants)
        if before := mirror.proven(task_vars.get(arguments["before"]), asked):
            return before
        told = {
            "probes": {},
            "settings": {},
            "proxies": {name: value for name, value in arguments["proxies"].items() if value},
            "wants": wants,
        }
        host = str(self._task.delegate_to or task_vars["inventory_hostname"])
        result = self._execute_module(
            "k8n.cluster.__internal.preflight.mirror_check", told, task_vars=task_vars
        )
        answers = mirror.answered(result.get("found"), wants)
        if not answers:
            why = str(result.get("msg") or "it returned an unexpected result")
            return _unknown(f"{host} could not check the mirror: {one_line(why)}.")
        findings = isolated(
            mirror.CHECKS, mirror.judge, answers, wants, host, bool(downloads["localhost"])
        )
        return {**_result(findings), "asked": asked}


def _unknown(why: str) -> dict[str, Any]:
    return _result(Unknown(check.id, why) for check in mirror.CHECKS)


def _result(findings: Iterable[Finding]) -> dict[str, Any]:
    return {"hosts": {}, "cluster": Judged().add(mirror.CHECKS, findings).as_dict()}

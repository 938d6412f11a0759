# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run one step of verify's workload test, which starts pods and tests the network between them."""

from __future__ import annotations

import os
from collections.abc import Mapping
from functools import partial
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.module_utils._arguments import LOGIN
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix
from ansible_collections.k8n.cluster.plugins.module_utils._workload import states
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.gather import gather
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.workload import plan, runs, steps
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_checks/workload."""

    _requires_connection = True
    spec: ClassVar = {
        "step": {
            "type": "str",
            "required": True,
            "choices": ["plan", "create", "listen", "reference", "probe", "delete"],
        },
        "probes": {"type": "raw", "default": {}},
        "enabled": {"type": "bool", "default": True},
        "wait": {"type": "float", "default": 0.0},
        "plan": {"type": "raw", "default": {}},
        "workload": {"type": "raw", "default": {}},
        "listener": {"type": "raw", "default": {}},
        "reference": {"type": "raw", "default": {}},
    }
    results = ("plan", "workload", "listener", "reference")
    results_of_hosts = ("probes",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        step, planned, workload = arguments["step"], arguments["plan"], arguments["workload"]
        if step == "plan":
            return self._plan(arguments, task_vars)
        host = str(self._task.delegate_to or task_vars["inventory_hostname"])
        execute = partial(self._agent, host, task_vars)
        if step == "create":
            return steps.create(planned, execute)
        if step == "delete":
            warning = steps.delete(planned, workload, execute)
            if not warning:
                return {}
            # Print the message directly as well, because Ansible wraps warnings, which would break the command in it.
            say(warning)
            return {"warnings": [Fix(warning).text]}
        if step == "probe":
            return steps.probe(
                host, planned, workload, arguments["listener"], arguments["reference"], execute
            )
        listener = steps.listen(host, planned, workload, execute)
        return (
            listener
            if step == "listen"
            else steps.probe(host, planned, workload, listener, {}, execute)
        )

    def _plan(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        if self._task.check_mode:
            return plan.stopped(states.DISABLED, "verify ran in check mode")
        if not arguments["enabled"]:
            return plan.stopped(states.DISABLED, "k8n_verify_workload is false")
        groups = task_vars["groups"]
        left_out = set(groups["all"]) - set(task_vars["ansible_play_hosts_all"])
        cluster, _lost = gather(
            groups, task_vars["hostvars"], arguments["probes"], left_out, {}, 0, 0
        )
        # The owner of the test is the ansible-playbook process, which is the parent of this task's worker process.
        return plan.make(cluster, left_out, arguments["wait"], runs.owner(os.getppid()))

    def _agent(
        self, host: str, task_vars: dict[str, Any], step: str, request: Mapping[str, Any]
    ) -> Mapping[str, Any]:
        variables = Settled(task_vars["hostvars"][host])
        directories = {name: variables[name] for name in LOGIN if name in variables}
        arguments = {"step": step, "request": request, **directories}
        result: Mapping[str, Any] = self._execute_module(
            "k8n.cluster.__internal.verify.workload_agent", arguments, task_vars=task_vars
        )
        return result

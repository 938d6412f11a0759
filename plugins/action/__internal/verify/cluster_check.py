# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Evaluate the probe results of a deployed cluster against the inventory."""

from __future__ import annotations

import os
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node import inventory
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import (
    backup,
    check,
    gather,
    objects,
    situation,
    status,
    summary,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.isolation import level
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.levels import BLOCK
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.workload import (
    evaluation,
    records,
    verdict,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._evidence import records as evidence
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots.options import Options
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import LiveView
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.command import STEP


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_checks/deployed."""

    spec: ClassVar = {
        "backups": {"type": "bool", "default": False},
        "probes": {"type": "raw", "required": True},
        "left_out": {"type": "list", "elements": "str", "default": []},
        "started": {"type": "str", "default": ""},
        "thresholds": {"type": "dict", "default": {}},
        "workload": {"type": "raw"},
        "checks": {"type": "dict", "default": {}},
        "host_checks": {"type": "dict", "default": {}},
    }
    results_of_hosts = ("probes", "workload")

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        groups = task_vars["groups"]
        if wrong := inventory.mistakes(groups):
            raise RefusedError("", " ".join(wrong))
        view, left_out = LiveView(self, task_vars, arguments), arguments["left_out"]
        cluster = view.cluster
        workload = (
            None if arguments["workload"] is None else records.read(cluster, arguments["workload"])
        )
        tested = None if workload is None else evaluation.evaluate(cluster, workload)
        hosts, whole = check.judge(
            cluster,
            view.lost,
            tested,
            lambda place: view.host_levels.get(place, view.check_options.levels),
            view.missing_objects,
        )
        failing = [
            place
            for place, judged in {**hosts, "": whole}.items()
            for problem in judged.problems
            if level(problem, view.host_levels.get(place, view.check_options.levels)) == BLOCK
        ]
        now = objects.present(cluster)
        options = Options(groups, task_vars["hostvars"])
        expected = arguments["backups"] and STEP not in os.environ
        whole.add(
            backup.CHECKS,
            [
                *backup.evaluate(options, cluster, expected),
                *backup.availability(options, cluster, expected),
            ],
        )
        # When apply skips unreachable workers, it lists them in _k8n_dead. They were not probed, so leave them out of
        # the report.
        dead = [host for host in view.extra.get("_k8n_dead", ()) if host in left_out]
        result = {
            "hosts": {
                host: judged.as_dict()
                for host, judged in hosts.items()
                if (judged.problems or host not in left_out) and host not in dead
            },
            "cluster": whole.as_dict(),
            "api_server": gather.api_server(cluster),
            "to_read": evidence.hosts_to_read(failing, groups) if failing else [],
            "objects": None
            if now is None
            else {"present": now, "missing": view.missing_objects or {}},
            "etcd_names": cluster.etcd_state.names,
            "status": status.of(cluster, options),
            "nodes": summary.nodes(cluster),
            "workload": workload and verdict.summary(workload, [*hosts.values(), whole]),
        }
        if situation.RECOVERING in view.extra:
            return result
        return situation.add_to(result, view.situation)

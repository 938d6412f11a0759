# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Audit a fake Kubespray as the action plugin does. test_gate_flow.py runs this script in a subprocess.

Ansible resolves collections once per process, so each fake tree needs its own process.
"""

from __future__ import annotations

import dataclasses
import json
import sys
from typing import Any

from ansible import context
from ansible.inventory.manager import InventoryManager
from ansible.module_utils.common.collections import ImmutableDict
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import init_plugin_loader
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

init_plugin_loader([])

# Import these only after init_plugin_loader has installed the collection finder.
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit import report  # noqa: E402  # see above
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection  # noqa: E402  # see above
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.assertions.evaluate import (  # noqa: E402  # see above
    Evaluator,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.assertions.flow import Reader  # noqa: E402  # see above


def audit(given: dict[str, Any]) -> dict[str, Any]:
    """Return the verdicts, requests and report as JSON data, or the error from reading Kubespray."""
    context.CLIARGS = ImmutableDict(
        tags=("all",), skip_tags=(), become=False, become_method="sudo", become_user=None,
        verbosity=0, check=False, diff=False, forks=5, remote_user=None,
    )  # fmt: skip
    loader = DataLoader()
    inventory = InventoryManager(loader, sources=[given["inventory"]])
    inventory.subset(given["limit"])
    variables = VariableManager(loader, inventory)
    variables._hostvars = HostVars(inventory=inventory, variable_manager=variables, loader=loader)
    for host, facts in given["facts"].items():
        variables.set_host_facts(host, facts)
    reader = Reader(variables, loader, inventory)
    root = collection.find()
    if root is None:
        raise RuntimeError("no Kubespray")
    try:
        flow = reader.read(root, given["playbook"], given["play_vars"])
    except collection.KubesprayError as exc:
        return {"error": str(exc).replace(str(root), "ROOT")}
    findings = Evaluator(reader, given["measured"], "1.0.0").run(flow)
    return {
        "verdicts": {
            gate: {host: dataclasses.asdict(verdict) for host, verdict in hosts.items()}
            for gate, hosts in findings.verdicts.items()
        },
        "once": sorted(findings.once),
        "requests": findings.requests,
        "report": report.gates(flow, findings),
    }


if __name__ == "__main__":
    print(json.dumps(audit(json.load(sys.stdin))))

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A mock cluster for the tests of the maintain playbook. Its host data is derived from a recorded real cluster."""

from __future__ import annotations

import copy
import json
import time
from pathlib import Path

RECORDED = json.loads(
    (Path(__file__).parent / "plugins/plugin_utils/_checks/deployed/recorded.json").read_bytes()
)
TEMPLATE = RECORDED["whole"][RECORDED["groups"]["kube_control_plane"][0]]
SYSTEM = {
    "boot": "1", "boot_id": "other", "pid_namespace": "pid:[4026531836]", "reboot_required": False,
    "package_manager": "apt", "unheld": [],
}  # fmt: skip
DRAIN = {"pods": 2, "single": [], "lost": [], "data": [], "bound": [], "forbidden": []}


def inventory(servers, members, workers):
    nodes = [*servers, *workers]
    return {
        "all": sorted({*nodes, *members}), "kube_control_plane": [*servers], "etcd": [*members], "kube_node": nodes,
        "k8s_cluster": nodes,
    }  # fmt: skip


def probe(groups, host, leader, cordoned=(), down=()):
    """Return a simulated cluster_probe result for the host."""
    if host in down:
        return {"unreachable": True, "msg": "No route to host"}
    found = {**copy.deepcopy(TEMPLATE), "clock": int(time.time())}
    found["certificates"]["first"] = []
    etcd, api, servers = found["etcd"], found["kubernetes"], groups["kube_control_plane"]
    urls = {each: f"https://{each}:2379" for each in groups["etcd"]}
    etcd["status"].update(member=host, leader=leader)
    etcd["urls"] = [f"https://{host}:2379"]
    etcd["members"] = [
        {"id": each, "name": each, "urls": [url], "started": True, "learner": False}
        for each, url in urls.items()
    ]
    etcd["health"] = [
        {**etcd["health"][0], "url": url, "error": "timeout" if each in down else None}
        for each, url in urls.items()
    ]
    (node,) = (each for each in api["nodes"] if each["roles"])
    api["nodes"] = [
        {
            **node, "name": each, "addresses": [each], "cordoned": each in cordoned,
            "taints": ["node.kubernetes.io/unschedulable:NoSchedule"] * (each in cordoned),
            "roles": node["roles"] * (each in servers),
            "ready": "Unknown" if each in down else "True",
        }
        for each in groups["k8s_cluster"]
    ]  # fmt: skip
    if host not in servers:
        found.update(kubernetes=None, control_plane=None)
    return found if host in urls else {**found, "etcd": None}


def traffic(host):
    """Return a host's result for verify's workload test, in which all network probes have passed."""
    sent = {
        "kind": "kubelet", "source": host, "target": host, "address": host, "port": 0, "attempts": 1, "failed": 0,
        "error": "",
    }  # fmt: skip
    return {
        "state": "running",
        "reason": "",
        "note": "",
        "fault": "",
        "policies": [],
        "probes": [sent],
    }

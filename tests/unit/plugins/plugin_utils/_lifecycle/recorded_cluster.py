# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Helpers that build plans from the recorded probe results of a real cluster."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import Cluster
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Host
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import model
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.differences import changes
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.planning import plan

CHECKS = Path(__file__).resolve().parents[1] / "_checks" / "deployed"
RECORDED = json.loads((CHECKS / "recorded.json").read_text(encoding="utf-8"))
GROUPS: dict[str, list[str]] = RECORDED["groups"]
HOSTS = tuple(RECORDED["whole"])
HEAD = GROUPS["kube_control_plane"][0]
NEW = "node-10-107-32-99"
NOW = RECORDED["whole"][HEAD]["clock"]
DRAIN = {
    "pods": 3,
    "single": ["default/web-1"],
    "lost": [],
    "data": [],
    "bound": [],
    "forbidden": [],
}


def ip(name: str) -> str:
    return name.removeprefix("node-").replace("-", ".")


def cluster(names: Sequence[str] = HOSTS, found: dict[str, Any] | None = None) -> Cluster:
    """Return a cluster whose inventory has the hosts `names`. `found` overrides recorded probe results."""
    hosts = {
        name: Host(
            name,
            frozenset(group for group, members in GROUPS.items() if name in members)
            or frozenset({"kube_node", "k8s_cluster"}),
            {"ip": ip(name)},
        )
        for name in names
    }
    said = {**RECORDED["whole"], NEW: {"etcd": None, "kubernetes": None}, **(found or {})}
    there = {name: said[name] for name in names if said[name]}
    return Cluster(hosts, there, {}, NOW, NOW, {"certificate_days": 30.0})


def with_etcd(**said: object) -> Cluster:
    """Return the recorded cluster with these values in the etcd probe result of every member."""
    whole = RECORDED["whole"]
    return cluster(
        found={host: {**whole[host], "etcd": {**whole[host]["etcd"], **said}} for host in HOSTS}
    )


def record(*more: str) -> deployed.Deployed:
    names = [*HOSTS, *more]
    return deployed.of_groups({**GROUPS, "kube_node": names}, {name: ip(name) for name in names})


def planned(
    inventory: Cluster,
    forecast: dict[str, Any] | None = None,
    lost: dict[str, Problem] | None = None,
    differences: Sequence[Problem] = (),
    known: deployed.Deployed | None = None,
    groups: dict[str, Sequence[str]] | None = None,
    changed: changes.Changes = changes.NOTHING,
) -> model.Plan:
    """Build a plan. `groups` overrides the inventory's groups, to list their hosts in another order."""
    own = {"etcd": inventory.etcd, "kube_control_plane": inventory.control_plane}
    return plan.make(
        inventory,
        lost or {},
        known or record(),
        differences,
        forecast or {},
        {**own, **(groups or {})},
        "digest",
        changed,
    )


def with_worker(ready: str = "True") -> dict[str, Any]:
    """Return the control plane host's probe result, with one extra worker node."""
    said = json.loads(json.dumps(RECORDED["whole"][HEAD]))
    node = {
        **said["kubernetes"]["nodes"][-1],
        "name": NEW,
        "addresses": [ip(NEW)],
        "roles": [],
        "ready": ready,
    }
    said["kubernetes"]["nodes"].append(node)
    return {HEAD: said}


def without(*gone: str, up: bool = False, inventory: Cluster | None = None) -> Cluster:
    """Return the recorded cluster with the hosts in `gone` unreachable.

    If `up` is true, those hosts are reachable instead, but have lost their etcd data.
    """
    inventory = inventory or cluster()
    said = json.loads(json.dumps({**inventory.found}))
    majority = len([host for host in GROUPS["etcd"] if host not in gone]) > len(GROUPS["etcd"]) // 2
    for host in GROUPS["etcd"]:
        part = said[host]["etcd"]
        if host in gone:
            part.update(status=None, members=None, health=None, service="failed", empty=True)
            continue
        for each in part["health"]:
            if not majority or any(ip(other) in each["url"] for other in gone):
                each["error"] = "context deadline exceeded"
        if not majority:
            part["status"].update(leader="0", errors=["etcdserver: no leader"])
    found = {host: part for host, part in said.items() if up or host not in gone}
    return replace(inventory, found=found, unseen={host: "x" for host in gone if not up})

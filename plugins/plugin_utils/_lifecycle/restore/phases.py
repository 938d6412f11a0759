# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The playbook runs of a restore. Each phase can be repeated.

A worker's kubelet that reached an API server with an empty etcd would delete its pods. So a rebuild restores the data
before it starts an API server. kubeadm starts both together, and the kubelets are stopped meanwhile.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from ..playbooks import AFTER_STEP, FACTS, KUBESPRAY, PREPARE, VERIFY, Command, extra_vars, limit
from .model import Request

# The tags of the roles that precede etcd in cluster.yml.
_BASE = "bootstrap_os,preinstall,container-engine,download"
# Nodes may only become Ready once the last phase has installed the network plugin.
_NO_WAIT = extra_vars(control_plane_node_become_ready_tries=0)


class Phase(NamedTuple):
    """name is stored in restore.json."""

    name: str
    title: str
    commands: Sequence[Command]


def in_place(request: Request) -> list[Phase]:
    return [
        _data(request, request.members, request.control_plane),
        Phase("verify", "Verify the cluster", [[VERIFY, *AFTER_STEP]]),
    ]


def rebuild(request: Request) -> list[Phase]:
    first = request.control_plane[0]
    workers = [host for host in request.probes if host not in request.control_plane]

    def own(**parts: Sequence[str]) -> Command:
        given = {"snapshot": request.snapshot["source"], **parts}
        return ["k8n.cluster.restore_hosts", *extra_vars(k8n_rebuild=given)]

    # The keys again: kubeadm reset, the fix for an interrupted kubeadm init, deletes them.
    start = Phase(
        "first",
        f"Start the control plane on {first}",
        [
            FACTS,
            own(seed=[first], stop=workers if request.by_kubeadm else []),
            [KUBESPRAY, *limit(first), "--tags", f"{_BASE},node,control-plane", *_NO_WAIT],
        ],
    )
    if request.by_kubeadm:
        middle = [start, _data(request, [first], [first])]
    else:
        install = [KUBESPRAY, "--tags", f"{_BASE},etcd", *extra_vars(download_container=False)]
        middle = [
            Phase("etcd", "Install etcd", [install]),
            _data(request, request.members, []),
            start,
        ]
    hosts = [*dict.fromkeys([*request.control_plane, *request.members])]
    survivors = [] if request.by_kubeadm else request.having("etcd", request.members)
    reconnect = own(restart=[first, *workers] if request.by_kubeadm else [], wait=[first])
    return [
        Phase(
            "prepare",
            "Check and prepare the hosts",
            [["k8n.cluster.preflight_before_prepare"], [PREPARE]],
        ),
        Phase("keys", "Install the CAs and keys", [own(seed=hosts, empty=survivors)]),
        *middle,
        Phase("nodes", "Wait for the node status to update", [reconnect]),
        Phase(
            "deploy", "Deploy the rest and verify the cluster", [["k8n.cluster.deploy", *_NO_WAIT]]
        ),
    ]


def _data(request: Request, members: Sequence[str], restarted: Sequence[str]) -> Phase:
    given = {
        "snapshot": request.snapshot["source"],
        "sources": members[:1],
        "members": members,
        "heads": restarted,
    }
    command = ["k8n.cluster.etcd_restore", *extra_vars(k8n_restore=given)]
    return Phase("data", f"Restore etcd on {', '.join(members)}", [command])

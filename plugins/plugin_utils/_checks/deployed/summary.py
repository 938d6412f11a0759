# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The summary printed after verification: the node table and how to access the cluster."""

from __future__ import annotations

import shlex
from collections.abc import Mapping, Sequence
from typing import Any

from ..._text.lines import table
from .model import Cluster

_HEAD = ("NAME", "STATUS", "ROLES", "VERSION", "ADDRESS")
_STATES = {"True": "Ready", "False": "NotReady"}
# The maximum number of nodes in the table. Nodes that are not Ready or are cordoned are listed first.
_SHOWN = 40


def nodes(cluster: Cluster) -> list[dict[str, Any]]:
    """Return one table row per node, or an empty list if no API server listed the nodes."""
    return [
        {
            "name": node.name,
            "status": _STATES.get(node.ready, "Unknown")
            + (",SchedulingDisabled" if node.cordoned else ""),
            "roles": sorted(node.roles),
            "version": node.version,
            "address": next(iter(node.addresses), ""),
        }
        for node in cluster.nodes or ()
    ]


def text(
    found: Sequence[Mapping[str, Any]],
    host: str,
    kubeconfig: str,
    kubectl: bool,
    workload: str = "",
) -> str:
    """Return the text of the final summary.

    `host` is a host that runs an API server. `kubeconfig` is the path of the fetched kubeconfig, or "" if there is
    none. `kubectl` is true if kubectl is installed on the control node.
    """
    lines = ["NODES", *_table(found), "", *([workload, ""] if workload else [])]
    if not kubeconfig:
        return "\n".join(
            [
                *lines,
                f"To use the cluster, run on {host} as root:",
                "  kubectl get pods -A",
                "To get its kubeconfig onto this machine, readable only by you:",
                "  ansible-playbook k8n.cluster.verify -b -e k8n_fetch_kubeconfig=true",
            ]
        )
    lines += [
        f"The kubeconfig is {kubeconfig}: cluster admin credentials, readable only by you.",
        "It is not merged into any other kubeconfig. Next:",
        f"  export KUBECONFIG={shlex.quote(kubeconfig)}",
        "  kubectl get pods -A",
    ]
    if not kubectl:
        lines.append(
            f"This machine has no kubectl; root on {host} can run kubectl without setting KUBECONFIG."
        )
    return "\n".join(lines)


def _table(found: Sequence[Mapping[str, Any]]) -> list[str]:
    rows = [
        (
            str(node["name"]),
            str(node["status"]),
            ",".join(node["roles"]) or "<none>",
            str(node["version"]),
            str(node["address"]),
        )
        for node in sorted(found, key=lambda node: node["status"] == "Ready")[:_SHOWN]
    ]
    lines = table(_HEAD, rows)
    more = len(found) - len(rows)
    return [*lines, f"and {more} more"] if more else lines

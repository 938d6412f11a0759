# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Refusals and sentences that several step kinds share."""

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix

from .._checks.commands import playbook

# What is refused, with why, and what to do.
Refusal = tuple[str, str]
# What to do where the cluster is unwell.
VERIFY = Fix("Verify the cluster, and fix what that finds.", [playbook("verify")])
NO_NODES: Refusal = (
    "No API server has listed the nodes, so nothing can be planned.", VERIFY
)  # fmt: skip
MORE_PODS = "Give their workloads more pods, or allow one disruption, then plan again."
WHOLE_RUN = "A snapshot of etcd comes first. It is a whole run on all hosts: members of etcd restart one after another."
NODES_GUIDE = "docs/operations/nodes.md of Kubespray"
FIX_TASK = "Fix what the failed task says above."
SETTINGS_KEPT = f"What has its new settings keeps them. {FIX_TASK}"
ETCD_RUNS = f"etcd goes on with the members that it has. {FIX_TASK}"
CONTROL_PLANE_RUNS = f"What ran goes on. {FIX_TASK}"
MOUNT = "If a disk is only not mounted, mount it instead."
DATA_KEPT = (
    "Nothing is deleted: what a member has now stays in its data folder, as member.before-TIME."
)

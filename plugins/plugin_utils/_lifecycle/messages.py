# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Refusals and plan sentences that several Step subclasses share."""

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix

from .._checks.commands import playbook

# The reason for refusing, and the fix.
Refusal = tuple[str, str]
# The fix for an unhealthy cluster.
VERIFY = Fix("Verify the cluster, and fix the reported problems.", [playbook("verify")])
NO_NODES: Refusal = (
    "Cannot create a plan: no API server returned the node list.", VERIFY
)  # fmt: skip
MORE_PODS = "Scale up the affected workloads, or allow one disruption, then plan again."
WHOLE_RUN = (
    "An etcd snapshot is taken first. Kubespray runs in full on all hosts, and the etcd members may restart in "
    "turn."
)
NODES_GUIDE = "Kubespray's docs/operations/nodes.md"
FIX_TASK = "Fix the error of the failed task above."
SETTINGS_KEPT = f"The new settings may be only partly applied. {FIX_TASK}"
ETCD_RUNS = f"etcd keeps running with its current members. {FIX_TASK}"
CONTROL_PLANE_RUNS = f"Components that were already started keep running. {FIX_TASK}"
MOUNT = "If the data disk is just unmounted, mount it instead."
DATA_KEPT = "Nothing is deleted: each member's current data is kept in its data directory as member.before-TIME."
KUBELET_RESTARTS = "The kubelet restarts if its configuration changes; pods keep running."

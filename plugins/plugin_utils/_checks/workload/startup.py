# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the cluster creates, schedules and starts a new pod on every node."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    DIAGNOSE,
    Problem,
    block,
    warn,
)
from ansible_collections.k8n.cluster.plugins.module_utils._workload import states

from ..commands import journal
from ..deployed import view
from ..deployed.model import CLUSTER, Cluster, deployed, listed
from ..model import Finding, Skipped, Stage, Unknown
from .records import Outcome, Workload

HOST_CHECKS = (
    deployed("pod_not_started", "a new pod starts on the node", "block"),
    deployed("node_not_tested", "the node takes part in the workload test", "warn", escalates=True),
)
CLUSTER_CHECKS = (
    deployed(
        "workload_not_created",
        "a new workload is created and scheduled",
        "block",
        Stage.CONTROL_PLANE,
    ),
    deployed("workload_not_tested", "no policy prevents the workload test", "warn"),
)
CHECKS = (*HOST_CHECKS, *CLUSTER_CHECKS)
_STARTED, _NODE, _CREATED, _TESTED = (check.id for check in CHECKS)
_COMPONENTS = {
    states.API_FAILED: (
        "kube-apiserver",
        "The test workload could not be created through the API server",
    ),
    states.NOT_CREATED: (
        "kube-controller-manager",
        "The DaemonSet controller created no test pod for {}",
    ),
    states.NOT_SCHEDULED: ("kube-scheduler", "The scheduler did not schedule the test pods for {}"),
}


def not_tested(reason: str) -> Problem:
    """Return the warning that the cluster, for example through a policy, prevented all or part of the workload test."""
    return warn(
        _TESTED,
        f"The workload test is incomplete: {reason}.",
        "If a policy is the cause, exempt namespaces with the label app.kubernetes.io/name=k8n-verify from it. To run "
        "verify without the workload test, set k8n_verify_workload: false.",
    )


def without_pod(check: str, outcome: Outcome) -> Finding:
    """Return the result for a check that needs a running test pod, on a node that has none."""
    if outcome.state == states.DISABLED:
        return Skipped(check, f"{outcome.reason}.")
    return Unknown(check, "the workload test did not run on this node.")


def evaluate(cluster: Cluster, workload: Workload) -> Iterator[tuple[str, Finding]]:
    """Yield (host or CLUSTER, finding) for test pods that were not created, scheduled or started."""
    by_state: dict[str, dict[str, str]] = {}
    for host, outcome in workload.nodes.items():
        by_state.setdefault(outcome.state, {})[host] = outcome.reason
        yield from ((host, finding) for finding in _node(outcome))
    for state, (component, what) in _COMPONENTS.items():
        if reasons := by_state.get(state):
            message = f"{what.format(listed(reasons))}: {min(reasons.values())}."
            yield CLUSTER, _not_created(cluster, component, message)
    if workload.fault:
        message = f"A workload controller does not work; {workload.fault}."
        yield CLUSTER, _not_created(cluster, "kube-controller-manager", message)
    rejections = [*list(by_state.get(states.REJECTED, {}).values())[:1], *workload.notes[:1]]
    yield from ((CLUSTER, not_tested(reason)) for reason in rejections)
    if by_state.keys() == {states.DISABLED}:
        outcome = min(workload.nodes.values())
        yield from ((CLUSTER, without_pod(check.id, outcome)) for check in CLUSTER_CHECKS)
    elif not by_state.keys() & {states.RUNNING, states.NOT_STARTED, *_COMPONENTS}:
        unknown = (_CREATED,) if rejections else (_CREATED, _TESTED)
        yield from ((CLUSTER, Unknown(check, "no test pod ran.")) for check in unknown)


def _not_created(cluster: Cluster, component: str, message: str) -> Problem:
    logs = f"kubectl -n kube-system logs -l component={component} --tail=50"
    return block(
        _CREATED,
        message,
        f"Correct the error in the {component} log.",
        [view.on_admin(cluster, logs, DIAGNOSE)],
    )


def _node(outcome: Outcome) -> Iterator[Finding]:
    if outcome.state == states.NOT_STARTED:
        yield block(
            _STARTED,
            f"A new pod was scheduled to this node but did not start: {outcome.reason}.",
            "Correct the error in the kubelet log. If the pod sandbox fails, check the container runtime, and the "
            "CNI plugin in /opt/cni/bin and /etc/cni/net.d.",
            [journal("kubelet")],
        )
    elif outcome.state == states.SKIPPED:
        yield without_pod(_STARTED, outcome)
        yield warn(
            _NODE,
            f"Pod traffic was not tested on this node: {outcome.reason}.",
            "Fix the cause and run k8n.cluster.verify again. The test needs one free pod slot, the pause image and "
            "crictl on the node.",
        )
    elif outcome.state == states.INTERRUPTED:
        yield without_pod(_STARTED, outcome)
        yield block(
            _NODE,
            f"A task of the workload test failed on this host: {outcome.reason}.",
            "Fix the error in the failed task above, and run k8n.cluster.verify again.",
        )
    elif outcome.state != states.RUNNING:
        yield from (without_pod(check.id, outcome) for check in HOST_CHECKS)

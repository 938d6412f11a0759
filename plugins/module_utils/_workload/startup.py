# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Wait for the test pods, and find the component at which each one is stuck."""

from __future__ import annotations

import re
import time
from typing import Any, Collection, Iterable, Mapping

from .._cluster.pods import PULL_STATES, keep
from . import objects, states
from .api import Api, is_policy, one_line

# Transient errors: admission plugins read from caches, which see a new namespace's objects slightly later.
_CACHE_LAG = re.compile(
    r'serviceaccount "default" not found|no PriorityClass with name|status unknown for quota'
)
# The states that admission control or the scheduler has decided. Waiting does not change them, so they are final after
# _DECIDED_SECONDS.
_DECIDED = (states.REJECTED, states.SKIPPED)
_DECIDED_SECONDS = 5.0
# Extra time to wait: _SILENT_SECONDS for a pod that reports no error, plus _SECONDS_PER_POD for each pod, because
# controllers send only 20 API requests a second.
_SILENT_SECONDS, _SECONDS_PER_POD = 40.0, 0.2


def wait(
    api: Api, namespace: str, nodes: Collection[str], patience: float
) -> dict[str, dict[str, Any]]:
    """Wait for the test pods, and return each node's pod state. An error is final after `patience` seconds."""
    base = f"/api/v1/namespaces/{namespace}"
    started = time.monotonic()
    while True:
        waited = time.monotonic() - started
        pods = [keep(pod) for pod in api.items(f"{base}/pods", objects.SELECTOR)]
        late = waited >= _DECIDED_SECONDS
        events = api.items(f"{base}/events", "fieldSelector=type%3DWarning") if late else ()
        found = describe(nodes, pods, list(events))
        if all(waited >= _limit(pod, patience, len(nodes)) for pod in found.values()):
            return {
                node: {
                    **pod,
                    "reason": pod["reason"] or f"no error was reported within {waited:.0f} s",
                }
                for node, pod in found.items()
            }
        time.sleep(min(0.2 + waited / 20 + len(nodes) / 200, 5.0))


def _limit(pod: Mapping[str, Any], patience: float, count: int) -> float:
    if pod["state"] == states.RUNNING:
        return 0.0
    if pod["state"] in _DECIDED:
        return _DECIDED_SECONDS
    return patience + count * _SECONDS_PER_POD + (0 if pod["reason"] else _SILENT_SECONDS)


def describe(
    nodes: Iterable[str], pods: Iterable[Any], events: Collection[Any]
) -> dict[str, dict[str, Any]]:
    """Return the state of each node's pod. `events` are the namespace's warnings, oldest first."""
    about: dict[str, str] = {}
    on_node: dict[str, Any] = {}
    refusal = creation_error(events, "DaemonSet")
    for event in events:
        if event["involvedObject"]["kind"] == "Pod":
            about[event["involvedObject"]["name"]] = event.get("message", "")
            on_node[event.get("source", {}).get("host", "")] = event
    by_node = {pod["spec"]["nodeName"]: pod for pod in pods}
    found = {}
    for node in nodes:
        if node in by_node:
            found[node] = _of_pod(by_node[node], about.get(by_node[node]["metadata"]["name"], ""))
        elif node in on_node:
            # The kubelet rejected this node's pod, and the DaemonSet controller has already deleted it, so take the
            # reason from the Event.
            found[node] = _rejected_by_kubelet(on_node[node])
        else:
            found[node] = stuck(
                states.REJECTED if is_policy(refusal) else states.NOT_CREATED, refusal
            )
    return found


def creation_error(events: Iterable[Any], kind: str) -> str:
    """The last error with which the controller of this kind failed to create a pod; empty if there is none."""
    errors = [
        event.get("message", "")
        for event in events
        if (event["involvedObject"]["kind"], event.get("reason")) == (kind, "FailedCreate")
    ]
    return next((one_line(each) for each in reversed(errors) if not _CACHE_LAG.search(each)), "")


def stuck(state: str, reason: str) -> dict[str, Any]:
    """Return the state record of a pod that is not running."""
    return {"state": state, "reason": one_line(reason), "name": "", "container": "", "ips": []}


def _rejected_by_kubelet(status: Any) -> dict[str, Any]:
    is_full = status.get("reason", "").startswith(("OutOf", "Evicted", "Preempting"))
    return stuck(states.SKIPPED if is_full else states.NOT_STARTED, status.get("message", ""))


def _of_pod(pod: Any, warning: str) -> dict[str, Any]:
    status = pod["status"]
    if status.get("phase") == "Failed":
        return _rejected_by_kubelet(status)
    conditions = {each["type"]: each for each in status.get("conditions") or ()}
    scheduled = conditions.get("PodScheduled", {})
    if scheduled.get("status") != "True":
        decided = scheduled.get("reason") in ("Unschedulable", "SchedulingGated")
        return stuck(
            states.SKIPPED if decided else states.NOT_SCHEDULED, scheduled.get("message", "")
        )
    containers = {each["name"]: each for each in status.get("containerStatuses") or ()}
    container = containers.get(objects.NAME, {})
    state = container.get("state", {})
    if "running" in state and status.get("podIPs"):
        return {
            **stuck(states.RUNNING, "running"),
            "name": pod["metadata"]["name"],
            "container": container["containerID"].rpartition("/")[2],
            "ips": [each["ip"] for each in status["podIPs"]],
        }
    detail = state.get("waiting") or state.get("terminated") or {}
    # The test pods have imagePullPolicy Never, so a pull error means that admission control, such as AlwaysPullImages,
    # changed it. That is not a fault of the cluster, so skip the node.
    if detail.get("reason") in PULL_STATES:
        return stuck(states.SKIPPED, f"{detail['reason']}: {detail.get('message', '')}")
    crashed = container.get("lastState", {}).get("terminated", {}).get("message")
    reason = crashed or detail.get("message") or warning
    # Remove the 64-character sandbox IDs, or the cause would be cut off when the message is truncated.
    return stuck(states.NOT_STARTED, re.sub(r' ?"?[0-9a-f]{64}"?', "", reason))

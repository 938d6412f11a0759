# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The control node's side of the workload test's steps: create, listen, probe and delete.

Each function builds the request for a host and processes its response. The probe step returns a self-contained result
per host, so that results from separate runs over batches of hosts can be merged.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_plane
from ansible_collections.k8n.cluster.plugins.module_utils._workload import states

from ..._ssh.module_failure import one_line
from ..._text.outside import printable
from ..deployed.shape import Added, Maybe, fits
from . import runs, targets

Result = Mapping[str, Any]
# Runs a step of the workload_agent module on the task's host: (step name, request) -> result.
Execute = Callable[[str, Mapping[str, Any]], Result]

_POD = {
    "host": str, "node": str, "node_ips": [str], "state": str, "reason": str, "name": str, "container": str,
    "ips": [str],
}  # fmt: skip
_CREATED = {
    "pods": [_POD], "service_ips": [str], "api_ips": [str], "node_port": Maybe(int), "note": str, "policies": [str],
    "other_runs": [{"namespace": str, "owner": str, "expired": bool}], "fault": str,
}  # fmt: skip
_PROBED = {"attempts": int, "failed": int, "error": str}
EGRESS = Added([{"destination": str, "error": str}])
_MAX_REASON = 500
_NAMED_POLICIES = 5


class _StepError(Exception):
    def __init__(self, state: str, reason: object) -> None:
        super().__init__()
        self.outcome = _outcome(state, printable(reason, _MAX_REASON))


def _outcome(state: str, reason: str = "") -> dict[str, Any]:
    return {"state": state, "reason": reason}


def why_failed(result: object) -> str:
    """Return the reason why a task or module produced no usable result."""
    said = (
        (result.get("module_stderr") or result.get("msg")) if isinstance(result, Mapping) else None
    )
    return printable(one_line(str(said or "")) or "the result has an unknown format", _MAX_REASON)


def _found(result: Result, shape: object, on_error: str) -> Any:
    if result.get("error"):
        raise _StepError(on_error, result["error"])
    if not fits(result.get("found"), shape):
        raise _StepError(states.INTERRUPTED, why_failed(result))
    return result["found"]


def _state_of(registered: Result, if_failed: str = states.INTERRUPTED) -> dict[str, Any]:
    """Return the state and reason from an earlier task's registered result.

    If the task timed out or its host was unreachable, the result has no state, and `if_failed` is used.
    """
    if "state" in registered:
        return _outcome(registered["state"], registered["reason"])
    return _outcome(if_failed, why_failed(registered))


def create(plan: Result, execute: Execute) -> dict[str, Any]:
    """Create the test pods and their Service, and choose which other nodes each node with a running pod probes."""
    if plan.get("state") != states.RUNNING:
        return _state_of(plan, states.API_FAILED)
    keys = ("namespace", "owner", "lifetime", "patience", "hosts", "reference")
    try:
        found = _found(
            execute("create", {key: plan[key] for key in keys}), _CREATED, states.API_FAILED
        )
    except _StepError as exc:
        return {**exc.outcome, "state": states.API_FAILED}
    pods = {pod["host"]: pod for pod in found["pods"]}
    if pods.keys() != plan["hosts"].keys():
        return _outcome(states.API_FAILED, why_failed(None))
    running = [host for host, pod in pods.items() if pod["state"] == states.RUNNING]
    return {
        **{key: found[key] for key in _CREATED},
        **_outcome(states.RUNNING),
        "pods": pods,
        "peers": targets.peers(running, plan["namespace"]),
    }


def listen(host: str, plan: Result, workload: Result, execute: Execute) -> dict[str, Any]:
    """Start the listener in the host's test pod, or return why the host does not take part."""
    if host in plan.get("excluded", ()):
        return _outcome(states.SKIPPED, plan["excluded"][host])
    if workload.get("unreachable") and plan["reference"]:
        why = (
            f"{plan['reference']} is unreachable, and --limit includes no other control plane host"
        )
        return _outcome(states.REJECTED, why)
    if workload.get("state") != states.RUNNING:
        return _state_of(workload, states.API_FAILED)
    pod = workload["pods"].get(host, _outcome(states.SKIPPED, "the host is not a node"))
    if pod["state"] != states.RUNNING:
        return _state_of(pod)
    request = {
        "namespace": plan["namespace"], "lifetime": plan["lifetime"], "container": pod["container"], "ips": pod["ips"],
    }  # fmt: skip
    try:
        _found(execute("listen", request), {}, states.SKIPPED)
    except _StepError as exc:
        return exc.outcome
    return _outcome(states.RUNNING)


def probe(
    host: str, plan: Result, workload: Result, listener: Result, reference: Result, execute: Execute
) -> dict[str, Any]:
    """Run the host's traffic tests, and return their results together with the state of its test pod.

    `reference` is the same kind of result from the control plane host that takes part although --limit excludes it
    (plan["reference"]), if there is one.
    """
    record = {
        **_state_of(listener),
        "fault": workload.get("fault", ""),
        "note": workload.get("note", ""),
        "policies": list(workload.get("policies", ())[:_NAMED_POLICIES]),
        "probes": [each for each in reference.get("probes", ()) if each["target"] == host],
    }
    if workload.get("state") != states.RUNNING or record["state"] == states.INTERRUPTED:
        return record
    listens = record["state"] == states.RUNNING
    wanted = list(targets.of_pod(host, plan, workload)) if listens else []
    if plan["reference"] not in (None, host) and reference.get("state") != states.RUNNING:
        wanted = [each for each in wanted if each["target"] != plan["reference"]]
        record["note"] = (
            f"{plan['reference']} could not take part: {_state_of(reference)['reason']}"
        )
    if host in plan["api_hosts"]:
        wanted += targets.of_api_server(workload)
    if not wanted:
        return record
    container = workload["pods"][host]["container"] if listens else ""
    request = {
        "namespace": plan["namespace"],
        "patience": plan["patience"],
        "container": container,
        "probes": wanted,
        "image": plan["hosts"][host].get("image")
        if listens and "." in "".join(workload["pods"][host]["ips"])
        else None,
    }
    try:
        found = _found(
            execute("probe", request), {"probes": [_PROBED], "egress": EGRESS}, states.SKIPPED
        )
    except _StepError as exc:
        return {**record, **exc.outcome}
    results, record["egress"] = found["probes"], found.get("egress")
    if len(results) != len(wanted):
        return {**record, **_outcome(states.INTERRUPTED, why_failed(None))}
    record["probes"] += [
        {"source": host, **each, **{key: result[key] for key in _PROBED}}
        for each, result in zip(wanted, results)
    ]
    return record


def delete(plan: Result, workload: Result, execute: Execute) -> str | None:
    """Delete this run's workload and those of killed runs. Return a warning if the deletion fails."""
    if plan.get("state") != states.RUNNING:
        return None
    namespaces = [plan["namespace"], *runs.abandoned(workload.get("other_runs", ()))]
    try:
        _found(execute("delete", {"namespaces": namespaces}), {}, states.API_FAILED)
    except _StepError as exc:
        return Fix(
            f"The test workload could not be deleted: {exc.outcome['reason']}. The next verify tries again.",
            [
                on_control_plane(
                    ["kubectl", "delete", "namespace", "--ignore-not-found", plan["namespace"]],
                    purpose="To delete it now",
                )
            ],
        )
    return None

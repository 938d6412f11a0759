# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Analyze the pods of kube-system and the add-ons: find unhealthy pods, and count the cluster DNS pods."""

from __future__ import annotations

import calendar
import re
import time
from typing import Any, Collection, Mapping, Tuple

Workload = Tuple[str, str, str]

_MAX_TEXT = 200
# The k8s-app label of CoreDNS in Kubespray and kubeadm. dns_mode coredns_dual adds the second one.
_DNS = ("kube-dns", "kube-dns-secondary")
# The waiting reasons of a container whose image cannot be pulled.
PULL_STATES = (
    "ErrImagePull",
    "ImagePullBackOff",
    "InvalidImageName",
    "RegistryUnavailable",
    "ErrImageNeverPull",
)
# The scheduler's message when anti-affinity or a host port conflict rules out every node.
_FULL = re.compile(
    r"0/(\d+) nodes are available: \1 node\(s\) didn't "
    r"(?:match pod anti-affinity rules|have free ports for the requested pod ports)\b"
)
# The state of a pod whose container runs but is not ready. Its current log, not the previous one, shows the cause.
NOT_READY = "Running, not ready"
# A container is crash-looping if it has restarted _LOOP_RESTARTS times, its previous run was shorter than
# _LOOP_LIVED_SECONDS, and its current run is younger than _LOOP_YOUNG_SECONDS. That last limit is short, because
# controllers exit during API downtime and are healthy afterwards.
_LOOP_RESTARTS = 3
_LOOP_LIVED_SECONDS = 600
_LOOP_YOUNG_SECONDS = 30
# A container exit this soon after its sandbox started does not count as a crash loop. After a reboot, containers fail
# until the API is reachable, and their restart count includes all earlier reboots.
_BOOT_SECONDS = 60
# The states that a healthy pod passes through while it starts. They are tolerated for _STARTING_SECONDS, because
# kubeadm's startup probes alone take 10 to 20 seconds.
_STARTING_STATES = ("Pending", "ContainerCreating", "PodInitializing", NOT_READY)
_STARTING_SECONDS = 60


def keep(pod: Any) -> dict[str, Any]:
    """Return a copy of a pod with only the needed fields, dropping volumes and env, which may hold secrets."""
    metadata, spec, status = pod["metadata"], pod.get("spec") or {}, pod["status"]
    wanted = ("name", "namespace", "labels", "ownerReferences", "deletionTimestamp")
    return {
        "metadata": {key: metadata[key] for key in wanted if key in metadata},
        "spec": {"nodeName": spec.get("nodeName") or _target_node(spec)},
        "status": status,
    }


def _target_node(spec: Any) -> str:
    """Return the target node of a DaemonSet pod that is not scheduled yet."""
    affinity = (spec.get("affinity") or {}).get("nodeAffinity") or {}
    required = affinity.get("requiredDuringSchedulingIgnoredDuringExecution") or {}
    for term in required.get("nodeSelectorTerms") or ():
        for field in term.get("matchFields") or ():
            if field["key"] == "metadata.name" and field["operator"] == "In":
                return str(field["values"][0])
    return ""


def pods(answer: Any, now: float) -> dict[str, Any]:
    """Summarize a PodList: the pod count, the unhealthy pods and the cluster DNS pods.

    `now` is a Unix timestamp.
    """
    items = answer["items"]
    alive = {
        workload(pod)
        for pod in items
        if not is_gone(pod) and pod["status"].get("phase") != "Succeeded"
    }
    ready: dict[Workload | None, set[str]] = {}
    for pod in filter(_is_ready, items):
        ready.setdefault(workload(pod), set()).add(pod["spec"]["nodeName"])
    not_well = [
        shown
        for pod in items
        if not _is_spare(pod, ready) and (shown := _pod(pod, alive, now))["state"]
    ]
    dns = [pod for pod in items if not is_gone(pod) and _label(pod) in _DNS]
    return {
        "count": len(items),
        "not_well": not_well,
        "more": 0,
        "mirrors": [pod["metadata"]["name"] for pod in items if _is_mirror(pod)],
        "dns": {"count": len(dns), "ready": sum(_is_ready(pod) for pod in dns)},
    }


def owned(answer: Any) -> set[Workload]:
    """Return the workloads that have a pod. A DaemonSet has one entry for each node that runs its pod."""
    there = (None if is_gone(pod) else workload(pod) for pod in answer["items"])
    return {each for each in there if each is not None}


def _is_mirror(pod: Any) -> bool:
    return any(each["kind"] == "Node" for each in pod["metadata"].get("ownerReferences") or ())


def _label(pod: Any) -> str:
    return str((pod["metadata"].get("labels") or {}).get("k8s-app", ""))


def _is_ready(pod: Any) -> bool:
    conditions = pod["status"].get("conditions") or ()
    return any(each["type"] == "Ready" and each.get("status") == "True" for each in conditions)


def _pod(pod: Any, alive: Collection[Workload | None], now: float) -> dict[str, Any]:
    """Summarize a pod. "state" is empty if the pod is ready, has completed or has been replaced."""
    found = (
        {"state": "", "why": "", "image": ""} if _can_be_ignored(pod, alive) else _state(pod, now)
    )
    starting = found["state"] in _STARTING_STATES and _has_just_started(pod["status"], now)
    namespace = pod["metadata"].get("namespace", "kube-system")
    return {
        "name": pod["metadata"]["name"],
        "node": pod.get("spec", {}).get("nodeName", ""),
        **{key: text[:_MAX_TEXT] for key, text in found.items()},
        **_failing_container(pod["status"], now),
        **({"starting": True} if starting else {}),
        **({} if namespace == "kube-system" else {"namespace": namespace}),
    }


def _has_just_started(status: Any, now: float) -> bool:
    """Return whether the pod, its sandbox or an unready container has just started.

    startTime is not enough, because a static pod keeps it across restarts.
    """
    unready = (each for each in status.get("containerStatuses") or () if not each.get("ready"))
    running = ((each.get("state") or {}).get("running") or {} for each in unready)
    times = [status.get("startTime"), *(each.get("startedAt") for each in running)]
    try:
        newest = max([_sandbox_started(status), *map(_seconds, filter(None, times))])
    except ValueError:
        return False
    # Use abs(), because the node's clock may be ahead of this host's.
    return newest > 0 and abs(now - newest) < _STARTING_SECONDS


def _failing_container(status: Any, now: float) -> dict[str, Any]:
    """Return the container whose log explains the pod's state, and whether to read its previous log."""
    for key in ("initContainerStatuses", "containerStatuses"):
        for each in status.get(key) or ():
            state = each.get("state") or {}
            done = (
                key == "initContainerStatuses" and state.get("terminated", {}).get("exitCode") == 0
            )
            loops = _is_crash_looping(each, status, now)
            if each.get("name") and not done and (loops or not each.get("ready")):
                previous = bool(_last_exit(each)) and (loops or "waiting" in state)
                return {"container": str(each["name"])[:_MAX_TEXT], "previous": previous}
    return {}


def is_gone(pod: Any) -> bool:
    """Return whether the pod has failed or is terminating."""
    return pod["status"].get("phase") == "Failed" or "deletionTimestamp" in pod["metadata"]


def _can_be_ignored(pod: Any, alive: Collection[Workload | None]) -> bool:
    """Return whether a failed or terminating pod can be ignored.

    Pods that were evicted, or stopped with their node, stay in the list long after they are replaced.
    """
    if not is_gone(pod):
        return False
    owner = workload(pod)
    if owner is None:
        # Nothing replaces a bare or static pod, so ignore it only if it was deleted on purpose.
        return "deletionTimestamp" in pod["metadata"]
    # A Job's finished pod needs no replacement.
    return owner[0] == "Job" or owner in alive


def _is_spare(pod: Any, ready: Mapping[Workload | None, Collection[str]]) -> bool:
    """Return whether the pod is unschedulable only because every node already runs a ready replica.

    Kubespray deploys two cilium operators even in a single-node cluster.
    """
    full = _FULL.match(_not_scheduled(pod["status"]))
    return full is not None and len(ready.get(workload(pod), ())) == int(full.group(1))


def workload(pod: Any) -> Workload | None:
    """Return the pod's controller as (kind, name, node), or None. The node is set only for a DaemonSet."""
    owners = pod["metadata"].get("ownerReferences") or ()
    owner = next((each for each in owners if each.get("controller")), None)
    # Static pods, such as those of the control plane, have their Node as controller.
    if owner is None or owner["kind"] == "Node":
        return None
    kind, name = str(owner["kind"]), str(owner["name"])
    if kind == "ReplicaSet":
        # Strip the hash: a Deployment gets a new ReplicaSet with each change.
        name = name.rpartition("-")[0] or name
    return kind, name, pod.get("spec", {}).get("nodeName", "") if kind == "DaemonSet" else ""


def _state(pod: Any, now: float) -> dict[str, str]:
    """Return the pod's state, the reason for it, and the image if a pull failed."""
    status = pod["status"]
    phase = str(status.get("phase", "Unknown"))
    if phase == "Succeeded":
        return _said("")
    if "deletionTimestamp" in pod["metadata"]:
        return _said("Terminating")
    containers = [
        *(status.get("initContainerStatuses") or ()),
        *(status.get("containerStatuses") or ()),
    ]
    for container in containers:
        waiting = container.get("state", {}).get("waiting") or {}
        # Check `waiting` rather than `ready`: a completed init container is not ready either.
        if reason := str(waiting.get("reason") or ""):
            if reason in PULL_STATES:
                return _said(
                    reason, str(waiting.get("message", "")), str(container.get("image", ""))
                )
            return _said(reason, _last_exit(container) or str(waiting.get("message", "")))
    if phase != "Running":
        return _said(str(status.get("reason") or phase), _not_scheduled(status))
    for container in containers:
        if _is_crash_looping(container, status, now):
            return _said(
                f"keeps crashing, restarted {container['restartCount']} times",
                _last_exit(container),
            )
    ready = all(container.get("ready") for container in status.get("containerStatuses") or ())
    return _said("" if ready else NOT_READY)


def _said(state: str, why: str = "", image: str = "") -> dict[str, str]:
    return {"state": state, "why": " ".join(why.split()), "image": image}


def _last_exit(container: Any) -> str:
    ended = (container.get("lastState") or {}).get("terminated") or {}
    if not ended:
        return ""
    return f"it last exited with status {ended.get('exitCode')} ({ended.get('reason', '')}) {ended.get('message', '')}"


def _not_scheduled(status: Any) -> str:
    conditions = status.get("conditions") or ()
    return next(
        (str(each.get("message", "")) for each in conditions
         if each["type"] == "PodScheduled" and each.get("status") == "False"), "",
    )  # fmt: skip


def _is_crash_looping(container: Any, status: Any, now: float) -> bool:
    """Return whether a running container is crash-looping: many restarts, a short last run and a recent start."""
    ended = (container.get("lastState") or {}).get("terminated") or {}
    running = (container.get("state") or {}).get("running") or {}
    if int(container.get("restartCount") or 0) < _LOOP_RESTARTS or not ended or not running:
        return False
    # containerd reports this reason for a container that was running when its host went down.
    if ended.get("reason") == "Unknown":
        return False
    try:
        if 0 < _seconds(ended.get("finishedAt")) - _sandbox_started(status) < _BOOT_SECONDS:
            return False
        lived = _seconds(ended.get("finishedAt")) - _seconds(ended.get("startedAt"))
        lives = now - _seconds(running.get("startedAt"))
    except ValueError:
        # A container that was lost in a reboot (ContainerStatusUnknown) has no timestamps, and is not crash-looping.
        return False
    return lived < _LOOP_LIVED_SECONDS and lives < _LOOP_YOUNG_SECONDS


def _sandbox_started(status: Any) -> int:
    """Return the Unix time at which the pod's sandbox started, or 0 if not reported. Raises ValueError."""
    times = {
        each["type"]: each.get("lastTransitionTime") for each in status.get("conditions") or ()
    }
    started = times.get("PodReadyToStartContainers")
    return _seconds(started) if started else 0


def _seconds(text: Any) -> int:
    """Convert a Kubernetes timestamp to Unix time. Raises ValueError."""
    return calendar.timegm(time.strptime(str(text), "%Y-%m-%dT%H:%M:%SZ"))

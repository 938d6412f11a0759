# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The pods of the system in a PodList: those that do not do their work, and where the cluster's DNS runs."""

from __future__ import annotations

import calendar
import re
import time
from typing import Any, Collection, Mapping, Tuple

Workload = Tuple[str, str, str]

_MAX_TEXT = 200
# The label of CoreDNS with Kubespray and kubeadm; with dns_mode coredns_dual there are two.
_DNS = ("kube-dns", "kube-dns-secondary")
# Without a pull no image: the states in which a container waits for one.
PULL_STATES = (
    "ErrImagePull",
    "ImagePullBackOff",
    "InvalidImageName",
    "RegistryUnavailable",
    "ErrImageNeverPull",
)
# As the scheduler says that no node takes a pod beside another one.
_FULL = re.compile(
    r"0/(\d+) nodes are available: \1 node\(s\) didn't "
    r"(?:match pod anti-affinity rules|have free ports for the requested pod ports)\b"
)
# It lives, so that its present log says what it waits for.
NOT_READY = "Running, not ready"
# A container that has ended as often, and so soon, and has only just started, will end again. Not longer: controllers
# end while no API server answers, and are well afterwards.
_LOOP_RESTARTS = 3
_LOOP_LIVED_SECONDS = 600
_LOOP_YOUNG_SECONDS = 30
# After a reboot, containers fail until the API is reachable, and their restart count includes all earlier reboots.
_BOOT_SECONDS = 60
# A healthy pod passes through these states. kubeadm's startup probes alone take 10 to 20 seconds.
_STARTING_STATES = ("Pending", "ContainerCreating", "PodInitializing", NOT_READY)
_STARTING_SECONDS = 60


def keep(pod: Any) -> dict[str, Any]:
    """What is needed of a pod: its template's volumes and environment, which may hold secrets, are not."""
    metadata, spec, status = pod["metadata"], pod.get("spec") or {}, pod["status"]
    wanted = ("name", "labels", "ownerReferences", "deletionTimestamp")
    return {
        "metadata": {key: metadata[key] for key in wanted if key in metadata},
        "spec": {"nodeName": spec.get("nodeName") or _meant_for(spec)},
        "status": status,
    }


def _meant_for(spec: Any) -> str:
    """The node for which a DaemonSet has made a pod that is not placed yet."""
    affinity = (spec.get("affinity") or {}).get("nodeAffinity") or {}
    required = affinity.get("requiredDuringSchedulingIgnoredDuringExecution") or {}
    for term in required.get("nodeSelectorTerms") or ():
        for field in term.get("matchFields") or ():
            if field["key"] == "metadata.name" and field["operator"] == "In":
                return str(field["values"][0])
    return ""


def pods(answer: Any, now: float) -> dict[str, Any]:
    """How many pods a PodList has, those that do not do their work, and those of the cluster's DNS.

    now is in seconds since 1970.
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
        "dns": {"count": len(dns), "ready": sum(_is_ready(pod) for pod in dns)},
    }


def owned(answer: Any) -> set[Workload]:
    """The workloads that have a pod, DaemonSets on each node that has one of theirs."""
    there = (None if is_gone(pod) else workload(pod) for pod in answer["items"])
    return {each for each in there if each is not None}


def _label(pod: Any) -> str:
    return str((pod["metadata"].get("labels") or {}).get("k8s-app", ""))


def _is_ready(pod: Any) -> bool:
    conditions = pod["status"].get("conditions") or ()
    return any(each["type"] == "Ready" and each.get("status") == "True" for each in conditions)


def _pod(pod: Any, alive: Collection[Workload | None], now: float) -> dict[str, Any]:
    """state is empty where all is well: all containers ready, done with their work, or replaced by another pod."""
    found = {"state": "", "why": "", "image": ""} if _is_over(pod, alive) else _state(pod, now)
    starting = found["state"] in _STARTING_STATES and _has_just_started(pod["status"], now)
    return {
        "name": pod["metadata"]["name"],
        "node": pod.get("spec", {}).get("nodeName", ""),
        **{key: text[:_MAX_TEXT] for key, text in found.items()},
        **_failing_container(pod["status"], now),
        **({"starting": True} if starting else {}),
    }


def _has_just_started(status: Any, now: float) -> bool:
    """Whether the pod, its sandbox or a container that is not ready has. A static pod keeps its startTime."""
    unready = (each for each in status.get("containerStatuses") or () if not each.get("ready"))
    running = ((each.get("state") or {}).get("running") or {} for each in unready)
    times = [status.get("startTime"), *(each.get("startedAt") for each in running)]
    try:
        newest = max([_sandbox_started(status), *map(_seconds, filter(None, times))])
    except ValueError:
        return False
    # The node's clock may be ahead of this host's.
    return newest > 0 and abs(now - newest) < _STARTING_SECONDS


def _failing_container(status: Any, now: float) -> dict[str, Any]:
    """The container whose log explains the pod's state, and whether the log of its previous run does."""
    for key in ("initContainerStatuses", "containerStatuses"):
        for each in status.get(key) or ():
            state = each.get("state") or {}
            done = (
                key == "initContainerStatuses" and state.get("terminated", {}).get("exitCode") == 0
            )
            loops = _is_in_a_loop(each, status, now)
            if each.get("name") and not done and (loops or not each.get("ready")):
                previous = bool(_how_it_ended(each)) and (loops or "waiting" in state)
                return {"container": str(each["name"])[:_MAX_TEXT], "previous": previous}
    return {}


def is_gone(pod: Any) -> bool:
    """Whether it has failed, or is on its way out."""
    return pod["status"].get("phase") == "Failed" or "deletionTimestamp" in pod["metadata"]


def _is_over(pod: Any, alive: Collection[Workload | None]) -> bool:
    """Whether it is one that nobody misses: what was evicted, or ended with its node, stays in the list for long."""
    if not is_gone(pod):
        return False
    owner = workload(pod)
    if owner is None:
        # Nothing puts another in the place of a pod that was made by hand, or by its node, unless somebody deleted it.
        return "deletionTimestamp" in pod["metadata"]
    # A Job's pod is over when it is.
    return owner[0] == "Job" or owner in alive


def _is_spare(pod: Any, ready: Mapping[Workload | None, Collection[str]]) -> bool:
    """Whether each node has one that does the same, and none takes a second.

    Kubespray makes two operators of cilium, also in a cluster of one node.
    """
    full = _FULL.match(_not_scheduled(pod["status"]))
    return full is not None and len(ready.get(workload(pod), ())) == int(full.group(1))


def workload(pod: Any) -> Workload | None:
    """What makes a pod anew where it fails (kind, name, and the node that it is for), None where nothing does."""
    owners = pod["metadata"].get("ownerReferences") or ()
    owner = next((each for each in owners if each.get("controller")), None)
    # The kubelet's own pods, such as those of the control plane, have their node for a controller.
    if owner is None or owner["kind"] == "Node":
        return None
    kind, name = str(owner["kind"]), str(owner["name"])
    if kind == "ReplicaSet":
        # A Deployment has another one after each change.
        name = name.rpartition("-")[0] or name
    return kind, name, pod.get("spec", {}).get("nodeName", "") if kind == "DaemonSet" else ""


def _state(pod: Any, now: float) -> dict[str, str]:
    """state, why it is so, and the image that could not be pulled."""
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
        # An init container that is done is not ready either, but waits for nothing.
        if reason := str(waiting.get("reason") or ""):
            if reason in PULL_STATES:
                return _said(
                    reason, str(waiting.get("message", "")), str(container.get("image", ""))
                )
            return _said(reason, _how_it_ended(container) or str(waiting.get("message", "")))
    if phase != "Running":
        return _said(str(status.get("reason") or phase), _not_scheduled(status))
    for container in containers:
        if _is_in_a_loop(container, status, now):
            return _said(
                f"keeps crashing, restarted {container['restartCount']} times",
                _how_it_ended(container),
            )
    ready = all(container.get("ready") for container in status.get("containerStatuses") or ())
    return _said("" if ready else NOT_READY)


def _said(state: str, why: str = "", image: str = "") -> dict[str, str]:
    return {"state": state, "why": " ".join(why.split()), "image": image}


def _how_it_ended(container: Any) -> str:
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


def _is_in_a_loop(container: Any, status: Any, now: float) -> bool:
    """Whether it runs only for a moment: its last life was short, like those before, and this one is young."""
    ended = (container.get("lastState") or {}).get("terminated") or {}
    running = (container.get("state") or {}).get("running") or {}
    if int(container.get("restartCount") or 0) < _LOOP_RESTARTS or not ended or not running:
        return False
    # containerd reports that of a container which was running when its host went down.
    if ended.get("reason") == "Unknown":
        return False
    try:
        if 0 < _seconds(ended.get("finishedAt")) - _sandbox_started(status) < _BOOT_SECONDS:
            return False
        lived = _seconds(ended.get("finishedAt")) - _seconds(ended.get("startedAt"))
        lives = now - _seconds(running.get("startedAt"))
    except ValueError:
        # A container that was lost in a reboot (ContainerStatusUnknown) has no timestamps.
        return False
    return lived < _LOOP_LIVED_SECONDS and lives < _LOOP_YOUNG_SECONDS


def _sandbox_started(status: Any) -> int:
    """0 if the pod does not report it. Raises ValueError."""
    times = {
        each["type"]: each.get("lastTransitionTime") for each in status.get("conditions") or ()
    }
    started = times.get("PodReadyToStartContainers")
    return _seconds(started) if started else 0


def _seconds(text: Any) -> int:
    """A time as Kubernetes writes it, in seconds since 1970. Raises ValueError."""
    return calendar.timegm(time.strptime(str(text), "%Y-%m-%dT%H:%M:%SZ"))

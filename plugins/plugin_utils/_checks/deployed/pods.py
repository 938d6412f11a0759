# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the pods of kube-system and the add-ons are running, and that each DaemonSet has its pod on every node."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.pods import (
    NOT_READY,
    PULL_STATES,
)
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    DIAGNOSE,
    Fix,
    block,
    on_control_node,
    on_host,
    warn,
)

from ..._text.outside import word
from ..isolation import isolated_by_place
from ..model import Finding, Unknown
from . import view
from .model import CLUSTER, Cluster, deployed, listed

HOST_CHECKS = (
    deployed("system_pod_not_running", "the node's system pods are running", "block"),
    deployed("system_image_not_pulled", "the images of the node's system pods are pulled", "block"),
    deployed("daemonset_incomplete", "every system DaemonSet has a pod on the node", "block"),
)
CLUSTER_CHECKS = (deployed("system_pod_not_placed", "every system pod is scheduled", "block"),)
CHECKS = (*HOST_CHECKS, *CLUSTER_CHECKS)

_RUNS, _PULLED, _DAEMONSETS = (check.id for check in HOST_CHECKS)
_PLACED = CLUSTER_CHECKS[0].id
# Name prefixes of the pods that the cluster depends on. Other unhealthy pods in kube-system only cause a warning.
_ESSENTIAL = (
    "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "etcd-", "coredns", "nodelocaldns",
    "calico-", "cilium", "kube-flannel", "kube-router", "kube-ovn-c", "ovn-central", "ovs-ovn", "kube-multus",
    "nginx-proxy", "haproxy", "kube-vip",
)  # fmt: skip
_WAIT = "ansible-playbook k8n.cluster.verify -b -e k8n_verify_wait_seconds=120"


def judge(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Yield (host or CLUSTER, finding) for unhealthy kube-system pods and for DaemonSets that lack a pod."""
    host_of = cluster.host_of
    of_pods = {**dict.fromkeys(cluster.kubelets, (_RUNS, _PULLED)), CLUSTER: (_PLACED,)}
    yield from isolated_by_place(of_pods, _pods, cluster, host_of)
    yield from isolated_by_place(
        dict.fromkeys(cluster.kubelets, _DAEMONSETS), _daemonsets, cluster, host_of
    )


def _pods(cluster: Cluster, host_of: Mapping[str, str]) -> Iterator[tuple[str, Finding]]:
    pods = cluster.from_api("pods")
    if pods is None:
        why = "could not list the pods in kube-system."
        yield from (
            (host, Unknown(check, why)) for host in cluster.kubelets for check in (_RUNS, _PULLED)
        )
        yield CLUSTER, Unknown(_PLACED, why)
        return
    more = f" The cluster has {pods['more']} more unhealthy system pods." if pods["more"] else ""
    at: dict[tuple[str, bool], list[Mapping[str, str]]] = {}
    for pod in pods["not_well"]:
        place = host_of.get(pod["node"], CLUSTER)
        at.setdefault((place, place != CLUSTER and pod["state"] in PULL_STATES), []).append(pod)
    for (place, pulls), there in at.items():
        # Sort essential pods first, because the message names only the first few.
        there.sort(
            key=lambda pod: (not pod["name"].startswith(_ESSENTIAL), bool(pod.get("starting")))
        )
        if pulls:
            yield place, _not_pulled(there, more)
        else:
            yield place, _not_running(cluster, place, there, more)


def _make(there: list[Mapping[str, str]]) -> Any:
    return block if any(pod["name"].startswith(_ESSENTIAL) for pod in there) else warn


def _not_running(
    cluster: Cluster, place: str, there: list[Mapping[str, str]], more: str
) -> Finding:
    # Show only the first reason: unscheduled replicas of one workload all have the same one.
    why = next((f" {pod['name']}: {pod['why'].rstrip('.')}." for pod in there if pod["why"]), "")
    states = listed(f"{pod['name']} ({_state(pod)})" for pod in there)
    advice = "Correct the error in the pod's events or log."
    commands = [view.on_admin(cluster, line, DIAGNOSE) for line in _describe(there[0])]
    if there[0].get("starting"):
        advice = "Wait for the pod to start. If it does not become ready, correct the error in its events or log."
        commands.insert(0, on_control_node(_WAIT, purpose="To wait for it"))
    return _make(there)(  # type: ignore[no-any-return]  # it is block or warn
        _PLACED if place == CLUSTER else _RUNS,
        f"Pods in {_namespaces(there)} are unhealthy: {states}.{why}{more}",
        advice,
        commands,
    )


def _namespaces(there: list[Mapping[str, str]]) -> str:
    return listed(dict.fromkeys(word(pod.get("namespace") or "kube-system") for pod in there))


def _state(pod: Mapping[str, str]) -> str:
    container = f", container {pod['container']}" if pod.get("container") else ""
    return pod["state"] + container + (", just started" if pod.get("starting") else "")


def _describe(pod: Mapping[str, str]) -> tuple[str, str]:
    name, namespace = word(pod["name"]), _namespaces([pod])
    # Add --previous to `kubectl logs` only if the container has exited before. Otherwise there is no previous log, and
    # the command would fail.
    previous = "" if pod["state"] == NOT_READY else " --previous"
    if pod.get("container"):
        previous = f" -c {word(pod['container'])}" + (" --previous" if pod.get("previous") else "")
    return (
        f"kubectl -n {namespace} describe pod {name}",
        f"kubectl -n {namespace} logs {name}{previous}",
    )


def _not_pulled(there: list[Mapping[str, str]], more: str) -> Finding:
    image = there[0]["image"]
    each = listed(f"{pod['image']} for {pod['name']} ({pod['state']})" for pod in there)
    return _make(there)(  # type: ignore[no-any-return]  # it is block or warn
        _PULLED,
        f"Images of {_namespaces(there)} pods cannot be pulled: {each}. {there[0]['why'].rstrip('.')}.{more}",
        "Push the image to that registry, or correct the image name in the workload. The kubelet retries within five "
        "minutes.",
        [on_host(["crictl", "pull", word(image)], purpose=DIAGNOSE)],
    )


def _daemonsets(cluster: Cluster, host_of: Mapping[str, str]) -> Iterator[tuple[str, Finding]]:
    sets = cluster.from_api("daemonsets")
    if sets is None:
        why = "could not list the nodes, or the DaemonSets and pods in kube-system."
        yield from ((host, Unknown(_DAEMONSETS, why)) for host in cluster.kubelets)
        return
    for each in sets:
        for missing in each["missing"]:
            if host := host_of.get(missing["node"]):
                yield host, _lacking(cluster, each, missing)


def _lacking(cluster: Cluster, each: Mapping[str, Any], missing: Mapping[str, Any]) -> Finding:
    name = word(each["name"])
    make = block if each["critical"] else warn
    more = f" The pod is also missing on {each['more']} more nodes." if each["more"] else ""
    if missing["excluded"]:
        said = "its template excludes this node by name"
        undo = f"kubectl -n kube-system rollout undo daemonset {name}"
        fix = Fix("Roll back the last change to the DaemonSet.", [view.on_admin(cluster, undo)])
    else:
        said = "the controller has not created the pod"
        describe = f"kubectl -n kube-system describe daemonset {name}"
        fix = Fix(
            "Correct the error in the events of the DaemonSet.",
            [view.on_admin(cluster, describe, DIAGNOSE)],
        )
    return make(
        _DAEMONSETS,
        f"The DaemonSet {each['name']} in kube-system is missing its pod on this node: {said}.{more}",
        fix,
    )

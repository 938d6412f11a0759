# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The Kubernetes objects of the workload test."""

from __future__ import annotations

import re
from typing import Any, Iterable

PREFIX = "k8n-verify-"
NAMESPACE = re.compile(rf"{PREFIX}[0-9a-f]{{10}}")
# The name of the Service, the NetworkPolicy and the container.
NAME = "test"
PORT = 8080
LABELS = {"app.kubernetes.io/name": "k8n-verify"}
SELECTOR = "labelSelector=app.kubernetes.io/name%3Dk8n-verify"
OWNER, LIFETIME = "k8n.cluster/owner", "k8n.cluster/lifetime-seconds"
# The user of the pause image.
_USER = 65535


def namespace(name: str, owner: str, lifetime: int) -> dict[str, Any]:
    """Return the test Namespace, with annotations that let a later run recognize it as abandoned."""
    labels = {
        **LABELS,
        "pod-security.kubernetes.io/enforce": "restricted",
        # Disable Istio's sidecar, which would need another image and would intercept the test traffic.
        "istio-injection": "disabled",
    }
    annotations = {OWNER: owner, LIFETIME: str(lifetime)}
    return {"metadata": {"name": name, "labels": labels, "annotations": annotations}}


def priority_class(name: str, namespace_uid: str) -> dict[str, Any]:
    """Return a PriorityClass with which the test pods neither preempt other pods nor trigger an autoscaler.

    A class is needed because a pod cannot set its own preemptionPolicy.
    """
    owner = {"apiVersion": "v1", "kind": "Namespace", "name": name, "uid": namespace_uid}
    return {
        "metadata": {"name": name, "labels": LABELS, "ownerReferences": [owner]},
        "value": -1000000,
        "preemptionPolicy": "Never",
    }


def network_policy() -> dict[str, Any]:
    """Return an allow-all NetworkPolicy, in case new namespaces start with a default deny."""
    spec = {
        "podSelector": {},
        "policyTypes": ["Ingress", "Egress"],
        "ingress": [{}],
        "egress": [{}],
    }
    return {"metadata": {"name": NAME, "labels": LABELS}, "spec": spec}


def service(kind: str) -> dict[str, Any]:
    """Return the test Service. `kind` is NodePort or ClusterIP."""
    spec = {
        "type": kind,
        "ipFamilyPolicy": "PreferDualStack",
        "selector": LABELS,
        "ports": [{"port": PORT}],
    }
    return {"metadata": {"name": NAME, "labels": LABELS}, "spec": spec}


def daemonset(number: int, image: str, nodes: Iterable[str], priority: str) -> dict[str, Any]:
    """Return a DaemonSet that runs one pod on each of `nodes`."""
    # Use one term for each node, because a field selector takes exactly one value.
    terms = [
        {"matchFields": [{"key": "metadata.name", "operator": "In", "values": [node]}]}
        for node in nodes
    ]
    required = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}}
    return _workload(f"{NAME}-{number}", image, priority, {"affinity": {"nodeAffinity": required}})


def gated(kind: str, image: str, priority: str) -> dict[str, Any]:
    """A Deployment, StatefulSet or Job with one pod that is never scheduled."""
    made = _workload(
        kind.lower(), image, priority, {"schedulingGates": [{"name": "k8n.cluster/never"}]}
    )
    if kind == "Job":
        del made["spec"]["selector"]
        made["spec"]["template"]["spec"]["restartPolicy"] = "Never"
    return made


def _workload(name: str, image: str, priority: str, placement: dict[str, Any]) -> dict[str, Any]:
    """Return a workload whose pods satisfy the restricted Pod Security level."""
    labels = {**LABELS, "app.kubernetes.io/instance": name}
    container = {
        "name": NAME,
        "image": image,
        "imagePullPolicy": "Never",
        # Requests of zero fit on a node whose CPU and memory are fully reserved.
        "resources": {
            "requests": {"cpu": "0", "memory": "0"},
            "limits": {"cpu": "1", "memory": "64Mi"},
        },
        "securityContext": {
            "allowPrivilegeEscalation": False,
            "readOnlyRootFilesystem": True,
            "capabilities": {"drop": ["ALL"]},
        },
    }
    pod = {
        **placement,
        "tolerations": [{"operator": "Exists"}],
        "priorityClassName": priority,
        "automountServiceAccountToken": False,
        # With no grace period, deleting the pod does not wait for its node, which may have failed during the test.
        "terminationGracePeriodSeconds": 0,
        "securityContext": {
            "runAsNonRoot": True,
            "runAsUser": _USER,
            "runAsGroup": _USER,
            "seccompProfile": {"type": "RuntimeDefault"},
        },
        "containers": [container],
    }
    template = {"metadata": {"labels": labels}, "spec": pod}
    return {
        "metadata": {"name": name, "labels": labels},
        "spec": {"selector": {"matchLabels": labels}, "template": template},
    }

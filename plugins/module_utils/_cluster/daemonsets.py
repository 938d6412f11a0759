# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the nodes on which a kube-system DaemonSet should have a pod but does not.

The DaemonSet's desiredNumberScheduled is not enough, because it omits nodes that the template excludes.
"""

from __future__ import annotations

from typing import Any, Collection, Mapping

from .pods import Workload

_CRITICAL = "system-node-critical"
# Labels that the kubelet restores if they are removed, mapped to the nodeInfo field with their value.
_OF_THE_KUBELET = {"kubernetes.io/os": "operatingSystem", "kubernetes.io/arch": "architecture"}
# The label by which a DaemonSet can exclude a single node. If a system-node-critical DaemonSet does so, the node is
# still reported as lacking its pod.
_NAME = "kubernetes.io/hostname"
_KEEPS_AWAY = ("NoSchedule", "NoExecute")


def keep(daemonset: Any) -> dict[str, Any]:
    """Return a copy of a DaemonSet with only the fields that this module needs."""
    template = daemonset["spec"]["template"]["spec"]
    wanted = ("nodeSelector", "affinity", "tolerations", "priorityClassName")
    return {
        "metadata": {"name": daemonset["metadata"]["name"]},
        "spec": {"template": {"spec": {key: template[key] for key in wanted if key in template}}},
    }


def lacking(sets: Any, nodes: Any, owned: Collection[Workload]) -> list[dict[str, Any]]:
    """Return the DaemonSets that lack a pod on a node where one is expected, each with those nodes.

    `sets` and `nodes` are API list objects. `owned` is the workloads that have pods.
    """
    found = []
    for each in sets["items"]:
        name, spec = str(each["metadata"]["name"]), each["spec"]["template"]["spec"]
        missing = [
            node
            for node in nodes["items"]
            if is_expected_on(spec, node)
            and ("DaemonSet", name, node["metadata"]["name"]) not in owned
        ]
        if missing:
            found.append(
                {
                    "name": name,
                    "critical": spec.get("priorityClassName") == _CRITICAL,
                    "missing": [
                        {
                            "node": node["metadata"]["name"],
                            "excluded": not is_expected_on(spec, node, by_name=True),
                        }
                        for node in missing
                    ],
                    "more": 0,
                }
            )
    return found


def is_expected_on(spec: Any, node: Any, by_name: bool = False) -> bool:
    """Return whether a pod with this spec is expected on the node.

    For a system-node-critical spec, a rule that excludes the node by name is ignored unless `by_name` is true. A rule
    that selects nodes by name always applies.
    """
    critical = spec.get("priorityClassName") == _CRITICAL and not by_name
    labels = dict(node["metadata"].get("labels") or {})
    info = node["status"].get("nodeInfo") or {}
    for label, key in _OF_THE_KUBELET.items():
        if info.get(key):
            labels[label] = info[key]
    if any(labels.get(key) != value for key, value in (spec.get("nodeSelector") or {}).items()):
        return False
    affinity = (spec.get("affinity") or {}).get("nodeAffinity") or {}
    required = affinity.get("requiredDuringSchedulingIgnoredDuringExecution")
    if required and not any(
        _fits(term, labels, critical) for term in required["nodeSelectorTerms"]
    ):
        return False
    # Ignore the built-in node.kubernetes.io taints, because the DaemonSet controller adds tolerations for them.
    return all(
        taint["key"].startswith("node.kubernetes.io/")
        or any(_tolerates(each, taint) for each in spec.get("tolerations") or ())
        for taint in (node.get("spec") or {}).get("taints") or ()
        if taint["effect"] in _KEEPS_AWAY
    )


def _fits(term: Any, labels: Mapping[str, str], critical: bool) -> bool:
    by_field = {"metadata.name": labels.get(_NAME, "")}
    expressions = [
        *((each, by_field) for each in term.get("matchFields") or ()),
        *((each, labels) for each in term.get("matchExpressions") or ()),
    ]
    return all(
        (critical and each["key"] in (_NAME, *by_field) and each["operator"] == "NotIn")
        or _matches(each, known)
        for each, known in expressions
    )


def _matches(expression: Any, labels: Mapping[str, str]) -> bool:
    operator, values = expression["operator"], expression.get("values") or []
    has = labels.get(expression["key"])
    if operator in ("In", "NotIn"):
        return bool((has in values) == (operator == "In"))
    if operator in ("Exists", "DoesNotExist"):
        return bool((has is not None) == (operator == "Exists"))
    if has is None or operator not in ("Gt", "Lt"):
        return False
    return int(has) > int(values[0]) if operator == "Gt" else int(has) < int(values[0])


def _tolerates(toleration: Any, taint: Any) -> bool:
    key, effect = toleration.get("key"), toleration.get("effect")
    if effect and effect != taint["effect"]:
        return False
    if toleration.get("operator") == "Exists":
        return not key or key == taint["key"]
    return bool(
        key == taint["key"] and (toleration.get("value") or "") == (taint.get("value") or "")
    )

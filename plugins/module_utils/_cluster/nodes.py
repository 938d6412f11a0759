# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Reduce a NodeList to the fields that the checks evaluate."""

from __future__ import annotations

from typing import Any

_MAX_TEXT = 200
_ROLE = "node-role.kubernetes.io/"
_CORDONED = "node.kubernetes.io/unschedulable"
# The annotation by which flannel on other nodes discovers a node.
_FLANNEL = "flannel.alpha.coreos.com/kube-subnet-manager"


def keep(node: Any) -> dict[str, Any]:
    """Return a copy of a Node with only the needed fields, dropping the large image list and history."""
    metadata, status = node["metadata"], node["status"]
    info = status.get("nodeInfo", {})
    annotations = metadata.get("annotations") or {}
    return {
        "metadata": {
            "name": metadata["name"],
            "labels": metadata.get("labels") or {},
            "annotations": {_FLANNEL: annotations.get(_FLANNEL)},
        },
        "spec": node.get("spec") or {},
        "status": {
            "addresses": status.get("addresses") or [],
            "conditions": status.get("conditions") or [],
            "nodeInfo": {
                key: info.get(key, "")
                for key in ("kubeletVersion", "operatingSystem", "architecture", "osImage")
            },
        },
    }


def nodes(answer: Any) -> list[dict[str, Any]]:
    """Summarize each node of a NodeList."""
    return [_node(each) for each in answer["items"]]


def _node(node: Any) -> dict[str, Any]:
    status, spec = node["status"], node.get("spec", {})
    conditions = status.get("conditions") or ()
    ready: dict[str, Any] = next((each for each in conditions if each["type"] == "Ready"), {})
    taints = spec.get("taints") or ()
    return {
        "name": node["metadata"]["name"],
        "addresses": [
            each["address"] for each in status.get("addresses", ()) if each["type"] != "Hostname"
        ],
        # "True", "False" or "Unknown" (the kubelet has stopped reporting).
        "ready": ready.get("status", "Unknown"),
        "why": "" if ready.get("status") == "True" else str(ready.get("message", ""))[:_MAX_TEXT],
        "roles": [
            label[len(_ROLE) :]
            for label in node["metadata"].get("labels", {})
            if label.startswith(_ROLE)
        ],
        "taints": [f"{each['key']}:{each['effect']}" for each in taints],
        "version": status.get("nodeInfo", {}).get("kubeletVersion", ""),
        "os_image": str(status.get("nodeInfo", {}).get("osImage", ""))[:_MAX_TEXT],
        "cordoned": bool(spec.get("unschedulable", False)),
        # Kubernetes records the time of the cordon in the unschedulable taint.
        "cordoned_since": next(
            (str(each["timeAdded"])[:40] for each in taints
             if each["key"] == _CORDONED and each.get("timeAdded")), None,
        ),
        "pod_ranges": [
            str(each)
            for each in (spec.get("podCIDRs") or [spec.get("podCIDR")])
            if each
        ],
        "in_flannel": node["metadata"].get("annotations", {}).get(_FLANNEL) == "true",
        # Conditions other than Ready, such as DiskPressure, indicate a problem if they are True.
        "pressure": [
            {"type": str(each["type"]), "why": str(each.get("message", ""))[:_MAX_TEXT]}
            for each in conditions
            if each["type"] != "Ready" and each.get("status") == "True"
        ],
    }  # fmt: skip

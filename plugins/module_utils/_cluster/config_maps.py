# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find Kubespray's DaemonSets whose pods must restart to load a changed ConfigMap."""

from __future__ import annotations

from typing import Any
from urllib.parse import quote

from .ask import ask_pages
from .kubernetes import Places

# ConfigMaps that pods read only at startup, mapped to the label selector of those pods.
READ_AT_START = {
    "kube-proxy": "k8s-app=kube-proxy",
    "calico-config": "k8s-app=calico-node",
    "cilium-config": "k8s-app=cilium",
    "kube-flannel-cfg": "app=flannel",
    "kube-router-cfg": "k8s-app=kube-router",
}
_SYSTEM = "/api/v1/namespaces/kube-system"


def not_loaded(places: Places, timeout: float) -> dict[str, str]:
    """Map each DaemonSet that has a pod older than its ConfigMap's data to that ConfigMap. Raises AskError."""
    get, found = places.get(timeout), {}
    for name, written in ask_pages(get, f"{_SYSTEM}/configmaps", _written, timeout)["items"]:
        if name in READ_AT_START:
            pods = ask_pages(
                get, f"{_SYSTEM}/pods?labelSelector={quote(READ_AT_START[name])}", _started, timeout
            )
            found.update(
                {owner: name for owner, started in pods["items"] if owner and started < written}
            )
    return found


def _written(config_map: Any) -> tuple[str, str]:
    fields = config_map["metadata"].get("managedFields", ())
    times = (each.get("time", "") for each in fields if "f:data" in each.get("fieldsV1", ()))
    return config_map["metadata"]["name"], max(times, default="")


def _started(pod: Any) -> tuple[str, str]:
    """Return the DaemonSet and start time of a running pod, or two empty strings.

    The start time is never earlier than the pod's creation time, even if the node's clock is behind.
    """
    metadata, states = (
        pod["metadata"],
        [each["state"] for each in pod["status"].get("containerStatuses", ())],
    )
    owners = [
        each["name"] for each in metadata.get("ownerReferences", ()) if each["kind"] == "DaemonSet"
    ]
    times = [each["running"]["startedAt"] for each in states if "running" in each]
    if not owners or not times or "deletionTimestamp" in metadata:
        return "", ""
    return owners[0], max(min(times), metadata.get("creationTimestamp", ""))

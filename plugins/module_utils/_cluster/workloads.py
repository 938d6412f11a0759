# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Summarize a Deployment or DaemonSet: its version, who manages it, and why it cannot create pods."""

from __future__ import annotations

from typing import Any

HELM = "Helm"
# By the prefix of a label or an annotation that the tool sets.
_TOOLS = {
    "argocd.argoproj.io/": "Argo CD",
    "kustomize.toolkit.fluxcd.io/": "Flux",
    "meta.helm.sh/": HELM,
}
_MAX_TEXT = 300


def summary(item: Any) -> dict[str, str]:
    metadata, status = item["metadata"], item.get("status") or {}
    marks = (*(metadata.get("labels") or ()), *(metadata.get("annotations") or ()))
    tools = (
        name for prefix, name in _TOOLS.items() if any(each.startswith(prefix) for each in marks)
    )
    containers = item["spec"].get("template", {}).get("spec", {}).get("containers") or [{}]
    image = containers[0].get("image", "").partition("@")[0].rpartition("/")[2]
    errors = (
        each.get("message", "")
        for each in status.get("conditions") or ()
        if each["type"] == "ReplicaFailure" and each["status"] == "True"
    )
    found = {
        "name": metadata["name"],
        "namespace": metadata.get("namespace", "kube-system"),
        "tag": image.partition(":")[2],
        "owner": next(tools, ""),
        "error": next(errors, ""),
    }
    return {key: text[:_MAX_TEXT] for key, text in found.items()}

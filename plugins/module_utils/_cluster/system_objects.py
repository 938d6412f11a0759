# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""List the system objects that kubeadm or `kubectl apply` has created, so that a deleted one can be noticed."""

from __future__ import annotations

from functools import partial
from typing import Any

from .ask import ask_all, ask_pages
from .kubernetes import Places

KUBEADM, APPLIED = "kubeadm", "applied"
_RBAC, _APPS, _SYSTEM = "rbac.authorization.k8s.io", "apps", "kube-system"
# (kind, API group, namespace)
_LISTS = (
    *((kind, _RBAC, "") for kind in ("ClusterRole", "ClusterRoleBinding")),
    *(
        (kind, _RBAC, space)
        for kind in ("Role", "RoleBinding")
        for space in (_SYSTEM, "kube-public")
    ),
    *((kind, "", _SYSTEM) for kind in ("ConfigMap", "Service", "ServiceAccount")),
    ("ConfigMap", "", "kube-public"),
    *((kind, _APPS, _SYSTEM) for kind in ("DaemonSet", "Deployment")),
)
_ANNOTATION = "kubectl.kubernetes.io/last-applied-configuration"
# The field managers that a deployment leaves behind. Kubespray replaces kube-proxy's ConfigMap.
_USUAL = (
    KUBEADM, "kubectl", "kubectl-client-side-apply", "kubectl-replace", "kubectl-rollout", "kube-controller-manager",
)  # fmt: skip


def collect(places: Places, timeout: float) -> list[dict[str, str]] | None:
    """Return each object as KIND/NAMESPACE/NAME with its creator, which may be "". Return None if a query fails."""
    found = ask_all({f"{each}": partial(_listed, places, timeout, *each) for each in _LISTS})
    return None if found.pop("errors") else [each for listed in found.values() for each in listed]


def kind_and_name(path: str) -> tuple[str, str]:
    """Return the kind, without its API group, and the name of an object that is given as KIND/NAMESPACE/NAME."""
    kind, _namespace, name = [*path.split("/", 2), "", ""][:3]
    return kind.partition(".")[0], name


def _listed(
    places: Places, timeout: float, kind: str, group: str, namespace: str
) -> list[dict[str, str]]:
    api = f"/apis/{group}/v1" if group else "/api/v1"
    path = f"{api}{f'/namespaces/{namespace}' if namespace else ''}/{kind.lower()}s"
    # As in the predictions of Kubespray's output, an object without a namespace counts as one of kube-system.
    prefix = f"{kind}{f'.{group}' if group else ''}/{namespace or _SYSTEM}"
    items = ask_pages(places.get(timeout), path, lambda item: item["metadata"], timeout)["items"]
    return [
        {"name": f"{prefix}/{each['name']}", "creator": _creator(each), **_edit(each)}
        for each in items
    ]


def _edit(metadata: Any) -> dict[str, str]:
    """Describe the last change of an object of kubeadm or `kubectl apply` by another tool, under the key "edit"."""
    for each in metadata.get("managedFields") or () if _creator(metadata) else ():
        fields = [
            f"{name[2:]}{inner.replace('f:', '.', 1) * inner.startswith('f:')}"
            for name, below in each.get("fieldsV1", {}).items()
            if name not in ("f:metadata", "f:status")
            for inner in below or ("",)
        ]
        if fields and not each.get("subresource") and each.get("manager") not in _USUAL:
            return {
                "edit": f"{each.get('manager')} changed its {', '.join(fields)} at {each.get('time')}"[
                    :300
                ]
            }
    return {}


def _creator(metadata: Any) -> str:
    if any(each.get("manager") == KUBEADM for each in metadata.get("managedFields") or ()):
        return KUBEADM
    return APPLIED if _ANNOTATION in (metadata.get("annotations") or ()) else ""

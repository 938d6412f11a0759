# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Determine whether Kubespray still owns a file or an API object. A matching name is not proof."""

from __future__ import annotations

import re
from typing import Any, Collection, Iterable, Mapping

from .entries import Entry, digests

# Expected field managers: Kubespray's kubectl apply, restarts by settings_activate, and Kubernetes components.
_MANAGERS = (
    "kubectl", "kubectl-client-side-apply", "kubectl-last-applied", "kubectl-rollout", "before-first-apply",
    "kube-apiserver", "kube-controller-manager", "cluster-proportional-autoscaler",
)  # fmt: skip
# The label and annotation prefixes of deployment tools such as Helm. They are checked because a tool that adopts an
# object without changing it may not appear in managedFields.
_TOOL = re.compile(
    r"(helm\.sh|argoproj\.io|fluxcd\.io|k14s\.io|cattle\.io|applyset\.kubernetes\.io)/"
)
# Wildcard for a value that cannot be predicted.
ANY = "\0"


def has_other_owner(found: Mapping[str, Any]) -> bool:
    """Return whether another tool manages the object or someone has edited it. `found` must include managedFields."""
    metadata = found["metadata"]
    labels = metadata.get("labels") or {}
    return bool(
        metadata.get("ownerReferences")
        or labels.get("app.kubernetes.io/managed-by", "Kubespray") != "Kubespray"
        or any(map(_TOOL.search, (*labels, *(metadata.get("annotations") or ()))))
        or any(
            each.get("manager") not in _MANAGERS and not each.get("subresource")
            for each in metadata.get("managedFields") or ()
        )
    )


def lacks_names(found: Iterable[Entry], own: Collection[str]) -> bool:
    """Return whether an object lacks one of the fields that Kubespray sets. `own` has the digests of their names.

    This detects a user's own manifest applied over Kubespray's: kubectl apply keeps the same field manager, but drops
    Kubespray's labels.
    """
    return not digests((name, ANY) for name, _value in found).issuperset(own)


def has_other_entries(found: Iterable[Entry], own: Collection[str]) -> bool:
    """Return whether `found` has an entry that Kubespray did not write. `own` has the digests of those it wrote."""
    return any(digests([(name, value), (name, ANY)]).isdisjoint(own) for name, value in found)

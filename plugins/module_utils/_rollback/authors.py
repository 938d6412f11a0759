# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Decide who has changed an API object during a run of Kubespray: that run, or somebody else."""

from __future__ import annotations

import re
from enum import Enum
from typing import Any, Collection, NamedTuple, Sequence

_NAME = re.compile(r"""\bname["']?: *["']?([a-z0-9][\w:.-]*)""")
# Only Kubespray runs these.
_OWN_TOOLS = ("kubeadm", "calicoctl", "calicoctl.sh")
# Users and their pipelines run these too. The last is the Python client of Ansible's module k8s.
_SHARED_TOOLS = (
    "kubectl", "kubectl-client-side-apply", "kubectl-last-applied", "kubectl-create", "kubectl-replace",
    "kubectl-patch", "kubectl-annotate", "kubectl-label", "kubectl-rollout", "OpenAPI-Generator",
)  # fmt: skip
_HELM_CLIENTS = ("helm", "Helm", "cilium")


class Author(Enum):
    RUN = "Kubespray wrote it last"
    # The object keeps its present state, and the rollback says so.
    UNCERTAIN = "Kubespray may have written it"
    OTHER = "somebody else wrote it"


class Known(NamedTuple):
    """The names of objects in Kubespray's manifests, and the names of its Helm releases."""

    names: Collection[str]
    releases: Collection[str]

    def has(self, found: Any) -> bool:
        """Return whether Kubespray installs this object."""
        metadata = found["metadata"]
        if release := _release(metadata):
            return release in self.releases
        return metadata["name"] in self.names or any(
            manager in _OWN_TOOLS for _time, manager in writes(found)
        )


def names_in(text: str) -> set[str]:
    """Return every name in a manifest or its template."""
    return {*_NAME.findall(text)}


def writes(found: Any) -> list[list[str]]:
    """Return the time and the field manager of the last write of each manager, oldest first."""
    entries = found["metadata"].get("managedFields") or ()
    return sorted(
        [each.get("time", ""), each.get("manager", "")]
        for each in entries
        if not each.get("subresource")
    )


def of_change(before: Sequence[Sequence[str]], now: Any, known: Known) -> Author:
    """Return the author of a new or changed object. `before` is the earlier result of writes()."""
    managers = [each[1] for each in writes(now) if each not in before]
    tools = (*_OWN_TOOLS, *_SHARED_TOOLS, *(_HELM_CLIENTS if known.has(now) else ()))
    # A write that only removes fields leaves no entry.
    if not managers:
        return Author.RUN if known.has(now) else Author.OTHER
    if {*managers}.isdisjoint(tools):
        return Author.OTHER
    return Author.RUN if managers[-1] in tools and known.has(now) else Author.UNCERTAIN


def _release(metadata: Any) -> str:
    """Return the Helm release to which an object belongs. Helm keeps each revision in a Secret."""
    labels = metadata.get("labels") or {}
    if labels.get("owner") == "helm":
        return str(labels.get("name", ""))
    return str((metadata.get("annotations") or {}).get("meta.helm.sh/release-name", ""))

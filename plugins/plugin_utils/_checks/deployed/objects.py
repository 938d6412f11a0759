# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the API objects which kubeadm and Kubespray created still exist.

.k8n/hosts.json lists the objects that the deployed cluster had. A missing one counts only if the installed Kubespray
would still create it, so the user's own objects and those of a disabled add-on do not.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.system_objects import (
    KUBEADM,
    kind_and_name,
)
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, problem_of

from ..._text.outside import printable
from ..commands import playbook
from ..model import Finding, Judged, Skipped, Stage, Unknown
from .drift import Settings
from .model import CLUSTER, Cluster, deployed, listed

CHECKS = (
    deployed(
        "system_object_missing", "the objects that kubeadm and Kubespray created exist", "warn",
        Stage.CONTROL_PLANE, escalates=True,
    ),
)  # fmt: skip
ID, _KEY = CHECKS[0].id, "objects"
# Prefixes of the checks that a missing object can make fail.
_EFFECTS = (
    "cluster_dns_", "daemonset_", "host_to_pod_", "kubelet_unreachable", "node_port_", "pod_", "service_unreachable",
    "system_pod_", "workload_",
)  # fmt: skip
# Maps each object, as KIND/NAMESPACE/NAME, to its creator.
Objects = Mapping[str, str]


def present(cluster: Cluster) -> Objects | None:
    """Return the live objects, or None if they are unknown. kubeadm as a creator is followed by the minor version."""
    for host, version in cluster.api_versions.items():
        if (found := cluster.part(host, "objects")) is not None:
            kubeadm = f"{KUBEADM} {'.'.join(version.split('.')[:2])}"
            return {
                each["name"]: kubeadm if each["creator"] == KUBEADM else each["creator"]
                for each in found
            }
    return None


def recorded(state: Mapping[str, Settings]) -> Objects | None:
    """Return the objects in the content of hosts.json, or None if it has no such list."""
    return state.get(CLUSTER, {}).get(_KEY)


def to_record(now: Objects, still_missing: Objects) -> dict[str, Settings]:
    """Return the entry for hosts.json. It has the form of a host's, and earlier releases ignore it."""
    return {
        CLUSTER: {
            _KEY: {**{name: creator for name, creator in now.items() if creator}, **still_missing}
        }
    }


def gone(before: Objects, now: Objects) -> dict[str, str]:
    """Return the objects that no longer exist, except those of an older kubeadm, which an upgrade may delete."""
    creators = {*now.values()}
    return {
        name: creator
        for name, creator in before.items()
        if name not in now and (creator in creators or not creator.startswith(KUBEADM))
    }


def title(name: str) -> str:
    return printable(" ".join(kind_and_name(name)), 120)


def evaluate(
    cluster: Cluster, missing: Collection[str] | None, others: Collection[Judged]
) -> Iterator[Finding]:
    """Yield the finding. It blocks if one of the `others` has a blocking problem that it may explain."""
    if present(cluster) is None:
        yield Unknown(ID, "could not list the objects.")
    elif missing is None:
        yield Skipped(ID, "no objects are recorded yet.")
    elif missing:
        is_cause = any(
            each["severity"] == "block" and each["id"].startswith(_EFFECTS)
            for judged in others
            for each in judged.problems
        )
        commands = [
            playbook("plan", "-e", "k8n_repair=true", purpose="To restore them"),
            playbook("adopt", purpose="If you deleted them on purpose"),
        ]
        yield problem_of(
            ID,
            "block" if is_cause else "warn",
            f"Objects that kubeadm or Kubespray created have been deleted: {listed(map(title, missing))}.",
            Fix("Restore them, or accept their removal.", commands),
        )

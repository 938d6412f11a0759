# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the nodes on which an evicted pod's replacement could be scheduled. Free resources are not considered."""

from __future__ import annotations

import json
from collections import Counter
from itertools import islice
from typing import Any, Iterator, Mapping, Sequence

from . import policies
from .daemonsets import is_expected_on

# The most candidate nodes to list for a pod, to limit the size of the result. This is safe: with fewer candidates, the
# planner only drains fewer nodes at a time.
_MAX_SPARE = 10
_REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"


def constraints(spec: Any) -> dict[str, Any]:
    """Extract the scheduling constraints of a pod spec.

    "is_unknown" is true if the pod has a kind of constraint that this module cannot evaluate.
    """
    affinity = spec.get("affinity") or {}
    ports = (port for each in spec.get("containers") or () for port in each.get("ports") or ())
    spread = spec.get("topologySpreadConstraints") or ()
    return {
        "nodeSelector": spec.get("nodeSelector"),
        "tolerations": spec.get("tolerations"),
        "affinity": {"nodeAffinity": affinity.get("nodeAffinity")},
        "apart": (affinity.get("podAntiAffinity") or {}).get(_REQUIRED) or [],
        "is_unknown": bool((affinity.get("podAffinity") or {}).get(_REQUIRED))
        or any(port.get("hostPort") for port in ports)
        or any(each.get("whenUnsatisfiable") == "DoNotSchedule" for each in spread),
    }


class Placement:
    """Find other nodes that could run a pod.

    The arguments are the results of drain.keep_pod(), drain.keep_volume() and nodes.keep().
    """

    def __init__(self, pods: Sequence[Any], volumes: Sequence[Any], nodes: Sequence[Any]) -> None:
        self._pods = pods
        self._volumes = {each["claim"]: each for each in volumes}
        self._labels = {each["metadata"]["name"]: each["metadata"]["labels"] for each in nodes}
        # The nodes that accept pods, in reverse order: nodes are drained from the start of the list, so those at its
        # end are the most likely to be available.
        self._open = [each for each in reversed(nodes) if _accepts_pods(each)]
        self._occupied: dict[str, Counter[str | None]] = {}

    def spare(self, pod: Any) -> dict[str, str]:
        """Map other nodes that could run the pod to the topology domain that it would occupy there.

        The domain is empty if the pod has no required anti-affinity.
        """
        volumes = [self._volumes[claim] for claim in pod["claims"] if claim in self._volumes]
        is_local = any(each["local"] or pod["node"] in each["only"] for each in volumes)
        if not pod["owner"] or pod["constraints"]["is_unknown"] or is_local:
            return {}
        return dict(islice(self._fitting(pod, volumes), _MAX_SPARE))

    def _fitting(self, pod: Any, volumes: Sequence[Any]) -> Iterator[tuple[str, str]]:
        specs = [pod["constraints"]]
        specs += (
            {
                "affinity": {"nodeAffinity": {_REQUIRED: each["required"]}},
                "tolerations": [{"operator": "Exists"}],
            }
            for each in volumes
        )
        apart = [
            (term["topologyKey"], self._others(pod, term)) for term in pod["constraints"]["apart"]
        ]
        # If the anti-affinity terms use several topology keys, take the one with the fewest domains (zone rather than
        # hostname), because it allows the fewest replicas.
        widest = min((key for key, _others in apart), key=self._domains, default="")
        for node in self._open:
            name, labels = node["metadata"]["name"], node["metadata"]["labels"]
            if (
                name != pod["node"]
                and not any(key in labels and others[labels[key]] for key, others in apart)
                and all(is_expected_on(spec, node, by_name=True) for spec in specs)
            ):
                yield name, f"{widest}={labels.get(widest, name)}" if widest else ""

    def _domains(self, key: str) -> int:
        return len({labels.get(key) for labels in self._labels.values()})

    def _others(self, pod: Any, term: Mapping[str, Any]) -> Counter[str | None]:
        """Count the other pods that an anti-affinity term of `pod` selects, by topology domain."""
        namespaces = term.get("namespaces") or [pod["namespace"]]

        def domains(pods: Sequence[Any]) -> Counter[str | None]:
            # A namespaceSelector is assumed to match every namespace.
            return Counter(
                self._labels.get(each["node"], {}).get(term["topologyKey"])
                for each in pods
                if ("namespaceSelector" in term or each["namespace"] in namespaces)
                and policies.selects(term.get("labelSelector") or {}, each["labels"])
            )

        key = json.dumps([namespaces, term], sort_keys=True)
        if key not in self._occupied:
            self._occupied[key] = domains(self._pods)
        return self._occupied[key] - domains([pod])


def _accepts_pods(node: Any) -> bool:
    """Return whether a node accepts new pods.

    Kubernetes adds a node.kubernetes.io/ taint to a node that is cordoned, not Ready or under pressure.
    """
    return not node["spec"].get("unschedulable") and not any(
        each["key"].startswith("node.kubernetes.io/") for each in node["spec"].get("taints") or ()
    )

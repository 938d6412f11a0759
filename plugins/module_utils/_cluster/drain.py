# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Predict which pods a drain would evict, and which PodDisruptionBudgets would block it."""

from __future__ import annotations

from collections import Counter
from functools import partial
from typing import Any, Callable, Collection, Iterable, Mapping
from urllib.parse import quote

from . import placement, policies
from .ask import ask_all, ask_pages
from .kubernetes import Listing, Places
from .nodes import keep as keep_node
from .pods import is_gone, workload

_MAX_NAMED = 20
# Owner kinds whose pods a drain does not evict.
_STAY = ("DaemonSet", "Node")


def collect(
    places: Places,
    nodes: Collection[str],
    timeout: float,
    pod_selectors: Mapping[str, str] | None = None,
) -> dict[str, Any]:
    """Return forecast() for each node. If an API request fails, "nodes" is None and "errors" has the reason.

    `timeout` is in seconds per page. `pod_selectors` maps a node to the --pod-selector of its drain.
    """
    base = [*places.command, "get", "--raw"]
    selectors = {node: str(each) for node, each in (pod_selectors or {}).items() if each}

    def listed(path: str, keep: Callable[[Any], Any]) -> Any:
        return ask_pages(base, path, keep, timeout)["items"]

    def matching(selector: str) -> set[str]:
        path = f"/api/v1/pods?labelSelector={quote(selector, safe='')}"
        return set(listed(path, lambda pod: _name(pod["metadata"])))

    found = ask_all(
        {
            **{f"pods with {each}": partial(matching, each) for each in selectors.values()},
            **{name: partial(listed, *listing) for name, listing in LISTS.items()},
        }
    )
    # Tolerate a failure to list the nodes. No pod is then known to fit on another node, so the planner just drains
    # fewer nodes at a time.
    found["errors"].pop("nodes", None)
    if found["errors"]:
        return {"nodes": None, "errors": found["errors"]}
    selected = {node: found[f"pods with {each}"] for node, each in selectors.items()}
    lists = (found["pods"], found["budgets"])
    stopped = loads(found, nodes, selected)
    return {
        "nodes": {
            node: {**forecast(*lists, node, found["volumes"], selected.get(node)), **stopped[node]}
            for node in nodes
        },
        "errors": {},
    }


def keep_pod(pod: Any) -> dict[str, Any]:
    """Extract the pod fields that the forecast needs. The environment is omitted: it may hold secrets."""
    metadata, spec = pod["metadata"], pod["spec"]
    owners = metadata.get("ownerReferences") or ()
    owner = next((each for each in owners if each.get("controller")), None)
    made_by = workload(pod)
    return {
        "namespace": str(metadata["namespace"]),
        "name": str(metadata["name"]),
        "labels": metadata.get("labels") or {},
        "node": spec.get("nodeName") or "",
        "stays": owner is not None and owner["kind"] in _STAY,
        "owner": None if made_by is None else [metadata["namespace"], *made_by],
        "over": is_gone(pod) or pod["status"].get("phase") == "Succeeded",
        "pending": pod["status"].get("phase") == "Pending",
        "ready": any(
            each["type"] == "Ready" and each["status"] == "True"
            for each in pod["status"].get("conditions") or ()
        ),
        "data": any("emptyDir" in volume for volume in spec.get("volumes") or ()),
        "constraints": placement.constraints(spec),
        "claims": [
            f"{metadata['namespace']}/{volume['persistentVolumeClaim']['claimName']}"
            for volume in spec.get("volumes") or ()
            if "persistentVolumeClaim" in volume
        ],
    }


def keep_volume(volume: Any) -> dict[str, Any]:
    """Extract a PersistentVolume's claim, whether it is local or hostPath, and the node it is pinned to.

    CSI drivers such as TopoLVM also use a host's disks, and identify the host by their own node label.
    """
    spec = volume["spec"]
    claim = spec.get("claimRef")
    required = (spec.get("nodeAffinity") or {}).get("required") or {}
    terms = required.get("nodeSelectorTerms") or []
    return {
        "claim": f"{claim['namespace']}/{claim['name']}" if claim else "",
        "local": "local" in spec or "hostPath" in spec,
        "required": required,
        # The label values, such as a host name, to which the volume is pinned. Several nodeSelectorTerms are ORed, so a
        # volume with more than one is not pinned.
        "only": [
            each["values"][0]
            for each in (terms[0].get("matchExpressions") or () if len(terms) == 1 else ())
            if each["operator"] == "In" and len(each["values"]) == 1
        ],
    }


def keep_budget(budget: Any) -> dict[str, Any]:
    """Extract the PodDisruptionBudget fields that the forecast needs."""
    spec, status = budget["spec"], budget.get("status") or {}
    return {
        "namespace": str(budget["metadata"]["namespace"]),
        "name": str(budget["metadata"]["name"]),
        # In policy/v1 an empty selector matches every pod of the namespace, and a missing one matches none.
        "selector": spec.get("selector"),
        "allowed": int(status.get("disruptionsAllowed") or 0),
        "evicts_unready": spec.get("unhealthyPodEvictionPolicy") == "AlwaysAllow"
        or 0 < int(status.get("desiredHealthy") or 0) <= int(status.get("currentHealthy") or 0),
    }


# The API path of each list that a forecast needs, and the function that extracts the needed fields of an item.
LISTS: dict[str, Listing] = {
    "pods": ("/api/v1/pods", keep_pod),
    "budgets": ("/apis/policy/v1/poddisruptionbudgets", keep_budget),
    "volumes": ("/api/v1/persistentvolumes", keep_volume),
    "nodes": ("/api/v1/nodes", keep_node),
}


def _name(item: Any) -> str:
    return f"{item['namespace']}/{item['name']}"


def _covering(pod: Any, budgets: Any) -> list[Any]:
    return [
        budget
        for budget in budgets
        if budget["namespace"] == pod["namespace"]
        and budget["selector"] is not None
        and policies.selects(budget["selector"], pod["labels"])
    ]


def _evictions(pods: Any, budgets: Any, pinned: set[str]) -> dict[str, Any]:
    """Return the PodDisruptionBudgets that would block an eviction, and the pods covered by several budgets.

    A pod with a volume claim in `pinned` cannot restart until its node is uncordoned, so it uses up one of its budget's
    disruptions for the whole drain. The lists are never truncated, because the user needs a budget's name to override
    it.
    """
    forbidden, overlapping = set(), []
    used: Counter[str] = Counter()
    for pod in pods:
        if pod["pending"]:
            continue
        covering = _covering(pod, budgets)
        if len(covering) > 1:
            overlapping.append({"pod": _name(pod), "budgets": [*map(_name, covering)]})
        for budget in covering:
            if budget["allowed"] <= 0 and (pod["ready"] or not budget["evicts_unready"]):
                forbidden.add(_name(budget))
            elif pod["ready"] and pinned.intersection(pod["claims"]):
                used[_name(budget)] += 1
                if used[_name(budget)] > budget["allowed"]:
                    forbidden.add(_name(budget))
    return {"forbidden": sorted(forbidden), "overlapping": overlapping}


def spread(ready: Iterable[tuple[str, str]]) -> dict[str, dict[str, int]]:
    """Map each node to its workloads, and each workload to the number of nodes that run it.

    `ready` has a (node, workload) pair for each ready pod.
    """
    distinct = set(ready)
    nodes = Counter(name for _node, name in distinct)
    found: dict[str, dict[str, int]] = {}
    for node, name in distinct:
        found.setdefault(node, {})[name] = nodes[name]
    return found


def loads(
    lists: Mapping[str, Any], nodes: Collection[str], selected: Mapping[str, Collection[str]]
) -> dict[str, dict[str, Any]]:
    """Return the workloads that stop with each node, for choosing the nodes that can go down together.

    `lists` has the API lists named in LISTS. In the result, "spread" is described in spread(), and "budgeted" has an
    entry for each pod under a PodDisruptionBudget, with the other nodes that could run it.

    Pods that a drain does not evict count too, because a reboot stops them: DaemonSet pods, and pods that are not in
    `selected[node]`.
    """
    alive = [pod for pod in lists["pods"] if not pod["over"]]
    places = placement.Placement(alive, lists["volumes"], lists["nodes"] or ())
    serving = spread((pod["node"], "/".join(pod["owner"][:3])) for pod in alive if _serves(pod))
    found: dict[str, dict[str, Any]] = {
        node: {"node": node, "spread": serving.get(node, {}), "budgeted": []} for node in nodes
    }
    # Unready pods count, because they may be ready by the time of the drain.
    for pod in (each for each in alive if each["node"] in found):
        chosen = selected.get(pod["node"])
        is_evicted = not pod["stays"] and (chosen is None or _name(pod) in chosen)
        found[pod["node"]]["budgeted"] += (
            {
                "budget": _name(budget),
                "allowed": budget["allowed"],
                "spare": places.spare(pod) if is_evicted else {},
            }
            for budget in _covering(pod, lists["budgets"])
        )
    return found


def _serves(pod: Any) -> bool:
    return bool(pod["owner"] and pod["ready"] and pod["owner"][1] != "Job")


def forecast(
    pods: Any, budgets: Any, node: str, volumes: Any = (), selected: Collection[str] | None = None
) -> dict[str, Any]:
    """Return the number of pods that draining `node` evicts, and the names of those at risk.

    "single" pods have no other replica. "together" pods have other replicas, but no ready one on another node. "lost"
    pods have no controller to recreate them. "data" pods lose an emptyDir volume. "bound" pods have a volume that stays
    on the host. "overlapping" pods are covered by several budgets. "forbidden" lists the budgets that currently block
    an eviction, or that would before the drain ends.

    If `selected` is given, the drain evicts only those pods.
    """
    there = {each["claim"] for each in volumes if each["local"] or node in each["only"]}
    alive = [pod for pod in pods if not pod["over"]]
    count = Counter(tuple(pod["owner"]) for pod in alive if pod["owner"])
    leaving = [pod for pod in alive if pod["node"] == node and not pod["stays"]]
    if selected is not None:
        leaving = [pod for pod in leaving if _name(pod) in selected]

    replicas = [(pod, "/".join(pod["owner"][:3])) for pod in leaving if _serves(pod)]
    owners = {tuple(pod["owner"]): name for pod, name in replicas}
    serving = spread(
        (pod["node"], name)
        for pod in alive
        if pod["ready"] and (name := owners.get(tuple(pod["owner"] or ())))
    )
    nodes = serving.get(node, {})

    def named(chosen: Any) -> list[str]:
        return [_name(each) for each in chosen][:_MAX_NAMED]

    return {
        "pods": len(leaving),
        "single": named(pod for pod in leaving if pod["owner"] and count[tuple(pod["owner"])] == 1),
        "together": named(
            pod for pod, name in replicas if nodes[name] == 1 < count[tuple(pod["owner"])]
        ),
        "lost": named(pod for pod in leaving if not pod["owner"]),
        "data": named(pod for pod in leaving if pod["data"]),
        "bound": named(pod for pod in leaving if there.intersection(pod["claims"])),
        **_evictions(leaving, budgets, {each["claim"] for each in volumes if node in each["only"]}),
    }

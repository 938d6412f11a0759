# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Count the ready pods of a node's workloads before a drain, and find the workloads that have not recovered.

The counts are stored in files on the first control plane host, so that a resumed run finds them. Functions raise
AskError.
"""

from __future__ import annotations

import json
import time
from collections import Counter
from contextlib import suppress
from pathlib import Path
from typing import Any, Callable, Collection, Iterator, Mapping, NamedTuple, Sequence
from urllib.parse import quote

from . import drain, policies
from .ask import AskError

# A function that lists an API path and applies its second argument to each item.
Lister = Callable[[str, Callable[[Any], Any]], Sequence[Any]]
_NOT_REPLACED = ("DaemonSet", "Job", "Node")
_SCALED = {"ReplicaSet": "replicasets", "StatefulSet": "statefulsets"}
_POLL_SECONDS = 3.0
_DEFAULT_GRACE_SECONDS = 30
_MAX_AGE_SECONDS = 7 * 86400


class Pod(NamedTuple):
    """A pod. `workload` is KIND/NAMESPACE/NAME of its controller, or empty if an evicted pod is not replaced."""

    workload: str
    node: str
    is_ready: bool
    grace_seconds: int
    labels: Mapping[str, str]


def _pod(item: Any) -> Pod:
    metadata = item["metadata"]
    owner = next(
        (each for each in metadata.get("ownerReferences") or () if each.get("controller")), None
    )
    # A pod that runs to completion is not expected to be replaced.
    is_replaced = (
        owner
        and owner["kind"] not in _NOT_REPLACED
        and item["spec"].get("restartPolicy", "Always") == "Always"
    )
    conditions = {each["type"]: each["status"] for each in item["status"].get("conditions") or ()}
    return Pod(
        f"{owner['kind']}/{metadata['namespace']}/{owner['name']}" if owner and is_replaced else "",
        item["spec"].get("nodeName", ""),
        conditions.get("Ready") == "True" and "deletionTimestamp" not in metadata,
        item["spec"].get("terminationGracePeriodSeconds", 0),
        metadata.get("labels") or {},
    )


class Records:
    """The ready pod counts by workload from before each drain, stored in one file for each node."""

    def __init__(self, kube_config_dir: str, listed: Lister) -> None:
        self._directory, self._listed = Path(kube_config_dir, "k8n-evicted"), listed

    def record(self, nodes: Collection[str]) -> list[str]:
        """Record the ready pod counts, and return the workloads and budgets that may slow the drain.

        If a record exists from an interrupted drain, the higher count is kept.
        """
        selector = f"?fieldSelector=spec.nodeName%3D{quote(min(nodes))}" if len(nodes) == 1 else ""
        pods = [
            pod
            for pod in (self._listed(f"/api/v1/pods{selector}", _pod) if nodes else ())
            if pod.workload and pod.is_ready
        ]
        totals, found = (
            Counter(pod.workload for pod in pods),
            {node: self._read(node) for node in nodes},
        )
        leaving = [pod for pod in pods if pod.node in found]
        evicted = sorted({(pod.workload, pod.node, pod.grace_seconds) for pod in leaving})
        for workload, node, *_rest in evicted:
            ready = self._state(workload)[0] if selector else totals[workload]
            found[node][workload] = max(ready, found[node].get(workload, 0))
        self._directory.mkdir(mode=0o700, exist_ok=True)
        for node, counts in found.items():
            new = self._directory / f".{node}"
            new.write_text(json.dumps(counts), encoding="utf-8")
            new.replace(self._directory / node)
        slow = [
            f"{workload.replace('/', ' ', 1)} on {node} (grace period {grace} s)"
            for workload, node, grace in evicted
            if grace > _DEFAULT_GRACE_SECONDS
        ]
        with suppress(AskError):
            slow += self._budgets(leaving) if leaving else ()
        return slow

    def _budgets(self, pods: Sequence[Pod]) -> Iterator[str]:
        """Yield the PodDisruptionBudgets that cover more pods on a single node than they allow to be disrupted."""
        by_namespace: dict[str, list[Pod]] = {}
        for pod in pods:
            by_namespace.setdefault(pod.workload.split("/")[1], []).append(pod)
        for budget in self._listed("/apis/policy/v1/poddisruptionbudgets", drain.keep_budget):
            covered = Counter(
                pod.node
                for pod in by_namespace.get(budget["namespace"], ())
                if budget["selector"] is not None
                and policies.selects(budget["selector"], pod.labels)
            )
            yield from (
                f"PodDisruptionBudget {budget['namespace']}/{budget['name']} on {node} "
                f"({budget['allowed']} of {count} evictions allowed)"
                for node, count in covered.items()
                if count > budget["allowed"]
            )

    def waiting(self, nodes: Collection[str], accepted: Collection[str]) -> Iterator[str]:
        """Yield the recorded workloads that have fewer ready pods than before, using one request for each.

        Workloads in `accepted` (NAMESPACE/NAME) are skipped.
        """
        before = {workload: count for node in nodes for workload, count in self._read(node).items()}
        for workload, count in before.items():
            kind, _slash, name = workload.partition("/")
            # Users list Deployments in `accepted`, so also try a ReplicaSet's name without its hash suffix.
            if name not in accepted and not (
                kind == "ReplicaSet" and name.rpartition("-")[0] in accepted
            ):
                ready, wanted = self._state(workload)
                needed = count if wanted is None else min(count, wanted)
                if ready < needed:
                    yield f"{kind} {name} ({ready} of {needed} ready)"

    def wait(self, nodes: Collection[str], accepted: Collection[str], seconds: float) -> list[str]:
        """Wait up to `seconds`, and return the workloads that are still not ready. If none, delete the records."""
        deadline = time.monotonic() + seconds
        while seconds:
            try:
                waiting = [*self.waiting(nodes, accepted)]
            except AskError as exc:
                waiting = [f"unknown ({exc})"]
            if not waiting:
                break
            if time.monotonic() > deadline:
                return waiting
            time.sleep(_POLL_SECONDS)
        for node in nodes:
            (self._directory / node).unlink(missing_ok=True)
        return []

    def _state(self, workload: str) -> tuple[int, int | None]:
        """Return the ready and desired pod counts. Desired is None for a custom kind, which has no standard field."""
        kind, namespace, name = workload.split("/")
        if kind in _SCALED:
            path = f"/apis/apps/v1/namespaces/{namespace}/{_SCALED[kind]}?fieldSelector=metadata.name%3D{quote(name)}"
            found = self._listed(
                path,
                lambda each: (each["status"].get("readyReplicas", 0), each["spec"]["replicas"]),
            )
            return found[0] if found else (0, 0)
        pods = self._listed(f"/api/v1/namespaces/{namespace}/pods", _pod)
        return sum(pod.is_ready and pod.workload == workload for pod in pods), None

    def _read(self, node: str) -> dict[str, int]:
        path = self._directory / node
        try:
            is_current = path.exists() and time.time() - path.stat().st_mtime < _MAX_AGE_SECONDS
            return dict(json.loads(path.read_bytes())) if is_current else {}
        except (TypeError, ValueError) as exc:
            raise AskError(
                f"{path} is damaged; check the workloads yourself, then delete it"
            ) from exc


def drain_blockers(node: str, listed: Lister) -> Iterator[str]:
    """The pods that a drain has not removed yet, and the exhausted budgets in their namespaces."""
    blocked = set()
    for metadata in listed(
        f"/api/v1/pods?fieldSelector=spec.nodeName%3D{quote(node)}", lambda each: each["metadata"]
    ):
        if not any(
            each["kind"] in ("DaemonSet", "Node") for each in metadata.get("ownerReferences") or ()
        ):
            grace = metadata.get("deletionGracePeriodSeconds")
            blocked |= {metadata["namespace"]} if grace is None else set()
            state = "not evicted" if grace is None else f"terminating, grace period {grace} s"
            yield f"pod {metadata['namespace']}/{metadata['name']} ({state})"
    for namespace in sorted(blocked):
        for budget in listed(
            f"/apis/policy/v1/namespaces/{namespace}/poddisruptionbudgets", lambda each: each
        ):
            if not budget["status"].get("disruptionsAllowed"):
                yield f"PodDisruptionBudget {namespace}/{budget['metadata']['name']}"

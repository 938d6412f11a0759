# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Save and restore API objects through the API server of this host. Functions raise AskError and OSError."""

from __future__ import annotations

import copy
import json
from collections import defaultdict
from typing import Any, Collection, Iterable, Iterator, Mapping

from .._cluster import activation
from .._cluster.ask import BARE, AskError, do, failure
from .._cluster.observation import Host
from .._cluster.waiting import wait_until_ok
from .._commands import run
from .store import Store

_SAVED = "objects.json"
# A new object of any other kind may hold data, and is kept.
_DELETABLE = (
    "APIService", "ClusterRole", "ClusterRoleBinding", "ConfigMap", "DaemonSet", "Deployment", "Endpoints",
    "EndpointSlice", "MutatingWebhookConfiguration", "NetworkPolicy", "PodDisruptionBudget", "ReplicaSet", "Role",
    "RoleBinding", "Service", "ServiceAccount", "ValidatingWebhookConfiguration",
)  # fmt: skip
# Controllers count revisions in these.
_COUNTERS = ("deployment.kubernetes.io/revision", "deprecated.daemonset.template.generation")
# Under any other name, a later plan would take the object for another tool's.
_MANAGER = "--field-manager=kubectl-client-side-apply"
_TIMEOUT_SECONDS, _API_SECONDS = 60.0, 120.0
_MAX_OUTPUT = 2**28


def api_error(host: Host) -> str | None:
    return failure([*host.api.get(10.0), "/readyz"], 10.0)


def save(host: Host, store: Store, targets: Iterable[str], node_keys: Collection[str]) -> None:
    """`targets` have the form KIND/NAMESPACE/NAME. `node_keys` are the keys of Kubespray's labels and taints."""
    saved = store.read(_SAVED) or {"objects": {}, "nodes": _nodes(host), "node_keys": []}
    saved["objects"].update(_get(host, {*targets} - {*saved["objects"]}))
    store.write(_SAVED, {**saved, "node_keys": sorted({*saved["node_keys"], *node_keys})})


def is_saved(store: Store) -> bool:
    return store.read(_SAVED) is not None


def uncordon(host: Host, store: Store, nodes: Iterable[str]) -> None:
    """Uncordon the nodes, except those that were cordoned before the change."""
    saved = (store.read(_SAVED) or {}).get("nodes", {})
    for name in nodes:
        if not saved.get(name, {}).get("unschedulable"):
            wait_until_ok(lambda: api_error(host), _API_SECONDS, AskError)
            do(host.kubectl("uncordon", name), AskError)


def changes(host: Host, store: Store) -> dict[str, tuple[Any, Any]]:
    """Return the saved and the present content of each changed object; none if the API does not respond."""
    saved = store.read(_SAVED)
    if saved is None or api_error(host):
        return {}
    now = _get(host, saved["objects"])
    pairs = {
        name: (_compared(each), _compared(now[name])) for name, each in saved["objects"].items()
    }
    return {name: pair for name, pair in pairs.items() if pair[0] != pair[1]}


def restore(host: Host, store: Store, drained: Iterable[str]) -> dict[str, list[str]]:
    """Return the restored objects, and the new ones that were kept. A second call finishes an interrupted one."""
    wait_until_ok(lambda: api_error(host), _API_SECONDS, AskError)
    saved = store.read(_SAVED)
    before, now = saved["objects"], _get(host, saved["objects"])
    changed = [each for each in before if _compared(before[each]) != _compared(now[each])]
    kept = [each for each in changed if not before[each] and now[each]["kind"] not in _DELETABLE]
    changed = [each for each in changed if each not in kept]
    restored = sorted({*changed, *(store.read("restored-objects.json") or ())})
    store.write("restored-objects.json", restored)
    # ConfigMaps come first, so that the pods of a restored workload start with them.
    for target in sorted(changed, key=lambda each: not each.startswith("ConfigMap/")):
        _put_back(host, store, target, before[target], now[target])
    nodes = [*_restore_nodes(host, saved["nodes"], saved["node_keys"])]
    uncordon(host, store, drained)
    if restored:
        _replace_failing_pods(host)
        activation.restart_daemon_sets(host, False)
    return {"objects": [*restored, *nodes], "kept": kept}


def _list(host: Host, *arguments: str) -> list[Any]:
    argv = host.kubectl("get", "--ignore-not-found", "--show-managed-fields", "-o", "json")
    done = run(
        {"kind": "command", "argv": [*BARE, *argv, *arguments]}, _TIMEOUT_SECONDS, _MAX_OUTPUT
    )
    if done["rc"] and "doesn't have a resource type" not in done["stderr"]:
        raise AskError(f"kubectl get {arguments[0]}: {done['stderr'][-300:]}")
    found = json.loads(done["stdout"] or '{"items": []}')
    return list(found.get("items", [found]))


def _get(host: Host, targets: Iterable[str]) -> dict[str, Any]:
    """Return each object, or None if it does not exist."""
    names = defaultdict(list)
    for kind, namespace, name in (each.split("/") for each in targets):
        names[kind, namespace].append(name)
    found = {}
    for (kind, namespace), wanted in names.items():
        listed = _list(host, kind, "-n", namespace, "--", *wanted)
        by_name = {each["metadata"]["name"]: each for each in listed}
        found.update({f"{kind}/{namespace}/{name}": by_name.get(name) for name in wanted})
    return found


def _content(found: Any) -> Any:
    if not found:
        return None
    metadata = found["metadata"]
    annotations = {
        key: value for key, value in metadata.get("annotations", {}).items() if key not in _COUNTERS
    }
    kept = {key: metadata[key] for key in ("name", "namespace", "labels") if key in metadata}
    rest = {key: value for key, value in found.items() if key != "status"}
    return {**rest, "metadata": {**kept, "annotations": annotations}}


def _compared(found: Any) -> Any:
    """Return an object's content without the time of a `kubectl rollout restart`, which changes no setting."""
    content = copy.deepcopy(_content(found))
    if content and content["kind"] in ("DaemonSet", "Deployment"):
        annotations = content["spec"]["template"]["metadata"].setdefault("annotations", {})
        annotations.pop("kubectl.kubernetes.io/restartedAt", None)
    return content


def _put_back(host: Host, store: Store, target: str, before: Any, now: Any) -> None:
    kind, namespace, name = target.split("/")
    if not before:
        argv = ["delete", "-n", namespace, "--ignore-not-found", "--wait=false", "--", kind, name]
    else:
        content = _content(before)
        if now:
            # Custom resources accept no update without it.
            content["metadata"]["resourceVersion"] = now["metadata"]["resourceVersion"]
            content["metadata"]["finalizers"] = now["metadata"].get("finalizers", [])
        # A built-in workload's status changes all the time, and so does its resourceVersion.
        if "/" not in before["apiVersion"] or before["apiVersion"].startswith("apps/"):
            content["metadata"].pop("resourceVersion", None)
        path = store.write("object.json", content)
        argv = ["replace" if now else "create", _MANAGER, "--validate=false", "-f", str(path)]
    wait_until_ok(lambda: _error(host.kubectl(*argv)), 10.0, AskError)


def _error(argv: list[str]) -> str | None:
    try:
        do(argv, AskError)
    except AskError as exc:
        return str(exc)
    return None


def _nodes(host: Host) -> dict[str, Any]:
    return {
        each["metadata"]["name"]: {
            "label": each["metadata"].get("labels", {}),
            "taint": {
                f"{taint['key']}:{taint['effect']}": taint.get("value", "")
                for taint in each["spec"].get("taints", ())
            },
            "unschedulable": each["spec"].get("unschedulable", False),
        }
        for each in _list(host, "nodes")
    }


def _restore_nodes(host: Host, saved: Mapping[str, Any], keys: Collection[str]) -> Iterator[str]:
    for name, now in _nodes(host).items() if keys else ():
        for verb in ("label", "taint") if name in saved else ():
            before = saved[name][verb]
            changes = [
                _assignment(key, before.get(key))
                for key in keys
                if before.get(key) != now[verb].get(key)
            ]
            if changes:
                do(host.kubectl(verb, "--overwrite", "node", name, "--", *changes), AskError)
                yield f"Node/{verb}s/{name}"


def _assignment(key: str, value: str | None) -> str:
    """Return kubectl's argument for a label KEY or a taint KEY:EFFECT."""
    name, colon, effect = key.partition(":")
    return f"{key}-" if value is None else f"{name}={value}{colon}{effect}"


def _replace_failing_pods(host: Host) -> None:
    """A pod in CrashLoopBackOff would wait for minutes before it tries the restored configuration."""
    names = [
        pod["metadata"]["name"]
        for pod in _list(host, "pods", "-n", "kube-system")
        if any(
            each["kind"] in ("DaemonSet", "ReplicaSet")
            for each in pod["metadata"].get("ownerReferences", ())
        )
        and any(
            each.get("restartCount") and not each.get("ready")
            for key in ("initContainerStatuses", "containerStatuses")
            for each in pod["status"].get(key, ())
        )
    ]
    if names:
        delete = ("delete", "pod", "-n", "kube-system", "--ignore-not-found", "--wait=false")
        do(host.kubectl(*delete, "--", *names), AskError)

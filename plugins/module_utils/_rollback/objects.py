# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Save and restore API objects through the API server of this host. Functions raise AskError and OSError.

Every listed object gets a digest, but only Kubespray's get a copy.
"""

from __future__ import annotations

import copy
import hashlib
import json
from pathlib import Path
from typing import Any, Iterable, Mapping, NamedTuple

from .._cluster import activation
from .._cluster.ask import AskError, do, failure
from .._cluster.observation import Host
from .._cluster.waiting import wait_until_ok
from .._host.files import text
from . import authors, listing, nodes, pacing
from .authors import Author
from .store import Store

_SAVED, _RESTORED, _REPLACED = "objects.json", "restored-objects.json", "replaced-objects.json"
# Replacing or deleting these could delete data.
_KEPT = ("CustomResourceDefinition", "Namespace", "PersistentVolumeClaim")
# Controllers count revisions in these.
_COUNTERS = ("deployment.kubernetes.io/revision", "deprecated.daemonset.template.generation")
# Under any other name, a later plan would take the object for another tool's.
_MANAGER = "kubectl-client-side-apply"
_API_SECONDS = 120.0
_MAX_MANIFEST_BYTES = 2**23


class Comparison(NamedTuple):
    """`pairs` has the saved and the present version of what Kubespray has changed; `kept` what cannot be restored."""

    pairs: dict[str, tuple[Any, Any]]
    kept: list[str]


def api_error(host: Host) -> str | None:
    return failure([*host.api.get(10.0), "/readyz"], 10.0)


def save(host: Host, store: Store, wanted: Mapping[str, Any]) -> None:
    """`wanted` has the "namespaces" to list, and Kubespray's "names", Helm "releases" and "node_keys".

    A resumed change keeps the objects of its first attempt.
    """
    if is_saved(store):
        return
    saved = {key: wanted[key] for key in ("namespaces", "names", "releases", "node_keys")}
    found, known = listing.read(host, saved["namespaces"]), _known(host, store, saved)
    copies = {
        target: each
        for target, each in found.objects.items()
        if known.has(each) and each["kind"] not in _KEPT
    }
    stamps = {target: _stamp(each) for target, each in found.objects.items()}
    listed = {"objects": copies, "stamps": stamps, "unread": found.unread}
    store.write(_SAVED, {**saved, **listed, "nodes": nodes.read(host)})


def is_saved(store: Store) -> bool:
    return store.read(_SAVED) is not None


def uncordon(host: Host, store: Store, names: Iterable[str]) -> None:
    """Uncordon the nodes, except those that were cordoned before the change."""
    saved = (store.read(_SAVED) or {}).get("nodes", {})
    for name in names:
        if not saved.get(name, {}).get("unschedulable"):
            wait_until_ok(lambda: api_error(host), _API_SECONDS, AskError)
            do(host.kubectl("uncordon", name), AskError)


def pace(host: Host, store: Store) -> None:
    if is_saved(store) and not api_error(host):
        pacing.start(host, _saved(store)["objects"])


def changes(host: Host, store: Store) -> dict[str, tuple[Any, Any]]:
    """Return the saved and the present content of each changed object; none if the API does not respond."""
    if not is_saved(store) or api_error(host):
        return {}
    saved = _saved(store)
    found = compare(saved, listing.read(host, saved["namespaces"]), _known(host, store, saved))
    return {target: (_compared(old), _compared(new)) for target, (old, new) in found.pairs.items()}


def compare(saved: Mapping[str, Any], now: listing.Listing, known: authors.Known) -> Comparison:
    unread, stamps = {*saved["unread"], *now.unread}, saved["stamps"]
    found = Comparison({}, sorted(f"{each}/*" for each in unread))
    for target in sorted(saved.get("only") or {*stamps, *now.objects}):
        digest, writes = stamps.get(target, ("", []))
        before, present = saved["objects"].get(target), now.objects.get(target)
        if before and present and _is_scaled(present):
            before = {**before, "spec": {**before["spec"], "replicas": present["spec"]["replicas"]}}
            digest = _stamp(before)[0]
        if target.rpartition("/")[0] in unread or (present and _stamp(present)[0] == digest):
            continue
        if not (present or before):
            continue
        author = authors.of_change(writes, present, known) if present else Author.RUN
        is_restorable = (before or not digest) and target.partition("/")[0] in now.resources
        if author is Author.RUN and is_restorable and (present or before)["kind"] not in _KEPT:
            found.pairs[target] = (before, present)
        elif author is not Author.OTHER:
            found.kept.append(target)
    return found


def restore(host: Host, store: Store, drained: Iterable[str]) -> dict[str, list[str]]:
    """Return the restored objects, and the changed ones that were kept. A second call finishes an interrupted one."""
    wait_until_ok(lambda: api_error(host), _API_SECONDS, AskError)
    saved = _saved(store)
    now = listing.read(host, saved["namespaces"])
    pairs, kept = compare(saved, now, _known(host, store, saved))
    restored = sorted({*pairs, *(store.read(_RESTORED) or ())})
    store.write(_RESTORED, restored)
    # Keep the replaced versions, so that nothing is lost.
    replaced = {target: pair[1] for target, pair in pairs.items()}
    store.write(_REPLACED, {**replaced, **(store.read(_REPLACED) or {})})
    # Workloads come last, so that their pods start with the restored configuration.
    for target in sorted(pairs, key=lambda each: ".apps/" in each):
        resource = now.resources[target.partition("/")[0]]
        _put_back(host, store, resource, target, *pairs[target])
    pacing.end(host, waits=False)
    of_nodes = [*nodes.restore(host, saved["nodes"], saved["node_keys"])]
    uncordon(host, store, drained)
    if restored:
        _replace_failing_pods(host)
        activation.restart_daemon_sets(host, False)
    return {"objects": [*restored, *of_nodes], "kept": kept}


def _saved(store: Store) -> Mapping[str, Any]:
    saved: Mapping[str, Any] = store.read(_SAVED)
    if "stamps" in saved:
        return saved
    # Release 0.5.0 saved only some objects, with None for one that did not exist. Nothing is known about the others.
    targets = [each.split("/") for each in saved["objects"]]
    copies = {target: each for target, each in saved["objects"].items() if each}
    return {
        **saved,
        "objects": copies,
        "stamps": {target: _stamp(each) for target, each in copies.items()},
        "only": [*saved["objects"]],
        "namespaces": [namespace for _kind, namespace, _name in targets],
        "names": [name for _kind, _namespace, name in targets],
        "releases": [],
        "unread": [],
    }


def _known(host: Host, store: Store, saved: Mapping[str, Any]) -> authors.Known:
    """Add the names in the manifests that Kubespray has written on this host, also those that were rolled back."""
    directories = (Path(host.options["kube_config_dir"]), store.directory / "replaced")
    files = (path for each in directories for path in each.rglob("*.y*ml"))
    found = (authors.names_in(text(path, _MAX_MANIFEST_BYTES) or "") for path in files)
    return authors.Known({*saved["names"]}.union(*found), saved["releases"])


def _stamp(found: Any) -> tuple[str, list[list[str]]]:
    content = json.dumps(_compared(found), sort_keys=True).encode()
    return hashlib.sha256(content).hexdigest(), authors.writes(found)


def _content(found: Any) -> Any:
    metadata = found["metadata"]
    annotations = {
        key: value for key, value in metadata.get("annotations", {}).items() if key not in _COUNTERS
    }
    kept = {key: metadata[key] for key in ("name", "namespace", "labels") if key in metadata}
    rest = {key: value for key, value in found.items() if key != "status"}
    return copy.deepcopy({**rest, "metadata": {**kept, "annotations": annotations}})


def _is_scaled(found: Any) -> bool:
    """Return whether an autoscaler or `kubectl scale` has set the number of replicas, which a restore then keeps."""
    entries = found["metadata"].get("managedFields") or ()
    is_scaled = any(each.get("subresource") == "scale" for each in entries)
    return is_scaled and "replicas" in found["spec"]


def _compared(found: Any) -> Any:
    """Return an object's content without what changes no setting: the time of a restart, and our pacing."""
    if not found:
        return None
    content = _content(found)
    if content["kind"] in ("DaemonSet", "Deployment"):
        annotations = content["spec"]["template"]["metadata"].setdefault("annotations", {})
        annotations.pop("kubectl.kubernetes.io/restartedAt", None)
        if content["metadata"]["annotations"].pop(pacing.MARK, None):
            content["spec"].pop("minReadySeconds", None)
    return content


def _put_back(
    host: Host, store: Store, resource: listing.Resource, target: str, before: Any, now: Any
) -> None:
    _kind, namespace, name = target.split("/", 2)
    if not before:
        options = ("-n", namespace, "--ignore-not-found", "--wait=false")
        argv = ["delete", *options, "--", resource.argument, name]
    else:
        content = _content(before)
        if now:
            content["metadata"]["finalizers"] = now["metadata"].get("finalizers", [])
            # A built-in workload's status changes all the time. Custom resources accept no update without the version.
            if "/" in resource.version and not resource.version.startswith("apps/"):
                content["metadata"]["resourceVersion"] = now["metadata"]["resourceVersion"]
        # Without --raw, kubectl would copy the whole object into last-applied-configuration, and the next
        # `kubectl apply` would delete the fields that others have set.
        path = f"{resource.path(namespace)}{f'/{name}' if now else ''}?fieldManager={_MANAGER}"
        file = store.write("object.json", content)
        argv = ["replace" if now else "create", "--raw", path, "-f", str(file)]
    wait_until_ok(lambda: _error(host.kubectl(*argv)), 10.0, AskError)


def _error(argv: list[str]) -> str | None:
    try:
        do(argv, AskError)
    except AskError as exc:
        return str(exc)
    return None


def _replace_failing_pods(host: Host) -> None:
    """A pod in CrashLoopBackOff would wait for minutes before it tries the restored configuration."""
    names = [
        pod["metadata"]["name"]
        for pod in listing.items(host, "pods", "-n", "kube-system")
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

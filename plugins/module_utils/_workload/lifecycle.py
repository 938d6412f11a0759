# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Create and delete the test workload through the API server."""

from __future__ import annotations

from contextlib import suppress
from datetime import datetime
from typing import Any, Iterable, Iterator, Mapping, Sequence

from .._cluster import nodes as node_list
from . import controllers, objects, startup, states
from .api import Api, ApiError, is_policy

_NAMESPACES = "/api/v1/namespaces"
_PRIORITY_CLASSES = "/apis/scheduling.k8s.io/v1/priorityclasses"
# Policies that can overrule the NetworkPolicy of the test's namespace.
_CLUSTER_POLICIES = (
    "crd.projectcalico.org/v1/globalnetworkpolicies",
    "cilium.io/v2/ciliumclusterwidenetworkpolicies",
    "crd.antrea.io/v1beta1/clusternetworkpolicies",
    "policy.networking.k8s.io/v1alpha1/adminnetworkpolicies",
    "policy.networking.k8s.io/v1alpha1/baselineadminnetworkpolicies",
    "policy.networking.k8s.io/v1alpha2/clusternetworkpolicies",
)


def create(api: Api, request: Mapping[str, Any]) -> dict[str, Any]:
    """Start a pod on the node of each host in the request. Raises ApiError if the nodes cannot be listed."""
    hosts = request["hosts"]
    nodes = _nodes(api, hosts)
    ready = {host: node for host, node in nodes.items() if node["ready"] == "True"}
    images = {
        node["name"]: hosts[host]["image"] for host, node in ready.items() if hosts[host]["image"]
    }
    found: dict[str, Any] = {
        "service_ips": [], "api_ips": [], "node_port": None, "note": "", "policies": [], "other_runs": [],
        "fault": "",
    }  # fmt: skip
    try:
        pods = _start(api, request, images, found) if images else {}
    except ApiError as exc:
        state = states.REJECTED if is_policy(str(exc)) else states.API_FAILED
        pods = dict.fromkeys(images, startup.stuck(state, str(exc)))
    found["pods"] = []
    for host in hosts:
        node = ready.get(host, {"name": "", "addresses": []})
        why = "the host has no pause image" if host in ready else "the host is not a Ready node"
        pod = pods.get(node["name"]) or startup.stuck(states.SKIPPED, why)
        found["pods"].append(
            {**pod, "host": host, "node": node["name"], "node_ips": node["addresses"]}
        )
    return found


def _nodes(api: Api, hosts: Mapping[str, Any]) -> dict[str, Any]:
    listed = node_list.nodes({"items": api.items("/api/v1/nodes")})
    known = {key: node for node in listed for key in (*node["addresses"], node["name"])}
    matches = {
        host: [known[key] for key in each["names"] if key in known] for host, each in hosts.items()
    }
    return {host: nodes[0] for host, nodes in matches.items() if nodes}


def _start(
    api: Api, request: Mapping[str, Any], images: Mapping[str, str], found: dict[str, Any]
) -> dict[str, dict[str, Any]]:
    """Create the test objects, and return the pods by node.

    `found` is filled in step by step, so that partial results survive a later error.
    """
    name = request["namespace"]
    own = api.request(
        "POST", _NAMESPACES, objects.namespace(name, request["owner"], request["lifetime"])
    )
    found["other_runs"] = list(_other_runs(api.items(_NAMESPACES, objects.SELECTOR), own))
    api.request("POST", _PRIORITY_CLASSES, objects.priority_class(name, own["metadata"]["uid"]))
    policies: Sequence[str] = _CLUSTER_POLICIES
    local_policies = f"networking.k8s.io/v1/namespaces/{name}/networkpolicies"
    try:
        api.request("POST", f"/apis/{local_policies}", objects.network_policy())
    except ApiError:
        policies = [*policies, local_policies]
    services = f"{_NAMESPACES}/{name}/services"
    try:
        service = api.request("POST", services, objects.service("NodePort"))
    except ApiError as exc:
        service = api.request("POST", services, objects.service("ClusterIP"))
        found["note"] = f"a NodePort Service could not be created: {exc}"
    found["service_ips"] = service["spec"]["clusterIPs"]
    found["node_port"] = service["spec"]["ports"][0].get("nodePort")
    # Each node runs the pause image that it reported, since nodes have different ones during an upgrade.
    by_image: dict[str, list[str]] = {}
    for node, image in images.items():
        by_image.setdefault(image, []).append(node)
    for number, (image, nodes) in enumerate(by_image.items()):
        api.request("POST", _daemonsets(name), objects.daemonset(number, image, nodes, name))
    kubernetes = api.request("GET", f"{_NAMESPACES}/default/services/kubernetes")
    found["api_ips"] = kubernetes["spec"]["clusterIPs"]
    expected, errors = controllers.create(api, name, next(iter(by_image)))
    pods = startup.wait(api, name, images, request["patience"])
    # Check the other controllers only if a test pod runs. Otherwise the DaemonSet's failure already shows the cause.
    if any(pod["state"] == states.RUNNING for pod in pods.values()):
        errors.update(controllers.wait(api, name, expected, request["patience"]))
        for kind, error in errors.items():
            found["note" if is_policy(error) else "fault"] = (
                f"no pod was created for a new {kind}: {error}"
            )
    found["policies"] = list(_policies(api, policies))
    return pods


def _daemonsets(namespace: str) -> str:
    return f"/apis/apps/v1/namespaces/{namespace}/daemonsets"


def _policies(api: Api, paths: Iterable[str]) -> Iterator[str]:
    for path in paths:
        # Ignore errors, because a cluster has only the policy kinds of its own network plugin.
        with suppress(ApiError):
            for each in api.items(f"/apis/{path}"):
                yield f"{path.rpartition('/')[2]}/{each['metadata']['name']}"


def _other_runs(namespaces: Iterable[Any], own: Any) -> Iterator[dict[str, Any]]:
    """Yield the test namespaces that other runs of verify created, with their age by the API server's clock."""
    for each in namespaces:
        metadata = each["metadata"]
        annotations = metadata.get("annotations") or {}
        lifetime = annotations.get(objects.LIFETIME, "")
        if metadata["name"] == own["metadata"]["name"] or "deletionTimestamp" in metadata:
            continue
        age = (_created(own) - _created(each)).total_seconds()
        yield {
            "namespace": metadata["name"],
            "owner": annotations.get(objects.OWNER, "")[:200],
            "expired": lifetime.isdecimal() and age > int(lifetime),
        }


def _created(namespace: Any) -> datetime:
    return datetime.strptime(namespace["metadata"]["creationTimestamp"], "%Y-%m-%dT%H:%M:%SZ")


def delete(api: Api, namespaces: Iterable[str]) -> list[str]:
    """Delete these test namespaces without waiting; any other name is ignored. Returns the errors."""
    errors = []
    for name in filter(objects.NAMESPACE.fullmatch, namespaces):
        # Delete the DaemonSets, Services and PriorityClass explicitly. The namespace controller would start on them
        # only after five seconds, and cannot finish while an APIService is unavailable.
        for path in (
            _daemonsets(name),
            f"{_NAMESPACES}/{name}/services",
            f"{_PRIORITY_CLASSES}/{name}",
        ):
            with suppress(ApiError):
                api.request("DELETE", path)
        try:
            api.request("DELETE", f"{_NAMESPACES}/{name}")
        except ApiError as exc:
            if exc.status not in (404, 409):
                errors.append(f"{name}: {exc}")
    return errors

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Query a deployed cluster through its API, and test that its pods can reach each other."""

from __future__ import annotations

import contextlib
import json
import shlex
import subprocess
import time
from collections.abc import Callable, Collection
from typing import Any

from _cluster import DEPLOY, NO_DOWNLOADS, Cluster, LabCluster, well

KUBECTL = "sudo /usr/local/bin/kubectl --kubeconfig /etc/kubernetes/admin.conf"
SETTLES_WITHIN = 600  # seconds to wait for Kubernetes to converge
# The haproxy configuration of a web server that responds with the name of its node.
WEB = """\
defaults
  mode http
  timeout client 9s
  timeout connect 9s
  timeout server 9s
frontend web
  bind :8080
  http-request return status 200 content-type text/plain lf-string "%[env(NODE)]\\n"
"""
SERVICE = "http://web.default.svc.cluster.local/"


def kubectl(cluster: Cluster, arguments: str, host: str = "") -> str:
    """Run kubectl on `host`, by default the first control plane host, and return its output."""
    return cluster.said(host or cluster.groups()["kube_control_plane"][0], f"{KUBECTL} {arguments}")


def items(cluster: Cluster, arguments: str, host: str = "") -> list[dict[str, Any]]:
    """Return the objects that `kubectl get` lists."""
    found: list[dict[str, Any]] = json.loads(kubectl(cluster, f"get {arguments} -o json", host))[
        "items"
    ]
    return found


def ready(cluster: Cluster, host: str = "") -> set[str]:
    """The nodes that are Ready."""
    return {node["metadata"]["name"] for node in items(cluster, "nodes", host) if is_ready(node)}


def is_ready(thing: dict[str, Any]) -> bool:
    """Return True if a node or pod is Ready, or if the pod has completed."""
    conditions = {each["type"]: each["status"] for each in thing["status"].get("conditions", [])}
    return conditions.get("Ready") == "True" or thing["status"].get("phase") == "Succeeded"


def settles(what: Callable[[], bool], seconds: float = SETTLES_WITHIN) -> bool:
    """Return True if `what()` becomes true in time. Failed assertions and command timeouts count as false."""
    until = time.monotonic() + seconds
    while time.monotonic() < until:
        with contextlib.suppress(AssertionError, subprocess.TimeoutExpired):
            if what():
                return True
        time.sleep(2)
    return False


def assert_ready(cluster: Cluster) -> None:
    """Assert that all nodes and all pods in kube-system become Ready."""
    assert settles(lambda: ready(cluster) == set(cluster.hosts)), kubectl(cluster, "get nodes")
    assert settles(lambda: all(map(is_ready, items(cluster, "pods -n kube-system")))), kubectl(
        cluster, "get pods -n kube-system -o wide"
    )


def wait_for_restart(cluster, hosts, since):
    assert settles(lambda: has_restarted(cluster, hosts, since)), kubectl(
        cluster, "get pods -A -o wide"
    )


def has_restarted(cluster, hosts, since):
    """Return True if the pods on `hosts` have restarted since the Unix time `since`, and leaders are elected.

    Readiness alone proves nothing: after a power loss, the API shows the old pod status until the kubelet reports new
    containers.
    """
    booted = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(since))

    def is_back(pod):
        started = (
            each["state"].get("running", {}).get("startedAt", "")
            for each in pod["status"].get("containerStatuses", ())
        )
        return is_ready(pod) and (
            pod["spec"]["nodeName"] not in hosts or all(each >= booted for each in started)
        )

    def has_leaders():
        leases = items(cluster, "-n kube-system lease/kube-scheduler lease/kube-controller-manager")
        return all(each["spec"]["renewTime"] > booted for each in leases)

    def is_etcd_starting(host):
        # If all members boot together, the last one's initial corruption check can outlast the start of the pods.
        return cluster.on_host(host, "systemctl is-active etcd").stdout.strip() == "activating"

    pods = items(cluster, "pods -A -l app.kubernetes.io/name!=k8n-verify")
    return all(map(is_back, pods)) and has_leaders() and not any(map(is_etcd_starting, hosts))


def whole(cluster: LabCluster) -> LabCluster:
    """Return the cluster in a deployed state, with Kubespray's image downloads turned off.

    Deploy it if needed. If it is already deployed, delete the `web` pods that the previous test file left.
    """
    cluster.sets("vars", NO_DOWNLOADS)
    if cluster.is_deployed:
        kubectl(cluster, "delete daemonset,service web --ignore-not-found --cascade=foreground")
    else:
        well(cluster.run(*DEPLOY))
    return cluster


def web(image: str) -> list[dict[str, Any]]:
    """Return a DaemonSet that runs the web server on every node, and its Service."""
    labels = {"app": "web"}
    node = {"name": "NODE", "valueFrom": {"fieldRef": {"fieldPath": "spec.nodeName"}}}
    container = {
        "name": "web",
        "image": image,
        "env": [node, {"name": "WEB", "value": WEB}],
        "command": ["sh", "-c", "printenv WEB > /tmp/web.cfg && exec haproxy -db -f /tmp/web.cfg"],
    }
    pod = {
        "terminationGracePeriodSeconds": 1,
        "tolerations": [{"operator": "Exists"}],
        "containers": [container],
    }
    template = {"metadata": {"labels": labels}, "spec": pod}
    return [
        {
            "apiVersion": "apps/v1",
            "kind": "DaemonSet",
            "metadata": {"name": "web"},
            "spec": {"selector": {"matchLabels": labels}, "template": template},
        },
        {
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": {"name": "web"},
            "spec": {"selector": labels, "ports": [{"port": 80, "targetPort": 8080}]},
        },
    ]


def apply(cluster: Cluster, objects: list[dict[str, Any]]) -> None:
    """Apply these objects with kubectl."""
    text = json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})
    first = cluster.groups()["kube_control_plane"][0]
    cluster.said(first, f"printf %s {shlex.quote(text)} | {KUBECTL} apply --filename -")


def assert_rolled_out(cluster: Cluster, workload: str) -> None:
    """Assert that the workload's rollout finishes in time."""
    # Wait in short intervals, because a command on a host times out after two minutes.
    status = f"rollout status {workload} --timeout 60s"
    assert settles(lambda: bool(kubectl(cluster, status))), kubectl(cluster, "get pods -o wide")


def assert_web(cluster: LabCluster) -> None:
    """Assert that every pod reaches the pods on all nodes, by IP address and through the Service name."""
    apply(cluster, web(cluster.image))
    assert_rolled_out(cluster, "daemonset/web")
    pods = items(cluster, "pods --selector app=web")
    node_of = {pod["status"]["podIP"]: pod["spec"]["nodeName"] for pod in pods}
    assert set(node_of.values()) == set(cluster.hosts)
    for pod in pods:
        from_pod = f"{pod['metadata']['name']} on {pod['spec']['nodeName']}"
        by_address = _ask(cluster, pod, [f"http://{address}:8080/" for address in node_of])
        assert by_address == list(node_of.values()), from_pod
        # Requests to the Service's name also test the cluster DNS. Send enough of them to reach every pod.
        by_name = _ask(cluster, pod, [SERVICE] * 20 * len(pods))
        assert set(by_name) == set(node_of.values()), from_pod


def _ask(cluster: Cluster, pod: dict[str, Any], urls: Collection[str]) -> list[str]:
    # Use a new connection for each request; otherwise all would reach the same pod.
    one = "-m 10 -H Connection:close"
    asked = " ".join(f"{one} {url} --next" for url in urls).removesuffix(" --next")
    command = f"curl -sS {asked}"
    return kubectl(cluster, f"exec {pod['metadata']['name']} -- {command}").split()

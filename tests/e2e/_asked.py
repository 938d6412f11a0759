# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Clients that continuously poll etcd, the API or a Service while the cluster is changed."""

from __future__ import annotations

import itertools
import shlex
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from _cluster import Cluster, LabCluster
from _kubernetes import apply, assert_rolled_out, kubectl, web

# The longest accepted outage, in seconds, while etcd members restart. If the leader restarts, the other members wait
# five seconds before they elect a new one.
MOST_SECONDS = 60
_ANSWERED = "/run/k8n-answered"
# The directory in which the polling pod logs each request. It has the same path in the pod and on the pod's host.
_ASKED = "/run/k8n-service"


def api(addresses: Sequence[str]) -> str:
    """Return a command that reads the host's Node, which needs etcd, from each API server until one responds."""
    curl = (
        "curl --silent --fail --max-time 3 --output /dev/null --cacert /etc/kubernetes/ssl/ca.crt "
        "--cert /var/lib/kubelet/pki/kubelet-client-current.pem"
    )
    return " || ".join(f"{curl} https://{each}:6443/api/v1/nodes/$(hostname)" for each in addresses)


@contextmanager
def outages(cluster: Cluster, host: str, command: str) -> Iterator[list[float]]:
    """Run a shell command on a host twice a second during the block, and yield a list of outages.

    An outage is a period in which the command fails. The list gets their lengths in seconds when the block ends.
    """
    note = f"echo $began $(date +%s.%N) $code >> {_ANSWERED}"
    loop = f"while sleep 0.5; do began=$(date +%s.%N); {command}; code=$?; {note}; done"
    cluster.said(
        host, f"sudo rm -f {_ANSWERED}; echo {shlex.quote(loop)} | sudo tee {_ANSWERED}.sh"
    )
    cluster.said(host, f"sudo systemd-run --quiet --unit=k8n-asks sh {_ANSWERED}.sh")
    found: list[float] = []
    try:
        yield found
    finally:
        cluster.said(host, "sudo systemctl stop k8n-asks")
    rows = [line.split() for line in cluster.said(host, f"cat {_ANSWERED}").splitlines()]
    for answered, group in itertools.groupby(rows, key=lambda row: row[2] == "0"):
        if not answered:
            failed = [*group]
            found.append(round(float(failed[-1][1]) - float(failed[0][0]), 1))
    slowest = max(float(end) - float(began) for began, end, code in rows if code == "0")
    print(f"Asked {len(rows)} times, slowest answer {slowest:.1f} s, seconds without one: {found}")


def ask_a_service(cluster: LabCluster, host: str) -> None:
    """Start a Service, and a pod on `host` that polls it continuously."""
    apply(cluster, _workload(cluster.image))
    assert_rolled_out(cluster, "deployment/web")
    address = kubectl(cluster, "get service web -o jsonpath={.spec.clusterIP}")
    apply(cluster, [_asker(cluster.image, address, host)])
    assert_rolled_out(cluster, "daemonset/asker")


def assert_no_request_lost(cluster: Cluster, host: str) -> None:
    """Assert that no request has failed since ask_a_service(), and delete the objects that it created."""
    answers = cluster.said(host, f"cat {_ASKED}/log").split()
    kubectl(
        cluster, "delete --cascade=foreground daemonset/asker deployment/web service/web pdb/web"
    )
    print(f"Requests to the Service: {len(answers)}, lost: {answers.count('lost')}")
    assert answers.count("ok") > 100
    assert answers.count("lost") == 0


def _workload(image: str) -> list[dict[str, Any]]:
    """Return a Service with two pods and a disruption budget, designed to lose no request during a drain."""
    daemons, service = web(image)
    template = daemons["spec"]["template"]
    (container,) = template["spec"]["containers"]
    selector = daemons["spec"]["selector"]
    apart = {"labelSelector": selector, "topologyKey": "kubernetes.io/hostname"}
    pod = {
        "affinity": {
            "podAntiAffinity": {
                "preferredDuringSchedulingIgnoredDuringExecution": [
                    {"weight": 100, "podAffinityTerm": apart}
                ]
            }
        },
        "containers": [
            {
                **container,
                "readinessProbe": {"httpGet": {"path": "/", "port": 8080}, "periodSeconds": 2},
                # On termination, keep serving until every node has removed the pod's endpoint, then stop haproxy with
                # SIGUSR1. haproxy runs as PID 1 and so ignores SIGTERM, which would make Kubespray's drain wait five
                # minutes.
                "lifecycle": {
                    "preStop": {"exec": {"command": ["sh", "-c", "sleep 10 && kill -USR1 1"]}}
                },
            }
        ],
    }
    spec = {
        "replicas": 2,
        "selector": selector,
        "template": {"metadata": template["metadata"], "spec": pod},
    }
    budget = {"minAvailable": 1, "selector": selector}
    return [
        service,
        {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": spec},
        {
            "apiVersion": "policy/v1",
            "kind": "PodDisruptionBudget",
            "metadata": {"name": "web"},
            "spec": budget,
        },
    ]


def _asker(image: str, address: str, host: str) -> dict[str, Any]:
    """Return a DaemonSet whose single pod polls the Service. A drain does not evict DaemonSet pods."""
    labels = {"app": "asker"}
    ask = f"curl --silent --fail --max-time 5 --output /dev/null http://{address}/"
    loop = f"while sleep 0.5; do if {ask}; then echo ok; else echo lost; fi >> {_ASKED}/log; done"
    pod = {
        "nodeSelector": {"kubernetes.io/hostname": host},
        "terminationGracePeriodSeconds": 1,
        "containers": [
            {
                "name": "asker",
                "image": image,
                "command": ["sh", "-c", loop],
                "volumeMounts": [{"name": "log", "mountPath": _ASKED}],
            }
        ],
        "volumes": [{"name": "log", "hostPath": {"path": _ASKED, "type": "DirectoryOrCreate"}}],
    }
    template = {"metadata": {"labels": labels}, "spec": pod}
    return {
        "apiVersion": "apps/v1",
        "kind": "DaemonSet",
        "metadata": {"name": "asker"},
        "spec": {"selector": {"matchLabels": labels}, "template": template},
    }

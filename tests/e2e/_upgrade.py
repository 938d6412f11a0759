# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Helpers for the upgrade tests."""

from __future__ import annotations

import json
from pathlib import Path

from _cluster import LabCluster, assert_hosts
from _kubernetes import assert_ready, items, kubectl
from _place import Place

OLD = "v2.31.0"


def versions(cluster: LabCluster) -> set[str]:
    """Return the Kubernetes versions of all kubelets and the API server."""
    found = {node["status"]["nodeInfo"]["kubeletVersion"] for node in items(cluster, "nodes")}
    return {*found, json.loads(kubectl(cluster, "get --raw /version"))["gitVersion"]}


def cordoned(cluster: LabCluster) -> str:
    """Return the cordoned nodes, as `kubectl get -o name` prints them."""
    return kubectl(cluster, "get nodes --field-selector=spec.unschedulable=true -o name")


def drained(ran):
    """The hosts that Kubespray has drained, in order."""
    return [
        each.host
        for each in ran.results
        if each.task.endswith(" : Drain node") and each.state == "passes"
    ]


def version_of(kubespray: Path) -> str:
    """Return the version of the Kubespray collection installed at this path."""
    return str(json.loads((kubespray / "MANIFEST.json").read_text())["collection_info"]["version"])


def assert_upgraded(cluster: LabCluster, place: Place) -> None:
    """Assert that the cluster is healthy, uncordoned and running the versions of the mirror `place`."""
    new = place.versions()
    assert versions(cluster) == {f"v{new['kubernetes']}"}
    for host in cluster.groups()["etcd"]:
        assert new["etcd"] in cluster.said(host, "sudo /proc/$(pidof etcd)/exe --version")
    assert not cordoned(cluster)
    assert "https://127.0.0.1:" in kubectl(
        cluster, "get configmap kube-proxy -n kube-system -o yaml"
    )
    assert_hosts(cluster)
    assert_ready(cluster)

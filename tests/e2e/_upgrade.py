# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the tests of an upgrade share."""

from __future__ import annotations

import json
from pathlib import Path

from _cluster import NO_DOWNLOADS, LabCluster, assert_hosts, well
from _kubernetes import assert_ready, items, kubectl
from _place import Place

OLD = "v2.30.0"
# Without it an API server that ends waits for those who watch, until kubelet kills it after 30 s.
_ENDS_SOON = {"kube_kubeadm_apiserver_extra_args": {"shutdown-send-retry-after": "true"}}
VARIABLES = {"all": {**NO_DOWNLOADS["all"], **_ENDS_SOON}}


def versions(cluster: LabCluster) -> set[str]:
    """Those of all kubelets, and of the API server."""
    found = {node["status"]["nodeInfo"]["kubeletVersion"] for node in items(cluster, "nodes")}
    return {*found, json.loads(kubectl(cluster, "get --raw /version"))["gitVersion"]}


def cordoned(cluster: LabCluster) -> str:
    """The nodes that are."""
    return kubectl(cluster, "get nodes --field-selector=spec.unschedulable=true -o name")


def drained(ran):
    """The hosts that Kubespray has drained, in order."""
    return [
        each.host
        for each in ran.results
        if each.task.endswith(" : Drain node") and each.state == "passes"
    ]


def version_of(kubespray: Path) -> str:
    """That of the Kubespray that is installed there."""
    return str(json.loads((kubespray / "MANIFEST.json").read_text())["collection_info"]["version"])


def install(cluster: LabCluster, place: Place, kubespray: Path) -> str:
    """Do what upgrade_path prints for this Kubespray, and take the settings of its place; returns its version."""
    version = version_of(kubespray)
    assert versions(cluster) == {f"v{cluster.versions['kubernetes']}"}
    cluster.install(f"v{version}")
    given = {"k8n_dir": ".", "k8n_known_hosts": str(cluster.state / "known_hosts")}
    well(cluster.run("ansible-playbook", "k8n.cluster.init", "-e", json.dumps(given)))
    for name, text in place.group_vars(cluster.gateway).items():
        (cluster.directory / "group_vars" / "k8s_cluster" / name).write_text(text)
    return version


def assert_upgraded(cluster: LabCluster, place: Place) -> None:
    """All runs in the versions of this place, and nothing is left to do."""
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

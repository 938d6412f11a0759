# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Of three hosts, each control plane and member of etcd, the first one is lost for good; later two at once."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from _asked import api, outages
from _cluster import APPLY, PLAN, VERIFY, LabCluster, assert_hosts, titles, well
from _keys import all_keys_kept
from _kubernetes import KUBECTL, items, kubectl, settles, whole
from _shared import STACKED, stacked

FIRST, SECOND, THIRD, FOURTH = (f"node-{address.replace('.', '-')}" for address in STACKED)
# What goes with a node, or with its pods.
OF_NODES = [f"/registry/{kind}/" for kind in ("pods", "minions", "csinodes", "leases")]


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    return whole(stacked(closed))


def only(cluster: LabCluster, addresses: list[str]) -> None:
    cluster.listed(addresses)
    for option in ("control_plane", "etcd"):
        cluster.sets(option, addresses)


def silent(cluster: LabCluster, asked: str) -> set[str]:
    """The nodes of which the API server of this host hears nothing; its admin.conf may lead to one of them."""
    said = cluster.said(asked, f"{KUBECTL} --server https://127.0.0.1:6443 get nodes")
    return {line.split()[0] for line in said.splitlines() if "NotReady" in line}


def assert_whole(cluster: LabCluster) -> None:
    assert [node["metadata"]["name"] for node in items(cluster, "nodes")] == [*cluster.hosts]
    assert_hosts(cluster)
    assert "PLAN: nothing to do." in well(cluster.run(*PLAN))


def test_a_new_host_takes_the_place_of_the_first_one(cluster: LabCluster) -> None:
    with all_keys_kept(cluster, SECOND, *OF_NODES):
        cluster.off(FIRST)
        assert "2 of 3 members respond, quorum is 2" in " ".join(
            cluster.run(*VERIFY).output.split()
        )
        refused = cluster.run(*PLAN).output
        assert f"\nREFUSED: Lost or down: {FIRST}." in refused
        assert "or replace it in the inventory with a new one" in refused
        assert settles(lambda: silent(cluster, SECOND) == {FIRST})
        only(cluster, STACKED[1:])
        assert titles(cluster) == [
            f"Make {SECOND} the first control plane host",
            f"Take {FIRST} out of etcd",
            f"Remove the dead control plane host {FIRST}",
            f"Add {FOURTH} to etcd",
        ]
        with outages(cluster, SECOND, api(STACKED[1:])) as away:
            assert "DONE: 4 of 4 steps, and the cluster is verified." in well(cluster.run(*APPLY))
    assert_whole(cluster)
    # Kubespray would count them again: etcd1, etcd2, etcd3.
    names = cluster.recorded()["etcd_member_names"]
    assert (names[SECOND], names[THIRD]) == ("etcd2", "etcd3")
    maps = "configmap/kubeadm-config configmap/kube-proxy -n kube-system"
    for what in (maps, "configmap/cluster-info -n kube-public"):
        assert STACKED[0] not in kubectl(cluster, f"get {what} -o yaml")
    # Kubespray restarts the second member that the API servers know before they have found the first one again.
    assert max(away, default=0) < 60


def test_one_host_is_left_of_three(cluster: LabCluster) -> None:
    left, *lost = cluster.hosts
    with all_keys_kept(cluster, left, *OF_NODES):
        for host in lost:
            cluster.off(host)
        only(cluster, [cluster.hosts[left]])
        assert settles(lambda: cluster.run(*PLAN).code == 0)
        assert titles(cluster) == [f"Restore etcd on {left}"]
        assert "cluster's hosts do not match the inventory yet" in well(cluster.run(*APPLY))
        assert settles(lambda: silent(cluster, left) == {*lost})
        assert titles(cluster) == [
            *(f"Remove the dead control plane host {host}" for host in lost),
            f"Set the etcd endpoints on all hosts to {left}",
        ]
        assert "DONE: 3 of 3 steps, and the cluster is verified." in well(cluster.run(*APPLY))
    assert_whole(cluster)

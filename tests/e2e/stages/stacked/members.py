# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Workers, etcd members and control plane hosts join and leave."""

from __future__ import annotations

from _asked import MOST_SECONDS, api, outages
from _cluster import APPLY, ETCDCTL, apply_until, assert_etcd_healthy, assert_hosts, well
from _drill import refusals, steps
from _kubernetes import items, kubectl, ready, settles
from _stacked import ADDRESSES, CONTROL_PLANE, FIRST, SECOND, SPARE, THIRD, WORKER


def named_in(text):
    return [address for address in ADDRESSES if address in text]


def assert_nodes(cluster):
    assert [node["metadata"]["name"] for node in items(cluster, "nodes")] == [*cluster.hosts]
    assert_hosts(cluster)


def two_workers_join_and_one_dies(cluster):
    cluster.layout([*CONTROL_PLANE, WORKER, SPARE])
    assert steps(cluster) == [("add", WORKER, SPARE)]
    well(cluster.run(*APPLY))
    assert ready(cluster) == {*cluster.hosts}
    cluster.off(SPARE)
    cluster.layout([*CONTROL_PLANE, WORKER])
    assert settles(lambda: ready(cluster) == {*cluster.hosts})
    assert steps(cluster) == [("forget", SPARE)]
    well(cluster.run(*APPLY))
    assert_nodes(cluster)
    cluster.on(SPARE)
    cluster.reinstall(SPARE)


def add_control_plane_host(cluster):
    cluster.layout([*cluster.hosts, SPARE], control_plane=[*CONTROL_PLANE, SPARE])
    assert steps(cluster) == [("add", SPARE)]
    with outages(cluster, FIRST, api(ADDRESSES[:3])) as away:
        well(cluster.run(*APPLY))
    assert max(away, default=0) < MOST_SECONDS
    cluster.said(WORKER, f"sudo sh -c '{api(ADDRESSES[4:])}'")
    assert_nodes(cluster)


def retire_the_first_host(cluster):
    """Move etcd membership from the host FIRST to the worker, then remove FIRST from the control plane.

    apply is killed once during the move, and resumed.
    """
    staying = [SECOND, THIRD, WORKER]
    cluster.layout(cluster.hosts, etcd=staying)
    cluster.said(THIRD, "sudo systemctl stop etcd")
    assert THIRD in str(refusals(cluster))
    cluster.said(THIRD, "sudo systemctl start etcd")
    assert settles(lambda: assert_etcd_healthy(cluster, CONTROL_PLANE) is None)

    assert steps(cluster) == [("leave", FIRST), ("join", WORKER)]
    # Give etcdctl the endpoints of both remaining members, because either one may be restarting.
    put = f"{ETCDCTL} --endpoints https://{ADDRESSES[2]}:2379 --command-timeout 3s put k8n-e2e x"
    with outages(cluster, SECOND, put) as no_etcd, outages(
        cluster, THIRD, api(ADDRESSES[:3])
    ) as no_api:
        apply_until(cluster, "/roles/bootstrap_os/")
        assert steps(cluster) == [("join", WORKER)]
        well(cluster.run(*APPLY))
    assert max([*no_etcd, *no_api], default=0) < MOST_SECONDS
    assert_nodes(cluster)
    cluster.said(FIRST, "sudo test ! -e /var/lib/etcd/member")
    servers = cluster.said(
        SECOND, "sudo grep etcd-servers /etc/kubernetes/manifests/kube-apiserver.yaml"
    )
    stored = kubectl(cluster, "get configmap kubeadm-config -n kube-system -o yaml | grep :2379")
    assert named_in(servers) == named_in(stored) == ADDRESSES[1:4]

    cluster.layout(staying, control_plane=staying[:2])
    assert steps(cluster) == [("first", SECOND), ("remove", FIRST)]
    with outages(cluster, THIRD, api(ADDRESSES[:3])) as no_api:
        well(cluster.run(*APPLY, "-e", f"k8n_reset={cluster.called}"))
    assert no_api == []
    assert_nodes(cluster)
    assert named_in(cluster.said(WORKER, "sudo cat /etc/nginx/nginx.conf")) == ADDRESSES[1:3]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A new host takes the place of the only control plane host, which is up and one of three members of etcd."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from _asked import MOST_SECONDS, api, outages
from _cluster import (
    APPLY,
    ETCDCTL,
    NAMED,
    PLAN,
    LabCluster,
    apply_until,
    assert_etcd_healthy,
    assert_hosts,
    titles,
    well,
)
from _kubernetes import kubectl, ready, settles, whole
from _shared import THREE, three

# The third one is the control plane.
FIRST, SECOND, THIRD, FOURTH = (f"node-{address.replace('.', '-')}" for address in THREE)
MEMBERS = [THREE[0], THREE[1], THREE[3]]
API = api(THREE[2:])
MANIFEST = "/etc/kubernetes/manifests/kube-apiserver.yaml"


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    """Three hosts, all of them members, and then a list with a fourth one, which is to be one instead of the third."""
    made = whole(three(closed))
    made.listed(THREE)
    made.sets("etcd", MEMBERS)
    made.sets("control_plane", THREE[2:])
    return made


def test_no_member_changes_while_another_one_is_down(cluster: LabCluster) -> None:
    cluster.said(FIRST, "sudo systemctl stop etcd")
    planned = cluster.run(*PLAN)
    cluster.said(FIRST, "sudo systemctl start etcd")
    assert planned.code != 0
    assert (
        f"\nREFUSED: Lost or down: {FIRST}. etcd: 2 of 3 members respond, quorum is 2"
        in planned.output
    )

    def is_well() -> bool:
        assert_etcd_healthy(cluster, [FIRST, SECOND, THIRD])
        return True

    assert settles(is_well)


def test_a_member_is_replaced_while_etcd_is_written_to(cluster: LabCluster) -> None:
    planned = well(cluster.run(*PLAN))
    assert f"1. Take {THIRD} out of etcd\n   k8n.cluster.etcd_leave\n" in planned
    assert f"2. Add {FOURTH} to etcd\n   Kubespray's cluster.yml" in planned

    earlier = {*cluster.directory.glob(".k8n/snapshots/*.tar.gz")}
    # By two members that stay: one of them may be restarting.
    put = f"{ETCDCTL} --endpoints https://{THREE[1]}:2379 --command-timeout 3s put k8n-e2e x"
    with outages(cluster, FIRST, put) as away, outages(cluster, SECOND, API) as no_api:
        apply_until(cluster, "/roles/bootstrap_os/")
        assert titles(cluster) == [f"Add {FOURTH} to etcd"]
        assert "DONE: 1 of 1 steps" in well(cluster.run(*APPLY))
    assert max([*away, *no_api], default=0) < MOST_SECONDS

    assert ready(cluster) == set(cluster.hosts)
    assert cluster.groups()["etcd"] == [FIRST, SECOND, FOURTH]
    # etcd runs on these, and no longer on the one that has left.
    assert_hosts(cluster)
    assert cluster.on_host(THIRD, "sudo test -e /var/lib/etcd/member").returncode == 1
    names = {FIRST: "etcd1", SECOND: "etcd2", FOURTH: "etcd3"}
    assert cluster.recorded()["etcd_member_names"] == names
    servers = ",".join(f"https://{address}:2379" for address in MEMBERS)
    assert f"--etcd-servers={servers}\n" in cluster.said(THIRD, f"sudo cat {MANIFEST}")
    # From here the next host of the control plane takes them.
    told = kubectl(cluster, "get configmap kubeadm-config -n kube-system -o yaml")
    assert [address for address in THREE if f"{address}:2379" in told] == MEMBERS
    # Before each step and its retry, and at the end.
    assert len({*cluster.directory.glob(".k8n/snapshots/*.tar.gz")} - earlier) == 4
    assert "PLAN: nothing to do." in well(cluster.run(*PLAN))


def test_the_first_control_plane_host_leaves_while_the_api_answers(cluster: LabCluster) -> None:
    cluster.listed(MEMBERS)
    cluster.sets("control_plane", THREE[3:])
    assert titles(cluster) == [
        f"Make {FOURTH} the first control plane host",
        f"Remove the control plane host {THIRD}",
    ]
    with outages(cluster, SECOND, API) as no_api:
        assert "DONE: 2 of 2 steps" in well(cluster.run(*APPLY, *NAMED))
    assert no_api == []
    assert ready(cluster) == {FIRST, SECOND, FOURTH}
    for host in (FIRST, SECOND):
        balanced = cluster.said(host, "sudo cat /etc/nginx/nginx.conf")
        assert [address for address in THREE if address in balanced] == THREE[3:]
    assert "PLAN: nothing to do." in well(cluster.run(*PLAN))

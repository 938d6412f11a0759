# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Control plane hosts are down for a while, reinstalled, or lost for good."""

from __future__ import annotations

import time

import _invariants
from _asked import MOST_SECONDS, api, outages
from _cluster import APPLY, PLAN, well
from _drill import follow_advice, refusals, steps
from _keys import all_keys_kept
from _kubernetes import KUBECTL, kubectl, settles, wait_for_restart
from _stacked import ADDRESSES, FIRST, SECOND, SPARE, THIRD, WORKER

from .members import assert_nodes

# A command that queries the API as a kubelet does, through the node's local load balancer and with the kubelet's client
# certificate. It uses curl, because kubectl is not installed on every node.
ASK = (
    "sudo sh -c 'curl --silent --fail --max-time 5 --cacert /etc/kubernetes/ssl/ca.crt "
    "--cert /var/lib/kubelet/pki/kubelet-client-current.pem "
    '"$(sed -n "s/^ *server: //p" /etc/kubernetes/kubelet.conf)/api/v1/nodes/$(hostname)"\''
)
# Prefixes of the etcd keys that are deleted together with a node or its pods, and so may disappear when a host is lost.
OF_NODES = [f"/registry/{kind}/" for kind in ("pods", "minions", "csinodes", "leases")]


def _not_ready(cluster):
    """Return the NotReady nodes. Uses the local API server, because admin.conf may point to a lost host."""
    listed = cluster.said(SECOND, f"{KUBECTL} --server https://127.0.0.1:6443 get nodes")
    return {line.split()[0] for line in listed.splitlines() if "NotReady" in line}


def first_host_down(cluster):
    cluster.off(FIRST)
    for host in (SECOND, THIRD, WORKER):
        assert settles(lambda host=host: cluster.said(host, ASK)), host
    assert _invariants.verify(cluster)[0].code == 2
    (refusal,) = refusals(cluster)
    assert FIRST in str(refusal)
    since = time.time()
    cluster.on(FIRST)
    wait_for_restart(cluster, [FIRST], since)


def first_host_and_worker_reinstalled(cluster):
    kubectl(cluster, "create secret generic newest --from-literal=word=abc")
    inventory = (cluster.directory / "cluster.k8n.yml").read_text()
    for host in (FIRST, WORKER):
        cluster.reinstall(host)
    assert [name for name, _ran in follow_advice(cluster)] == ["plan"]
    assert (cluster.directory / "cluster.k8n.yml").read_text() == inventory
    assert_nodes(cluster)
    assert kubectl(cluster, "get secret newest -o jsonpath={.data.word}", FIRST) == "YWJj"


def first_host_replaced(cluster):
    members = [SECOND, THIRD, SPARE]
    with all_keys_kept(cluster, SECOND, *OF_NODES):
        cluster.off(FIRST)
        assert settles(lambda: _not_ready(cluster) == {FIRST})
        cluster.layout([SECOND, THIRD, WORKER, SPARE], control_plane=members, etcd=members)
        assert steps(cluster) == [
            ("first", SECOND),
            ("leave", FIRST),
            ("forget", FIRST),
            ("join", SPARE),
        ]
        with outages(cluster, SECOND, api([cluster.hosts[host] for host in members])) as away:
            well(cluster.run(*APPLY))
    assert_nodes(cluster)
    # The remaining etcd members must keep their names. Plain Kubespray would renumber them, starting from etcd1.
    names = cluster.recorded()["etcd_member_names"]
    assert (names[SECOND], names[THIRD]) == ("etcd2", "etcd3")
    maps = "configmap/kubeadm-config configmap/kube-proxy -n kube-system"
    for what in (maps, "configmap/cluster-info -n kube-public"):
        assert ADDRESSES[0] not in kubectl(cluster, f"get {what} -o yaml")
    # Allow a short API outage: Kubespray restarts the second etcd member before the API servers have reconnected to the
    # first member.
    assert max(away, default=0) < MOST_SECONDS


def one_left_of_three(cluster):
    with all_keys_kept(cluster, SECOND, *OF_NODES):
        for host in (FIRST, THIRD):
            cluster.off(host)
        cluster.layout([SECOND, WORKER], control_plane=[SECOND], etcd=[SECOND])
        assert settles(lambda: cluster.run(*PLAN).code == 0)
        assert steps(cluster) == [("restore", SECOND)]
        well(cluster.run(*APPLY))
        assert settles(lambda: _not_ready(cluster) == {FIRST, THIRD})
        assert steps(cluster) == [
            ("first", SECOND),
            ("forget", FIRST),
            ("forget", THIRD),
            ("settle", SECOND),
        ]
        well(cluster.run(*APPLY))
    assert_nodes(cluster)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The spare host joins the control plane and etcd of the default cluster."""

from __future__ import annotations

from _cluster import APPLY, KUBESPRAY, assert_etcd_healthy, well
from _default import ADDRESSES, FIRST, OFFLINE, SPARE
from _drill import steps
from _fixes import printed
from _kubernetes import items, settles

DATA = "/var/lib/etcd/member"
JOINS = "pgrep -f 'kubeadm [j]oin'"


def failed_joins(cluster):
    """The join of a host that is already an etcd member fails twice. No kubeadm reset may delete the member's data.

    The first failure comes after the kubelet has started, and needs the printed reset. The second comes at once, and
    Kubespray's own retry succeeds.
    """
    cluster.listed(ADDRESSES)
    well(cluster.paste(f"ansible-playbook k8n.cluster.init -e k8n_dir=. {OFFLINE}"))
    cluster.sets("allow_even_etcd", True)
    cluster.sets("control_plane", [ADDRESSES[0], ADDRESSES[3]])
    cluster.sets("etcd", ADDRESSES)
    assert steps(cluster) == [("join", SPARE)]

    _kill_the_join(cluster, "test -e /var/lib/kubelet/config.yaml")
    failed = cluster.run(*APPLY)
    cluster.said(SPARE, f"test -e {DATA}/witness")
    assert failed.code == 2, failed.output[-5000:]

    for command in (KUBESPRAY, APPLY):
        refused = cluster.run(*command)
        assert (refused.code, refused.kubespray_began()) == (2, False), refused.output[-5000:]
        (reset,) = {each.line for each in printed(refused.output) if "kubeadm reset" in each.line}
    cluster.run_printed(SPARE, reset)

    _kill_the_join(cluster, "true")
    assert steps(cluster)
    ran = cluster.run(*APPLY)
    well(ran)
    assert any("(1st try)" in each.task and each.state == "fails" for each in ran.results)
    cluster.said(SPARE, f"rm {DATA}/witness && systemctl restart etcd")
    assert settles(lambda: assert_etcd_healthy(cluster, [*cluster.hosts]) is None)
    nodes = items(cluster, "nodes -l node-role.kubernetes.io/control-plane")
    assert {each["metadata"]["name"] for each in nodes} == {FIRST, SPARE}


def _kill_the_join(cluster, condition):
    """Kill the next kubeadm join once `condition` holds, after placing a file among the etcd member's data."""
    script = (
        f"until {JOINS}; do sleep 0.2; done; touch {DATA}/witness; "
        f"until {condition}; do sleep 0.05; done; pkill -KILL kubeadm"
    )
    cluster.said(SPARE, f"cat > /run/kill.sh << 'END'\n{script}\nEND\nsystemd-run sh /run/kill.sh")

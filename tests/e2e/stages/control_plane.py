# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The control plane and etcd of the default cluster get the spare host, or a shared address."""

from __future__ import annotations

import shlex

import _supplied
import pytest
from _cluster import APPLY, KUBESPRAY, assert_etcd_healthy, well
from _default import ADDRESSES, FIRST, HOME, OFFLINE, SECOND, SPARE, THIRD
from _drill import resume_command, steps
from _fixes import printed
from _kubernetes import items, settles

DATA = "/var/lib/etcd/member"
# Places a file among the etcd member's data when kubeadm join starts, and kills it once it has configured the kubelet.
KILL = (
    f"until pgrep -f 'kubeadm [j]oin'; do sleep 0.2; done; touch {DATA}/witness; "
    "until test -e /var/lib/kubelet/config.yaml; do sleep 0.05; done; pkill -KILL kubeadm"
)
ETCDCTL = "/usr/local/bin/etcdctl"
# An etcdctl that cannot remove a member, and leaves a failed unit behind.
BROKEN = f"""#!/bin/sh
case "$*" in *"member remove"*)
  systemd-run --wait --unit etcd-events sh -c 'echo fatal: cannot open the store; exit 1'; exit 1
esac
exec {ETCDCTL}.real "$@"
"""


def replace_member(cluster):
    """The removal of an etcd member fails in an internal playbook, which shows the host's error. apply resumes."""
    cluster.listed(ADDRESSES)
    well(cluster.paste(f"ansible-playbook k8n.cluster.init -e k8n_dir=. {OFFLINE}"))
    cluster.sets("etcd", [ADDRESSES[0], *ADDRESSES[2:]])
    assert steps(cluster)[:2] == [("leave", SECOND), ("join", SPARE)]

    for host in (FIRST, THIRD):
        cluster.said(host, f"cp -p {ETCDCTL} {ETCDCTL}.real; cat > {ETCDCTL} << 'END'\n{BROKEN}END")
    failed = cluster.paste(f"ANSIBLE_STDOUT_CALLBACK=default {shlex.join(APPLY)} -K")
    for host in (FIRST, THIRD):
        cluster.said(host, f"mv {ETCDCTL}.real {ETCDCTL}; systemctl reset-failed")
    assert failed.code == 2, failed.output[-5000:]
    evidence = failed.output.partition("ERRORS ON THE HOSTS")[2]
    assert "cannot open the store" in evidence, failed.output[-5000:]
    assert_etcd_healthy(cluster, [FIRST, SECOND, THIRD])

    well(cluster.run(*APPLY))
    assert_etcd_healthy(cluster, [FIRST, THIRD, SPARE])
    cluster.said(SECOND, f"test ! -e {DATA}")
    servers = cluster.said(FIRST, "grep etcd-servers /etc/kubernetes/manifests/kube-apiserver.yaml")
    assert [each for each in ADDRESSES if each in servers] == [ADDRESSES[0], *ADDRESSES[2:]]


def failed_join(cluster):
    """The join of a host that is already an etcd member fails after the kubelet has started.

    Neither Kubespray's kubeadm reset nor the printed one may delete the member's data.
    """
    cluster.listed(ADDRESSES)
    well(cluster.paste(f"ansible-playbook k8n.cluster.init -e k8n_dir=. {OFFLINE}"))
    cluster.sets("allow_even_etcd", True)
    cluster.sets("control_plane", [ADDRESSES[0], ADDRESSES[3]])
    cluster.sets("etcd", ADDRESSES)
    assert steps(cluster) == [("join", SPARE)]

    cluster.said(SPARE, f"cat > /run/kill.sh << 'END'\n{KILL}\nEND\nsystemd-run sh /run/kill.sh")
    failed = cluster.run(*APPLY)
    cluster.said(SPARE, f"test -e {DATA}/witness")
    assert failed.code == 2, failed.output[-5000:]

    for command in (KUBESPRAY, APPLY):
        refused = cluster.run(*command)
        assert refused.code == 2, refused.output[-5000:]
        assert not any(
            each.changed and "/roles/kubernetes/" in each.place for each in refused.results
        )
        (reset,) = {each.line for each in printed(refused.output) if "kubeadm reset" in each.line}
    cluster.run_printed(SPARE, reset)

    well(cluster.paste(resume_command(failed.output)))
    cluster.said(SPARE, f"rm {DATA}/witness && systemctl restart etcd")
    assert settles(lambda: assert_etcd_healthy(cluster, [*cluster.hosts]) is None)
    nodes = items(cluster, "nodes -l node-role.kubernetes.io/control-plane")
    assert {each["metadata"]["name"] for each in nodes} == {FIRST, SPARE}


def api_address_added_later(cluster):
    if not _supplied.read().has("kube-vip/kube-vip"):
        pytest.skip(f"{_supplied.VARIABLE} supplies no kube-vip/kube-vip.")
    address, kubeconfig = "10.107.70.100", f"{HOME}/prod/artifacts/admin.conf"
    init = f"ansible-playbook k8n.cluster.init -e k8n_dir=. -e k8n_api_address={address}"
    well(cluster.paste(f"{init} {OFFLINE}"))
    assert len(steps(cluster)) == 1
    well(cluster.run(*APPLY))
    assert cluster.said(FIRST, f"ip address show to {address}")
    cluster.said(FIRST, f"grep 'server: https://{address}:6443' {kubeconfig}")
    cluster.said(FIRST, f"/usr/local/bin/kubectl --kubeconfig {kubeconfig} get nodes")
    cluster.said(SECOND, "grep 'server: https://localhost:' /etc/kubernetes/kubelet.conf")

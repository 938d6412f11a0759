# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The default cluster loses a host, and only the commands that the product prints bring it back."""

from __future__ import annotations

import json
import shutil
import subprocess
import threading
import time
import uuid
from contextlib import contextmanager

import _lab
import pytest
from _cluster import DEPLOY, VERIFY, assert_etcd_healthy, well
from _default import FIRST, OFFLINE, SECOND, THIRD
from _drill import accept_host_keys, carry_out, follow_advice
from _fixes import printed
from _kubernetes import (
    apply,
    assert_ready,
    assert_rolled_out,
    assert_web,
    items,
    kubectl,
    settles,
    web,
)

SNAPSHOT = ("ansible-playbook", "k8n.cluster.snapshot", "-b")
KUBESPRAY = ("ansible-playbook", "k8n.cluster.kubespray", "-b")
CAS = "sha256sum /etc/ssl/etcd/ssl/ca.pem /etc/ssl/etcd/ssl/ca-key.pem /etc/kubernetes/ssl/ca.crt"
PROCESSES = "systemctl show -p MainPID etcd kubelet containerd"


@pytest.fixture
def cluster(default_cluster):
    return default_cluster


@contextmanager
def nothing_lost(cluster, same_keys=True):
    """An object that no snapshot has, the CAs and the old kubeconfig survive."""
    well(cluster.run(*SNAPSHOT, "-e", f"k8n_snapshot_hosts={SECOND}"))
    name = f"late-{uuid.uuid4().hex[:8]}"
    kubectl(cluster, f"create configmap {name}")
    cas, kubeconfig = (
        cluster.said(FIRST, CAS),
        cluster.said(FIRST, "base64 -w0 /etc/kubernetes/admin.conf"),
    )
    yield
    kubectl(cluster, f"get configmap {name}")
    read = f"echo {kubeconfig} | base64 -d >/root/old && kubectl --kubeconfig /root/old get configmap {name}"
    assert (cluster.on_host(FIRST, read).returncode == 0) == same_keys
    (now,) = {cluster.said(host, CAS) for host in cluster.hosts}
    assert (now == cas) == same_keys
    assert_etcd_healthy(cluster, [FIRST, SECOND, THIRD])
    assert_ready(cluster)
    assert_web(cluster)


def lose_the_control_plane_host(cluster):
    """It is also the control node, so all that is left is the copy of a snapshot on another host."""
    cluster.reinstall(FIRST)
    cluster.set_up_control_node()
    newest = cluster.said(SECOND, "ls -t /var/backups/k8n/*/* | head -1")
    _lab.podman("cp", f"k8n-{cluster.name}-{SECOND}:{newest}", cluster.folder / "copy")
    cluster.unpack(["tar", "-c", "-C", cluster.folder, "copy"], ".")
    start = ". start/bin/activate"
    unpacked = cluster.shell(
        f"{start} && ansible-playbook k8n.cluster.unpack -e k8n_snapshot=copy -e k8n_dir=prod"
    )
    *steps, _verify = (each.line for each in printed(well(unpacked)))
    lines = [f"{line} {OFFLINE}" if "cluster.controller" in line else line for line in steps]
    well(cluster.shell(" && ".join([start, *lines])))
    assert accept_host_keys(cluster, cluster.run(*VERIFY))


@contextmanager
def api_responses(cluster):
    """The times at which the API server is ready, polled every two seconds."""
    times, done = [], threading.Event()
    query = ["curl", "-fsk", "-m2", "--noproxy", "*", f"https://{cluster.hosts[FIRST]}:6443/readyz"]

    def poll():
        while not done.wait(2):
            if subprocess.run(query, capture_output=True, check=False).returncode == 0:
                times.append(time.monotonic())

    threading.Thread(target=poll).start()
    try:
        yield times
    finally:
        done.set()


def test_verify_asks_for_a_copy_of_the_snapshot_and_its_fix_makes_one(cluster):
    assert [*(cluster.directory / ".k8n/snapshots").glob("*.auto.tar.gz")], "up takes the first"
    output = well(cluster.run(*VERIFY))
    assert cluster.on_host(SECOND, "test -e /var/backups/k8n").returncode
    (fix,) = (each for each in printed(output) if each.purpose == "To copy one now")
    carry_out(cluster, fix.line)
    assert cluster.said(SECOND, "stat -c %U:%a /var/backups/k8n/*/*") == "root:600"
    assert "snapshot_single_copy" not in well(cluster.run(*VERIFY))


def test_a_reinstalled_etcd_host_and_worker_comes_back(cluster):
    kubectl(cluster, f"label --overwrite node {THIRD} rack=b")
    before = [cluster.said(host, PROCESSES) for host in (FIRST, SECOND)]
    with nothing_lost(cluster):
        cluster.reinstall(THIRD)
        assert [name for name, _ran in follow_advice(cluster)] == ["plan"]
    assert THIRD in kubectl(cluster, "get nodes -l rack=b")
    assert [cluster.said(host, PROCESSES) for host in (FIRST, SECOND)] == before


def test_the_only_control_plane_host_gets_its_keys_back_and_etcd_keeps_its_data(cluster, say):
    before = [cluster.said(host, PROCESSES) for host in (SECOND, THIRD)]
    with nothing_lost(cluster):
        lose_the_control_plane_host(cluster)
        deploy = cluster.run(*DEPLOY)
        assert deploy.code and "k8n.cluster.restore" in deploy.output, deploy.output[-3000:]
        for limit in ((), ("--limit", FIRST)):
            assert "would create a new etcd CA" in cluster.run(*KUBESPRAY, *limit).output
        cluster.said(FIRST, "test ! -e /etc/ssl/etcd")
        started = time.monotonic()
        with api_responses(cluster) as ready:
            assert [name for name, _ran in follow_advice(cluster)] == ["restore"]
        # The benchmark: reported, not asserted.
        baseline = int((cluster.folder / "up-seconds").read_text())
        for what, at in (("API back", ready[0]), ("verified", time.monotonic())):
            say(
                f"{what} after {at - started:.0f} s: {(at - started) / baseline:.2f} of up ({baseline} s)"
            )
    assert [cluster.said(host, PROCESSES) for host in (SECOND, THIRD)] == before


def test_a_deleted_key_is_found_and_restored_without_changing_etcd(cluster):
    key = "/etc/kubernetes/ssl/sa.key"
    before = cluster.said(FIRST, f"sha256sum {key} && rm {key}")
    with nothing_lost(cluster):
        ran = cluster.run(*VERIFY)
        assert ran.code and key in ran.output
        (fix,) = (each for each in printed(ran.output) if "cluster.restore" in each.line)
        carry_out(cluster, fix.line)
    assert cluster.said(FIRST, f"sha256sum {key}") == before


def test_a_member_with_a_damaged_database_rejoins(cluster):
    damage = "dd if=/dev/zero of=/var/lib/etcd/member/snap/db bs=4096 count=2 conv=notrunc"
    with nothing_lost(cluster):
        cluster.said(THIRD, f"systemctl stop etcd && {damage} && ! systemctl start etcd")
        assert [name for name, _ran in follow_advice(cluster)] == ["plan"]


def test_after_a_restore_each_pod_has_a_recorded_address(cluster):
    apply(cluster, web(cluster.image))
    assert_rolled_out(cluster, "daemonset/web")
    well(cluster.run(*SNAPSHOT))
    kubectl(cluster, "create configmap after-the-snapshot")
    cluster.off(THIRD)
    cluster.lab("on", THIRD)
    cluster.on_host(FIRST, "pkill -x ssh")
    assert settles(lambda: cluster.said(THIRD, "crictl ps -q --name '^web$'"))
    output = carry_out(
        cluster, "ansible-playbook k8n.cluster.restore -b -K -e k8n_snapshot=latest"
    ).output
    assert output.index("ARE LOST") < output.index("STEP 1 of")
    assert "after-the-snapshot" not in kubectl(cluster, "get configmaps")
    if cluster.network_plugin == "calico":
        handles = {each["spec"]["handleID"] for each in items(cluster, "ipamhandles")}
        for host in cluster.hosts:
            sandbox = cluster.said(host, "crictl pods -q --state ready --label app=web")
            assert f"k8s-pod-network.{sandbox}" in handles
    assert_web(cluster)


def test_the_etcd_ca_is_put_back_after_plain_kubespray_replaced_it(cluster):
    with nothing_lost(cluster):
        before = cluster.said(SECOND, CAS)
        lose_the_control_plane_host(cluster)
        tags = ("--tags", "bootstrap_os,preinstall,download,etcd")
        quick = json.dumps({"download_container": False, "etcd_retries": 1})
        cluster.run(
            "ansible-playbook", "kubernetes_sigs.kubespray.cluster", "-b", *tags, "-e", quick
        )
        assert cluster.said(SECOND, CAS) != before
        assert [name for name, _ran in follow_advice(cluster)] == ["restore"]


def test_without_a_snapshot_the_data_is_saved_and_gets_new_keys(cluster):
    with nothing_lost(cluster, same_keys=False):
        lose_the_control_plane_host(cluster)
        shutil.rmtree(cluster.directory / ".k8n/snapshots")
        assert [name for name, _ran in follow_advice(cluster)] == ["snapshot", "restore"]

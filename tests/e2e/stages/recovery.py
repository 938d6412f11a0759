# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stages in which the default cluster loses a host, and is recovered with only the commands that playbooks print."""

from __future__ import annotations

import json
import shutil
import time
import uuid
from contextlib import contextmanager

import _lab
from _cluster import DEPLOY, KUBESPRAY, PLAN, SNAPSHOT, VERIFY, assert_etcd_healthy, well
from _default import FIRST, HARDENED, OFFLINE, SECOND, THIRD
from _drill import accept_host_keys, carry_out, follow_advice
from _fixes import printed
from _hardened import assert_hardened
from _invariants import verify
from _kubernetes import (
    apply,
    assert_ready,
    assert_rolled_out,
    assert_web,
    items,
    kubectl,
    wait_for_restart,
    web,
)
from _release import LAST_RELEASE

CAS = "sha256sum /etc/ssl/etcd/ssl/ca.pem /etc/ssl/etcd/ssl/ca-key.pem /etc/kubernetes/ssl/ca.crt"
PROCESSES = "systemctl show -p MainPID etcd kubelet containerd"


@contextmanager
def nothing_lost(cluster, same_keys=True):
    """Assert that the block loses no data: a ConfigMap that is newer than all snapshots must survive it.

    If `same_keys` is true, the CA certificates must also stay the same.
    """
    name = f"late-{uuid.uuid4().hex[:8]}"
    kubectl(cluster, f"create configmap {name}")
    cas = cluster.said(FIRST, CAS)
    yield
    kubectl(cluster, f"get configmap {name}")
    (now,) = {cluster.said(host, CAS) for host in (FIRST, SECOND, THIRD)}
    assert (now == cas) == same_keys
    assert_etcd_healthy(cluster, [FIRST, SECOND, THIRD])
    assert_ready(cluster)


def newest_copy(cluster):
    return cluster.said(SECOND, "ls -t /var/backups/k8n/*/* | head -1")


def lose_the_control_plane_host(cluster, copy=""):
    """Reinstall the control plane host, which also runs Ansible, and get its cluster directory back.

    The directory comes from a snapshot copy on the host SECOND: the file `copy`, or else the newest one.
    """
    cluster.reinstall(FIRST)
    cluster.set_up_control_node()
    _lab.podman(
        "cp", f"k8n-{cluster.name}-{SECOND}:{copy or newest_copy(cluster)}", cluster.folder / "copy"
    )
    cluster.unpack(["tar", "-c", "-C", cluster.folder, "copy"], ".")
    start = ". start/bin/activate"
    unpacked = cluster.shell(
        f"{start} && ansible-playbook k8n.cluster.unpack -e k8n_snapshot=copy -e k8n_dir=prod"
    )
    *steps, _verify = (each.line for each in printed(well(unpacked)))
    lines = [f"{line} {OFFLINE}" if "cluster.controller" in line else line for line in steps]
    well(cluster.shell(" && ".join([start, *lines])))
    assert accept_host_keys(cluster, cluster.run(*VERIFY))


def power_cycle(cluster, hosts):
    for host in hosts:
        cluster.off(host)
    for host in hosts:
        cluster.on(host)


def power_loss(cluster, hosts=()):
    """Power-cycle `hosts`, by default all, and wait until their pods have restarted."""
    hosts, since = hosts or [*cluster.hosts], time.time()
    power_cycle(cluster, hosts)
    wait_for_restart(cluster, hosts, since)


def reinstalled_member(cluster):
    kubectl(cluster, f"label --overwrite node {THIRD} rack=b")
    before = [cluster.said(host, PROCESSES) for host in (FIRST, SECOND)]
    with nothing_lost(cluster):
        cluster.reinstall(THIRD)
        assert [name for name, _ran in follow_advice(cluster)] == ["plan"]
    assert THIRD in kubectl(cluster, "get nodes -l rack=b")
    assert_hardened(cluster, HARDENED)
    assert [cluster.said(host, PROCESSES) for host in (FIRST, SECOND)] == before


def lost_control_plane(cluster):
    before = [cluster.said(host, PROCESSES) for host in (SECOND, THIRD)]
    with nothing_lost(cluster):
        lose_the_control_plane_host(cluster)
        deploy = cluster.run(*DEPLOY)
        assert deploy.code and "k8n.cluster.restore" in deploy.output, deploy.output[-3000:]
        for limit in ((), ("--limit", FIRST)):
            assert "would create a new etcd CA" in cluster.run(*KUBESPRAY, *limit).output
        cluster.said(FIRST, "test ! -e /etc/ssl/etcd")
        assert [name for name, _ran in follow_advice(cluster)] == ["restore"]
    assert [cluster.said(host, PROCESSES) for host in (SECOND, THIRD)] == before


def deleted_key(cluster):
    key = "/etc/kubernetes/ssl/sa.key"
    before = cluster.said(FIRST, f"sha256sum {key} && rm {key}")
    # Take a snapshot while sa.key is missing, as a scheduled job might. The restore below must still use the earlier,
    # complete snapshot.
    well(cluster.run(*SNAPSHOT))
    with nothing_lost(cluster):
        ran = cluster.run(*VERIFY)
        assert ran.code and key in ran.output
        (fix,) = (each for each in printed(ran.output) if "cluster.restore" in each.line)
        carry_out(cluster, fix.line)
    assert cluster.said(FIRST, f"sha256sum {key}") == before


def damaged_database(cluster):
    damage = "dd if=/dev/zero of=/var/lib/etcd/member/snap/db bs=4096 count=2 conv=notrunc"
    with nothing_lost(cluster):
        cluster.said(THIRD, f"systemctl stop etcd && {damage} && ! systemctl start etcd")
        assert [name for name, _ran in follow_advice(cluster)] == ["plan"]


def restore_latest(cluster):
    well(cluster.run(*SNAPSHOT))
    kubectl(cluster, "create configmap after-the-snapshot")
    carry_out(cluster, "ansible-playbook k8n.cluster.restore -b -K -e k8n_snapshot=latest")
    assert "after-the-snapshot" not in kubectl(cluster, "get configmaps")


def restore_in_place(cluster):
    _restore_snapshot_of(cluster, "0.3.0", "9cedc249")


def snapshot_of_the_last_release(cluster):
    _restore_snapshot_of(cluster, *LAST_RELEASE)


def directory_of_the_last_release(cluster):
    """State files that the last release wrote show neither drift nor a pending change."""
    for name in ("deployed", "hosts", "settings"):
        (cluster.directory / f".k8n/{name}.json").unlink()
    _run_release(cluster, *LAST_RELEASE, "ansible-playbook k8n.cluster.adopt -b")
    ran, findings = verify(cluster)
    well(ran)
    assert "host_changed" not in findings
    well(cluster.run(*PLAN))
    assert not cluster.state_file("plan.json")["steps"]


def _run_release(cluster, release, commit, command):
    """Run a playbook of an earlier release of this collection in the cluster directory."""
    cluster.unpack(
        ["git", "archive", commit, ":!tests"], f"{release}/ansible_collections/k8n/cluster"
    )
    ran = cluster.paste(f"ANSIBLE_COLLECTIONS_PATH=~/{release} {command} -K")
    well(ran)
    assert any(f"/{release}/" in each.place for each in ran.results)


def _restore_snapshot_of(cluster, release, commit):
    """Restore a snapshot that an earlier release of this collection took, on the running cluster.

    Pods that restarted after the snapshot must end up with IP addresses that Calico's restored IPAM data lists.
    """
    apply(cluster, web(cluster.image))
    assert_rolled_out(cluster, "daemonset/web")
    kubectl(cluster, "create secret generic before-the-snapshot")
    _run_release(cluster, release, commit, " ".join(SNAPSHOT))
    kubectl(cluster, "delete secret before-the-snapshot")
    kubectl(cluster, "create configmap after-the-snapshot")
    power_loss(cluster, [THIRD])
    output = carry_out(
        cluster, "ansible-playbook k8n.cluster.restore -b -K -e k8n_snapshot=latest"
    ).output
    assert output.index("ARE LOST") < output.index("STEP 1 of")
    assert "after-the-snapshot" not in kubectl(cluster, "get configmaps")
    kubectl(cluster, "delete secret before-the-snapshot")
    if cluster.network_plugin == "calico":
        handles = {each["spec"]["handleID"] for each in items(cluster, "ipamhandles")}
        for host in cluster.hosts:
            sandbox = cluster.said(
                host, "crictl pods -q --state ready --namespace default --label app=web"
            )
            assert f"k8s-pod-network.{sandbox}" in handles
    assert_web(cluster)
    kubectl(cluster, "delete daemonset,service web --cascade=foreground")


def etcd_ca_replaced_by_kubespray(cluster):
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


def no_snapshot(cluster):
    with nothing_lost(cluster, same_keys=False):
        lose_the_control_plane_host(cluster)
        shutil.rmtree(cluster.directory / ".k8n/snapshots")
        assert [name for name, _ran in follow_advice(cluster)] == ["snapshot", "restore"]

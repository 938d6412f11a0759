# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""All three control plane hosts are replaced by blank ones, and rebuilt from one encrypted snapshot."""

from __future__ import annotations

import json
import shutil
import subprocess

from _cluster import KILLED, SNAPSHOT, Watch, assert_etcd_healthy, kill, well
from _keys import all_keys_kept
from _kubernetes import apply, assert_ready, assert_rolled_out, kubectl, web
from _stacked import CONTROL_PLANE, FIRST, WORKER

# Prefixes of etcd keys that may disappear during the rebuild: controllers replace the pods and leases of lost hosts,
# and bootstrap tokens expire.
REPLACED = (
    "/registry/pods/",
    "/registry/leases/",
    "/registry/secrets/kube-system/bootstrap-token-",
)


def _encrypted_snapshot(cluster):
    for name in ("right.key", "wrong.key"):
        subprocess.run(["age-keygen", "-o", cluster.state / name], check=True)
    public = subprocess.check_output(["age-keygen", "-y", cluster.state / "right.key"], text=True)
    given = {"k8n_snapshot_dir": f"{cluster.state}/offsite", "k8n_snapshot_recipients": [public]}
    well(cluster.run(*SNAPSHOT, "-e", json.dumps(given)))
    (path,) = cluster.state.glob("offsite/*.tar.gz.age")
    return path


def _restore(cluster, snapshot, watch=None, key="right.key", name="cluster"):
    given = f"k8n_snapshot={snapshot} k8n_snapshot_identity={cluster.state / key} k8n_restore_cluster={name}"
    return cluster.run("ansible-playbook", "k8n.cluster.restore", "-b", "-e", given, watch=watch)


def _lose_uncommitted_state(cluster):
    """Simulate a new control node by deleting the cluster directory's files that are not kept in git.

    Ansible and Kubespray stay installed.
    """
    for name in ("artifacts", "credentials", ".k8n/facts", ".k8n/snapshots"):
        shutil.rmtree(cluster.directory / name, ignore_errors=True)
    for name in ("plan.json", "steps.json", "key.json"):
        (cluster.directory / ".k8n" / name).unlink(missing_ok=True)


def _assert_refusals(cluster, snapshot):
    cut = cluster.folder / "cut.age"
    cut.write_bytes(snapshot.read_bytes()[:-100])
    for ran, reason in (
        (_restore(cluster, cut), "Cannot decrypt"),
        (_restore(cluster, snapshot, key="wrong.key"), "no identity matched"),
        (_restore(cluster, snapshot, name="other"), "after its directory, not"),
    ):
        assert (ran.code, reason in ran.output) == (2, True), ran.output[-3000:]
    cluster.said(FIRST, "test ! -e /etc/kubernetes")


def rebuild(cluster):
    """Rebuild the control plane with the restore playbook, which is killed once and resumed.

    A container on the worker must keep running throughout.
    """
    objects = web(cluster.image)
    objects[0]["spec"]["template"]["spec"]["nodeSelector"] = {"kubernetes.io/hostname": WORKER}
    apply(cluster, objects)
    assert_rolled_out(cluster, "daemonset/web")
    running = "sudo /usr/local/bin/crictl ps -q --namespace default --name '^web$'"
    container = cluster.said(WORKER, running)
    assert container
    with all_keys_kept(cluster, FIRST, *REPLACED):
        snapshot = _encrypted_snapshot(cluster)
        for host in CONTROL_PLANE:
            cluster.reinstall(host)
        _lose_uncommitted_state(cluster)
        _assert_refusals(cluster, snapshot)
        assert _restore(cluster, snapshot, Watch("Stop all etcd members", kill)).code in KILLED
        assert "STEP 3 of" not in well(_restore(cluster, snapshot))
    assert_etcd_healthy(cluster, CONTROL_PLANE)
    assert_ready(cluster)
    assert cluster.said(WORKER, running) == container
    kubectl(cluster, "delete daemonset,service web --cascade=foreground")


def restore_in_place(cluster):
    """After a restore, no API server may still serve objects from its cache that are newer than the snapshot."""
    kubectl(cluster, "create secret generic before")
    well(cluster.run(*SNAPSHOT))
    kubectl(cluster, "delete secret before")
    kubectl(cluster, "create secret generic after")
    given = f"k8n_snapshot=latest k8n_restore_cluster={cluster.called}"
    well(cluster.run("ansible-playbook", "k8n.cluster.restore", "-b", "-e", given))
    cached = "--server https://127.0.0.1:6443 get --raw /api/v1/namespaces/default/secrets?resourceVersion=0"
    for host in CONTROL_PLANE:
        assert [
            each["metadata"]["name"] for each in json.loads(kubectl(cluster, cached, host))["items"]
        ] == ["before"]

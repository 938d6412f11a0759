# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""All three control plane hosts are replaced by blank ones, and rebuilt from one encrypted snapshot."""

from __future__ import annotations

import json
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest
from _cluster import (
    ADOPT,
    DEPLOY,
    ETCDCTL,
    NO_DOWNLOADS,
    LabCluster,
    Ran,
    Watch,
    assert_etcd_healthy,
    kill,
    well,
)
from _drill import follow_advice
from _keys import all_keys_kept
from _kubernetes import apply, assert_ready, assert_rolled_out, items, kubectl, web
from _shared import STACKED, stacked

*CONTROL_PLANE, WORKER = (f"node-{address.replace('.', '-')}" for address in STACKED)
FIRST = CONTROL_PLANE[0]
DONE = "DONE: the snapshot is restored, and the cluster is verified."
# Controllers replace the pods of lost hosts, and tokens expire.
REPLACED = (
    "/registry/pods/kube-system/", "/registry/leases/", "/registry/secrets/kube-system/bootstrap-token-",
)  # fmt: skip


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    """One run adds the worker and enables encryption at rest."""
    made = stacked(closed)
    for name in ("right.key", "wrong.key"):
        subprocess.run(["age-keygen", "-o", made.folder / name], check=True)
    made.listed(STACKED)
    made.sets("etcd", STACKED[:3])
    made.sets("vars", NO_DOWNLOADS)
    settings = made.directory / "group_vars/k8s_cluster/zz-encryption.yml"
    settings.write_text("kube_encrypt_secret_data: true\n")
    again = ["-e", '{"upgrade_cluster_setup": true}'] if made.is_deployed else []
    well(made.run(*DEPLOY, *again))
    return made


def snapshot(cluster: LabCluster) -> Path:
    (path,) = (cluster.folder / "offsite").glob("*.tar.gz.age")
    return path


def restore(cluster: LabCluster, watch: Watch | None = None, **changes: object) -> Ran:
    given = {
        "k8n_snapshot": snapshot(cluster),
        "k8n_snapshot_identity": cluster.folder / "right.key",
        "k8n_restore_cluster": "cluster.local",
        **changes,
    }
    command = [
        "ansible-playbook",
        "k8n.cluster.restore",
        "-b",
        "-e",
        json.dumps(given, default=str),
    ]
    return cluster.run(*command, watch=watch)


def reinstall(cluster: LabCluster, hosts: list[str]) -> None:
    for host in hosts:
        cluster.off(host)
    for host in hosts:
        cluster.lab("reinstall", host)
    shutil.copyfile(cluster.state / "known_hosts", cluster.directory / "known_hosts")


def lose_uncommitted_state(cluster: LabCluster) -> None:
    """As on a new control node, except that Ansible and Kubespray stay installed."""
    for name in ("artifacts", "credentials", ".k8n/facts", ".k8n/snapshots"):
        shutil.rmtree(cluster.directory / name, ignore_errors=True)
    for name in ("plan.json", "steps.json", "key.json"):
        (cluster.directory / ".k8n" / name).unlink(missing_ok=True)


def assert_refusals(cluster: LabCluster) -> None:
    cut = cluster.folder / "cut.age"
    cut.write_bytes(snapshot(cluster).read_bytes()[:-100])
    wrong = cluster.folder / "wrong.key"
    for ran, reason in (
        (restore(cluster, k8n_snapshot=cut), "Cannot decrypt"),
        (restore(cluster, k8n_snapshot_identity=wrong), "no identity matched"),
        (restore(cluster, k8n_restore_cluster="other"), "This cluster is not called"),
    ):
        assert (ran.code, reason in ran.output) == (2, True), ran.output[-3000:]
    cluster.said(FIRST, "test ! -e /etc/kubernetes")


def test_blank_hosts_are_rebuilt_after_an_interruption(cluster: LabCluster) -> None:
    objects = web(cluster.image)
    objects[0]["spec"]["template"]["spec"]["nodeSelector"] = {"kubernetes.io/hostname": WORKER}
    apply(cluster, objects)
    assert_rolled_out(cluster, "daemonset/web")
    running = "sudo /usr/local/bin/crictl ps -q --name '^web$'"
    container = cluster.said(WORKER, running)
    assert container
    kubectl(cluster, "create secret generic kept --from-literal=word=abc")
    cluster.said(
        FIRST, f"{ETCDCTL} get /registry/secrets/default/kept | grep -ac k8s:enc:secretbox"
    )
    kubeconfig = cluster.said(FIRST, "sudo base64 -w0 /etc/kubernetes/admin.conf")
    public = subprocess.check_output(["age-keygen", "-y", cluster.folder / "right.key"], text=True)
    given = {"k8n_snapshot_dir": f"{cluster.folder}/offsite", "k8n_snapshot_recipients": [public]}

    with all_keys_kept(cluster, FIRST, *REPLACED):
        well(cluster.run("ansible-playbook", "k8n.cluster.snapshot", "-b", "-e", json.dumps(given)))
        reinstall(cluster, CONTROL_PLANE)
        lose_uncommitted_state(cluster)
        assert_refusals(cluster)
        killed = restore(cluster, Watch("Stop all etcd members", kill))
        assert "ALL CHANGES TO KUBERNETES OBJECTS SINCE" in killed.output
        output = well(restore(cluster))
        assert "3. Install etcd (done)" in output
        assert "STEP 3 of" not in output
        assert DONE in output

    assert_etcd_healthy(cluster, CONTROL_PLANE)
    assert_ready(cluster)
    assert cluster.said(WORKER, running) == container
    read = "/usr/local/bin/kubectl --kubeconfig old.conf get secret kept -o jsonpath={.data.word}"
    assert cluster.said(FIRST, f"echo {kubeconfig} | base64 -d > old.conf && {read}") == "YWJj"


def test_a_running_cluster_returns_to_the_snapshot(cluster: LabCluster) -> None:
    kubectl(cluster, "delete secret kept")
    kubectl(cluster, "create secret generic later")
    assert DONE in well(restore(cluster))
    assert [each["metadata"]["name"] for each in items(cluster, "secrets")] == ["kept"]


def test_the_first_and_another_host_are_reinstalled_and_come_back(cluster):
    kubectl(cluster, "create secret generic newest --from-literal=word=abc")
    inventory = (cluster.directory / "cluster.k8n.yml").read_text()
    reinstall(cluster, [FIRST, WORKER])
    assert [name for name, _ran in follow_advice(cluster)] == ["plan"]
    assert (cluster.directory / "cluster.k8n.yml").read_text() == inventory
    assert_etcd_healthy(cluster, CONTROL_PLANE)
    assert_ready(cluster)
    assert kubectl(cluster, "get secret newest -o jsonpath={.data.word}", FIRST) == "YWJj"


def test_the_worker_leaves_and_is_a_blank_spare_again(cluster: LabCluster) -> None:
    kubectl(cluster, "delete daemonset,service web --cascade=foreground")
    reinstall(cluster, [WORKER])
    kubectl(cluster, f"delete node {WORKER}")
    kubectl(cluster, f"delete pods -A --force --field-selector spec.nodeName={WORKER}")
    cluster.listed(STACKED[:3])
    assert_ready(cluster)
    well(cluster.run(*ADOPT))
    assert [host["name"] for host in cluster.recorded()["hosts"]] == CONTROL_PLANE

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Adopt and change a cluster that plain Kubespray installed, with the settings of plain_kubespray.yml."""

from __future__ import annotations

import shutil
from contextlib import ExitStack

import _edits
import _place
import pytest
from _cluster import HERE, well
from _kubernetes import assert_ready, assert_web, items, kubectl, ready, settles
from _plain import PASSWORD, PlainCluster, operator_home
from _release import collection, missing
from _upgrade import version_of

ADDRESSES = ["10.107.66.11", "10.107.66.12", "10.107.66.13"]
SECRET = "/registry/secrets/default/kept"


@pytest.fixture(scope="module")
def cluster(no_cluster, kubespray, say):
    release = collection.revision(collection.selecting(version_of(kubespray)))
    # Skip if Kubespray's git repository is missing: the test needs the sample inventory, which the installed collection
    # lacks.
    if reason := missing(release):
        pytest.skip(reason)
    settings = (HERE / "plain_kubespray.yml").read_text()
    place = _place.make(say, settings=settings)
    with ExitStack() as stack:
        made = PlainCluster(stack.enter_context(operator_home()), "e2e-plain", ADDRESSES)
        say(f"the logs are in {made.folder}")
        made.up()
        stack.callback(made.lab, "down")
        stack.enter_context(place.serve(made.gateway))
        made.image = place.tools(made.gateway)
        made.set_up(release, {**place.group_vars(made.gateway), "zz-plain.yml": settings})
        made.listed(ADDRESSES[:2])
        # Deploy in the fixture, so that if the deployment fails, all tests fail at once instead of waiting for the
        # cluster.
        well(made.playbook("cluster.yml"))
        assert_settled(made)
        yield made


def assert_settled(cluster):
    """Wait until all nodes and system pods are Ready and the metrics API responds.

    While the metrics API is down, verify prints a warning and cannot delete its test namespace.
    """
    assert_ready(cluster)
    assert settles(lambda: "node2" in kubectl(cluster, "top nodes"))


def ours(cluster, name, *options):
    return well(cluster.playbook(f"k8n.cluster.{name}", *options))


def test_plain_kubespray_installs_the_cluster(cluster):
    assert "k8s_cluster" not in (cluster.inventory / "inventory.ini").read_text()
    assert ready(cluster) == {"node1", "node2"}


def test_plain_kubespray_cluster_has_the_non_default_settings_that_these_tests_need(cluster):
    pods = " ".join(pod["metadata"]["name"] for pod in items(cluster, "pods -n kube-system"))
    for name in ("etcd-node1", "nginx-proxy-node2", "kube-router-"):
        assert name in pods
    assert cluster.said("node2", "curl -s http://127.0.0.1:10249/proxyMode") == "nftables"
    assert cluster.on_host("node2", "su server -c 'sudo -n true'").returncode
    kubectl(cluster, "create secret generic kept --from-literal=key=value")
    cluster.said("node1", f"/usr/local/bin/etcdctl.sh get {SECRET} | grep -qa k8s:enc:secretbox")


def test_plan_shows_no_changes_after_adopting_a_plain_kubespray_cluster(cluster):
    output = ours(cluster, "adopt")
    assert "OVERWRITTEN" not in output and "Not checked for manual edits" not in output, output
    assert [host["name"] for host in cluster.recorded()["hosts"]] == ["node1", "node2"]
    assert "RESULT: no_changes" in ours(cluster, "plan")


def test_verify_passes_on_the_adopted_cluster_and_fails_if_pod_traffic_is_dropped(cluster):
    assert "VERIFY: 2 of 2 hosts" in ours(cluster, "verify")
    rule = "FORWARD -t mangle -j DROP"
    cluster.said("node2", f"iptables -I {rule}")
    try:
        broken = cluster.playbook("k8n.cluster.verify")
    finally:
        cluster.said("node2", f"iptables -D {rule}")
    assert_settled(cluster)
    assert broken.code == 2, broken.output[-5000:]
    assert "pod_network_broken" in broken.output


def test_manual_edits_survive_a_full_kubespray_run_with_the_variables_that_adopt_printed(cluster):
    shutil.rmtree(cluster.inventory / ".k8n")
    _edits.make(cluster, "node1", _edits.WITH_ETCD_POD)
    of_host, of_all = _edits.variables(ours(cluster, "adopt", *_edits.WAIT))
    (cluster.inventory / "host_vars").mkdir()
    (cluster.inventory / "host_vars/node1.yml").write_text(of_host)
    (cluster.inventory / "group_vars/k8s_cluster/zz-kept.yml").write_text(of_all)
    ours(cluster, "plan", "-e", "k8n_full_run=true")
    ran = cluster.playbook("k8n.cluster.apply", "-e", "k8n_full_run=true")
    well(ran)
    assert any("Rewrite kubeadm managed etcd" in each.task for each in ran.results if each.changed)
    _edits.assert_kept(cluster, "node1", _edits.WITH_ETCD_POD)
    assert kubectl(cluster, "get node node1 -o jsonpath={.status.capacity.pods}") == "150"
    assert kubectl(cluster, "get secret kept -o jsonpath={.data.key} | base64 -d") == "value"
    assert "RESULT: no_changes" in ours(cluster, "plan")


def test_plan_and_apply_add_a_worker_to_the_adopted_cluster(cluster):
    cluster.listed(ADDRESSES)
    assert "1. Add the worker node3" in ours(cluster, "plan")
    assert "DONE: 1 of 1 steps" in ours(cluster, "apply")
    assert ready(cluster) == {"node1", "node2", "node3"}
    assert_web(cluster)


def test_restoring_an_etcd_snapshot_reverts_later_changes_to_secrets(cluster):
    kubectl(cluster, "create secret generic before --from-literal=key=value")
    ours(cluster, "snapshot")
    snapshot = max((cluster.inventory / ".k8n/snapshots").glob("*.tar.gz"))
    kubectl(cluster, "delete secret before")
    kubectl(cluster, "create secret generic after")
    given = f"k8n_snapshot={snapshot} k8n_restore_cluster=mycluster"
    assert "DONE: the snapshot is restored" in ours(cluster, "restore", "-e", given)
    assert kubectl(cluster, "get secret before -o jsonpath={.data.key} | base64 -d") == "value"
    assert kubectl(cluster, "get secret after --ignore-not-found") == ""


def test_sudo_password_is_not_written_to_any_state_file_or_log(cluster):
    files = [path for path in cluster.folder.rglob("*") if path.is_file()]
    assert cluster.inventory / ".k8n/settings.json" in files
    assert not [path for path in files if PASSWORD.encode() in path.read_bytes()]

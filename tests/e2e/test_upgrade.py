# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""From one Kubespray to the next by plan and apply, interrupted once, while a Service and the API are asked."""

from __future__ import annotations

import shutil
from collections.abc import Callable
from pathlib import Path

import pytest
from _asked import api, ask_a_service, assert_no_request_lost, outages
from _cluster import APPLY, DEPLOY, PLAN, VERIFY, LabCluster, titles, well
from _fixes import printed
from _kubernetes import kubectl
from _place import Place
from _upgrade import OLD, VARIABLES, assert_upgraded, cordoned, install, version_of

ADDRESSES = ["10.107.64.11", "10.107.64.12"]
FIRST = "node-10-107-64-11"
# The only API server is away while it is replaced, and etcd's only member while it is.
MOST_SECONDS = 30
KEEP_ONE = ("-e", "k8n_snapshots_kept=1")


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    """Deployed with the older Kubespray, by the ansible-core that it wants."""
    made = closed("e2e-upgrade", ADDRESSES, OLD, control_plane=ADDRESSES[:1], vars=VARIABLES)
    well(made.run(*DEPLOY))
    ask_a_service(made, FIRST)
    shutil.copytree(made.directory / "group_vars", made.folder / "group_vars")
    return made


def swap_settings(cluster: LabCluster) -> None:
    """Those of the other Kubespray take the place of the present ones."""
    used, other = (folder / "group_vars" for folder in (cluster.directory, cluster.folder))
    aside = used.rename(cluster.folder / "aside")
    other.rename(used)
    aside.rename(other)


def test_another_kubespray_is_planned_as_an_upgrade(
    cluster: LabCluster, place: Place, kubespray: Path
) -> None:
    was, new = cluster.versions, place.versions()
    version = install(cluster, place, kubespray)
    planned = well(cluster.run(*PLAN))
    assert "\n1. Upgrade the cluster\n   Kubespray's upgrade_cluster.yml" in planned
    assert (
        f"Kubespray {OLD[1:]} to {version}, Kubernetes {was['kubernetes']} to {new['kubernetes']}, "
        f"etcd {was['etcd']} to {new['etcd']}." in planned
    )


def test_a_stale_variable_and_a_key_of_the_v2_store_block_until_they_are_gone(
    cluster: LabCluster,
) -> None:
    login = "--cacert $ETCDCTL_CACERT --cert $ETCDCTL_CERT --key $ETCDCTL_KEY"
    put = f"curl --fail {login} -X PUT -d value=x $ETCDCTL_ENDPOINTS/v2/keys/coreos.com/network"
    cluster.said(FIRST, f"sudo sh -c '. /etc/etcd.env; {put}'")
    refused = cluster.run(*PLAN, "-e", "ingress_nginx_enabled=true").output
    assert (
        "\nREFUSED: ingress_nginx_enabled is set, but this Kubespray release does not use it"
        in refused
    )
    assert "does not start with keys in the v2 store: coreos.com." in refused
    (cure,) = (each.line for each in printed(refused) if each.where == FIRST)
    cluster.said(FIRST, f"sudo sh -c '{cure}'")
    assert titles(cluster) == ["Upgrade the cluster"]


def test_an_upgrade_that_stops_half_way_leaves_no_node_cordoned(cluster: LabCluster) -> None:
    """At kubeadm's own check, which starts a Job: here none may be."""
    kubectl(cluster, "create quota no-jobs --hard=count/jobs.batch=0 --namespace kube-system")
    with outages(cluster, FIRST, api(ADDRESSES[:1])) as away:
        stopped = cluster.run(*APPLY)
    kubectl(cluster, "delete quota no-jobs --namespace kube-system")
    assert stopped.code != 0
    assert "CreateJob" in stopped.output, stopped.output[-5000:]
    said = "STOPPED in step 1 of 1 (Upgrade the cluster), at k8n.cluster.kubespray."
    assert said in stopped.output, stopped.output[-5000:]
    assert not cordoned(cluster)
    # etcd is the new one by now.
    assert max(away, default=0) < MOST_SECONDS


def test_half_way_the_older_kubespray_is_refused(
    cluster: LabCluster, place: Place, kubespray: Path
) -> None:
    """The record and the API server are still its own, and it would give etcd 3.5 the data of 3.6."""
    new = place.versions()
    left = f"An upgrade installed etcd {new['etcd']} and kubelet {new['kubernetes']} on this host"
    cluster.install(OLD)
    swap_settings(cluster)
    for command in (PLAN, DEPLOY, VERIFY):
        ran = cluster.run(*command)
        assert ran.code == 2
        assert left in " ".join(ran.output.split()), ran.output[-5000:]
    version = f"v{version_of(kubespray)}"
    way = well(cluster.run("ansible-playbook", "k8n.cluster.upgrade_path"))
    assert f"k8n.cluster.controller -e k8n_dir=. -e kubespray_version={version}" in way
    cluster.install(version)
    swap_settings(cluster)


def test_it_goes_on_to_the_end(cluster: LabCluster, place: Place) -> None:
    assert "An interrupted upgrade resumes: " in well(cluster.run(*PLAN))
    with outages(cluster, FIRST, api(ADDRESSES[:1])) as away:
        assert "DONE: 1 of 1 steps" in well(cluster.run(*APPLY, *KEEP_ONE))
    assert_upgraded(cluster, place)
    assert max(away) < MOST_SECONDS


def test_no_request_to_the_service_was_lost(cluster: LabCluster) -> None:
    assert_no_request_lost(cluster, FIRST)


def test_the_snapshot_of_the_first_attempt_has_outlived_the_upgrade(cluster: LabCluster) -> None:
    folder = cluster.directory / ".k8n" / "snapshots"
    deployed, first, second, upgraded = sorted(folder.iterdir())
    well(cluster.run("ansible-playbook", "k8n.cluster.snapshot", "-b", *KEEP_ONE))
    *automatic, _requested = sorted(folder.iterdir())
    assert automatic == [deployed, first, second, upgraded]

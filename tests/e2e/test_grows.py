# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A cluster of two hosts, both members of etcd, gets three workers by plan and apply.

One of them dies and one leaves, while apply is killed once. Then another one comes, and apply is killed again.
"""

from __future__ import annotations

import json
import os
import tarfile
from collections.abc import Callable
from pathlib import Path

import _measured
import pytest
from _cluster import (
    ADOPT,
    APPLY,
    NAMED,
    PLAN,
    LabCluster,
    Ran,
    apply_until,
    assert_etcd_healthy,
    titles,
    well,
)
from _kubernetes import items, ready, settles, whole
from _shared import PAIR, pair

FIRST, SECOND, THIRD, FOURTH, FIFTH, SIXTH = (
    f"node-{address.replace('.', '-')}" for address in PAIR
)
SNAPSHOT = ("ansible-playbook", "k8n.cluster.snapshot", "-b")
KEPT = (
    "manifests/kube-apiserver.yaml", "manifests/kube-controller-manager.yaml", "kubelet-config.yaml",
)  # fmt: skip
# When containerd and kubelet have started, and the containers that run, with how often each was started.
SERVICES = (
    "systemctl show containerd kubelet etcd --property ActiveEnterTimestamp; "
    "sudo /usr/local/bin/crictl ps -o json | grep -c CONTAINER_RUNNING"
)


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    made = pair(closed)
    made.sets("allow_even_etcd", True)
    return whole(made)


def members(cluster: LabCluster) -> list[str]:
    """The hosts that are written down."""
    return [host["name"] for host in cluster.recorded()["hosts"]]


def keep(cluster: LabCluster) -> None:
    """Where K8N_KEEP_PROBES names a folder, what kubelet reads there, for test_host_control_plane.py."""
    for name in KEPT if (folder := os.environ.get("K8N_KEEP_PROBES")) else ():
        text = cluster.said(FIRST, f"sudo cat /etc/kubernetes/{name}")
        Path(str(folder), Path(name).name).write_text(f"{text}\n", encoding="utf-8")


def add(cluster: LabCluster) -> Ran:
    """Apply the plan."""
    applied = cluster.run(*APPLY)
    assert "DONE: 1 of 1 steps" in well(applied)
    assert ready(cluster) == set(cluster.hosts)
    assert members(cluster) == list(cluster.hosts)
    return applied


def test_it_is_adopted_from_a_plain_inventory(cluster: LabCluster, tmp_path: Path) -> None:
    hosts = str(tmp_path / "hosts.yaml")
    well(cluster.run("ansible-inventory", "--list", "--yaml", "--export", "--output", hosts))
    well(cluster.run(*ADOPT, "-i", hosts))
    assert json.loads((tmp_path / ".k8n" / "deployed.json").read_text()) == cluster.recorded()


def test_a_member_that_is_no_control_plane_takes_a_snapshot_with_the_keys(
    cluster: LabCluster,
) -> None:
    for _twice in range(2):
        well(cluster.run(*SNAPSHOT, "--limit", SECOND, "-e", "k8n_snapshots_kept=1"))
    (archive,) = (cluster.directory / ".k8n" / "snapshots").glob("*Z.tar.gz")
    assert archive.stat().st_mode & 0o777 == 0o600
    with tarfile.open(archive) as tar:
        for name in ("etc/kubernetes/ssl/ca.key", "etc/ssl/etcd/ssl/ca-key.pem"):
            file = tar.extractfile(name)
            assert file
            assert file.read().decode().strip() == cluster.said(FIRST, f"sudo cat /{name}")


def test_three_workers_come_at_once(cluster: LabCluster) -> None:
    keep(cluster)
    assert members(cluster) == [FIRST, SECOND]
    assert cluster.recorded()["versions"] == {
        "kubernetes": cluster.versions["kubernetes"].removeprefix("v"), "kubespray": "2.31.0"
    }  # fmt: skip
    assert "PLAN: nothing to do." in well(cluster.run(*PLAN))
    before = {host: cluster.said(host, SERVICES) for host in (FIRST, SECOND)}

    cluster.listed(PAIR[:5])
    cluster.sets("etcd", None)
    # Of five hosts three would be members, had there been no cluster.
    assert cluster.groups()["etcd"] == [FIRST, SECOND]
    planned = well(cluster.run(*PLAN))
    assert f"1. Add the workers {THIRD}, {FOURTH}, {FIFTH}\n   Kubespray's scale.yml " in planned
    assert ready(cluster) == {FIRST, SECOND}
    _measured.keep(cluster.name, "three workers", add(cluster), 5, cluster.versions)
    assert {host: cluster.said(host, SERVICES) for host in before} == before


def test_a_dead_worker_goes_and_one_that_is_up(cluster: LabCluster) -> None:
    cluster.off(FOURTH)
    assert settles(lambda: ready(cluster) == {FIRST, SECOND, THIRD, FIFTH})
    cluster.listed([*PAIR[:2], PAIR[4]])
    assert titles(cluster) == [f"Remove the dead worker {FOURTH}", f"Remove the worker {THIRD}"]
    unnamed = cluster.run(*APPLY)
    assert unnamed.code == 2
    assert f"RESET: {THIRD} of the cluster cluster.local." in unnamed.output
    assert "STEP" not in unnamed.output
    # The first step is done, and the second node is drained.
    apply_until(cluster, rf'Drain node .*"host": "{THIRD}"', *NAMED)
    assert "DONE: 1 of 1 steps" in well(cluster.run(*APPLY, *NAMED))
    assert cluster.on_host(THIRD, "test -e /etc/kubernetes").returncode == 1
    assert {node["metadata"]["name"] for node in items(cluster, "nodes")} == {FIRST, SECOND, FIFTH}
    assert members(cluster) == [FIRST, SECOND, FIFTH]
    assert_etcd_healthy(cluster, [FIRST, SECOND])
    assert "PLAN: nothing to do." in well(cluster.run(*PLAN))


def test_one_worker_comes(cluster: LabCluster) -> None:
    cluster.listed([*PAIR[:2], *PAIR[4:]])
    assert titles(cluster) == [f"Add the worker {SIXTH}"]
    # It is a node by then, and not finished.
    apply_until(cluster, "/roles/kubernetes/node-label/")
    assert f"not recorded as complete: {SIXTH}." in well(cluster.run(*PLAN))
    add(cluster)

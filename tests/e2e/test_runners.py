# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Four blank workers join three times: with a killed runner, through two runners, and locally.

The last test writes the inputs and results of the model in docs/automation.md to .cache/runners.json.
"""

from __future__ import annotations

import json
import math
import os
import shutil
from collections.abc import Callable

import _runners
import pytest
from _cluster import APPLY, DEPLOY, NO_DOWNLOADS, PLAN, ROOT, LabCluster, Ran, well
from _kubernetes import kubectl, ready

NODES = [f"10.107.83.{number}" for number in range(11, 16)]
RUNNERS = ["10.107.83.21", "10.107.83.22"]
FIRST, *WORKERS = map(_runners.name, NODES)
TARGET = 0.4


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    made = closed(
        "e2e-runners",
        NODES + RUNNERS,
        control_plane=NODES[:1],
        etcd=1,
        workers="all",
        vars=NO_DOWNLOADS,
    )
    made.listed(NODES[:1])
    _runners.install(made, RUNNERS)
    well(made.run(*DEPLOY))
    shutil.copytree(made.directory / ".k8n", made.folder / "deployed")
    return made


def plan_blank_workers(cluster: LabCluster) -> None:
    """Replacing the containers is faster than remove_node.yml, and leaves no downloads behind."""
    if WORKERS[0] in cluster.hosts:
        for host in WORKERS:
            cluster.off(host)
            cluster.lab("reinstall", host)
            kubectl(cluster, f"delete node {host} --ignore-not-found")
            kubectl(cluster, f"delete pods -A --force --field-selector spec.nodeName={host}")
            cluster.said(FIRST, f"sudo find /etc/ssl/etcd/ssl -name 'node-{host}*' -delete")
        shutil.copyfile(cluster.state / "known_hosts", cluster.directory / "known_hosts")
        shutil.rmtree(cluster.directory / ".k8n")
        shutil.copytree(cluster.folder / "deployed", cluster.directory / ".k8n")
    cluster.listed(NODES)
    well(cluster.run(*PLAN))


def join(cluster: LabCluster, *options: str) -> tuple[Ran, float]:
    """The run, and the CPU seconds of its process tree. SSH masters and lock keepers detach, and are not counted."""
    before = sum(os.times()[2:4])
    ran = cluster.run(*APPLY, *options)
    seconds = sum(os.times()[2:4]) - before
    assert "DONE: 1 of 1 steps" in well(ran)
    assert (
        ready(cluster)
        == {host["name"] for host in cluster.recorded()["hosts"]}
        == {FIRST, *WORKERS}
    )
    return ran, seconds


def test_workers_join_although_a_runner_is_killed(cluster: LabCluster) -> None:
    plan_blank_workers(cluster)
    with _runners.killed(
        cluster, RUNNERS[0], WORKERS[0], "test -e /etc/systemd/system/kubelet.service"
    ):
        # The second runner gets two batches at once.
        ran = join(cluster, *_runners.option(cluster, [*RUNNERS, RUNNERS[1]]))[0]
    cluster.lab("on", _runners.name(RUNNERS[0]))
    batches = _runners.batch_cpu(cluster, RUNNERS[1])
    assert ran.output.count("LOST: ") == 1
    assert f"Batch replanned from the current node states: {WORKERS[0]} is " in ran.output
    assert {*batches} == {*WORKERS[:2], ",".join(WORKERS[2:])}
    for host in cluster.hosts:
        assert cluster.said(host, "ls .ansible/k8n-fence") == ""


def test_control_node_cpu(cluster: LabCluster) -> None:
    plan_blank_workers(cluster)
    ran, remote = join(cluster, *_runners.option(cluster, RUNNERS))
    assert (ran.output.count("\nBATCH "), ran.output.count("LOST: ")) == (2, 0)
    (two,) = _runners.batch_cpu(cluster, RUNNERS[1]).values()
    plan_blank_workers(cluster)
    local = join(cluster)[1]
    # The local run includes one batch of four workers.
    per_worker = (local - remote - two) / 2
    measured = {"local": local, "with_runners": remote, "ratio": remote / local}
    measured.update(c=remote / len(WORKERS), w=per_worker, f=two - 2 * per_worker)
    for hosts in (1000, 5000):
        batch = measured["f"] + 100 * measured["w"]
        measured[f"{hosts} workers: control node"] = hosts * measured["c"]
        measured[f"{hosts} workers: each of 10 runners"] = math.ceil(hosts / 100 / 10) * batch
    (ROOT / ".cache" / "runners.json").write_text(json.dumps(measured, indent=2))
    assert measured["ratio"] <= TARGET, measured

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Two workers are upgraded one at a time through runners. The first runner is killed while its node is cordoned."""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path

import _runners
from _cluster import APPLY, DEPLOY, PLAN, LabCluster, well
from _drill import steps
from _kubernetes import KUBECTL
from _place import Place
from _upgrade import OLD, VARIABLES, assert_upgraded, install

NODES = ["10.107.84.11", "10.107.84.12", "10.107.84.13"]
RUNNERS = ["10.107.84.21", "10.107.84.22"]
FIRST, *WORKERS = map(_runners.name, NODES)


def test_the_cordoned_node_is_finished_first(
    closed: Callable[..., LabCluster], place: Place, kubespray: Path
) -> None:
    cluster = closed(
        "e2e-rollout", NODES + RUNNERS, OLD, control_plane=NODES[:1], etcd=1, vars=VARIABLES
    )
    cluster.listed(NODES)
    _runners.install(cluster, RUNNERS)
    # The new version rejects this gate, so it must also leave kubeadm's ConfigMaps.
    gate = cluster.directory / "group_vars/k8s_cluster/z-gate.yml"
    gate.write_text("kube_feature_gates: [SizeMemoryBackedVolumes=true]")
    well(cluster.run(*DEPLOY))
    gate.unlink()
    install(cluster, place, kubespray)
    well(cluster.run("python", "-m", "pip", "install", "ansible-runner"))
    well(cluster.run(*PLAN))
    cordoned = f"{KUBECTL} --request-timeout=5s get node {WORKERS[0]} | grep SchedulingDisabled"
    with _runners.killed(cluster, RUNNERS[0], FIRST, cordoned):
        output = well(cluster.run(*APPLY, *_runners.option(cluster, RUNNERS)))
    assert f"Batch replanned from the current node states: {WORKERS[0]} is cordoned." in output
    assert re.findall(r"^BATCH .*: (.*)$", output, re.MULTILINE) == [WORKERS[0], *WORKERS]
    assert_upgraded(cluster, place)
    assert steps(cluster) == []

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Four workers join through two runners, one of which is killed."""

from __future__ import annotations

import _runners
from _cluster import PLAN, well
from _runners import NODES, RUNNERS, WORKERS


def test_workers_join_although_a_runner_is_killed(closed) -> None:
    cluster = closed("e2e-runners", NODES + RUNNERS, **_runners.LAYOUT)
    _runners.deploy_first(cluster)
    cluster.listed(NODES)
    well(cluster.run(*PLAN))
    with _runners.killed(
        cluster, RUNNERS[0], WORKERS[0], "test -e /etc/systemd/system/kubelet.service"
    ):
        # The second runner gets two batches at once.
        ran = _runners.join(cluster, *_runners.option(cluster, [*RUNNERS, RUNNERS[1]]))
    cluster.lab("on", _runners.name(RUNNERS[0]))
    batches = _runners.batch_cpu(cluster, RUNNERS[1])
    assert ran.output.count("LOST: ") == 1
    assert f"Batch replanned from the current node states: {WORKERS[0]} is " in ran.output
    assert {*batches} == {*WORKERS[:2], ",".join(WORKERS[2:])}
    for host in cluster.hosts:
        assert cluster.said(host, "ls .ansible/k8n-fence") == ""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measure the control node's CPU time for adding four workers, with and without remote runner machines.

Run as root; see tests/bench/README.md.
"""

from __future__ import annotations

import os
import shutil
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path

from runs import set_up

# Import `runs` first: it adds tests/e2e to sys.path, which the imports below need.
# isort: split
import _closed
import _place
import _runners
from _cluster import PLAN, LabCluster, well
from _kubernetes import kubectl
from _runners import FIRST, NODES, RUNNERS, WORKERS

TARGET = 0.4


def plan_blank_workers(cluster: LabCluster) -> None:
    """Reset the workers to blank hosts, and plan adding them.

    Replacing the containers is faster than remove_node.yml, and leaves no downloads behind.
    """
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


def cpu_seconds(cluster: LabCluster, *options: str) -> float:
    """Add the workers, and return the CPU seconds of ansible-playbook and its children.

    Detached processes are not counted: the SSH control masters, and those that renew the cluster lock.
    """
    plan_blank_workers(cluster)
    before = sum(os.times()[2:4])
    _runners.join(cluster, *options)
    return sum(os.times()[2:4]) - before


def main() -> int:
    kubespray = set_up()
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="k8n-")))
        hosts = LabCluster(folder, "bench-runners", NODES + RUNNERS)
        cluster = _closed.cluster(stack, _place.make(print), kubespray, hosts, _runners.LAYOUT)
        _runners.deploy_first(cluster)
        shutil.copytree(cluster.directory / ".k8n", folder / "deployed")
        remote = cpu_seconds(cluster, *_runners.option(cluster, RUNNERS))
        (batch,) = _runners.batch_cpu(cluster, RUNNERS[1]).values()
        local = cpu_seconds(cluster)
    print(
        f"Control node: {local:.0f} s alone, {remote:.0f} s with runners; ratio {remote / local:.2f}, target {TARGET}"
    )
    # `local - remote` is the CPU time of one batch of four workers, and `batch` that of a batch of two. Their
    # difference is therefore the cost of two workers.
    print(f"Runner: {(local - remote - batch) / 2:.0f} s per worker")
    return int(remote / local > TARGET)


if __name__ == "__main__":
    sys.exit(main())

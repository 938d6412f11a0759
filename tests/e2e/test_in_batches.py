# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Kubespray runs in batches on five hosts, three of them control planes."""

from __future__ import annotations

from collections.abc import Callable

from _cluster import ADOPT, LabCluster, well
from _kubernetes import assert_ready, items, settles, verified, whole
from _shared import five


def test_kubespray_in_batches_brings_a_setting_to_every_node(
    closed: Callable[..., LabCluster],
) -> None:
    cluster = whole(five(closed))
    given = "k8n_batch_playbook=k8n.cluster.kubespray k8n_batches_dir=batches"
    planned = well(cluster.run("ansible-playbook", "k8n.cluster.batches", "-e", given))
    # Each member of etcd alone, then both workers.
    assert "BATCHES: 4 for 5 hosts" in planned
    well(cluster.run("batches/run.sh", "-b", "-e", "kubelet_max_pods=99"))
    assert settles(
        lambda: {node["status"]["capacity"]["pods"] for node in items(cluster, "nodes")} == {"99"}
    )
    assert_ready(cluster)
    # Else verify holds the setting against what was deployed.
    well(cluster.run(*ADOPT))
    verified(cluster, 5)

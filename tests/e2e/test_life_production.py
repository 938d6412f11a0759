# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The life cycle of the cluster that docs/production.md describes."""

from __future__ import annotations

import pytest
from _life import Stage, living
from _production import ProductionCluster
from stages.production import cluster, team

STAGES = [
    Stage(cluster.up, checkpoint=True),
    Stage(cluster.holder_loses_its_link),
    Stage(team.personal_kubeconfig),
    Stage(cluster.maintain_renews),
    Stage(team.pull_requests),
    Stage(cluster.control_plane_host_replaced),
    Stage(cluster.restore_on_a_new_control_node),
]


@pytest.fixture(scope="module")
def life(no_cluster, kubespray, say):
    with living(ProductionCluster(say), STAGES, say) as made:
        yield made


@pytest.mark.parametrize("stage", STAGES, ids=lambda stage: stage.name)
def test_stage(life, stage):
    life.run(stage)

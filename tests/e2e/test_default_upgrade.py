# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Upgrade tests on the default cluster with a fourth host, which starts on the previous Kubernetes minor version."""

from __future__ import annotations

import _default
import pytest
from _life import Stage, living
from _sequences import maintain, play, renew, restore, setting, upgrade
from stages import upgrades

STAGES = [
    Stage(upgrades.up_with_previous_kubernetes, checkpoint=True),
    Stage(upgrades.closed_terminal, branch=True),
    Stage(upgrades.killed_twice, branch=True),
]


@pytest.fixture(scope="module")
def life(no_cluster, kubespray, say):
    with living(_default.described(say, upgrades.PREVIOUS, upgrades.UPGRADED), STAGES, say) as made:
        yield made


@pytest.mark.parametrize("stage", STAGES, ids=lambda stage: stage.name)
def test_stage(life, stage):
    life.run(stage)


def test_sequence(life, say):
    life.go_to(STAGES[0])
    play(life, say, "3", (upgrade, setting, renew, maintain, restore))

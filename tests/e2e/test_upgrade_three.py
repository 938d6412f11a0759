# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Three control plane hosts go from one Kubespray to the next, and the API answers all the time."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
from _asked import api, ask_a_service, assert_no_request_lost, outages
from _cluster import APPLY, PLAN, LabCluster, well
from _kubernetes import whole
from _place import Place
from _shared import STACKED, stacked
from _upgrade import OLD, assert_upgraded, install

FIRST = "node-10-107-65-11"


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    made = whole(stacked(closed, OLD))
    ask_a_service(made, FIRST)
    return made


def test_the_members_of_etcd_come_first(cluster: LabCluster, place: Place, kubespray: Path) -> None:
    install(cluster, place, kubespray)
    planned = well(cluster.run(*PLAN))
    assert f"\n1. Upgrade etcd on {', '.join(cluster.hosts)}\n" in planned
    assert "\n2. Upgrade the cluster\n" in planned


def test_the_api_answers_all_the_time(cluster: LabCluster, place: Place) -> None:
    with outages(cluster, FIRST, api(STACKED[:3])) as away:
        well(cluster.run(*APPLY))
    assert_upgraded(cluster, place)
    assert max(away, default=0) <= 1


def test_no_request_to_the_service_was_lost(cluster: LabCluster) -> None:
    assert_no_request_lost(cluster, FIRST)

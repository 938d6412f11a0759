# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A cluster of one host gets a second control plane by plan and apply, and gives it back."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from _asked import MOST_SECONDS, api, outages
from _cluster import APPLY, NAMED, PLAN, LabCluster, assert_etcd_healthy, well
from _kubernetes import items, ready, whole
from _shared import ONE, one

FIRST, SECOND = (f"node-{address.replace('.', '-')}" for address in ONE)


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    return whole(one(closed))


def headed(cluster: LabCluster, addresses: list[str]) -> None:
    """Name these hosts as the control plane, and have no others in the list."""
    cluster.listed(addresses)
    cluster.sets("control_plane", addresses)


def test_a_control_plane_host_comes_and_goes(cluster: LabCluster) -> None:
    headed(cluster, ONE)
    planned = well(cluster.run(*PLAN))
    assert f"1. Add the control plane host {SECOND}\n   Kubespray's cluster.yml\n" in planned
    with outages(cluster, FIRST, api(ONE)) as while_it_comes:
        assert "DONE: 1 of 1 steps" in well(cluster.run(*APPLY))
    assert ready(cluster, SECOND) == {FIRST, SECOND}
    assert_etcd_healthy(cluster, [FIRST])
    snapshot = max((cluster.directory / ".k8n" / "snapshots").iterdir())
    assert snapshot.stat().st_mode & 0o777 == 0o600

    headed(cluster, ONE[:1])
    planned = well(cluster.run(*PLAN))
    assert f"1. Remove the control plane host {SECOND}\n" in planned
    with outages(cluster, FIRST, api(ONE)) as while_it_goes:
        assert "DONE: 1 of 1 steps" in well(cluster.run(*APPLY, *NAMED))
    assert [node["metadata"]["name"] for node in items(cluster, "nodes")] == [FIRST]
    assert [host["name"] for host in cluster.recorded()["control_plane"]] == [FIRST]
    assert "PLAN: nothing to do." in well(cluster.run(*PLAN))
    # The only member of etcd restarts, since Kubespray makes a certificate for the new host.
    assert max(while_it_comes, default=0) < MOST_SECONDS
    assert while_it_goes == []

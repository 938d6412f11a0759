# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Interrupt and resume a two-host deployment at each point in PLACES, around the worker's join. It must end Ready."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from _cluster import NO_DOWNLOADS, LabCluster
from _interrupted import START, Place, assert_ends_ready, interrupt

pytestmark = pytest.mark.first_day

ADDRESSES = ["10.107.24.11", "10.107.25.11"]
FIRST, WORKER = "node-10-107-24-11", "node-10-107-25-11"
PLACES = [
    Place("kubeadm init", "/roles/kubernetes/client/", power=FIRST),
    # The delayed kill hits during `kubeadm join`, which keeps running on the worker afterwards.
    Place("join", 'Join to cluster if needed"', later=3),
    Place("network plugin", "/roles/network_plugin/flannel/", power=WORKER),
]


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    return closed("e2e-late", ADDRESSES, vars=NO_DOWNLOADS)


@pytest.fixture(scope="module")
def commands() -> list[list[str]]:
    """A list of the deployment commands that the tests have used so far. Its last item resumes the deployment."""
    return [START]


@pytest.mark.parametrize("where", PLACES, ids=lambda where: where.name)
def test_deployment_continues_to_the_next_interruption_point_and_is_killed_there(
    cluster: LabCluster, commands: list[list[str]], where: Place
) -> None:
    commands.append(interrupt(cluster, where, commands[-1]))


def test_printed_resume_command_finishes_the_deployment_with_ready_nodes(
    cluster: LabCluster, commands: list[list[str]]
) -> None:
    assert_ends_ready(cluster, commands[-1])

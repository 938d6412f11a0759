# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The fastest end-to-end test: deploy one host to a Ready node with the real Kubespray."""

from __future__ import annotations

import re
from collections.abc import Callable

import pytest
from _cluster import UP, LabCluster, Ran, assert_hosts
from _kubernetes import assert_ready, assert_web

pytestmark = pytest.mark.first_day

HOST = "node-10-107-11-11"


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    return closed("e2e-one", ["10.107.11.11"])


@pytest.fixture(scope="module")
def deployed(cluster: LabCluster) -> Ran:
    return cluster.run(*UP)


def test_up_playbook_deploys_a_single_host_to_a_ready_node(
    cluster: LabCluster, deployed: Ran
) -> None:
    assert deployed.code == 0, deployed.output[-5000:]
    assert cluster.groups()["etcd"] == [HOST]
    assert_hosts(cluster)
    assert_ready(cluster)


def test_verify_passes_and_states_that_a_single_etcd_member_tolerates_no_failure(
    deployed: Ran,
) -> None:
    assert "VERIFY: 1 of 1 host without findings." in deployed.output
    assert "Workload test passed: pods ran on 1 of 1 node," in deployed.output
    assert "etcd: 1 member, majority 1, survives no loss." in deployed.output


def test_up_playbook_prints_the_node_list_and_the_path_of_a_mode_0600_kubeconfig(
    cluster: LabCluster, deployed: Ran
) -> None:
    kubeconfig = cluster.directory / "artifacts" / "admin.conf"
    assert re.search(rf"^{HOST} +Ready +control-plane ", deployed.output, re.M)
    assert f"The kubeconfig is {kubeconfig}: " in deployed.output
    assert kubeconfig.stat().st_mode & 0o777 == 0o600


def test_pod_reaches_itself_through_its_service_name(cluster: LabCluster, deployed: Ran) -> None:
    assert_web(cluster)

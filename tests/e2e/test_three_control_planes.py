# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Five hosts, three of them control planes: the first loses its power and comes back."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from _cluster import DEPLOY, PLAN, LabCluster, Ran, assert_hosts
from _kubernetes import assert_ready, settles, verified
from _shared import five

pytestmark = pytest.mark.first_day

FIRST = "node-10-107-6-11"
STANDING = "2 of 3 members respond, quorum is 2: one more failure loses quorum."
# As each kubelet does: by its kubeconfig, which names the node's own balancer, and its certificate. kubectl is not on
# every node.
ASK = (
    "sudo sh -c 'curl --silent --fail --max-time 5 --cacert /etc/kubernetes/ssl/ca.crt "
    "--cert /var/lib/kubelet/pki/kubelet-client-current.pem "
    '"$(sed -n "s/^ *server: //p" /etc/kubernetes/kubelet.conf)/api/v1/nodes/$(hostname)"\''
)


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    return five(closed)


@pytest.fixture(scope="module")
def deployed(cluster: LabCluster) -> Ran:
    return cluster.run(*DEPLOY)


def test_one_command_ends_with_ready_nodes(cluster: LabCluster, deployed: Ran) -> None:
    assert deployed.code == 0, deployed.output[-5000:]
    assert_hosts(cluster)
    assert_ready(cluster)
    assert "VERIFY: 5 of 5 hosts without findings." in deployed.output


def test_without_the_first_control_plane_the_api_answers_on_every_node(
    cluster: LabCluster, deployed: Ran
) -> None:
    cluster.off(FIRST)
    for host in set(cluster.hosts) - {FIRST}:
        assert settles(lambda host=host: cluster.on_host(host, ASK).returncode == 0), host


def test_verify_names_it_and_says_what_still_holds(cluster: LabCluster, deployed: Ran) -> None:
    # At first an API server may be busy with the etcd member that is gone.
    said = verified(cluster, 4).output
    assert f"\n{FIRST} " in said
    assert STANDING in " ".join(said.split())


def test_plan_refuses_it_as_lost_or_down_and_finds_nothing_else(
    cluster: LabCluster, deployed: Ran
) -> None:
    said = cluster.run(*PLAN).output
    assert f"\nREFUSED: Lost or down: {FIRST}. etcd: {STANDING}\n" in said
    assert said.count("\nREFUSED: ") == 1


def test_it_comes_back_and_verify_passes(cluster: LabCluster, deployed: Ran) -> None:
    cluster.lab("on", FIRST)
    assert_ready(cluster)
    verified(cluster, 5)
    assert_hosts(cluster)

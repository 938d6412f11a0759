# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Interrupt and resume a one-host deployment at each point in PLACES. It must end Ready and pass verify."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from _cluster import NO_DOWNLOADS, LabCluster
from _interrupted import START, Place, assert_ends_ready, interrupt

pytestmark = pytest.mark.first_day

HOST = "node-10-107-4-11"
PLACES = [
    Place("preflight", '"task": "Inspect the host"'),
    Place("prepare", "/roles/prepare/tasks/hosts_line.yml:", power=HOST),
    Place("download", '"task": "Check and fetch the files and images"'),
    Place("container engine", 'Containerd | Unpack containerd archive"', power=HOST),
    # `later` delays the kill into the next task, whose certificate script then keeps running on the host.
    Place("etcd certificates", 'Gen_certs | copy certs generation script"', later=0.5),
    Place("etcd start", 'Configure | reload systemd"'),
    # Cut the power where Kubespray would consider the kubelet installed, because its environment file exists, although
    # its systemd unit is still missing.
    Place("kubelet", 'Write kubelet environment config file (kubeadm)"', power=HOST),
    # Plain Kubespray cannot resume from this point, where kubeadm has run but no network plugin is installed yet.
    Place("kubeadm init", 'Initialize first control plane node (1st try)"'),
    Place("after kubeadm init", "/roles/kubernetes-apps/cluster_roles/"),
    Place("apps", "/roles/kubernetes-apps/ansible/"),
    Place("verify", '"task": "Collect the cluster state from the host"'),
]


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    return closed("e2e-early", ["10.107.4.11"])


@pytest.fixture(scope="module")
def commands() -> list[list[str]]:
    """A list of the deployment commands that the tests have used so far. Its last item resumes the deployment."""
    return [START]


@pytest.mark.parametrize("where", PLACES, ids=lambda where: where.name)
def test_deployment_continues_to_the_next_interruption_point_and_is_killed_there(
    cluster: LabCluster, commands: list[list[str]], where: Place
) -> None:
    commands.append(interrupt(cluster, where, commands[-1]))
    if where.name == "etcd certificates":
        # The earlier interruptions have already tested resuming an image download, so turn downloads off to save time.
        cluster.sets("vars", NO_DOWNLOADS)


def test_printed_resume_command_finishes_the_deployment_with_ready_nodes(
    cluster: LabCluster, commands: list[list[str]]
) -> None:
    assert_ends_ready(cluster, commands[-1])

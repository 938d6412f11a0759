# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Interrupt a one-host deployment once at each point. Afterwards the cluster must be Ready and pass verify."""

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
    # The delay hits the next task, which generates the certificates and keeps running on the host.
    Place("etcd certificates", 'Gen_certs | copy certs generation script"', later=0.5),
    Place("etcd start", 'Configure | reload systemd"'),
    # Kubespray treats the kubelet as installed once this file exists, but its systemd unit is still missing.
    Place("kubelet", 'Write kubelet environment config file (kubeadm)"', power=HOST),
    # Kubespray alone cannot resume once kubeadm has run and no network plugin is installed yet.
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
    """The commands used so far. The last one resumes the deployment."""
    return [START]


@pytest.mark.parametrize("where", PLACES, ids=lambda where: where.name)
def test_deployment_continues_to_the_next_interruption_point_and_is_killed_there(
    cluster: LabCluster, commands: list[list[str]], where: Place
) -> None:
    commands.append(interrupt(cluster, where, commands[-1]))
    if where.name == "etcd certificates":
        # The runs so far have shown that images can be pulled after an interrupted pull, so skip downloads from now on.
        cluster.sets("vars", NO_DOWNLOADS)


def test_printed_resume_command_finishes_the_deployment_with_ready_nodes(
    cluster: LabCluster, commands: list[list[str]]
) -> None:
    assert_ends_ready(cluster, commands[-1])

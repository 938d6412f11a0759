# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Interrupted on one host from the beginning to the end, at each place once; then the cluster is Ready and verified."""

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
    # Within the next task, which goes on on the host: certificates are made.
    Place("etcd certificates", 'Gen_certs | copy certs generation script"', later=0.5),
    Place("etcd start", 'Configure | reload systemd"'),
    # By this file Kubespray takes the kubelet for installed, and its systemd unit is not there yet.
    Place("kubelet", 'Write kubelet environment config file (kubeadm)"', power=HOST),
    # Where kubeadm has run and no network plugin is there yet, Kubespray itself cannot go on.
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
    """The command with which the next run goes on, last."""
    return [START]


@pytest.mark.parametrize("where", PLACES, ids=lambda where: where.name)
def test_it_is_interrupted(cluster: LabCluster, commands: list[list[str]], where: Place) -> None:
    commands.append(interrupt(cluster, where, commands[-1]))
    if where.name == "etcd certificates":
        # Up to there the images were pulled again, which the interrupted pull has not hindered.
        cluster.sets("vars", NO_DOWNLOADS)


def test_the_printed_command_then_ends_with_ready_nodes(
    cluster: LabCluster, commands: list[list[str]]
) -> None:
    assert_ends_ready(cluster, commands[-1])

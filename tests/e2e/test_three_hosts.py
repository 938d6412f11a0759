# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Deploy three hosts in two subnets with the real Kubespray, deploy again, and then stop etcd members."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from _cluster import (
    DEPLOY,
    ETCDCTL,
    UNPROTECTED,
    VERIFY,
    LabCluster,
    Ran,
    assert_etcd_healthy,
    assert_hosts,
)
from _kubernetes import assert_ready, assert_web, items, settles
from _measured import total_off
from _shared import three

pytestmark = pytest.mark.first_day

# A play to append to site.yml. It saves the audit's prediction of which of Kubespray's assertions pass.
AUDIT = """\
- hosts: k8s_cluster
  gather_facts: false
  become: false
  tasks:
    - ansible.builtin.copy:
        content: "{{ __k8n_audit.gates | to_json }}"
        dest: "{{ playbook_dir }}/audit.json"
        mode: "0600"
      delegate_to: localhost
      run_once: true
"""


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    return three(closed)


@pytest.fixture(scope="module")
def first(cluster: LabCluster) -> Ran:
    """The first deployment, which also saves its audit result as audit.json."""
    site = cluster.directory / "site.yml"
    own = site.read_text()
    site.write_text(own + AUDIT)
    ran = cluster.run(*DEPLOY)
    site.write_text(own)
    return ran


def test_deploy_playbook_brings_three_hosts_to_ready_nodes(cluster: LabCluster, first: Ran) -> None:
    assert first.code == 0, first.output[-5000:]
    assert cluster.groups()["kube_control_plane"] == ["node-10-107-2-11"]
    assert len(cluster.groups()["etcd"]) == 3
    assert_hosts(cluster)
    assert_ready(cluster)
    assert "VERIFY: 3 of 3 hosts without findings." in first.output
    assert total_off(first.output) < 0.2


def test_pods_reach_pods_on_every_node_by_address_and_by_name(
    cluster: LabCluster, first: Ran
) -> None:
    assert_web(cluster)


def test_kubespray_assertions_that_the_audit_predicted_to_pass_do_pass_in_the_real_run(
    cluster: LabCluster, kubespray: Path, first: Ran
) -> None:
    audit: list[dict[str, Any]] = json.loads((cluster.directory / "audit.json").read_text())
    passed = {
        f"{gate['file']}:{gate['line']}": gate["id"] for gate in audit if gate["state"] == "passes"
    }
    met: dict[str, set[str]] = {}
    for result in first.results:
        gate = passed.get(result.place.removeprefix(f"{kubespray}/"))
        if gate:
            met.setdefault(gate, set()).add(result.state)
    assert {gate for gate, states in met.items() if "fails" in states} == set()
    # Every assertion that the audit predicted to pass must really have been reached by Kubespray.
    assert set(passed.values()) - set(met) == set()


def test_verify_reports_a_manual_change_on_a_host(cluster: LabCluster, first: Ran) -> None:
    """Edit the kubelet's configuration by hand. The edit stays, because the next test repairs it by deploying."""
    config = "/etc/kubernetes/kubelet-config.yaml"
    cluster.said("node-10-107-1-12", f"sudo sed -i 's/^maxPods: .*/maxPods: 250/' {config}")
    found = " ".join(cluster.run(*VERIFY).output.split())
    changed = "host_changed: This host has drifted from its deployed state:"
    assert f"{changed} {config}: maxPods is 250 instead of 110." in found


def test_second_deploy_restarts_nothing_and_tasks_of_this_collection_report_no_change(
    cluster: LabCluster, first: Ran
) -> None:
    began, pods = since(cluster, "etcd", "containerd"), started(cluster)
    again = cluster.run(*DEPLOY, *UNPROTECTED)
    assert again.code == 0, again.output[-5000:]
    assert {result.task for result in again.results if result.ours and result.changed} == set()
    assert since(cluster, "etcd", "containerd") == began
    assert started(cluster) == pods
    assert "VERIFY: 3 of 3 hosts without findings." in again.output
    assert not [each for each in again.results if "/download_container.yml" in each.place]
    # Check the progress line's estimated task count only from the etcd play on, because the estimate drops once the
    # downloads turn out to be skipped.
    assert total_off(again.output.partition("Prepare for etcd install")[2]) < 0.2
    assert_hosts(cluster)
    assert_web(cluster)


def since(cluster: LabCluster, *services: str) -> list[str]:
    """Return the start time of each service on each host."""
    return [
        cluster.said(host, f"systemctl show -P ActiveEnterTimestampMonotonic {service}")
        for host in cluster.hosts
        for service in services
    ]


def started(cluster: LabCluster) -> dict[str, int]:
    """Return the container restart count of every pod."""
    return {
        f"{pod['metadata']['namespace']}/{pod['metadata']['name']} {pod['metadata']['uid']}": sum(
            each["restartCount"] for each in pod["status"]["containerStatuses"]
        )
        for pod in items(cluster, "pods --all-namespaces")
    }


def test_etcd_survives_one_stopped_member_but_not_two_as_preflight_predicted(
    cluster: LabCluster, first: Ran
) -> None:
    said = "survives the loss of 1. The loss of the zone 10.107.1.0/24 stops etcd."
    assert f"etcd: 3 members, majority 2, {said}" in first.output
    zone, last = ["node-10-107-1-11", "node-10-107-1-12"], "node-10-107-2-11"
    assert writes(cluster, last)
    cluster.said(zone[0], "sudo systemctl stop etcd")
    # Retry the write, because the two remaining members may have to elect a new leader first.
    assert settles(lambda: writes(cluster, last))
    cluster.said(zone[1], "sudo systemctl stop etcd")
    assert not writes(cluster, last)
    for member in zone:
        cluster.said(member, "sudo systemctl start etcd")
    assert_etcd_healthy(cluster, [*zone, last])


def writes(cluster: LabCluster, member: str) -> bool:
    """Return True if a write through this etcd member succeeds."""
    done = cluster.on_host(member, f"{ETCDCTL} --command-timeout 10s put k8n-e2e x")
    assert done.stdout.strip() == "OK" or done.returncode, done.stderr
    return done.returncode == 0

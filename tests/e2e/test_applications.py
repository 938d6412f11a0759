# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A StatefulSet that starts slowly keeps a ready endpoint while the default cluster is maintained and upgraded."""

from __future__ import annotations

import json
import time
from contextlib import contextmanager

import pytest
from _cluster import PLAN, VERIFY, well
from _default import FIRST, SECOND, THIRD
from _kubernetes import apply, items, kubectl, settles
from test_maintain import QUICK_SHUTDOWN, Firmware, repeated

MAINTAIN = ("ansible-playbook", "k8n.cluster.maintain", "-b", "-e", "k8n_maintain_reboot=always")
UPGRADE = ("ansible-playbook", "k8n.cluster.kubespray", "-b", "-e", "k8n_playbook=upgrade_cluster")
READY = "kubectl --request-timeout=2s get endpointslices -l kubernetes.io/service-name=slow -o json"


@pytest.fixture(scope="module")
def cluster(default_cluster):
    """Each replica has only its own node to return to."""
    labels = {"app": "slow"}
    container = {
        "name": "main",
        "image": default_cluster.image,
        "command": ["sleep", "infinity"],
        "readinessProbe": {
            "exec": {"command": ["true"]},
            "initialDelaySeconds": 45,
            "timeoutSeconds": 20,
        },
    }
    required = "requiredDuringSchedulingIgnoredDuringExecution"
    on_workers = {"key": "kubernetes.io/hostname", "operator": "In", "values": [SECOND, THIRD]}
    affinity = {
        "nodeAffinity": {required: {"nodeSelectorTerms": [{"matchExpressions": [on_workers]}]}},
        "podAntiAffinity": {
            required: [{"topologyKey": on_workers["key"], "labelSelector": {"matchLabels": labels}}]
        },
    }
    pod = {"containers": [container], "affinity": affinity, "terminationGracePeriodSeconds": 1}
    replicas = {
        "replicas": 2,
        "podManagementPolicy": "Parallel",
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": pod},
    }
    named = {"metadata": {"name": "slow"}}
    service = {
        "apiVersion": "v1",
        "kind": "Service",
        **named,
        "spec": {"selector": labels, "ports": [{"port": 80}]},
    }
    apply(
        default_cluster,
        [service, {"apiVersion": "apps/v1", "kind": "StatefulSet", **named, "spec": replicas}],
    )
    yield default_cluster
    kubectl(default_cluster, "delete statefulset,service slow")


def ready(cluster):
    """None while the API is down."""
    done = cluster.on_host(FIRST, READY)
    slices = None if done.returncode else json.loads(done.stdout)["items"]
    return slices and sum(
        one["conditions"]["ready"] for each in slices for one in each["endpoints"] or ()
    )


@contextmanager
def always_served(cluster):
    assert settles(lambda: ready(cluster) == 2)
    with repeated(lambda: time.sleep(3) or ready(cluster)) as seen:
        yield
    assert {*seen} - {None} == {1, 2}


def powered(cluster):
    """Starts rebooted hosts again. A real host would also reset the control node's old connections."""
    power = Firmware(cluster, "")

    def poll():
        power.poll()
        while power.started:
            cluster.on_host(FIRST, f"ss -K dst {cluster.hosts[power.started.pop()]}")

    return repeated(poll)


def test_pods_without_masquerading_are_reported(cluster):
    if cluster.network_plugin != "calico":
        pytest.skip("K8N_E2E_BUNDLE supplies no Calico.")
    patch = """calicoctl.sh patch ippool default-pool -p '{"spec": {"natOutgoing": %s}}'"""
    cluster.said(FIRST, patch % "false")
    ran = cluster.run(*VERIFY)
    cluster.said(FIRST, patch % "true")
    assert "pod_egress_failed" in well(ran)
    assert "pod_egress_failed" not in well(cluster.run(*VERIFY))


def test_the_binaries_reject_arguments_before_anything_changes(cluster):
    wrong = {
        "kubelet_feature_gates": ["DynamicKubeletConfig=true"],
        "kube_kubeadm_apiserver_extra_args": {"insecure-port": 0, "event-ttl": "1h"},
        "kube_apiserver_enable_admission_plugins": ["NodeRestriction", "PodSecurityPolicy"],
    }
    ran = cluster.run(*UPGRADE, "--tags", "kubelet", "-e", json.dumps(wrong))
    assert ran.code
    for text in (
        "gate: DynamicKubeletConfig",
        "args: --insecure-port.",
        "plugins: PodSecurityPolicy.",
    ):
        assert text in ran.output
    assert "DynamicKubelet" not in cluster.said(SECOND, "cat /etc/kubernetes/kubelet-config.yaml")


def test_an_upgrade_is_planned_and_its_preflight_accepts_other_versions(cluster):
    """A mock of an older cluster: only the record is edited."""
    path = cluster.directory / ".k8n/deployed.json"
    recorded = path.read_text()
    path.write_text(recorded.replace("2.31.0", "2.30.0"))
    try:
        assert "removes: none seen. The metric" in well(cluster.run(*PLAN))
        well(
            cluster.run(
                "ansible-playbook",
                "k8n.cluster.preflight",
                "-b",
                "-e",
                '{"k8n_planned": {"upgrade": []}}',
            )
        )
    finally:
        path.write_text(recorded)
        (path.parent / "plan.json").unlink(missing_ok=True)


def test_the_drains_of_an_upgrade_wait(cluster):
    (cluster.directory / "gate.yml").write_text("- ansible.builtin.shell: echo >> /run/gate")
    cluster.said(THIRD, "rm -f /run/gate")
    with always_served(cluster):
        output = well(
            cluster.run(
                *UPGRADE, "--tags", "pre-upgrade,post-upgrade", "-e", "k8n_workload_gate=gate.yml"
            )
        )
    assert "StatefulSet default/slow (1 of 2 ready)" in output
    assert cluster.said(THIRD, "wc -l < /run/gate").strip() == "2"


def test_maintenance_from_the_control_plane_host(cluster):
    for host in cluster.hosts:
        cluster.said(host, QUICK_SHUTDOWN)
    with always_served(cluster), powered(cluster):
        stopped = cluster.run(*MAINTAIN).output
        assert "so you must reboot it yourself" in stopped, stopped[-5000:]
    cluster.off(FIRST)
    cluster.lab("on", FIRST)
    cluster.attach()
    well(cluster.run(*MAINTAIN))

    assert not any(node["spec"].get("unschedulable") for node in items(cluster, "nodes"))
    assert "MAINTENANCE PLAN for 3 hosts" in well(cluster.run(*MAINTAIN, "--check"))

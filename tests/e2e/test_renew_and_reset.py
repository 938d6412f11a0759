# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A cluster of one host gets other settings, and its certificates are renewed; then all of it is taken off the host."""

from __future__ import annotations

from collections.abc import Callable

import _measured
import pytest
from _cluster import ADOPT, APPLY, PLAN, LabCluster, well
from _faults import Broken, Fault
from _kubernetes import KUBECTL, kubectl, ready, settles, whole
from _shared import one

HOST = "node-10-107-11-11"
KUBELET = "/var/lib/kubelet/pki/kubelet"
RESET = ("ansible-playbook", "k8n.cluster.reset", "-b", "-e")
SCHEDULER = "sudo /usr/local/bin/crictl pods --name kube-scheduler --state ready -q"
UNITS = ("containerd", "etcd", "kubelet")
CONTAINERS = "sudo /usr/local/bin/crictl ps -q"
# That registry is known nowhere: only the mirror has it.
MIRRORS = """\
containerd_registries_mirrors:
  - prefix: "{{ registry_host }}"
    mirrors: &here [{host: "http://{{ registry_host }}", capabilities: [pull, resolve], skip_verify: true}]
  - {prefix: images.example, mirrors: *here}
"""
PULL = "sudo timeout 60 /usr/local/bin/crictl pull images.example/e2e-tools:1"
PODS = f"test $({KUBECTL} get node {HOST} -o jsonpath={{.status.allocatable.pods}}) = 99"
REGISTRY = f"{KUBECTL} -n kube-system get pods -l k8s-app=registry | grep 1/1"
GATE = "MaxUnavailableStatefulSet=true"


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    return whole(one(closed))


def set_to(cluster: LabCluster, name: str, text: str) -> None:
    """Set something for Kubespray as a user does, beside what was set before."""
    path = cluster.directory / "group_vars" / "k8s_cluster" / f"zz-{name}.yml"
    path.write_text(text, encoding="utf-8")


def began(cluster: LabCluster) -> dict[str, str]:
    """When each service has started."""
    show = "systemctl show {} --property ActiveEnterTimestamp"
    return {unit: cluster.said(HOST, show.format(unit)) for unit in UNITS}


@pytest.mark.parametrize(
    ("name", "text", "tags", "restarts", "proof"),
    [
        ("kubelet_max_pods", "kubelet_max_pods: 99", "download,kubelet", {"kubelet"}, PODS),
        ("containerd_registries_mirrors", MIRRORS, "container-engine,facts", set(), PULL),
        ("registry_enabled", "registry_enabled: true", "download,registry", set(), REGISTRY),
    ],
    ids=["kubelet", "mirror", "addon"],
)
def test_another_setting_comes_by_a_part_of_kubespray(
    cluster: LabCluster, name: str, text: str, tags: str, restarts: set[str], proof: str
) -> None:
    assert cluster.on_host(HOST, proof).returncode
    before, running = began(cluster), {*cluster.said(HOST, CONTAINERS).split()}
    set_to(cluster, name, text)
    planned = well(cluster.run(*PLAN))
    assert f"1. Apply the settings {name}\n   Kubespray's cluster.yml --tags {tags}\n" in planned

    applied = cluster.run(*APPLY)

    assert "DONE: 1 of 1 steps" in well(applied)
    _measured.keep(cluster.name, name, applied, len(cluster.hosts), cluster.versions)
    assert settles(lambda: cluster.on_host(HOST, proof).returncode == 0)
    assert {unit for unit, when in began(cluster).items() if when != before[unit]} == restarts
    assert running <= {*cluster.said(HOST, CONTAINERS).split()}
    assert "PLAN: nothing to do." in well(cluster.run(*PLAN))


def test_an_addon_that_is_switched_off_is_removed_by_hand(cluster: LabCluster) -> None:
    set_to(cluster, "registry_enabled", "registry_enabled: false")
    refused = cluster.run(*PLAN)
    assert refused.code == 2
    assert (
        "REFUSED: registry_enabled is disabled, but the resources of the add-on registry remain"
        in refused.output
    )
    assert cluster.said(HOST, "ls /etc/kubernetes/addons/registry")
    kubectl(
        cluster, "-n kube-system delete rs/registry svc/registry cm/registry-config sa/registry"
    )
    well(cluster.run(*ADOPT))
    assert "PLAN: nothing to do." in well(cluster.run(*PLAN))


def test_a_feature_gate_comes_to_the_control_plane(cluster: LabCluster) -> None:
    """By itself Kubespray's cluster.yml would leave the API server as it is."""
    set_to(cluster, "gates", f"kube_feature_gates: [{GATE}]")
    assert ",kubelet -e '{\"upgrade_cluster_setup\": true}'" in well(cluster.run(*PLAN))
    applied = cluster.run(*APPLY)
    assert "DONE: 1 of 1 steps" in well(applied)
    _measured.keep(
        cluster.name, "kube_feature_gates", applied, len(cluster.hosts), cluster.versions
    )
    assert GATE in cluster.said(HOST, "ps -C kube-apiserver -o args=")
    assert "PLAN: nothing to do." in well(cluster.run(*PLAN))


def test_certificates_near_their_end_are_renewed(cluster: LabCluster) -> None:
    Broken(cluster, HOST, HOST).make(Fault("certificate_soon"), "inject")
    cluster.said(
        HOST,
        f"sudo openssl req -x509 -nodes -newkey rsa:2048 -subj /CN=x -days 5 -keyout {KUBELET}.key -out {KUBELET}.crt",
    )
    others = "systemctl show containerd etcd --property ActiveEnterTimestamp"
    before, scheduler = (cluster.said(HOST, each) for each in (others, SCHEDULER))

    planned = well(cluster.run(*PLAN))
    assert f"1. Renew the certificates of Kubernetes on {HOST}\n   k8n.cluster.renew\n" in planned
    assert "DONE: 1 of 1 steps" in well(cluster.run(*APPLY))

    for path in ("/etc/kubernetes/ssl/front-proxy-client.crt", f"{KUBELET}.crt"):
        # 300 days.
        cluster.said(HOST, f"sudo openssl x509 -noout -checkend 25920000 -in {path}")
    assert ready(cluster) == {HOST}
    assert cluster.said(HOST, others) == before
    assert cluster.said(HOST, SCHEDULER) != scheduler


def test_a_reset_wants_the_name_of_the_cluster(cluster: LabCluster) -> None:
    name = cluster.recorded()["settings"]["cluster_name"]
    refused = cluster.run(*RESET, f"k8n_reset=not-{name}")
    assert refused.code == 2
    assert f"the cluster in {cluster.directory}, with the hosts {HOST}." in refused.output
    assert f"This cluster is not called 'not-{name}'. Nothing was changed." in refused.output
    assert ready(cluster) == {HOST}

    well(cluster.run(*RESET, f"k8n_reset={name}"))
    for path in ("/etc/kubernetes", "/var/lib/etcd/member", "/usr/local/bin/kubelet"):
        cluster.said(HOST, f"sudo test ! -e {path}")
    assert not (cluster.directory / ".k8n" / "deployed.json").exists()

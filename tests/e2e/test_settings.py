# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings of the default cluster take effect. Each is read back from the running component."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import yaml
from _cluster import ADOPT, APPLY, ETCDCTL, PLAN, VERIFY, well
from _default import FIRST, SECOND
from _fixes import printed
from _kubernetes import items, kubectl, settles

MORE = yaml.safe_load(Path(__file__).with_name("more_settings.yml").read_text())
LASTING = {
    "kube_scheduler_leader_elect_lease_duration": "25s",
    "dns_min_replicas": 3,
    "kube_encrypt_secret_data": True,
    "calico_vxlan_mode": "CrossSubnet",
    "calico_mtu": 1400,
}
# Settings that enable cert-manager with the pause image, because the lab lacks the real images. Its webhook then never
# responds, so verify's check for that is lowered to a warning.
CERT_MANAGER = {
    "cert_manager_enabled": True,
    "k8n_checks": {"webhook_silent": "warn"},
    "k8n_verify_wait_seconds": 30,
    **{
        f"cert_manager_{name}_image_{part}": f"{{{{ pod_infra_image_{part} }}}}"
        for name in ("controller", "cainjector", "webhook")
        for part in ("repo", "tag")
    },
}
LEFTOVERS = (
    "test -e /etc/containerd/certs.d/quay.io",
    "systemctl is-active k8s-certs-renew.timer",
    "grep tcp_fin_timeout /etc/sysctl.d/99-sysctl.conf",
    "kubectl get nodes -l rack -o name | grep .",
    "kubectl get nodes -o yaml | grep PreferNoSchedule",
)


@pytest.fixture
def cluster(default_cluster):
    if default_cluster.network_plugin != "calico":
        pytest.skip("K8N_E2E_BUNDLE supplies no Calico.")
    return default_cluster


def configure(cluster, **variables):
    (cluster.directory / "group_vars/k8s_cluster/zz-settings.yml").write_text(
        yaml.safe_dump(variables)
    )


def statuses(cluster):
    applied = json.loads((cluster.directory / ".k8n/plan-result.json").read_text())["applied"]
    return {name: each["status"] for name, each in applied.items()}


def lease_is(cluster, seconds):
    read = "-n kube-system get lease kube-scheduler -o jsonpath={.spec.leaseDurationSeconds}"
    return settles(lambda: kubectl(cluster, read) == str(seconds))


def test_verify_reports_failed_pod_egress_if_calico_nat_outgoing_is_off(cluster):
    patch = """calicoctl.sh patch ippool default-pool -p '{"spec": {"natOutgoing": %s}}'"""
    cluster.said(FIRST, patch % "false")
    ran = cluster.run(*VERIFY)
    cluster.said(FIRST, patch % "true")
    assert "pod_egress_failed" in well(ran)
    assert "pod_egress_failed" not in well(cluster.run(*VERIFY))


def test_changed_settings_take_effect_after_apply_or_are_reported_as_pending_or_no_effect(cluster):
    cluster.on_host(FIRST, "kubectl create secret generic older --from-literal=word=abc")
    mirror = [
        {
            "host": "http://10.107.70.1:5000",
            "capabilities": ["pull", "resolve"],
            "skip_verify": True,
        }
    ]
    configure(
        cluster,
        **LASTING,
        containerd_registry_auth=[
            {"registry": "images.example.org", "username": "a", "password": "b"}
        ],
        containerd_registries_mirrors=[
            {"prefix": each, "mirrors": mirror} for each in ("10.107.70.1:5000", "quay.io")
        ],
        auto_renew_certificates=True,
        additional_sysctl=[{"name": "net.ipv4.tcp_fin_timeout", "value": 45}],
        node_labels={"rack": "one"},
        node_taints=["old=yes:PreferNoSchedule"],
    )
    planned = cluster.run(*PLAN)
    for command in (each for each in printed(planned.output) if "calicoctl" in each.line):
        cluster.run_printed(FIRST, command.line)
        planned = cluster.run(*PLAN)
    assert "containerd_registry_auth: no effect" in well(planned)

    well(cluster.run(*APPLY))

    assert lease_is(cluster, 25)
    assert settles(lambda: len(items(cluster, "pods -n kube-system -l k8s-app=kube-dns")) == 3)
    cluster.said(
        FIRST, f"{ETCDCTL} get /registry/secrets/default/older | grep -ac k8s:enc:secretbox"
    )
    assert "via 10.107.70.12 " in cluster.said(FIRST, "ip route")
    assert "1450" in "".join(
        cluster.on_host(host, "cat /sys/class/net/cali*/mtu").stdout for host in cluster.hosts
    )
    assert [each for each in LEFTOVERS if cluster.on_host(FIRST, each).returncode] == []
    found = statuses(cluster)
    assert (found["calico_mtu"], found["containerd_registry_auth"]) == ("pending", "no effect")
    assert {found[name] for name in LASTING if name != "calico_mtu"} == {"in effect"}
    later = well(cluster.run(*PLAN))
    assert "PLAN: no steps, but not every setting is in effect." in later
    assert "calico_mtu: pending" in later


def test_apply_cleans_up_after_removed_settings_and_activates_newly_added_ones(cluster):
    more = {name: value for each in MORE for name, value in each["variables"].items()}
    cluster.on_host(
        FIRST,
        "kubectl create namespace cert-manager; kubectl -n cert-manager create secret generic ca",
    )
    configure(cluster, **LASTING, **more, **CERT_MANAGER)
    well(cluster.run(*PLAN))

    well(cluster.run(*APPLY))

    assert [each for each in LEFTOVERS if not cluster.on_host(FIRST, each).returncode] == []
    kubectl(cluster, "-n cert-manager get secret/ca deployment/cert-manager")
    assert "cert_manager_enabled" in (cluster.directory / ".k8n/settings.json").read_text()
    kubectl(cluster, "delete --ignore-not-found -f /etc/kubernetes/addons/cert_manager")
    configure(cluster, **LASTING, **more)
    well(cluster.run(*ADOPT))
    hosts = {"control_plane": FIRST, "worker": SECOND}
    assert [
        each["variables"]
        for each in MORE
        if cluster.on_host(hosts[each["host"]], each["check"]).returncode
    ] == []


def test_manual_scheduler_config_edit_is_detected_and_apply_can_load_or_revert_it(cluster):
    cluster.said(
        FIRST,
        "sed -i 's/leaseDuration: 25s/leaseDuration: 20s/' /etc/kubernetes/kubescheduler-config.yaml",
    )
    assert "configuration_not_loaded" in cluster.run(*VERIFY).output
    assert "kube_scheduler_leader_elect_lease_duration: recorded as deployed, but" in well(
        cluster.run(*PLAN)
    )

    ignoring = ("-e", "k8n_ignore_live_settings=kube_scheduler_leader_elect_lease_duration")
    assert "1. Load the changed configuration" in well(cluster.run(*PLAN, *ignoring))
    well(cluster.run(*APPLY, *ignoring))
    assert lease_is(cluster, 20)

    well(cluster.run(*PLAN))
    well(cluster.run(*APPLY))
    assert lease_is(cluster, 25)


def test_disabling_the_dns_autoscaler_removes_it_and_resets_the_coredns_replicas(cluster):
    path = cluster.directory / "group_vars/k8s_cluster/zz-settings.yml"
    for enabled, replicas in ((True, "3"), (False, "2")):
        configure(cluster, **{**yaml.safe_load(path.read_text()), "enable_dns_autoscaler": enabled})
        well(cluster.run(*PLAN))
        well(cluster.run(*APPLY))
        assert (
            kubectl(cluster, "-n kube-system get deployment coredns -o jsonpath={.spec.replicas}")
            == replicas
        )
        assert (
            "dns-autoscaler" in kubectl(cluster, "-n kube-system get deployments,configmaps")
        ) == enabled

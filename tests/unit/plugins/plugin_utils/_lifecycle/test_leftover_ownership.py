# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that only objects and files that Kubespray still owns are deleted.

The templates are real; the API is a mock.
"""

from __future__ import annotations

from functools import cache

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.observation import Host, Observer
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import guard
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.effects import planning
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.settings import Settings
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._lifecycle.test_effects import (
    expected,
    history,
    observed,
    verdict,
)
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import needs_kubespray

pytestmark = needs_kubespray
LABELS = {
    "addonmanager.kubernetes.io/mode": "Reconcile",
    "app.kubernetes.io/name": "metrics-server",
}
APPLIED = {"labels": LABELS, "managedFields": [{"manager": "kubectl-client-side-apply"}]}
VIP = {
    "kube_vip_enabled": True, "kube_vip_address": "192.0.2.9", "kube_vip_arp_enabled": True,
    "kube_vip_controlplane_enabled": True, "loadbalancer_apiserver": {"address": "192.0.2.9"},
}  # fmt: skip


def host(directory="/nonexistent", **objects):
    found = Host(
        dict.fromkeys(("bin_dir", "kube_config_dir", "containerd_cfg_dir"), str(directory))
    )
    found.components = list
    found.get = lambda target: next(
        (
            {"kind": kind, "metadata": {"name": "x", **each}}
            for kind, each in objects.items()
            if target.startswith(f"{kind}/")
        ),
        None,
    )
    return found


def planned(found, on):
    effects = planning.Effects(found, observed(found, Observer(on).state))
    return effects.attach([Settings(("one",), "cluster")], [*found])[0]


@cache
def disabled(name="metrics_server_enabled"):
    return expected({name: True}, {name: False})


def test_objects_of_a_disabled_addon_are_deleted_if_nobody_modified_them():
    step = planned(disabled(), host(Service=APPLIED, ServiceAccount=APPLIED))
    assert "Service/kube-system/metrics-server" in [each["target"] for each in step.follow_ups]


@pytest.mark.parametrize(
    "metadata",
    [
        {"annotations": {"meta.helm.sh/release-name": "metrics"}},
        {"annotations": {"argocd.argoproj.io/tracking-id": "metrics"}},
        {"labels": {**LABELS, "kustomize.toolkit.fluxcd.io/name": "infra"}},
        {"managedFields": [*APPLIED["managedFields"], {"manager": "Terraform"}]},
        {"managedFields": [*APPLIED["managedFields"], {"manager": "kubectl-edit"}]},
        {"ownerReferences": [{"kind": "Addon", "name": "metrics"}]},
        {"labels": {"k8s-app": "metrics-server"}},
    ],
    ids=str,
)
def test_disabled_addon_is_not_deleted_if_another_tool_manages_any_of_its_objects(metadata):
    cluster = host(Service={**APPLIED, **metadata}, ServiceAccount=APPLIED)
    step = planned(disabled(), cluster)
    assert not [each for each in step.follow_ups if each["target"].startswith("Service")]
    assert sum(each.startswith("Kept,") for each in step.effects) == 2
    assert verdict(disabled(), Observer(cluster).state).status.value == "in effect"


def test_kubectl_delete_is_not_suggested_for_objects_managed_by_helm():
    found, cluster = (
        disabled("cert_manager_enabled"),
        host(Service={"managedFields": [{"manager": "helm"}]}),
    )
    assert found["cert_manager_enabled"]["commands"]
    assert "kubectl delete" not in str(planned(found, cluster).effects)
    assert planning.Effects(found, observed(found, Observer(cluster).state)).removable == {*found}


def test_objects_of_a_disabled_addon_are_not_deleted_if_they_cannot_be_read():
    (step,) = planning.Effects(disabled(), {}).attach(
        [Settings(("one",), "cluster")], [*disabled()]
    )
    assert not step.follow_ups


@pytest.mark.parametrize(("edit", "deleted"), [("", True), ('ca = "/etc/mine.pem"', False)])
def test_config_file_of_a_removed_mirror_is_deleted_only_if_it_was_not_edited(
    tmp_path, edit, deleted
):
    name, places = "containerd_registries_mirrors", {"containerd_cfg_dir": str(tmp_path)}
    (tmp_path / "certs.d/quay.io").mkdir(parents=True)
    (tmp_path / "certs.d/quay.io/hosts.toml").write_text(f'server = "https://quay.io"\n{edit}')
    found = expected({**places, name: [{"prefix": "quay.io", "mirrors": []}]}, {**places, name: []})
    assert bool(planned(found, host()).follow_ups) == deleted
    assert verdict(found, Observer(host()).state).needs_run == deleted


@pytest.mark.parametrize(
    ("key", "value", "deleted"),
    [("vm.swappiness", 1, True), ("vm.swappiness", 7, False), ("net.ipv4.ip_forward", 1, False)],
)
def test_removed_sysctl_key_is_deleted_unless_edited_by_hand_or_set_by_kubespray_itself(
    tmp_path, key, value, deleted
):
    (tmp_path / "sysctl").write_text(f"{key}={value}\n")
    file = {"sysctl_file_path": str(tmp_path / "sysctl")}
    found = expected({**file, "additional_sysctl": [{"name": key, "value": 1}]}, file)
    assert bool(planned(found, host()).follow_ups) == deleted
    assert verdict(found, Observer(host()).state).needs_run == deleted


def test_disabling_the_local_load_balancer_does_not_delete_the_nginx_proxy_manifest():
    name, given = "loadbalancer_apiserver_localhost", {"kube_apiserver_bind_address": "192.0.2.1"}
    found = expected(given, {**given, name: False})[name]
    assert "file" not in [each["action"] for each in found["follow_ups"]]
    assert "nginx-proxy.yml is kept" in str(found["notes"])


@pytest.mark.parametrize(
    ("more", "switch", "is_risk"),
    [
        ({}, "kube_vip_enabled", True),
        ({}, "kube_vip_controlplane_enabled", True),
        ({}, "kube_vip_arp_enabled", True),
        ({"loadbalancer_apiserver": {"address": "api.example.org"}}, "kube_vip_enabled", True),
        ({"loadbalancer_apiserver": {"address": "192.0.2.10"}}, "kube_vip_enabled", False),
        (
            {"kube_vip_controlplane_enabled": False, "kube_vip_services_enabled": True},
            "kube_vip_enabled",
            True,
        ),
        ({"kube_vip_enabled": False}, "kube_vip_arp_enabled", False),
    ],
)
def test_disabling_a_kube_vip_address_in_use_needs_confirmation(more, switch, is_risk):
    risks = guard.recorded(history({**VIP, **more}, {**VIP, **more, switch: False}), True)
    assert [each.variable for each in risks] == [switch] * is_risk

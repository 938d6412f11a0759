# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test what is restarted after a setting changes, and how the setting is confirmed to be in effect.

The templates are those of the real Kubespray.
"""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import activation
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.observation import Host, Observer
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.history import History
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.recorded import STATE
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import guard, model
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.differences import changes
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.effects import (
    planning,
    verdicts,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.effects.expectations import (
    Builder,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.effects.model import checks_of
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.settings import Settings
from ansible_collections.k8n.cluster.tests.unit.kubespray_defaults import chosen
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import needs_kubespray

pytestmark = needs_kubespray
PROXY = "http://proxy.example.org:3128"


def history(old, new):
    # Kubespray's default is the text of a list, which ansible-core 2.19 and later no longer convert.
    old, new = ({"ssl_ca_dirs": [], **each} for each in (old, new))
    deployed = History(chosen(**old), None, b"key")
    return History(chosen(**new), STATE.loads(deployed.text(deployed.digests, True)), b"key")


def expected(old, new):
    found = history(old, new)
    return Builder(found, "one").changed(found.changed(found.recorded.hosts))


def observed(expectations, state):
    return {
        "one": {
            "states": {name: state(each) for name, each in checks_of(expectations, "one").items()}
        }
    }


def verdict(expectations, state):
    (found,) = verdicts.decide(expectations, observed(expectations, state)).values()
    return found


@pytest.mark.parametrize(
    ("name", "old", "new", "follow_up"),
    [
        (
            "http_proxy",
            PROXY,
            None,
            "file /etc/systemd/system/containerd.service.d/http-proxy.conf",
        ),
        (
            "http_proxy",
            "http://a:secret@proxy.example.org",
            None,
            "line /etc/apt/apt.conf=Acquire::http::proxy",
        ),
        ("https_proxy", PROXY, f"{PROXY}0", "line /etc/apt/apt.conf=Acquire::https::proxy"),
        ("kube_vip_enabled", True, False, "file /etc/kubernetes/manifests/kube-vip.yml"),
        (
            "metrics_server_enabled",
            True,
            False,
            "object Deployment.apps/kube-system/metrics-server",
        ),
        ("node_labels", {"a": "b", "c": "d"}, {"a": "b"}, "label one=c"),
        ("dns_nodes_per_replica", None, 4, "recreate ConfigMap/kube-system/dns-autoscaler"),
    ],
)
def test_changed_setting_schedules_cleanup_of_the_files_objects_or_labels_it_leaves_behind(
    name, old, new, follow_up
):
    found = expected(*({} if each is None else {name: each} for each in (old, new)))[name]
    assert follow_up in [f"{each['action']} {each['target']}" for each in found["follow_ups"]]


@pytest.mark.parametrize(
    "name",
    [
        "registry_enabled",
        "cert_manager_enabled",
        "local_path_provisioner_enabled",
        "enable_nodelocaldns",
    ],
)
def test_addons_that_hold_data_or_serve_pods_are_never_deleted(name):
    found = expected({name: True}, {name: False})[name]
    assert [each for each in found["follow_ups"] if each["action"] != "rollout"] == []
    assert not any("Namespace" in each or "Secret" in each for each in found["commands"])


@pytest.mark.parametrize(
    ("name", "value", "stays"),
    [
        ("containerd_registry_auth", [{"registry": "a", "password": "b"}], True),
        ("flannel_backend_type", "host-gw", False),
    ],
)
def test_variable_that_changes_nothing_on_the_cluster_is_reported_as_having_no_effect(
    name, value, stays
):
    found = verdict(expected({}, {name: value}), None)
    assert (found.status.value, found.needs_run) == ("no effect", stays)


@pytest.mark.parametrize("values", [("200m", "["), ("[", "200m")])
def test_manifest_that_renders_to_invalid_yaml_causes_no_object_checks_or_deletions(values):
    name = "metrics_server_limits_cpu"
    old, new = ({"metrics_server_enabled": True, name: each} for each in values)
    found = expected(old, new)[name]
    assert (found["checks"], found["follow_ups"]) == ([], [])


def test_unsetting_kube_vip_together_with_its_options_deletes_its_manifest_once():
    old = {"kube_vip_enabled": True, "kube_vip_arp_enabled": True, "kube_vip_address": "192.0.2.9"}
    assert [each["action"] for each in expected(old, {})["kube_vip_enabled"]["follow_ups"]] == [
        "file"
    ]


def test_plan_still_lists_an_already_deployed_variable_that_has_no_effect():
    given = {"containerd_registry_auth": [{"registry": "a", "password": "b"}]}
    effects = planning.Effects(Builder(history(given, given), "one").unchanged(), {})
    assert ([*dict(effects.open({}))], effects.contradicted) == ([*given], {})


def test_changed_cilium_cli_version_needs_a_kubespray_run():
    found = history({}, {"cilium_cli_version": "0.18.0"})
    assert [*changes.find(found, found.recorded.hosts, ()).reached] == ["cilium_cli_version"]


def test_setting_is_reported_as_in_effect_only_if_the_running_component_uses_it():
    found = expected({}, {"kube_scheduler_leader_elect_lease_duration": "25s"})
    states = {
        "active": "in effect",
        "stale": "pending",
        "differs": "pending",
        "written": "not observable",
        None: "not observable",
    }
    assert {
        state: verdict(found, lambda _check, state=state: state).status.value for state in states
    } == states


def test_removal_of_a_registry_mirror_is_pending_until_its_hosts_toml_is_deleted(tmp_path):
    places = dict.fromkeys(("bin_dir", "kube_config_dir", "containerd_cfg_dir"), str(tmp_path))
    name, host, file = (
        "containerd_registries_mirrors",
        Host(places),
        tmp_path / "certs.d/quay.io/hosts.toml",
    )
    file.parent.mkdir(parents=True)
    file.write_text('server = "https://quay.io"')
    found = expected({**places, name: [{"prefix": "quay.io", "mirrors": []}]}, {**places, name: []})
    (step,) = planning.Effects(found, observed(found, Observer(host).state)).attach(
        [Settings(("one",), "cluster")], [name]
    )
    (follow_up,) = model.read(model.Plan((step,), (), "", "").text()).steps[0].follow_ups

    assert activation.follow_up(host, follow_up, check_mode=True)
    assert verdict(found, Observer(host).state).needs_run
    assert [activation.follow_up(host, follow_up, check_mode=False) for _again in range(2)] == [
        True,
        False,
    ]
    assert verdict(found, Observer(host).state).status.value == "in effect"


def test_predicting_the_effect_of_secret_encryption_writes_no_key_file(tmp_path):
    given = {"credentials_dir": str(tmp_path)}
    assert expected(given, {**given, "kube_encrypt_secret_data": True})["kube_encrypt_secret_data"][
        "checks"
    ]
    assert [*tmp_path.iterdir()] == []


def test_changing_the_registry_volume_size_needs_confirmation():
    old = {"registry_enabled": True, "registry_storage_class": "fast"}
    risks = guard.recorded(history(old, {**old, "registry_disk_size": "1Gi"}), True)
    assert [each.variable for each in risks] == ["registry_disk_size"]

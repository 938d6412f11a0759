# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the comparison of the live cluster with the real Kubespray's templates and with the state file."""

from __future__ import annotations

import os
import re

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.settings import grouped
from ansible_collections.k8n.cluster.plugins.module_utils._host import storage_settings
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import drift
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.requirements import shapes
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import kept
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings.wanted import Wanted
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.index.source import Index
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import guard
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.risks import manual_edits
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.settings import Settings
from ansible_collections.k8n.cluster.tests.unit.kubespray_defaults import chosen
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import needs_kubespray
from test_effects import history

# Skip without the real Kubespray. Its kubeadm template cannot be rendered on the newest ansible-core, which that
# Kubespray does not support.
pytestmark = needs_kubespray
KUBELET, API = (
    "/etc/kubernetes/kubelet-config.yaml",
    "/etc/kubernetes/manifests/kube-apiserver.yaml",
)
RUNTIME = 'plugins."io.containerd.cri.v1.runtime".containerd.runtimes.gpu.runtime_type'


@pytest.fixture(autouse=True)
def without_address_filters(monkeypatch):
    """Remove collection filters from the templates, because unit tests load no collections."""
    text = Index.text
    monkeypatch.setattr(
        Index,
        "text",
        lambda *given: re.sub(
            r"\| *ansible\.utils\.\w+(\([^)]*\))?|ansible\.builtin\.", "", text(*given)
        ),
    )


@pytest.mark.parametrize(
    ("path", "name", "value", "variable"),
    [
        (KUBELET, "maxPods", "250", "kubelet_max_pods"),
        (KUBELET, "logging.verbosity", "4", "kubelet_config_extra_args"),
        ("/etc/etcd.env", "ETCD_QUOTA_BACKEND_BYTES", "8589934592", "etcd_quota_backend_bytes"),
        ("/etc/etcd.env", "ETCD_ENABLE_PPROF", "true", "etcd_extra_vars"),
        (API, "--event-ttl", "2h", "event_ttl_duration"),
        (API, "--goaway-chance", "0.001", "kube_kubeadm_apiserver_extra_args"),
        (
            API,
            "spec.containers.command.'--oidc-username-prefix",
            "oidc:'",
            "kube_kubeadm_apiserver_extra_args",
        ),
        (
            "/etc/containerd/config.toml",
            RUNTIME,
            '"io.containerd.runc.v2"',
            "containerd_additional_runtimes",
        ),
    ],
)
def test_suggested_inventory_variable_preserves_a_manual_edit_of_a_config_file(
    path, name, value, variable
):
    files = {"one": {path: {name: value}}}
    found = manual_edits.find(history({}, {}), files)
    assert [*found.refusals(())] and not [*found.refusals(["manual_edits"])]
    pasted = yaml.safe_load("\n".join(found.lines[3:]))
    assert [*pasted] == [variable]
    assert not manual_edits.find(history(pasted, pasted), files).lines


def test_previously_deployed_and_run_time_computed_values_are_not_reported_as_edits():
    kubelet = {
        "maxPods": "99",
        "resolvConf": '"/run/systemd/resolve/resolv.conf"',
        "cgroupDriver": "cgroupfs",
        "systemCgroups": "/system.slice",
    }
    files = {
        "one": {
            KUBELET: kubelet,
            API: {"--secure-port": "6443", "--etcd-servers": "https://a:2379"},
        }
    }
    assert not manual_edits.find(history({"kubelet_max_pods": 99}, {}), files).lines


@pytest.mark.parametrize(("live", "is_edit"), [("NodeRestriction", False), ("AlwaysDeny", True)])
def test_default_of_kubeadm_is_no_edit_when_a_new_setting_replaces_it(live, is_edit):
    files = {"one": {API: {"--enable-admission-plugins": live}}}
    new = {"kube_apiserver_enable_admission_plugins": ["AlwaysPullImages"]}
    assert bool(manual_edits.find(history({}, new), files).lines) is is_edit


def test_overwriting_a_value_templated_from_host_facts_needs_no_confirmation():
    given = {"kubelet_config_extra_args": {"podsPerCore": "{{ ansible_processor_vcpus }}"}}
    assert not manual_edits.find(
        history(given, given), {"one": {KUBELET: {"podsPerCore": "4"}}}
    ).hosts


@pytest.mark.parametrize(("tags", "hosts"), [("apps", []), ("kubelet", ["one"]), ("", ["one"])])
def test_manual_edit_needs_confirmation_only_if_a_plan_step_overwrites_the_file(tags, hosts):
    files = {"one": {KUBELET: {"maxPods": "{{ 6 * 7 }}"}}}
    found = manual_edits.find(history({}, {}), files, [Settings((), "cluster", tags=tags)])
    assert found.hosts == hosts
    assert "kubelet_max_pods" not in str(found.lines)


@pytest.mark.parametrize(
    ("name", "value", "blocks"),
    [
        ("kubeadm_patches", {"enabled": False}, True),
        ("kube_feature_gates", "A=true", True),
        ("etcd_extra_vars", ["A=1"], True),
        ("containerd_additional_runtimes", {"name": "a"}, True),
        ("kubeadm_patches", "{{ [] }}", False),
        ("crio_registries", "unused with containerd", False),
    ],
)
def test_variable_of_the_wrong_type_is_rejected_only_if_this_cluster_uses_it(name, value, blocks):
    found = chosen(**{name: value})
    assert bool([*shapes.find(found.root, found.own("one"), found.values("one"), None)]) is blocks


def test_adding_hosts_is_refused_if_calico_uses_etcd_but_calico_datastore_is_not_set(tmp_path):
    (tmp_path / "etc/cni/net.d").mkdir(parents=True)
    (tmp_path / "etc/cni/net.d/10-calico.conflist").write_text('{"etcd_endpoints": "a"}')
    states = {"one": {"storage": storage_settings.collect({}, tmp_path)}}
    assert [*guard.of_new_hosts(history({}, {}), states, ["one"])]
    fixed = history({}, {"calico_datastore": "etcd"})
    assert not [*guard.of_new_hosts(fixed, states, ["one"])]
    (risk,) = guard.recorded(fixed, True)
    assert guard._observed([risk], fixed, states) == []


def findings(state, recorded=None, **settings):
    groups = {"kube_control_plane": ["one"], "etcd": ["one"]}
    record = recorded and deployed.of_groups(groups, {"one": "192.0.2.1"})._replace(
        settings=recorded
    )
    wanted = Wanted(groups, {"192.0.2.1": "one"}, True, settings, "1.35.4", "", "")
    return [each["id"] for _place, each in kept.judge(wanted, record, {"one": state}, {})]


@pytest.mark.parametrize(
    ("name", "live"),
    [
        ("etcd_deployment_type", "host"),
        ("etcd_data_dir", "/srv/etcd/"),
        ("containerd_storage_dir", "/srv/c"),
    ],
)
def test_inventory_setting_is_compared_with_the_live_host_rather_than_the_state_file(
    tmp_path, name, live
):
    (tmp_path / "etc/containerd").mkdir(parents=True)
    (tmp_path / "etc/containerd/config.toml").write_text('root = "/srv/c"')
    (tmp_path / "etc/etcd.env").write_text("ETCD_DATA_DIR=/srv/etcd")
    server = {
        "version": None,
        "cluster_name": None,
        "services": [],
        "pods": [],
        "etcd": [],
        "runtime": None,
    }
    state = {"control_plane": server, "storage": storage_settings.collect({}, tmp_path)}
    assert findings(state, {name: "wrong"}, **{name: "wrong"}) == ["cluster_setting_changed"]
    assert findings(state, {name: "wrong"}, **{name: live}) == []


@pytest.mark.parametrize(
    ("last", "keys", "blocks"), [(9, "", True), (1, "", False), (9, "/registry/pods", False)]
)
def test_changed_peer_address_in_an_unused_etcd_database_is_reported(tmp_path, last, keys, blocks):
    (tmp_path / "var/lib/etcd/member/snap").mkdir(parents=True)
    (tmp_path / "var/lib/etcd/member/snap/db").write_text(
        f'"peerURLs":["https://192.0.2.{last}:2380"]{keys}'
    )
    # Extend the file to the size of a newly created etcd 3.6 database.
    os.truncate(tmp_path / "var/lib/etcd/member/snap/db", 16_801_792)
    state = {
        "control_plane": None,
        "unused_etcd_peers": storage_settings.unused_etcd_peers({}, tmp_path),
    }
    assert findings(state) == ["cluster_member_moved"] * blocks


@pytest.mark.parametrize(
    ("recorded", "drifts"), [({}, False), ({"/etc/etcd.env": {"ETCD_MAX_WALS": "5"}}, True)]
)
def test_etcd_env_drift_is_reported_only_if_the_state_file_has_a_baseline_for_it(recorded, drifts):
    assert bool([*drift.judge(recorded, {"/etc/etcd.env": {"ETCD_MAX_WALS": "9"}})]) is drifts


def test_line_deleted_from_the_kubelet_config_is_reported_but_needs_no_confirmation():
    given = history({}, {})
    roles = manual_edits.Roles(given.root)
    values = manual_edits.Predictor(roles, given.values("one")).values
    live = grouped(manual_edits.Templates(roles.index, values).render(values)[KUBELET])
    del live["protectKernelDefaults"]
    found = manual_edits.find(given, {"one": {KUBELET: live}})
    _heading, line = found.lines
    assert "protectKernelDefaults is missing" in line and not found.hosts


@pytest.mark.parametrize(
    ("flag", "value", "variable"),
    [
        ("--quota-backend-bytes", "4294967296", "etcd_quota_backend_bytes"),
        ("--max-wals", "9", "etcd_extra_vars"),
    ],
)
def test_suggested_inventory_variable_preserves_a_manually_edited_etcd_pod_flag(
    flag, value, variable
):
    flags = {"--name": "one", "--listen-metrics-urls": "http://127.0.0.1:2381", flag: value}
    files = {"one": {"/etc/kubernetes/manifests/etcd.yaml": flags}}
    given = {"etcd_deployment_type": "kubeadm"}
    pasted = yaml.safe_load("\n".join(manual_edits.find(history(given, given), files).lines[3:]))
    assert [*pasted] == [variable]
    assert not manual_edits.find(history(given | pasted, given | pasted), files).lines


def test_confirmation_message_states_whether_the_old_value_was_read_from_the_host():
    changed = history({"containerd_snapshotter": "native"}, {"containerd_snapshotter": "zfs"})
    risks = [*guard.recorded(changed, True)]
    ((recorded, _fix),) = guard.refusals(risks, ())
    assert "not observed" in recorded
    states = {"one": {"storage": {"containerd_snapshotter": "btrfs"}}}
    ((observed, _fix),) = guard.refusals(guard._observed(risks, changed, states), ())
    assert "one uses btrfs" in observed and "not observed" not in observed

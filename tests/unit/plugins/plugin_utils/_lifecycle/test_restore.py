# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test when k8n.cluster.restore refuses to run, the order of its phases, and how it resumes."""

from __future__ import annotations

import json
from types import MappingProxyType

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.recovery.restore import (
    model,
    phases,
    refusals,
    run,
)

CA = {"kubernetes": "ours"}
BLANK = MappingProxyType(
    {"control_plane": False, "etcd": False, "fingerprints": {}, "free_bytes": 2**40}
)
WORKER = MappingProxyType({**BLANK, "fingerprints": CA})
INSTALLED = {**WORKER, "control_plane": True, "etcd": True, "etcd_data": True}
SURVIVOR = {**INSTALLED, "control_plane": False, "etcd_leader": True}
REBUILT = {**INSTALLED, "recovering": True}
SETTINGS = {"cluster_name": "prod", "kubernetes": "1.35.4"}
SNAPSHOT = {
    "source": "/s.tar.gz", "sha256": "1", "cluster": SETTINGS, "fingerprints": CA, "missing": [],
    "files": {"kubernetes": []}, "bytes": 2**20, "database_bytes": 2**30, "etcd_certificates": [],
}  # fmt: skip


def given(a=BLANK, b=BLANK, w=WORKER, **snapshot):
    probes = {"a": a, "b": b, "w": w}
    return model.Request({**SNAPSHOT, **snapshot}, probes, ["a", "b"], ["a", "b"], SETTINGS, None)


def refused(asked, saved=None):
    return [why for why, _fix in refusals.find(asked, model.rebuild_progress(asked, saved))]


@pytest.mark.parametrize(
    "asked",
    [given(), given(w=BLANK), given(cluster={}), given(INSTALLED, INSTALLED, None, missing=["x"])],
)
def test_matching_snapshot_is_accepted_for_blank_or_fully_installed_control_plane_hosts(asked):
    assert not refused(asked)


@pytest.mark.parametrize(
    ("asked", "reason"),
    [
        (given(fingerprints={"kubernetes": "theirs"}), "its CA differs from that of w"),
        (
            given(w=BLANK, cluster={"control_plane": "x,y"}),
            "another cluster, with the control plane",
        ),
        (given(cluster={"cluster_name": "test"}), "cluster_name is 'test' in the snapshot"),
        (given(cluster={"kubernetes": "1.34.1"}), "the inventory installs 1.35.4"),
        (given(INSTALLED, INSTALLED, cluster={"kubernetes": "1.36.0"}), "installs 1.35.4"),
        (given(missing=["etcd/ca.pem"]), "it lacks etcd/ca.pem"),
        (given(INSTALLED), "missing on b"),
        (given(w=None), "Cannot inspect w"),
        (
            given({**BLANK, "free_bytes": 2**31}),
            "has 2048 MiB free, but the restore needs 2177 MiB",
        ),
    ],
)
def test_restore_is_refused_for_a_mismatched_snapshot_unreachable_host_or_low_disk_space(
    asked, reason
):
    (why,) = refused(asked)
    assert reason in why


@pytest.mark.parametrize(
    ("names", "algorithm", "count"),
    [
        (["key"], "secretbox", 0),
        (["key"], None, 1),
        (["key"], "aescbc", 1),
        (["new", "key"], "secretbox", 1),
    ],
)
def test_restore_is_refused_if_the_encryption_settings_would_make_secrets_unreadable(
    tmp_path, names, algorithm, count
):
    providers = [{"secretbox": {"keys": [{"name": name} for name in names]}}, {"identity": {}}]
    path = tmp_path / "secrets_encryption.yaml"
    path.write_text(json.dumps({"resources": [{"providers": providers}]}))
    asked = given(files={"kubernetes": [str(path)]})._replace(encryption=algorithm)
    assert len(refused(asked)) == count


def test_rebuild_restores_etcd_data_before_any_kubelet_can_reach_the_api_server():
    names = [phase.name for phase in phases.rebuild(given())]
    assert names.index("data") < names.index("first")
    asked = given()._replace(settings={"etcd_deployment_type": "kubeadm"})
    text = " ".join(word for phase in phases.rebuild(asked) for each in phase.runs for word in each)
    order = ['"stop": ["w"]', "node,control-plane", "etcd_restore", '"restart": ["a", "w"]']
    assert sorted(order, key=text.index) == order


@pytest.mark.parametrize("failing", range(7))
def test_interrupted_control_plane_rebuild_resumes_at_the_failed_phase(tmp_path, failing):
    asked = given()
    planned = phases.rebuild(asked)
    last = planned[failing].runs[-1]
    with pytest.raises(RefusedError):
        run.execute(
            asked, model.rebuild_progress(asked, None), tmp_path, lambda each: each == last, print
        )
    asked = given(REBUILT if failing > 4 else WORKER, {**WORKER, "recovering": True})
    saved, calls = model.STATE.read(tmp_path), []
    assert not refused(asked, saved)
    run.execute(asked, model.rebuild_progress(asked, saved), tmp_path, calls.append, print)
    assert calls == [command for phase in planned[failing:] for command in phase.runs]
    assert model.STATE.read(tmp_path) is None


def test_saved_rebuild_progress_is_ignored_for_reinstalled_hosts_or_another_snapshot():
    saved = model.Progress("1", ("prepare", "keys", "etcd", "data"))
    assert model.rebuild_progress(given(), saved).done == ()
    assert model.rebuild_progress(given(WORKER, WORKER, sha256="2"), saved).done == ()
    assert refused(given({**REBUILT, "etcd_data": False}, sha256="2"), saved) == [
        "A rebuild from another snapshot is unfinished."
    ]


def test_saved_rebuild_progress_is_ignored_if_the_original_control_plane_hosts_return():
    saved = model.Progress("1", ("prepare", "keys", "etcd", "data"))
    assert model.rebuild_progress(given(INSTALLED, INSTALLED), saved) is None
    assert model.rebuild_progress(given(INSTALLED), saved._replace(done=("prepare",))) is None


@pytest.mark.parametrize("answer", [None, "other"])
def test_restore_is_refused_unless_confirmed_with_the_cluster_name(monkeypatch, answer):
    monkeypatch.setenv("CI", "1")
    run.confirm("prod", "prod", None)
    with pytest.raises(RefusedError):
        run.confirm("prod", answer, None)


def runs(asked, saved=None):
    chosen = model.mode(asked, model.rebuild_progress(asked, saved))
    return [" ".join(run) for phase in phases.of(asked, chosen) for run in phase.runs]


@pytest.mark.parametrize("snapshot", ["1", "2"])
def test_progress_file_left_by_a_finished_rebuild_does_not_affect_a_new_restore(snapshot):
    saved = model.Progress(snapshot, ("prepare", "keys", "etcd", "data", "first", "nodes"))
    asked = given(INSTALLED, INSTALLED)
    assert not refused(asked, saved)
    assert runs(asked, saved) == runs(asked)


@pytest.mark.parametrize("saved", [None, model.Progress("1", ("prepare", "keys", "etcd"))])
@pytest.mark.parametrize("first", [BLANK, WORKER, REBUILT])
def test_data_of_a_surviving_etcd_leader_is_never_replaced_by_the_snapshot(first, saved):
    assert not [
        run
        for run in runs(given(first, SURVIVOR), saved)
        if "etcd_restore" in run or '"empty"' in run
    ]


def test_restore_that_should_preserve_etcd_data_is_refused_if_no_member_has_data():
    (why,) = refused(given()._replace(replaces_data=False))
    assert "No etcd member has usable data" in why


def test_api_servers_are_stopped_before_a_new_empty_etcd_is_installed():
    text = " ".join(
        runs(given({**WORKER, "control_plane": True})._replace(control_plane=["a"], members=["b"]))
    )
    order = ['"suspend": ["a"]', "download,etcd", '"heads": ["a"]']
    assert sorted(order, key=text.index) == order


OTHER_KEY = {**INSTALLED, "encryption_keys": ["new"]}


@pytest.mark.parametrize(
    ("asked", "name"),
    [
        (given(OTHER_KEY, OTHER_KEY, encryption_keys=["old"]), "encryption_key"),
        (given(b=SURVIVOR, missing=["kubernetes/sa.key"]), "kubernetes_ca"),
        (
            given(
                b={**SURVIVOR, "fingerprints": {**CA, "etcd": "new"}},
                fingerprints={**CA, "etcd": "old"},
                etcd_certificates=["/t/member-b.pem"],
            ),
            "etcd_ca",
        ),
    ],
)
def test_restore_that_replaces_a_ca_or_the_encryption_key_needs_a_named_confirmation(asked, name):
    ((_why, fix),) = refusals.find(asked, None)
    assert fix.endswith(f"add: -e k8n_confirm={name}")
    assert not refused(asked._replace(confirmed=[name]))


def test_snapshot_of_another_cluster_is_refused_despite_confirmation():
    asked = given(b=SURVIVOR, fingerprints={"kubernetes": "theirs"})
    assert "another cluster" in refused(asked._replace(confirmed=["etcd_ca", "kubernetes_ca"]))[0]


@pytest.mark.parametrize(
    ("mode", "host", "records"),
    [
        (model.Mode.IN_PLACE, INSTALLED, False),
        (model.Mode.KEYS, INSTALLED, False),
        (model.Mode.IN_PLACE, REBUILT, True),
    ],
)
def test_restore_updates_the_deployed_state_only_if_it_reinstalled_hosts(mode, host, records):
    check = phases.of(given(host, host), mode)[-1].runs[-1]
    assert check[0] == "k8n.cluster.verify"
    assert ("k8n_verify_after_step" in " ".join(check)) == records


@pytest.mark.parametrize("mode", [model.Mode.IN_PLACE, model.Mode.NEW_ETCD, model.Mode.KEEP_DATA])
@pytest.mark.parametrize(("workers", "records"), [(["w"], True), ([], False)])
def test_restore_does_not_mark_a_worker_from_an_unfinished_apply_as_deployed(
    mode, workers, records
):
    groups = {"kube_control_plane": ["a", "b"], "etcd": ["a", "b"], "kube_node": workers}
    record = deployed.of_groups(groups, {"a": "10.0.0.1", "b": "10.0.0.2", "w": "10.0.0.3"})
    check = phases.of(given(REBUILT, SURVIVOR)._replace(record=record), mode)[-1].runs[-1]
    assert check[0] == "k8n.cluster.verify"
    assert ("k8n_verify_after_step" in " ".join(check)) == records

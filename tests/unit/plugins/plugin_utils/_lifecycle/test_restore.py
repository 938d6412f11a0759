# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The refusals, order and resumption of k8n.cluster.restore."""

from __future__ import annotations

import json
from types import MappingProxyType

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.restore import (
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
INSTALLED = {**WORKER, "control_plane": True, "etcd": True}
SETTINGS = {"cluster_name": "prod", "kubernetes": "1.35.4"}
SNAPSHOT = {
    "source": "/s.tar.gz", "sha256": "1", "cluster": SETTINGS, "fingerprints": CA, "missing": [],
    "files": {"kubernetes": []}, "bytes": 2**20, "database_bytes": 2**30,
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
def test_accepted(asked):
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
def test_refused(asked, reason):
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
def test_secrets_must_stay_readable(tmp_path, names, algorithm, count):
    providers = [{"secretbox": {"keys": [{"name": name} for name in names]}}, {"identity": {}}]
    path = tmp_path / "secrets_encryption.yaml"
    path.write_text(json.dumps({"resources": [{"providers": providers}]}))
    asked = given(files={"kubernetes": [str(path)]})._replace(encryption=algorithm)
    assert len(refused(asked)) == count


def test_no_kubelet_sees_an_empty_api():
    names = [phase.name for phase in phases.rebuild(given())]
    assert names.index("data") < names.index("first")
    asked = given()._replace(settings={"etcd_deployment_type": "kubeadm"})
    text = " ".join(
        word for phase in phases.rebuild(asked) for each in phase.commands for word in each
    )
    order = ['"stop": ["w"]', "node,control-plane", "etcd_restore", '"restart": ["a", "w"]']
    assert sorted(order, key=text.index) == order


@pytest.mark.parametrize("failing", range(7))
def test_a_rebuild_resumes_at_the_failed_phase(tmp_path, failing):
    asked = given()
    planned = phases.rebuild(asked)
    last = planned[failing].commands[-1]
    with pytest.raises(RefusedError):
        run.execute(
            asked, model.rebuild_progress(asked, None), tmp_path, lambda each: each == last, print
        )
    asked = given(INSTALLED if failing > 4 else WORKER, WORKER)
    saved, calls = model.STATE.read(tmp_path), []
    assert not refused(asked, saved)
    run.execute(asked, model.rebuild_progress(asked, saved), tmp_path, calls.append, print)
    assert calls == [command for phase in planned[failing:] for command in phase.commands]
    assert model.STATE.read(tmp_path) is None


def test_progress_does_not_apply_to_reinstalled_hosts_or_another_snapshot():
    saved = model.Progress("1", ("prepare", "keys", "etcd", "data"))
    assert model.rebuild_progress(given(), saved).done == ()
    assert model.rebuild_progress(given(WORKER, WORKER, sha256="2"), saved).done == ()
    assert refused(given(INSTALLED, sha256="2"), saved) == [
        "A rebuild from another snapshot is unfinished."
    ]


def test_progress_does_not_apply_if_the_old_hosts_are_back():
    saved = model.Progress("1", ("prepare", "keys", "etcd", "data"))
    assert model.rebuild_progress(given(INSTALLED, INSTALLED), saved) is None
    assert model.rebuild_progress(given(INSTALLED), saved._replace(done=("prepare",))) is None


@pytest.mark.parametrize("answer", [None, "other"])
def test_only_the_name_confirms(monkeypatch, answer):
    monkeypatch.setenv("CI", "1")
    run.confirm("prod", "prod", None)
    with pytest.raises(RefusedError):
        run.confirm("prod", answer, None)

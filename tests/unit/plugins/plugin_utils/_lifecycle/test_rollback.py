# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The executor of a protected step. Its child runs are mocks; tests/e2e/stages/rollback.py runs the real ones."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import operation, rollback
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import run
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.playbooks import InWaves
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.rollback import (
    answers,
    child,
    waves,
    wording,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.rollback import Rollback
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.settings import Settings
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress import journal
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.secrets import HIDDEN
from hypothesis import given, settings
from hypothesis import strategies as st

HOSTS = ("c1", "c2", "w1", "w2", "w3")
KUBELET = Settings(HOSTS, "cluster", settings=("kubelet_max_pods",), tags="facts,kubelet")
CRASH = {"component": "kubelet", "state": "exited with status 1", "error": "invalid configuration"}
FINDING = {"place": "w1", "id": "pod_not_started", "message": "No pod starts."}


class Cluster:
    """`broken` is the host on which the change fails: with a crash loop, or else only with a finding."""

    def __init__(self, broken="", crashes=True, before=(), down=(), **survey):
        self.broken, self.crashes, self.before, self.down = broken, crashes, [*before], down
        self.survey = {"hosts": HOSTS, "control_plane": HOSTS[:2], "etcd": HOSTS[:2], **survey}
        self.changed, self.waves, self.names, self.output = set(), [], set(), []
        # What a rollback leaves: files without a copy, objects that it keeps, and findings.
        self.left, self.requests = {"not_restored": [], "kept": [], "findings": []}, []

    def call(self, words):
        if not words[0].startswith("k8n.cluster.__internal"):
            return 0
        request = json.loads(Path(words[-1][1:]).read_text())[child.REQUEST]
        self.names.add(request["name"])
        self.requests.append(request)

        def report(kind, host, found):
            child.report(request["reports"], kind, host, found)

        if words[0] == child.BEGIN:
            report("survey", "", self.survey)
            report("save", "c1", {"has_objects": True})
        if request.get("playbook") == "k8n.cluster.kubespray":
            hosts = words[words.index("--limit") + 1].split(",") if "--limit" in words else HOSTS
            self.waves.append(sorted({*hosts} - self.changed))
            self.changed |= {*hosts}
            if self.broken in hosts and self.crashes:
                report("watch", self.broken, [CRASH])
                return 143
        for host in {*request.get("restored", ())} - {*self.down}:
            self.changed.discard(host)
            report(
                "restore_files", host, {"files": ["/etc/a"], "restarted": ["kubelet"], **self.left}
            )
            report("restore_objects", "c1", {"objects": [], **self.left})
            self.before += self.left["findings"]
        is_verify = request.get("playbook") == "k8n.cluster.verify"
        if request.get("gated") or is_verify:
            found = [*self.before, *([FINDING] if self.broken in self.changed else [])]
            report("findings", "", found)
            return 2 if is_verify and found else 0
        return 0

    def apply(self, folder, step=KUBELET):
        operation.begin(folder)
        return run.execute([step], [], folder, self.call, self.output.append, digest="same")


def test_good_change_reaches_one_worker_first_and_the_first_control_plane_host_last(tmp_path):
    cluster = Cluster()
    assert cluster.apply(tmp_path) == 0
    assert cluster.waves == [["w1"], ["c2"], ["c1", "w2", "w3"]]
    assert not (tmp_path / rollback.STATE.path).exists()


@pytest.mark.parametrize("crashes", [True, False])
@pytest.mark.parametrize(("broken", "count"), [("w1", 1), ("c2", 2), ("c1", 3)])
def test_failure_stops_the_waves_and_restores_every_changed_host(tmp_path, broken, count, crashes):
    cluster = Cluster(broken, crashes)
    assert cluster.apply(tmp_path)
    assert (len(cluster.waves), cluster.changed) == (count, set())
    cause = f"kubelet on {broken} exited with status 1:\n    invalid configuration"
    assert (cause if crashes else "No pod starts.") in cluster.output[-1]
    assert "ROLLED BACK.\n" in cluster.output[-1]
    assert (rollback.read(tmp_path), operation.read(tmp_path).started) == (rollback.Record(), 0)


@pytest.mark.parametrize(
    ("left", "shown"),
    [
        (
            {"not_restored": ["/etc/dnf/dnf.conf"]},
            "Changed on w1, and not restored: /etc/dnf/dnf.conf.",
        ),
        ({"kept": ["Namespace/kube-system/argocd"]}, "Namespace argocd"),
        ({"findings": [FINDING]}, "The check after the rollback failed."),
    ],
)
def test_change_that_is_not_undone_completely_stays_attempted(tmp_path, left, shown):
    cluster = Cluster("w1")
    cluster.left.update(left)
    assert cluster.apply(tmp_path)
    assert "PARTLY ROLLED BACK.\n" in cluster.output[-1]
    assert shown in cluster.output[-1]
    assert rollback.read(tmp_path) == rollback.Record(["kubelet_max_pods"])
    assert not operation.read(tmp_path).started


def test_fault_of_our_own_is_not_blamed_on_the_setting(tmp_path, monkeypatch):
    monkeypatch.setattr(journal, "child_had_own_fault", lambda: True)
    cluster = Cluster("w1", crashes=False)
    assert cluster.apply(tmp_path)
    assert "fault of k8n.cluster" in cluster.output[-1]
    assert "k8n.cluster.support" in cluster.output[-1]
    assert "remove the setting" not in cluster.output[-1]


def test_baseline_has_the_workload_test_and_only_an_add_ons_rollout_is_paced(tmp_path):
    for is_coupled in (False, True):
        cluster = Cluster(is_coupled=is_coupled)
        assert cluster.apply(tmp_path) == 0
        assert cluster.requests[0]["test"]
        assert cluster.requests[1].get("paced") == (["c1"] if is_coupled else None)
        assert cluster.requests[-1].get("unpaced_before") == (["c1"] if is_coupled else None)


def test_finding_from_before_the_change_causes_no_rollback(tmp_path):
    cluster = Cluster(before=[{**FINDING, "place": "w3"}])
    assert cluster.apply(tmp_path) == 2
    assert cluster.changed == {*HOSTS}
    assert "The step is done, but its final check failed" in cluster.output[-1]


def test_kept_failure_is_undone_by_a_later_rollback_step_with_the_same_copies(tmp_path):
    cluster = Cluster("c2", rollback=False)
    assert cluster.apply(tmp_path)
    assert cluster.changed == {"w1", "c2"}
    step = Rollback.of(rollback.read(tmp_path).change, "same")
    assert cluster.apply(tmp_path, step) == 0
    assert (cluster.changed, len(cluster.names), rollback.read(tmp_path).change) == (set(), 1, None)


def test_rollback_with_an_unreachable_host_stays_unfinished_and_its_resume_still_fails(tmp_path):
    cluster = Cluster("c2", down=["w1"])
    assert cluster.apply(tmp_path)
    assert "ROLLBACK UNFINISHED" in cluster.output[-1]
    assert operation.read(tmp_path).started
    cluster.down = []
    assert cluster.apply(tmp_path, Rollback.of(rollback.read(tmp_path).change, "same")) == 1
    assert cluster.changed == set()
    assert "invalid configuration" in cluster.output[-1]


def test_encryption_is_never_rolled_back_but_recorded_as_attempted(tmp_path):
    step = Settings(HOSTS, "cluster", settings=("kube_encrypt_secret_data",), tags="control-plane")
    cluster = Cluster("c1")
    assert cluster.apply(tmp_path, step)
    assert cluster.changed == {*HOSTS}
    assert rollback.read(tmp_path) == rollback.Record(["kube_encrypt_secret_data"])
    assert next(wording.promise(step)).startswith("No rollback: Secrets")


@pytest.mark.parametrize(("hides_values", "shown"), [(False, ["a", "b"]), (True, [HIDDEN])])
def test_difference_repeats_no_line_for_hidden_items_of_a_list(hides_values, shown):
    entries = [{"sign": "+", "name": "args", "value": value} for value in "ab"]
    text = wording.difference("w1", [{"path": "/etc/x", "entries": entries}], hides_values)
    assert text.splitlines()[3:] == [f"      + args: {value}" for value in shown]


@pytest.mark.parametrize("change", [{"name": "../x"}, {"name": "a", "touched": [1]}, {"other": 1}])
def test_invalid_rollback_json_is_reported_and_not_overwritten(tmp_path, change):
    path = tmp_path / rollback.STATE.path
    path.parent.mkdir()
    path.write_text(text := rollback.STATE.dumps({"attempted": [], "change": change}))
    with pytest.raises(StateError, match="cannot be read"):
        rollback.clear(tmp_path)
    assert path.read_text() == text


@settings(derandomize=True, max_examples=60, deadline=None)
@given(st.integers(1, 5), st.integers(0, 3), st.integers(0, 90), st.booleans(), st.booleans())
def test_waves_cover_each_host_once_and_try_each_role_on_one_host(
    servers, members, workers, first, single
):
    groups = [
        [f"{kind}{each}" for each in range(count)]
        for kind, count in zip("cew", (servers, members, workers))
    ]
    hosts = [host for group in groups for host in group]
    found = waves.split(InWaves([], [], hosts, first), groups[0], groups[1], single)
    assert sorted(host for wave in found for host in wave) == sorted(hosts)
    assert all(sum(host[0] != "w" for host in wave) <= 1 for wave in found)
    assert len(found[0]) == 1
    assert ["w0"] in found or not workers
    assert not single or {*map(len, found)} == {1}


def test_components_error_is_shown_without_secrets_or_control_characters():
    failed = {**CRASH, "error": "bad hunter22 at https://me:pw@proxy \x1b[2J"}
    (shown,) = answers.masked([failed], ["hunter22"])
    assert shown["error"] == "bad HIDDEN at https://HIDDEN@proxy ?[2J"


def test_response_of_another_shape_is_an_error():
    assert answers.error("watch", {"found": {"failures": "none", "seen": []}})
    assert not answers.error("watch", {"found": {"failures": [CRASH], "seen": []}})

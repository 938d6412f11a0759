# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Interrupt and resume an upgrade of the recorded cluster. The playbooks that apply would start are mocks."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import attempt
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import operation
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import upgrade_tags
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import model, run
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.maintenance import child
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.recovery.mid_upgrade import (
    Remaining,
)
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._lifecycle.step_commands import (
    commands,
)
from recorded_cluster import HEAD, HOSTS, NEW, RECORDED, cluster, with_worker
from test_upgrade import QUIET, RELEASE, made_with, planned

ONE, TWO = (host for host in HOSTS if host != HEAD)
SAME_ETCD = RELEASE._replace(etcd="3.6.10")
ORDER = [[HEAD], [ONE], [TWO]]


def resumed(earlier, upgraded=(), cordoned=(), not_ready=(), release=SAME_ETCD, stored=("1.36.0",)):
    found = json.loads(json.dumps({**RECORDED["whole"][HEAD], "stored_versions": stored}))
    for node in found["kubernetes"]["nodes"]:
        node.update(cordoned=node["name"] in cordoned, ready=str(node["name"] not in not_ready))
        node.update({"version": "v1.36.0"} if node["name"] in upgraded else {})
    return planned(cluster(found={HEAD: found}), release, earlier=earlier)


def executed(plan, folder, failures=0, **report):
    """Apply the plan. Return the exit code, the --limit of each draining run, and the uncordoned hosts."""
    drains, uncordoned = [], []

    def call(words):
        if words[0].endswith("maintain_hosts"):
            step = json.loads(Path(words[2][1:]).read_text())["_k8n_maintain"]
            child.report(step["reports"], report)
        elif words[0].endswith("uncordon"):
            uncordoned.extend(json.loads(words[2])["_k8n_uncordon"])
        elif '"upgrade_cluster"' in str(words) and "download,facts" not in str(words):
            drains.append(words[2] if words[1] == "--limit" else "all")
            return 2 * (len(drains) <= failures)
        return 0

    return run.execute(model.read(plan.text()).steps, [], folder, call, print), drains, uncordoned


def test_resumed_upgrade_skips_finished_nodes_and_leaves_a_manually_cordoned_node_cordoned(
    tmp_path,
):
    plan = resumed(operation.Upgrade(done=[HEAD], waves=ORDER), [HEAD, ONE], [ONE, TWO], [ONE])
    assert plan.remainder_of(model.read(planned(release=SAME_ETCD).text())) == plan
    assert executed(plan, tmp_path) == (0, [f"{ONE},{TWO}"], [ONE])


@pytest.mark.parametrize("stored", [["1.35.4"], ["1.35.4", "1.36.0"], None])
def test_the_control_plane_is_finished_only_if_etcd_has_its_work(tmp_path, stored):
    plan = resumed(operation.Upgrade(done=[HEAD, ONE], waves=ORDER), [HEAD, ONE], stored=stored)
    assert executed(plan, tmp_path)[1] == [HEAD, TWO]
    assert ("kubeadm runs again" in str(plan.steps[0].effects)) == bool(stored)
    # The labels and taints of the finished worker must be applied again too, because they are also stored in etcd.
    (again,) = (each for each in commands(plan.steps[0], [], tmp_path) if ONE in each)
    assert again[-1].endswith(",node-label,node-taint")


def test_adopt_is_not_offered_while_etcd_has_the_old_version():
    for stored, is_offered in ((["1.35.4"], False), (["1.36.0"], True)):
        plan = resumed(operation.Upgrade(done=HOSTS), HOSTS, stored=stored)
        assert ("k8n.cluster.adopt" in str(plan.steps[0].effects)) == is_offered


@pytest.mark.parametrize("runners", [False, True])
def test_all_hosts_download_in_one_run_before_a_split_upgrade(tmp_path, runners):
    (step,) = planned(release=SAME_ETCD, limits=[2]).steps
    groups = {"kube_control_plane": [HEAD], "kube_node": HOSTS}
    remote = step.for_runners(groups) if runners else None
    _snapshot, downloads, control_plane, *_rest = commands(
        step, [], tmp_path, remote=remote, groups=groups
    )
    assert "--limit" not in downloads and '"upgrade_cluster"' in downloads[2]
    assert downloads[-2:] == ["--tags", "argument-guard,download,facts"]
    assert control_plane[1:3] == ["--limit", HEAD]


@pytest.mark.parametrize(("targets", "upgraded"), [({}, []), ({HEAD: "other settings"}, [HEAD])])
def test_node_marked_done_is_upgraded_again_if_its_version_is_old_or_its_settings_changed(
    tmp_path, targets, upgraded
):
    assert executed(resumed(operation.Upgrade(targets, [HEAD], ORDER), upgraded), tmp_path)[1] == [
        "all"
    ]


@pytest.mark.parametrize(
    ("earlier", "etcd", "skips"),
    [
        (operation.Upgrade(waves=ORDER, outdated=HOSTS), "3.6.10", True),
        (operation.Upgrade(waves=ORDER, done=[HEAD]), "3.6.10", True),
        (operation.Upgrade(prepared=HOSTS), "3.6.10", True),
        (operation.Upgrade(prepared=HOSTS), "3.6.11", False),
        (operation.Upgrade({TWO: "other settings"}, prepared=HOSTS), "3.6.10", False),
        # Preparation is not skipped here: the kubelet already had the new version when the earlier attempt began, so
        # its version proves nothing.
        (operation.Upgrade(waves=ORDER), "3.6.10", False),
        (operation.Upgrade(waves=[[HEAD]], done=[HEAD]), "3.6.10", False),
    ],
)
def test_resumed_upgrade_skips_host_preparation_only_if_it_provably_finished_earlier(
    tmp_path, earlier, etcd, skips
):
    plan, words = resumed(earlier, [HEAD], release=RELEASE._replace(etcd=etcd)), []
    run.execute(plan.steps, [], tmp_path, lambda command: words.extend(command) or 0, print)
    assert "k8n.cluster.adopt" in words
    assert ("facts,pre-upgrade" in words, "k8n.cluster.preflight" not in words) == (skips, skips)


@pytest.mark.parametrize(
    ("last", "tags"),
    [
        (
            {"roles": [{"role": "kubespray_defaults"}, {"role": "a", "tags": ["apps"]}]},
            ["apps", "pre-upgrade"],
        ),
        ({"roles": [{"role": "untagged"}]}, []),
        ({"roles": [], "tasks": []}, []),
        ({"import_playbook": "other.yml"}, []),
    ],
)
def test_upgrade_resumes_by_tags_only_if_every_role_after_the_first_drain_is_tagged(
    tmp_path, last, tags
):
    plays = [{"roles": [{"role": each, "tags": each}]} for each in ("preinstall", "pre-upgrade")]
    (tmp_path / "playbooks").mkdir()
    (tmp_path / "playbooks/upgrade_cluster.yml").write_text(json.dumps([*plays, last]))
    assert upgrade_tags.from_first_drain(tmp_path) == tags


def test_resume_is_refused_if_a_node_that_was_not_being_upgraded_is_not_ready():
    assert not resumed(operation.Upgrade(waves=ORDER), not_ready=[TWO]).steps


@pytest.mark.parametrize(
    ("late", "failures", "code", "runs"), [(True, 1, 0, 2), (True, 9, 2, 3), (False, 1, 2, 1)]
)
def test_failed_upgrade_is_retried_only_if_the_kubeadm_health_check_timed_out(
    tmp_path, late, failures, code, runs
):
    found = executed(planned(release=SAME_ETCD), tmp_path, failures, health_check={"late": late})
    assert found == (code, ["all"] * runs, [HEAD] * min(runs, failures))


def test_node_cordoned_by_the_user_after_a_failed_upgrade_is_not_uncordoned_on_resume(tmp_path):
    executed(planned(release=SAME_ETCD), tmp_path, 1, health_check={})
    assert executed(resumed(operation.read(tmp_path).upgrade, cordoned=[HEAD]), tmp_path)[2] == []


@pytest.mark.parametrize(("nodes", "waves"), [(2, [ONE, TWO]), (3, [f"{ONE},{TWO}"])])
def test_workers_are_regrouped_for_draining_by_the_pod_placement_at_apply_time(
    tmp_path, nodes, waves
):
    plan = planned(release=SAME_ETCD, limits=[2])
    assert f"Wave 1: {ONE}, {TWO}" in plan.steps[0].effects
    forecast = {"nodes": {host: {**QUIET, "spread": {"web": nodes}} for host in HOSTS}}
    assert executed(plan, tmp_path, forecast=forecast)[1] == [HEAD, *waves]


@pytest.mark.parametrize(
    ("newest", "pins"), [(False, ["1.34.3", "3.5.33"]), (True, ["1.35.4", "3.6.10"])]
)
def test_host_rebuilt_during_an_upgrade_gets_versions_that_the_other_hosts_run(newest, pins):
    remaining = Remaining(["1.35.4", None, "1.34.3", "9.9.{{ x }}"], ["3.6.10", "", "3.5.33"])
    assert [*remaining.pins(newest, newest).values()] == pins


def test_k8n_accept_dead_lets_the_upgrade_skip_a_dead_worker_but_not_a_healthy_host(tmp_path):
    def without(*dead):
        inventory = cluster([*HOSTS, NEW], found=with_worker(ready="Unknown"))
        return planned(
            inventory,
            SAME_ETCD,
            made_with("2.31.0", NEW),
            lost={NEW: block("x", "Down.", "Start it.")},
            dead=dead,
        )

    assert f"-e k8n_accept_dead={NEW}" in without().refused[0][1]
    assert not without(NEW, ONE).steps
    assert executed(without(NEW), tmp_path)[1] == [HEAD, f"{ONE},{TWO}"]
    model.STATE.write(tmp_path, without(NEW).text())
    assert run.run(without(NEW), [], tmp_path, lambda _words: 0, print) == 0
    attempt._end(tmp_path, operation.APPLY, operation.Attempt(), operation.FINISHED)
    assert operation.read(tmp_path).upgrade

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the upgrade plans for a recorded real cluster, to a fictional Kubespray release."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    Problem,
    block,
    on_control_node,
    on_control_plane,
    on_host,
    warn,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import Cluster
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.reach import Reach
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import (
    messages,
    model,
    run,
    text,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.differences import changes
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.upgrades import (
    obstacles,
    upgrade,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.upgrades.node_roll import (
    NodeRoll,
)
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._lifecycle.step_commands import (
    commands,
)
from recorded_cluster import (
    DRAIN,
    HEAD,
    HOSTS,
    NEW,
    RECORDED,
    cluster,
    record,
    with_etcd,
    with_worker,
)

RELEASE = obstacles.Release("2.32.0", "1.36.0", "3.7.1", ["3.5.26", "3.6.10"], [])
CONTROLLER = "ansible-playbook k8n.cluster.controller -e k8n_dir=. -e kubespray_version=v2.31.0"
BY_HAND = "ansible-playbook k8n.cluster.kubespray -b -e k8n_playbook=upgrade_cluster"
NO_ROLLBACK = (
    "   No rollback: a version upgrade cannot be undone. The step stops at the first failure."
)
# The snapshot command of an upgrade. It turns off the deletion of old snapshots, because after a retry only the first
# attempt's snapshot holds the pre-upgrade data.
SNAPSHOT = ["k8n.cluster.snapshot", "-e", '{"k8n_snapshots_kept": 0}']
QUIET = {**DRAIN, "single": []}
LOSING = {**QUIET, "lost": ["default/bare"], "data": ["default/cache-0"], "bound": ["default/db-0"]}


def made_with(kubespray: str = "2.31.0", *more: str) -> deployed.Deployed:
    known = {"kubernetes": "1.35.4", "kubespray": kubespray}
    return record(*more)._replace(versions={name: each for name, each in known.items() if each})


def planned(
    inventory: Cluster | None = None,
    release: obstacles.Release = RELEASE,
    known: deployed.Deployed | None = None,
    forecast: dict[str, Any] | None = None,
    differences: Sequence[Problem] = (),
    lost: dict[str, Problem] | None = None,
    etcd: Sequence[str] = (),
    changed: changes.Changes = changes.NOTHING,
    earlier=None,
    limits=(1,),
    dead=(),
) -> model.Plan:
    inventory = inventory or cluster()
    drains = dict.fromkeys([*HOSTS, NEW], QUIET) if forecast is None else forecast
    groups = {"etcd": [*etcd] or inventory.etcd, "kube_control_plane": inventory.control_plane}
    roll = NodeRoll.of(inventory, groups)._replace(
        limits=limits,
        dead=dead,
        cluster_tags=["apps"],
        resume_tags=["pre-upgrade"],
        names={host: host for host in inventory.hosts},
    )
    return upgrade.make(
        inventory,
        lost or {},
        known or made_with(),
        differences,
        drains,
        groups,
        "digest",
        changed,
        release,
        roll.after(earlier, inventory, release.kubernetes) if earlier else roll,
    )


def head(**changes: Any) -> dict[str, Any]:
    """Return the control plane host's probe result, with these changes to its last node."""
    said = json.loads(json.dumps(RECORDED["whole"][HEAD]))
    said["kubernetes"]["nodes"][-1].update(changes)
    return {HEAD: said}


LAST = RECORDED["whole"][HEAD]["kubernetes"]["nodes"][-1]["name"]


def test_upgrade_plan_lists_api_downtime_drained_nodes_and_pods_that_lose_data(
    tmp_path: Path,
) -> None:
    what_it_settles = [
        block("kubespray_changed", "Another one.", "Use it."),
        block("kubernetes_version_differs", "Another one.", "Use it."),
    ]
    unread = warn("variable_unread", "weave_x is set, and nothing reads it.", "Remove it.")
    made = planned(
        release=RELEASE._replace(problems=[unread]),
        forecast={**dict.fromkeys(HOSTS, QUIET), LAST: LOSING},
        differences=what_it_settles,
    )
    assert made.refused == ()
    assert list(text.lines(made, {"Upgrade the cluster": 780})) == [
        "PLAN: 2 steps. Nothing was changed.",
        f"\n1. Upgrade etcd on {', '.join(HOSTS)}",
        "   Kubespray's upgrade_cluster.yml --tags download,etcd,facts -e "
        """'{"force_etcd_cert_refresh": false, "download_container": false}'""",
        "   etcd 3.6.10 to 3.7.1. That cannot be undone: a snapshot, taken first, restores only the data.",
        "   Members that serve the v2 API restart without it. All are then upgraded one at a time with --limit: "
        "etcd keeps quorum, and the API stays available.",
        NO_ROLLBACK,
        "\n2. Upgrade the cluster",
        """   Kubespray's upgrade_cluster.yml -e '{"force_etcd_cert_refresh": false}'""",
        "   Kubespray 2.31.0 to 2.32.0, Kubernetes 1.35.4 to 1.36.0. An etcd snapshot is taken first.",
        "   The API is down while kubeadm replaces the only API server: for up to a minute, or 20 seconds if it runs "
        "with shutdown-send-retry-after (docs/upgrade.md). Pods keep running.",
        "   Each node is drained, upgraded and uncordoned: the control plane one by one, then 2 workers one by one. "
        "Pods to evict: 9.",
        f"   {LAST}: permanently deleted (no controller recreates them): default/bare; their emptyDir data is lost: "
        "default/cache-0; unavailable until the node returns (local volumes): default/db-0.",
        "   weave_x is set, and nothing reads it.",
        NO_ROLLBACK,
        "   The last step of this kind took 13:00.",
        f"\netcd: {made.etcd} No step changes its members.",
    ]
    _members, step = made.steps
    assert step.loses == ("default/bare",)
    assert commands(step, ["a.yml"], tmp_path) == [
        SNAPSHOT,
        [
            "k8n.cluster.kubespray",
            "-e",
            '{"k8n_playbook": "upgrade_cluster", "force_etcd_cert_refresh": false}',
        ],
        [
            "k8n.cluster.adopt",
            "-e",
            '{"k8n_verify_after_deploy": true, "k8n_verify_after_step": true, "upgrade_cluster_setup": true}',
        ],
    ]


def test_each_outdated_etcd_member_is_upgraded_in_a_separate_kubespray_run(tmp_path: Path) -> None:
    done, *old = HOSTS
    said = json.loads(json.dumps(RECORDED["whole"][done]))
    said["etcd"]["status"]["version"] = RELEASE.etcd
    now = planned(cluster(found={done: said}))
    assert now.remainder_of(model.read(planned().text())) == now
    assert now.steps[0].first_run[0] == "k8n.cluster.__internal.preflight_with_facts"
    snapshot, *runs = commands(now.steps[0], [], tmp_path)
    assert snapshot == SNAPSHOT
    assert [each[:3] for each in runs] == [
        ["k8n.cluster.__internal.etcd_v2_off", "--limit", ",".join(old)],
        *(["k8n.cluster.kubespray", "--limit", host] for host in old),
    ]
    assert runs[-1][-4:] == [
        "--tags",
        "download,etcd,facts",
        "--skip-tags",
        "container-engine,etcd-secrets,resolvconf",
    ]


def test_upgrade_without_workers_ends_with_a_kube_proxy_run(tmp_path: Path) -> None:
    heads = {
        name: replace(host, groups=host.groups | {"kube_control_plane"})
        for name, host in cluster().hosts.items()
    }
    step = planned(replace(cluster(), hosts=heads)).steps[-1]
    assert "uncordoned: the control plane one by one. Pods to evict" in step.effects[-2]
    assert commands(step, [], tmp_path)[2] == [
        "k8n.cluster.kubespray",
        "--tags",
        "facts,kube-proxy",
    ]


@pytest.mark.parametrize(("etcd", "end"), [("3.6.12", "."), ("3.7.1", " (this happens twice).")])
def test_upgrade_plan_warns_of_api_downtime_if_etcd_has_a_single_member(
    etcd: str, end: str
) -> None:
    found = json.loads(json.dumps(RECORDED["whole"]))
    its = found[HEAD]["etcd"]
    its["members"] = [each for each in its["members"] if each["id"] == its["status"]["member"]]
    hosts = {
        name: host if name == HEAD else replace(host, groups=host.groups - {"etcd"})
        for name, host in cluster(found=found).hosts.items()
    }
    known = made_with()._replace(etcd=made_with().control_plane)
    alone = replace(cluster(found=found), hosts=hosts)
    (step,) = planned(alone, RELEASE._replace(etcd=etcd), known).steps
    assert f"The API is down for about 25 seconds while etcd restarts{end}" in step.effects
    assert step.variables["upgrade_node_pause_seconds"] == 60


def test_etcd_patch_upgrade_restarts_members_one_at_a_time() -> None:
    (step,) = planned(release=RELEASE._replace(etcd="3.6.12")).steps
    assert step.effects[1] == "The etcd members restart one at a time."


@pytest.mark.parametrize(
    ("kubespray", "release", "refused"),
    [
        (
            "2.33.0",
            RELEASE,
            [
                "Kubespray 2.32.0 is installed, but the cluster was deployed with 2.33.0: downgrades are not "
                "supported.",
            ],
        ),
        (
            "2.30.0",
            RELEASE._replace(kubernetes="1.37.2"),
            [
                "Kubespray 2.32.0 is installed, but the cluster was deployed with 2.30.0: an upgrade cannot skip a "
                "minor release.",
                "The cluster runs Kubernetes 1.35.4, and 1.37.2 would be installed: kubeadm cannot skip a minor "
                "release.",
            ],
        ),
        (
            "2.31.0",
            RELEASE._replace(kubernetes="1.35.3"),
            [
                "The cluster runs Kubernetes 1.35.4, and 1.35.3 would be installed: downgrades are not supported."
            ],
        ),
        (
            "",
            RELEASE,
            [".k8n/deployed.json does not record which Kubespray release deployed this cluster."],
        ),
    ],
    ids=["back", "two minors", "an older Kubernetes", "unknown"],
)
def test_downgrade_skipped_minor_or_unknown_release_is_refused(
    kubespray: str, release: obstacles.Release, refused: list[str]
) -> None:
    made = planned(release=release, known=made_with(kubespray))
    assert made.steps == ()
    assert [what for what, _fix in made.refused] == refused


def test_patch_upgrade_of_kubespray_or_kubernetes_alone_is_accepted() -> None:
    for release in (
        RELEASE._replace(kubespray="2.31.2", kubernetes="1.35.4"),
        RELEASE._replace(kubespray="2.31.0", kubernetes="1.35.9"),
    ):
        assert planned(release=release).refused == ()


def test_adding_or_removing_hosts_during_an_upgrade_is_refused() -> None:
    back = Fix(
        "Restore the previous hosts in the inventory, and change them after the upgrade. To change them first, go "
        "back to Kubespray 2.31.0.",
        [on_control_node(CONTROLLER, purpose="To go back")],
    )
    left = block("control_plane_left", "One has left.", "Plan.")
    assert planned(cluster([*HOSTS, NEW]), differences=[left]).refused == (
        (f"{NEW} would join the cluster: this cannot be combined with an upgrade.", back),
    )
    known = made_with("2.31.0", NEW)
    dead = on_control_plane(
        f"kubectl delete node {NEW}",
        purpose=f"If {NEW} is a permanently lost worker, delete its node instead. To do so",
    )
    assert planned(cluster(found=with_worker()), known=known).refused == (
        (f"{NEW} would leave it: this cannot be combined with an upgrade.", Fix(back, [dead])),
    )
    assert planned(known=known).refused == ()
    assert planned(etcd=HOSTS[:1]).refused == (
        ("The etcd members would change: this cannot be combined with an upgrade.", back),
    )


def test_no_upgrade_begins_while_a_node_is_not_ready_or_cordoned() -> None:
    assert planned(cluster(found=head(ready="Unknown"))).refused == (
        (
            f"{LAST} is not Ready.",
            Fix(
                messages.VERIFY,
                [on_control_node(BY_HAND, purpose="If an interrupted upgrade is the cause")],
            ),
        ),
    )
    since = "2026-12-22T18:00:00Z"
    assert planned(cluster(found=head(cordoned=True, cordoned_since=since))).refused == (
        (
            f"{LAST} is cordoned since {since}, manually or by an interrupted upgrade. Kubespray would not uncordon "
            "it.",
            f"Uncordon the node.\nRun on {HEAD} as root:\n  kubectl uncordon {LAST}",
        ),
    )


def test_no_upgrade_begins_while_an_etcd_member_or_a_host_is_down() -> None:
    silent = {**RECORDED["whole"][LAST], "etcd": None}
    away = block("unreachable", "Ansible cannot connect to it.", "Look whether the host is up.")
    found = json.loads(json.dumps(RECORDED["whole"]))
    for said in found.values():
        for each in (said["etcd"] or {"health": ()})["health"]:
            if LAST.removeprefix("node-").replace("-", ".") in each["url"]:
                each["error"] = "context deadline exceeded"
    made = planned(cluster(found={**found, LAST: silent}), lost={LAST: away})
    assert made.steps == ()
    assert [what for what, _fix in made.refused] == [
        f"{LAST}: Ansible cannot connect to it.",
        "Not every etcd member is healthy. 2 of 3 members respond, quorum is 2: one more failure loses quorum. "
        f"No response from {LAST}.",
    ]


@pytest.mark.parametrize(
    ("version", "untold", "what"),
    [
        ("3.6.10", {"status": None}, "its version"),
        ("3.5.26", {"v2_keys": None}, "the keys of its v2 store"),
    ],
)
def test_upgrade_is_refused_if_an_etcd_member_did_not_report_its_version_or_v2_keys(
    version: str, untold: dict[str, None], what: str
) -> None:
    found = json.loads(json.dumps(RECORDED["whole"]))
    found[LAST]["etcd"]["status"]["version"] = version
    found[LAST]["etcd"].update(untold)
    made = planned(cluster(found=found))
    assert made.steps == ()
    assert made.refused == (
        (
            f"etcd on {LAST} did not report {what}, so the upgrade cannot be validated.",
            Fix(
                "etcd may have been busy: plan again. If this persists, check the etcd log.",
                [
                    on_host(
                        "journalctl -u etcd -n 50 --no-pager",
                        "node-10-107-32-11",
                        purpose="To find the cause",
                    )
                ],
            ),
        ),
    )


def test_no_upgrade_begins_if_a_drain_would_fail_or_cannot_be_predicted() -> None:
    guarded = {**DRAIN, "forbidden": ["default/web"]}
    first, second, last = HOSTS
    made = planned(forecast={first: QUIET, second: guarded})
    assert made.refused == (
        (
            f"{second} cannot be drained: PodDisruptionBudgets block the eviction of its pods: default/web. The "
            "drain would time out.",
            "Scale up the affected workloads, or allow one disruption, then plan again. If a controller relaxes "
            "these budgets during a drain, proceed with: -e k8n_accept_budgets=default/web",
        ),
        (f"Cannot predict the effects of draining {last}.", messages.VERIFY),
    )


def test_upgrade_is_refused_if_etcd_is_older_than_the_new_kubespray_requires() -> None:
    made = planned(release=RELEASE._replace(etcd_from=["3.5.26", "3.6.11"]))
    ((what, fix),) = made.refused
    hosts = ", ".join(f"{host} (3.6.10)" for host in HOSTS)
    assert (
        what
        == f"etcd must be 3.6.11 or newer before the upgrade to 3.7.1, and is older on {hosts}."
    )
    assert fix == (
        Fix(
            "Set etcd_version: 3.6.11, go back to Kubespray 2.31.0, and upgrade etcd with it.",
            [on_control_node(CONTROLLER), on_control_node(BY_HAND, purpose="If that succeeds")],
        )
    )
    # Kubespray's minimum etcd version for an upgrade does not apply if the etcd version stays the same.
    assert planned(release=RELEASE._replace(etcd="3.6.10", etcd_from=["3.6.11"])).refused == ()


def test_settings_that_the_new_release_cannot_use_are_refused() -> None:
    wrong = block("kube_version_unknown", "kube_version is '1.30.0'.", "Take it out.")
    made = planned(release=RELEASE._replace(problems=[wrong]))
    assert made.refused == (("kube_version is '1.30.0'.", "Take it out."),)


@pytest.mark.parametrize(
    ("levels", "steps", "is_said"),
    [({}, 0, True), ({"variable_unread": "warn"}, 2, True), ({"variable_unread": "off"}, 2, False)],
)
def test_variable_unused_by_the_new_kubespray_blocks_the_upgrade_unless_set_to_warn_or_off(
    levels: dict[str, str], steps: int, is_said: bool
) -> None:
    stale = warn("variable_unread", "ingress_nginx_enabled is set.", "Remove it.")
    made = planned(release=RELEASE._replace(problems=upgrade.problems([stale], levels)))
    assert len(made.steps) == steps
    assert (stale["message"] in made.text()) is is_said


def test_upgrade_is_refused_with_one_error_if_the_etcd_v2_store_still_has_keys() -> None:
    ((what, fix),) = planned(with_etcd(v2_keys=["calico", "coreos.com"])).refused
    assert what == (
        "etcd 3.7.1 does not start with keys in the v2 store: calico, coreos.com. Kubernetes does not use them."
    )
    assert f"on {HOSTS[0]} as root:\n  (. /etc/etcd.env; curl " in fix
    assert planned(with_etcd(v2_keys=[])).refused == ()
    assert planned(with_etcd(v2_keys=["calico"]), RELEASE._replace(etcd="3.5.26")).refused == ()


def test_kubeadm_managed_etcd_gets_no_separate_upgrade_step() -> None:
    made = planned(with_etcd(urls=[]))
    assert ([step.what for step in made.steps], made.refused) == (["upgrade"], ())
    assert "kubeadm may restart the etcd pods, one at a time." in made.steps[0].effects


def test_upgrade_applies_changed_settings_and_reports_those_it_cannot_apply() -> None:
    stays = ("registry_enabled is off, and what it has made stays.", "Delete it by hand.")
    reached = {"kubelet_max_pods": Reach(frozenset({"node"}), False)}
    made = planned(changed=changes.Changes(reached, {}, (), (stays,)))
    assert (
        made.steps[-1].effects[-1] == "The same run applies the changed settings: kubelet_max_pods."
    )
    assert made.refused == (stays,)


def test_saved_upgrade_plan_stays_valid_after_some_nodes_were_upgraded(tmp_path: Path) -> None:
    saved = planned(forecast={**dict.fromkeys(HOSTS, QUIET), LAST: LOSING})
    now = planned(cluster(found=head(version="v1.36.0")))
    assert f"An interrupted upgrade resumes: Kubernetes 1.36.0 is already on {LAST}." in (
        now.steps[-1].effects
    )
    assert now.remainder_of(model.read(saved.text())) == now
    # The reverse does not hold: a plan is out of date if a drain would now delete a pod that it did not list and no
    # controller recreates.
    assert saved.remainder_of(now) is None


def test_nodes_are_uncordoned_after_a_failed_upgrade(tmp_path: Path) -> None:
    said: list[str] = []
    ran: list[str] = []

    def call(arguments: Sequence[str]) -> int:
        ran.append(arguments[0])
        return 2 * (arguments[0] == fails)

    for fails, after in (
        (
            "k8n.cluster.kubespray",
            ["k8n.cluster.__internal.maintain_hosts", "k8n.cluster.__internal.uncordon"],
        ),
        ("k8n.cluster.snapshot", []),
    ):
        ran.clear()
        assert (
            run.run(
                planned(release=RELEASE._replace(etcd="3.6.10")), [], tmp_path, call, said.append
            )
            == 2
        )
        assert ran[ran.index(fails) + 1 :] == after
    assert said[1] == (
        "\nSTOPPED in step 1 of 1 (Upgrade the cluster), at k8n.cluster.kubespray. The cluster is partly upgraded: "
        "make no other changes until the upgrade is finished. Fix the error of the failed task above. Then run "
        "k8n.cluster.apply again: it resumes from the current state."
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that plan and verify give the same advice for lost hosts.

The failures are simulated: hosts or etcd responses are removed from the recorded probe results of a healthy cluster,
and the remaining members report what real members would.

The behaviour of recover_control_plane.yml is derived from the tasks of the installed Kubespray.
"""

from __future__ import annotations

from dataclasses import replace
from itertools import product
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import jinja2
import pytest
import yaml
from ansible.plugins.test.core import TestModule as CoreTests
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import situation
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.model import Plan
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.planning import proposal
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.recovery import planning
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.settings import Settings
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.diagnosis import (
    Backup,
    State,
    diagnose,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.installed import Hosts
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._live import test_diagnosis
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import ROOT, needs_kubespray
from recorded_cluster import (
    GROUPS,
    HEAD,
    HOSTS,
    RECORDED,
    cluster,
    planned,
    record,
    without,
)

ETCD = GROUPS["etcd"]
ARCHIVE = Path("/home/me/prod/.k8n/snapshots/2026-12-19T01-00-00Z.tar.gz")
LAYOUT = Hosts({}, [HEAD], ETCD, HOSTS)
OTHER = Plan((Settings((), "cluster"),), (), "", "")


def view(states, backup=Backup.COMPLETE, stopped=(), recorded=True):
    """Return a stub of the planner's view of the cluster, with only the attributes that recovery planning reads."""
    hosts = test_diagnosis.cluster(LAYOUT, **states)
    live = without(
        *stopped, *(host for host in states if states[host] is not State.HEALTHY), up=True
    )
    for host in HOSTS:
        live.found[host]["etcd"]["configured"] = host in hosts.having("etcd")
    for host in stopped:
        live.found[host]["etcd"]["empty"] = False
    live = replace(
        live, found={host: each for host, each in live.found.items() if hosts.found[host]}
    )
    found = diagnose(hosts, test_diagnosis.known(LAYOUT, backup))
    snapshot, kept = None if backup is Backup.NONE else ARCHIVE, record() if recorded else None
    now = situation.Situation(hosts, found, situation.advice(found, snapshot), kept)
    return SimpleNamespace(
        situation=now,
        cluster=live,
        record=kept,
        snapshot=snapshot,
        conflicts=(),
        is_upgrading=False,
        hostvars={host: {} for host in HOSTS},
    )


@pytest.mark.parametrize("backup", Backup)
def test_plan_and_verify_recommend_the_same_recovery_for_every_combination_of_host_failures(backup):
    for states in product(State, repeat=len(HOSTS)):
        seen = view(dict(zip(HOSTS, states)), backup)
        now, made = seen.situation, planning.first(OTHER, seen)
        if "k8n.cluster.plan" in now.fix:
            assert [step.what for step in made.steps] in (["reinstall"], ["rejoin"], ["restore"]), (
                states
            )
        elif now.fix:
            assert (made.steps, made.refused) == ((), ((now.message, now.fix),)), states
        else:
            assert made == OTHER, states


@pytest.mark.parametrize(
    ("given", "command"),
    [({"stopped": ETCD[1:]}, "systemctl start"), ({"recorded": False}, "k8n.cluster.snapshot")],
)
def test_refusal_to_rejoin_an_etcd_member_suggests_starting_etcd_or_taking_a_snapshot(
    given, command
):
    ((_what, fix),) = planning.first(OTHER, view({ETCD[0]: State.DATA_LOST}, **given)).refused
    assert command in fix.commands[0]["line"]


def test_plan_reports_that_missing_key_files_would_make_kubespray_create_a_new_etcd_ca():
    seen, (step,) = view({}), OTHER.steps
    assert not [*proposal._at_start(step, seen)]
    found = seen.situation.hosts.found
    found[ETCD[0]] = found[ETCD[0]]._replace(key_files=())
    assert "would create a new etcd CA" in next(proposal._at_start(step, seen))[0]
    seen.hostvars[ETCD[0]]["cert_management"] = "none"
    assert not [*proposal._at_start(step, seen)]


def test_certificates_that_expired_while_the_cluster_was_off_are_renewed() -> None:
    """Combine two separate recordings: an expired certificate, and an API server that is down."""
    said = {**RECORDED["whole"][HEAD], **RECORDED["faults"]["certificate_past"][HEAD]}
    silent = RECORDED["faults"]["api_server_in_a_loop"][HEAD]["kubernetes"]
    inventory = cluster(found={HEAD: {**said, "kubernetes": silent}})
    made = planned(inventory)
    assert [step.title for step in made.steps] == [
        f"Renew the certificates of Kubernetes on {HEAD}"
    ]
    assert made.refused == ()


def of_role(name: str) -> Any:
    return yaml.safe_load((ROOT / "roles" / name).read_text(encoding="utf-8"))


def environment() -> jinja2.Environment:
    found = jinja2.Environment()
    found.tests.update(CoreTests().tests())
    found.filters["ansible.utils.ipwrap"] = str
    return found


@needs_kubespray
@pytest.mark.parametrize("healthy", range(6))
@pytest.mark.parametrize("unhealthy", range(1, 6))
def test_kubespray_recovery_deletes_etcd_data_if_most_members_are_unhealthy(
    healthy: int, unhealthy: int
) -> None:
    tasks = {task["name"]: task for task in of_role("recover_control_plane/etcd/tasks/main.yml")}
    url = "https://10.0.0.1:2379"
    health = {
        "stdout_lines": [f"{url} is healthy: successfully committed proposal: took = 9ms"]
        * healthy,
        # The output of etcdctl 3.6.10.
        "stderr_lines": [
            *[f"{url} is unhealthy: failed to commit proposal: context deadline exceeded"]
            * unhealthy,
            "Error: unhealthy cluster",
        ],
    }
    quorum = tasks["Set has_quorum fact"]["set_fact"]["has_quorum"]
    said = environment().from_string(quorum).render(etcd_endpoint_health=health)
    known = {"has_quorum": said == "True", "groups": {"broken_etcd": ["n1"]}}
    deletes = all(
        environment().compile_expression(condition)(**known)
        for condition in tasks["Recover lost etcd quorum"]["when"]
    )
    assert deletes == (healthy < unhealthy)


@needs_kubespray
def test_kubespray_recovery_still_deletes_etcd_data_before_the_obsolete_etcdctl_restore() -> None:
    """If this test fails, Kubespray has fixed that bug. Then update situation.advice and the fix of etcd_no_leader."""
    tasks = of_role("recover_control_plane/etcd/tasks/recover_lost_quorum.yml")
    (deleted,) = [
        at
        for at, task in enumerate(tasks)
        if task.get("file", {}).get("path") == "{{ etcd_data_dir }}"
        and task["file"].get("state") == "absent"
    ]
    (restored,) = [
        at for at, task in enumerate(tasks) if "snapshot restore" in task.get("shell", "")
    ]
    assert deleted < restored
    assert tasks[restored]["shell"].startswith("{{ bin_dir }}/etcdctl snapshot restore")

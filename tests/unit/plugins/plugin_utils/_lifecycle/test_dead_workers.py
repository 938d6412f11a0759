# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plan and run steps for the recorded cluster while one of its workers is down."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.reach import Reach
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import model
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.differences import changes
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.planning import (
    dead_workers,
    plan,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.add import Add
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.forget import Forget
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.remove import Remove
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.renew import Renew
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._lifecycle.step_commands import (
    commands,
)
from recorded_cluster import HEAD, HOSTS, NEW, NOW, cluster, record, with_worker

DEAD, ADDED = NEW, "node-10-107-32-98"
ALIVE = f"all,localhost,!{DEAD}"
SETTING = changes.NOTHING._replace(
    reached={"kubelet_max_pods": Reach(frozenset({"node"}), False)},
    hosts={"kubelet_max_pods": HOSTS},
)


def planned(accepted, adds=True, ready="Unknown", changed=changes.NOTHING, probe=None):
    found = {**with_worker(ready), DEAD: probe, ADDED: {"etcd": None, "kubernetes": None}}
    inventory = cluster([*HOSTS, DEAD, *[ADDED] * adds], found)
    lost = {} if probe else {DEAD: block("unreachable", "No route to host.", "Start it.")}
    groups = {"etcd": inventory.etcd, "kube_control_plane": inventory.control_plane}
    return plan.make(inventory, lost, record(DEAD), (), {}, groups, "digest", changed, accepted)


def test_a_worker_is_added_once_the_dead_one_is_accepted():
    ((_what, fix),) = planned([]).refused
    assert f"k8n.cluster.plan -b -e k8n_accept_dead={DEAD}" in fix
    made = model.read(planned([DEAD, "removed-meanwhile"]).text())
    assert ([(each.hosts, each.dead) for each in made.steps], made.refused) == (
        [((ADDED,), (DEAD,))],
        (),
    )
    assert made.steps[0].for_runners({}).dead == (DEAD,)


def test_an_unreachable_worker_that_is_still_ready_is_not_dead():
    made = planned([DEAD], ready="True")
    assert not made.steps and "accepts only workers that are not Ready" in made.refused[0][1]


@pytest.mark.parametrize("adds", [False, True])
def test_a_settings_step_is_refused_without_stopping_the_others(adds):
    made = planned([DEAD], adds, changed=SETTING)
    assert [each.what for each in made.steps] == ["add"] * adds
    ((what, _fix),) = made.refused
    assert "kubelet_max_pods" in what and f"k8n_accept_dead cannot leave out {DEAD}" in what
    assert ("k8n_accept_dead" in planned([], adds, changed=SETTING).refused[0][1]) == adds


def test_no_step_runs_without_the_control_plane_change_before_it():
    steps = [Add((HEAD,), "cluster", control_plane=True), Remove(("w",), "remove_node")]
    left, refused = dead_workers.left_out(steps, [DEAD])
    assert (left, len(refused)) == ([], 1)


def test_certificates_of_an_accepted_worker_are_not_renewed():
    first = [{"path": "/var/lib/kubelet/pki/kubelet.crt", "not_after": NOW + 86400}]
    probe = {"certificates": {"count": 1, "first": first, "unreadable": []}}
    assert [each.what for each in planned([], False, "True", probe=probe).steps] == ["renew"]
    assert planned([DEAD], False, "False", probe=probe)[:2] == ((), ())


@pytest.mark.parametrize(
    ("step", "has_facts"),
    [
        (Add(("w",), "scale"), True),
        (Remove(("w",), "remove_node"), True),
        (Forget(("w",), "remove_node"), False),
        (Renew(("w",), "renew", through=HEAD), False),
    ],
)
def test_no_run_contacts_the_dead_worker(tmp_path, step, has_facts):
    runs = commands(replace(step, dead=(DEAD,)), [], tmp_path)
    facts = [
        "k8n.cluster.__internal.restore_hosts",
        "-e",
        json.dumps({"_k8n_rebuild": {"dead": [DEAD]}}),
    ]
    assert (facts in runs) == has_facts
    assert {run[run.index("--limit") + 1] for run in runs if run != facts} <= {ALIVE, "w", HEAD}
    assert runs[-1][0] == "k8n.cluster.verify" and json.dumps({"_k8n_dead": [DEAD]}) in runs[-1]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test which step recovers etcd, and when none is possible.

tests/e2e/stages/stacked/etcd.py applies these steps.
"""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_host
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import Cluster
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import model, run
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.recovery import planning
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._lifecycle.step_commands import (
    commands,
)
from recorded_cluster import GROUPS, HEAD, cluster, record, without

ONE, TWO, _HEAD = ETCD = GROUPS["etcd"]
ARCHIVE = Path("/prod/.k8n/snapshots/2026-12-19T01-00-00Z.tar.gz")
VERIFY = ["k8n.cluster.verify", "-e", '{"k8n_verify_after_step": true}']


def step_for(inventory: Cluster, snapshot: Path = ARCHIVE) -> model.Step:
    step = planning.of_etcd(inventory, record(), snapshot)
    assert isinstance(step, model.Step)
    return step


def stopped(*hosts: str, empty: tuple[str, ...] = ()) -> Cluster:
    """Return a cluster in which `hosts` are stopped but have their data, and `empty` have no data."""
    inventory = without(*hosts, *empty, up=True)
    for host in hosts:
        inventory.found[host]["etcd"]["empty"] = False
    return inventory


@pytest.mark.parametrize(
    "inventory",
    [cluster(), stopped(ONE), stopped(*ETCD), stopped(ONE, empty=(TWO,)), without(ONE, TWO)],
    ids=["whole", "one stopped", "all stopped", "a majority has data", "out of reach"],
)
def test_etcd_is_not_restored_if_its_members_may_only_be_stopped_or_unreachable(
    inventory: Cluster,
) -> None:
    assert planning.of_etcd(inventory, record(), ARCHIVE) is None


def test_no_restore_while_a_host_that_may_have_data_is_unreachable() -> None:
    inventory = without(*ETCD, up=True)
    found = {host: said for host, said in inventory.found.items() if host != ONE}
    assert planning.of_etcd(replace(inventory, found=found), record(), ARCHIVE) is None


def test_kubeadm_managed_etcd_is_restored_on_the_deployed_control_plane_hosts() -> None:
    inventory = without(*ETCD, up=True)
    for host in ETCD:
        inventory.found[host]["etcd"]["urls"].clear()
    step = step_for(inventory)
    assert (step.hosts, step.variables["snapshot"]) == ((HEAD,), str(ARCHIVE))


def test_single_member_that_lost_its_data_rejoins_etcd_after_a_snapshot(tmp_path: Path) -> None:
    step = step_for(without(ONE, up=True))
    assert step.title == f"Rejoin {ONE} to etcd"
    assert commands(step, [], tmp_path) == [
        ["k8n.cluster.snapshot", "--limit", HEAD],
        [
            "k8n.cluster.__internal.etcd_rejoin",
            "-e",
            json.dumps({"_k8n_rejoin": {"members": [ONE]}}),
        ],
        VERIFY,
    ]


def test_member_left_as_a_learner_rejoins() -> None:
    inventory = without()
    for said in inventory.found.values():
        for member in said["etcd"]["members"]:
            member["learner"] = member["name"] == "etcd2"
    assert step_for(inventory).title == f"Rejoin {TWO} to etcd"


def test_no_member_rejoins_while_another_is_not_responding() -> None:
    inventory = without(ONE, up=True)
    more = {"id": "abc", "name": "etcd4", "urls": [], "started": True, "learner": False}
    inventory.found[TWO]["etcd"]["members"].append(more)
    assert planning.of_etcd(inventory, record(), ARCHIVE) == (
        f"{ONE} cannot rejoin etcd: etcd accepts no new member while etcd4 is not responding.",
        Fix(
            "Bring that member back online.",
            [on_host("etcdctl.sh member remove abc", TWO, purpose="If it is permanently lost")],
        ),
    )


@pytest.mark.parametrize(
    "inventory", [without(ONE, HEAD, up=True), stopped(TWO, empty=(ONE, HEAD))]
)
def test_etcd_is_rebuilt_from_the_last_member_with_data_rather_than_from_a_snapshot(
    inventory: Cluster, tmp_path: Path
) -> None:
    step = step_for(inventory)
    assert step.effects[1] == (
        f"etcd is rebuilt from the data of {TWO}. Writes that had not reached that member are lost."
    )
    given = {"sources": [TWO], "snapshot": "", "members": ETCD, "heads": [HEAD]}
    assert commands(step, [], tmp_path) == [
        ["k8n.cluster.__internal.etcd_restore", "-e", json.dumps({"_k8n_restore": given})],
        VERIFY,
    ]


def test_saved_restore_plan_is_invalid_if_a_different_snapshot_would_be_restored() -> None:
    inventory = without(*ETCD, up=True)
    step = step_for(inventory)
    assert (
        step.effects[1]
        == f"etcd is restored from {ARCHIVE}. ALL CHANGES SINCE THAT SNAPSHOT ARE LOST."
    )
    (saved,) = model.read(model.Plan((step,), (), "", "").text()).steps
    assert step.remainder_of(saved) == step
    assert step_for(inventory, Path("/older.tar.gz")).remainder_of(saved) is None
    assert step.remainder_of(step_for(without(ONE, TWO, up=True))) is None
    assert planning.of_etcd(inventory, record(), None) is None


def test_etcd_is_restored_without_the_unreachable_members_removed_from_the_inventory(
    tmp_path: Path,
) -> None:
    inventory = without(ONE, TWO)
    step = step_for(replace(inventory, hosts={HEAD: inventory.hosts[HEAD]}))
    assert step.title == f"Restore etcd on {HEAD}"
    assert step.effects[0].startswith(f"Keep {ONE}, {TWO} powered off permanently: ")
    assert VERIFY not in commands(step, [], tmp_path)
    (tmp_path / ".k8n").mkdir()
    (tmp_path / run.SAVED).touch()
    said: list[str] = []
    assert run.run(model.Plan((step,), (), "", ""), [], tmp_path, lambda _: 0, said.append) == 0
    assert said[-1] == (
        "\n"
        "DONE: 1 of 1 steps. The cluster's hosts do not match the inventory yet.\n"
        "Run on the control node:\n"
        "  ansible-playbook k8n.cluster.plan -b"
    )


def test_healthy_etcd_is_not_restored_even_if_its_data_looks_empty() -> None:
    inventory = without()
    for said in inventory.found.values():
        said["etcd"]["empty"] = True
    assert planning.of_etcd(inventory, record(), ARCHIVE) is None


def test_no_restore_while_other_hosts_could_run_the_old_etcd_cluster() -> None:
    down = stopped(ONE, TWO, empty=(HEAD,))
    workers = {
        name: host if name == HEAD else replace(host, groups=host.groups - {"etcd"})
        for name, host in down.hosts.items()
    }
    grown = record()._replace(etcd=record().etcd[2:])
    for inventory, known in ((replace(down, hosts=workers), record()), (down, grown)):
        refused = planning.of_etcd(inventory, known, ARCHIVE)
        assert refused is not None
        assert refused[0] == (
            f"etcd is not restored: {ONE}, {TWO} may also have etcd data, and would keep running the old etcd cluster."
        )

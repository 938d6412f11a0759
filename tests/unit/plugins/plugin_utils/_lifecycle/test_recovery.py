# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is said by what is left.

No cluster was broken for it: hosts, or etcd's answers, are taken out of what those of a real one said when it was whole
(recorded), and those that are left say what a real member says then.

What recover_control_plane.yml would do is asked of the tasks of the installed Kubespray.
"""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Any

import jinja2
import pytest
import yaml
from ansible.plugins.test.core import TestModule as CoreTests
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import Cluster
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import recovery
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import ROOT, needs_kubespray
from recorded_cluster import (
    GROUPS,
    HEAD,
    HOSTS,
    NEW,
    RECORDED,
    cluster,
    planned,
    record,
    without,
)

ETCD = GROUPS["etcd"]
OTHERS = [host for host in ETCD if host != HEAD]
ARCHIVE = Path("/home/me/prod/.k8n/snapshots/2026-12-19T01-00-00Z.tar.gz")
PLAYBOOK = "Kubespray's recover_control_plane.yml"
SAVE = (
    "plan can recover a cluster only if an etcd host and a control plane host remain. "
    "Otherwise use k8n.cluster.restore. First, save "
)
SAFE = (
    "Recommended: reinstall each lost host with the same name and address, or replace it in the inventory with "
    "a new one. If only a member's data is damaged, stop "
    "etcd there and move member/ out of its data directory. Then plan again."
)
RISKY = (
    f"DO NOT RUN {PLAYBOOK}. If more members fail its health check, it deletes the data of the first etcd host, and "
    "cannot restore it."
)
DESTROYS = (
    f"DO NOT RUN {PLAYBOOK}. Without etcd quorum it deletes the data of the first host in the group etcd, then fails "
    "to restore it: etcd 3.6 has no 'etcdctl snapshot restore'."
)


def told(inventory: Cluster, snapshot: Path | None = ARCHIVE) -> list[str]:
    found = recovery.judge(inventory, record(), snapshot)
    assert found is not None
    return [found.title, found.verdict, found.way]


def test_nothing_is_lost() -> None:
    assert recovery.judge(cluster(), record(), ARCHIVE) is None
    assert recovery.judge(cluster(), None, ARCHIVE) is None
    # A host that is to come, and hosts of which nobody knows whether they ever were a cluster.
    new = cluster([*HOSTS, NEW], {NEW: None})
    assert recovery.judge(new, record(), ARCHIVE) is None
    assert recovery.judge(without(*HOSTS), None, ARCHIVE) is None


def test_the_first_control_plane_host_is_lost() -> None:
    assert told(without(HEAD)) == [
        f"RECOVERY, only if a host or its data is permanently lost: {HEAD}",
        RISKY,
        f"{SAVE}etcd's data on {', '.join(host for host in ETCD if host != HEAD)} and {ARCHIVE}.",
    ]


@pytest.mark.parametrize("up", [False, True], ids=["gone", "disk"])
def test_one_of_three_members_is_lost(up: bool) -> None:
    lost = ETCD[1]
    assert told(without(lost, up=up))[:2] == [
        f"RECOVERY, only if a host or its data is permanently lost: {lost}",
        RISKY,
    ]


def test_a_member_that_was_removed_and_has_not_joined_again_is_still_lost() -> None:
    inventory = without(ETCD[1])
    for host in inventory.found.values():
        host["etcd"]["members"] = [
            each for each in host["etcd"]["members"] if each["name"] != "etcd2"
        ]
    assert told(inventory)[0].endswith(f": {ETCD[1]}")


@pytest.mark.parametrize("up", [False, True], ids=["gone", "disk"])
def test_two_of_three_members_are_lost(up: bool) -> None:
    inventory = without(*OTHERS, up=up)
    found = recovery.judge(inventory, record(), None)
    assert found is not None
    assert found.lost == (
        f"Lost or down: {', '.join(OTHERS)}. etcd: 1 of 3 members respond, quorum is 2: etcd has lost quorum."
    )
    assert (found.verdict, found.way) == (DESTROYS, SAFE)


def test_the_data_of_all_members_is_lost_and_there_is_no_snapshot() -> None:
    assert told(without(*ETCD, up=True), None)[1:] == [
        DESTROYS,
        "No member has data, and the snapshot directory is empty. Put a snapshot there, or a copy of member/ into "
        "the data directory of one member, and plan again.",
    ]


def test_the_certificates_have_ended_while_it_was_off() -> None:
    """As recorded with a certificate in the past; without its API server, which was not off for that."""
    said = {**RECORDED["whole"][HEAD], **RECORDED["faults"]["certificate_past"][HEAD]}
    silent = RECORDED["faults"]["api_server_in_a_loop"][HEAD]["kubernetes"]
    inventory = cluster(found={HEAD: {**said, "kubernetes": silent}})
    assert recovery.judge(inventory, record(), ARCHIVE) is None
    made = planned(inventory)
    assert [step.title for step in made.steps] == [
        f"Renew the certificates of Kubernetes on {HEAD}"
    ]
    assert made.refused == ()


def test_new_hosts_in_the_group_make_the_playbook_delete_the_data_of_a_healthy_etcd() -> None:
    new = [NEW, "node-10-107-32-98"]
    inventory = cluster([*HOSTS, *new], {new[1]: {"etcd": None, "kubernetes": None}})
    member = frozenset({"etcd", "k8s_cluster"})
    hosts = {
        name: replace(host, groups=member) if name in new else host
        for name, host in inventory.hosts.items()
    }
    said = told(without(ETCD[1], inventory=replace(inventory, hosts=hosts)))
    assert said[1] == (
        f"DO NOT RUN {PLAYBOOK}. Only 2 of 5 hosts in the etcd group respond, including new hosts. The playbook "
        "mistakes that for lost quorum, and deletes the data of the first etcd host."
    )


def test_that_playbook_does_nothing_for_the_etcd_of_kubeadm() -> None:
    inventory = without(ETCD[1])
    inventory.found[ETCD[0]]["etcd"]["urls"].clear()
    said = told(inventory)
    assert said[1] == f"{PLAYBOOK} does not support kubeadm-managed etcd."


def test_half_of_the_hosts_are_enough_for_the_playbook() -> None:
    assert [recovery.deletes_data(2, unhealthy) for unhealthy in (1, 2, 3)] == [False, False, True]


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
def test_when_the_real_playbook_deletes_the_data_that_is_left(healthy: int, unhealthy: int) -> None:
    tasks = {task["name"]: task for task in of_role("recover_control_plane/etcd/tasks/main.yml")}
    url = "https://10.0.0.1:2379"
    health = {
        "stdout_lines": [f"{url} is healthy: successfully committed proposal: took = 9ms"]
        * healthy,
        # What etcdctl 3.6.10 says.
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
    assert deletes == recovery.deletes_data(healthy, unhealthy)


@needs_kubespray
def test_the_real_playbook_deletes_before_it_restores_by_a_command_that_is_no_more() -> None:
    """Where this fails, Kubespray has fixed it: then say so in the verdict, and in etcd_no_leader."""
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

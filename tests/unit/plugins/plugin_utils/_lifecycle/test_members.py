# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the plans for etcd membership changes, using the recorded probe results of a real cluster."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import Cluster
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.reach import Reach
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import model, run, text
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.differences import changes
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.planning import (
    plan as planning,
)
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._lifecycle.step_commands import (
    commands,
)
from recorded_cluster import (
    DRAIN,
    GROUPS,
    HEAD,
    HOSTS,
    NEW,
    RECORDED,
    cluster,
    ip,
    planned,
    record,
    without,
)

ONE, TWO, _HEAD = GROUPS["etcd"]
OTHER = "node-10-107-32-98"
FRESH = {
    "etcd": {
        "configured": False,
        "urls": [],
        "status": None,
        "members": None,
        "health": None,
        "errors": {},
    }
}
# The etcd member name of each host, as the ip_list inventory plugin passes it to Kubespray.
NAMES = {ONE: "etcd1", TWO: "etcd2", HEAD: "etcd3", NEW: "etcd4", OTHER: "etcd5"}
IDS = {each["name"]: each["id"] for each in RECORDED["whole"][ONE]["etcd"]["members"]}
WHOLE_RUN = (
    "An etcd snapshot is taken first. Kubespray runs in full on all hosts, and the etcd members may restart in "
    "turn. Then the API servers restart with the new etcd endpoints, with a few seconds of API downtime, because "
    "there is only one API server."
)


def with_members(
    *members: str,
    hosts: Sequence[str] = (*HOSTS, NEW),
    found: dict[str, Any] | None = None,
    **more: object,
) -> Cluster:
    """Return the recorded cluster with `hosts` in the inventory and `members` in the etcd group.

    `more` sets host variables.
    """
    made = cluster(hosts, {NEW: FRESH, OTHER: FRESH, **(found or {})})
    changed = {
        name: replace(
            host,
            groups=host.groups - {"etcd"} | ({"etcd"} if name in members else set()),
            variables={**host.variables, "etcd_member_name": NAMES[name], **more},
        )
        for name, host in made.hosts.items()
    }
    return replace(made, hosts=changed)


def plan(inventory: Cluster, *members: str, **more: Any) -> model.Plan:
    """Build a plan with the etcd group in the order of `members`."""
    return planned(inventory, groups={"etcd": members}, **more)


def probe_results(
    without: Sequence[str] = (), silent: Sequence[str] = (), never: Sequence[str] = ()
) -> dict[str, Any]:
    """Return the recorded probe results with changes to the etcd members.

    `without` lists members that were removed, `silent` hosts whose member does not respond, and `never` hosts whose
    member was added but never started.
    """
    found = json.loads(json.dumps(RECORDED["whole"]))
    for part in (found[host]["etcd"] for host in HOSTS):
        part["members"] = [each for each in part["members"] if each["name"] not in without]
        part["members"] += [
            {"id": "abc", "name": "", "urls": [f"https://{ip(host)}:2380"], "started": False, "learner": False}
            for host in never
        ]  # fmt: skip
        for each in part["health"]:
            if any(ip(host) in each["url"] for host in silent):
                each["error"] = "context deadline exceeded"
    for host in silent:
        found[host]["etcd"].update(status=None, members=None, health=None)
    return found


def test_etcd_member_id_that_contains_a_jinja_template_is_refused() -> None:
    """apply would pass the member ID to Ansible as a variable, and Ansible would execute the template."""
    found = json.loads(
        json.dumps(RECORDED["whole"]).replace(IDS["etcd2"], "{{ lookup('pipe', 'x') }}")
    )
    made = plan(with_members(ONE, HEAD, NEW, found=found), ONE, HEAD, NEW)
    assert made.steps == ()
    assert made.refused[0][0].startswith(
        "etcd has members whose hosts are in neither the inventory nor "
    )


def titles(made: model.Plan) -> list[str]:
    assert made.refused == ()
    return [step.title for step in made.steps]


def test_replacing_an_etcd_member_removes_the_old_one_before_adding_the_new_one(
    tmp_path: Path,
) -> None:
    made = plan(with_members(ONE, HEAD, NEW), ONE, HEAD, NEW)
    final = "   No rollback: a change of the etcd members cannot be undone. The step stops at the first failure."
    assert list(text.lines(made, {})) == [
        "PLAN: 2 steps. Nothing was changed.",
        f"\n1. Take {TWO} out of etcd",
        "   k8n.cluster.__internal.etcd_leave",
        "   An etcd snapshot is taken first. etcd then has 2 members: quorum is 2, and none may fail.",
        "   The etcd data on that host is deleted. The host keeps its other roles.",
        final,
        f"\n2. Add {NEW} to etcd",
        """   Kubespray's cluster.yml -e '{"etcd_retries": 10}'""",
        f"   {WHOLE_RUN}",
        "   etcd then has 3 members: quorum is 2, and 1 may fail.",
        final,
        "\netcd: 3 of 3 members respond, quorum is 2: 1 more may fail.",
    ]
    ran: list[Sequence[str]] = []
    told: list[str] = []

    def call(words: Sequence[str]) -> int:
        ran.append(words)
        return 0

    (tmp_path / ".k8n").mkdir()
    (tmp_path / run.SAVED).write_text(made.text())
    assert run.run(model.read(made.text()), [], tmp_path, call, told.append) == 0
    groups = f'{{"etcd": ["{ONE}", "{HEAD}", "{NEW}"], "kube_control_plane": ["{HEAD}"]}}'
    leaves = f'{{"member": "{IDS["etcd2"]}", "host": "{TWO}", "through": "{HEAD}"}}'
    # preflight must run before the member leaves. k8n_planned makes it accept exactly the planned change of groups.
    assert ran == [
        ["k8n.cluster.prepare"],
        ["k8n.cluster.preflight", "-e", f'{{"k8n_planned": {groups}}}'],
        ["k8n.cluster.snapshot", "--limit", HEAD],
        ["k8n.cluster.__internal.etcd_leave", "-e", f'{{"_k8n_leave": {leaves}}}'],
        ["k8n.cluster.snapshot", "--limit", HEAD],
        ["k8n.cluster.kubespray", "-e", '{"etcd_retries": 10}'],
        ["k8n.cluster.__internal.etcd_servers"],
        [
            "k8n.cluster.adopt",
            "-e",
            '{"k8n_verify_after_deploy": true, "k8n_verify_after_step": true}',
        ],
    ]


def test_interrupted_member_replacement_resumes_with_adding_the_new_member() -> None:
    saved = plan(with_members(ONE, HEAD, NEW), ONE, HEAD, NEW)
    for found in (
        probe_results(without=["etcd2"]),
        # The member was added, but the run was killed before it started. Kubespray starts it.
        probe_results(without=["etcd2"], never=[NEW]),
    ):
        inventory = with_members(ONE, HEAD, NEW, found=found)
        now = plan(inventory, ONE, HEAD, NEW)
        assert titles(now) == [f"Add {NEW} to etcd"]
        assert now.remainder_of(model.read(saved.text())) == now


def test_removed_member_can_be_added_again() -> None:
    found = {**probe_results(without=["etcd2"]), TWO: {**RECORDED["whole"][TWO], **FRESH}}
    inventory = with_members(ONE, TWO, HEAD, hosts=HOSTS, found=found)
    assert titles(plan(inventory, ONE, TWO, HEAD)) == [f"Add {TWO} to etcd"]


def test_removed_etcd_member_is_not_added_again_while_it_has_its_old_data() -> None:
    found = {**probe_results(without=["etcd2"]), TWO: without(TWO, up=True).found[TWO]}
    found[TWO]["etcd"]["empty"] = False
    made = plan(with_members(ONE, TWO, HEAD, hosts=HOSTS, found=found), ONE, TWO, HEAD)
    assert not made.steps
    assert "cannot join again with its old data" in made.refused[0][0]


def test_member_replacement_warns_of_api_downtime_even_with_several_api_servers() -> None:
    inventory = with_members(ONE, HEAD, NEW)
    second = replace(inventory.hosts[ONE], groups=inventory.hosts[HEAD].groups)
    made = plan(replace(inventory, hosts={**inventory.hosts, ONE: second}), ONE, HEAD, NEW)
    assert made.steps[1].effects[2] == (
        "Until they are reconfigured, the API servers use only two etcd members: the API may be down for a few "
        "seconds while those members restart."
    )


def test_dead_member_and_its_node_are_removed_before_the_new_member_joins(tmp_path: Path) -> None:
    found = probe_results(silent=[TWO])
    for node in found[HEAD]["kubernetes"]["nodes"]:
        node["ready"] = "Unknown" if node["name"] == TWO else node["ready"]
    made = plan(with_members(ONE, HEAD, NEW, hosts=[ONE, HEAD, NEW], found=found), ONE, HEAD, NEW)
    assert titles(made) == [
        f"Take {TWO} out of etcd", f"Remove the dead worker {TWO}", f"Add {NEW} to etcd"
    ]  # fmt: skip
    # `host` is empty, because nothing can run on a dead host.
    assert made.steps[0].variables == {"member": IDS["etcd2"], "host": ""}
    # The step that removes the dead worker must not run verify, which would report the not yet added member as missing.
    assert [each[0] for each in commands(made.steps[1], [], tmp_path)] == ["k8n.cluster.kubespray"]


def test_live_host_is_reset_only_after_its_etcd_member_is_removed() -> None:
    inventory = with_members(ONE, HEAD, NEW, hosts=[ONE, HEAD, NEW])
    made = plan(inventory, ONE, HEAD, NEW, forecast={TWO: DRAIN})
    assert titles(made)[2] == f"Remove the worker {TWO}"


def test_several_new_etcd_members_are_added_in_a_single_plan_step() -> None:
    first = GROUPS["etcd"][:1]
    known = deployed.of_groups({**GROUPS, "etcd": first}, {name: ip(name) for name in HOSTS})
    found = probe_results(without=["etcd2", "etcd3"])
    found[TWO].update(FRESH)
    found[HEAD].update(FRESH)
    made = plan(with_members(ONE, TWO, HEAD, hosts=HOSTS, found=found), ONE, TWO, HEAD, known=known)
    assert titles(made) == [f"Add {TWO}, {HEAD} to etcd"]
    assert made.steps[0].effects[1:] == (
        "etcd then has 3 members: quorum is 2, and 1 may fail.",
        "etcd and the API are down for a few seconds, until the second member has started.",
    )


def test_removing_members_updates_the_etcd_endpoints_on_all_hosts(tmp_path: Path) -> None:
    made = plan(with_members(ONE, hosts=HOSTS), ONE)
    assert titles(made) == [
        f"Take {TWO} out of etcd", f"Take {HEAD} out of etcd", f"Set the etcd endpoints on all hosts to {ONE}"
    ]  # fmt: skip
    assert (
        made.steps[1].effects[0].endswith("etcd then has 1 member: quorum is 1, and none may fail.")
    )
    assert commands(made.steps[2], [], tmp_path, checked=True)[1] == ["k8n.cluster.kubespray"]


@pytest.mark.parametrize(
    ("servers", "told"),
    [
        ([ONE, TWO, HEAD], True),
        ([ONE, HEAD, TWO], False),
        ([ONE, TWO], False),
        # A loopback endpoint is kubeadm's local etcd. It is in no inventory, but does not count as outdated.
        (["node-127-0-0-1"], True),
    ],
)
def test_plan_updates_the_api_server_if_its_etcd_servers_flag_is_outdated(
    servers: list[str], told: bool
) -> None:
    value = ",".join(f"https://{ip(host)}:2379" for host in servers)
    row = {
        "place": "/etc/kubernetes/manifests/kube-apiserver.yaml",
        "name": "--etcd-servers",
        "value": value,
    }
    found = {HEAD: {**RECORDED["whole"][HEAD], "settings": [row]}}
    made = plan(with_members(ONE, TWO, HEAD, hosts=HOSTS, found=found), ONE, TWO, HEAD)
    assert titles(made) == (
        [] if told else [f"Set the etcd endpoints on all hosts to {ONE}, {TWO}, {HEAD}"]
    )


@pytest.mark.parametrize(
    ("members", "why", "fix"),
    [
        (
            [NEW],
            f"All etcd members would be replaced at once: {NEW}.",
            f"First add new members to the current ones ({ONE}, {TWO}, {HEAD}), keeping the total odd. After they "
            "have joined, remove the old ones.",
        ),
        (
            [HEAD, NEW, OTHER],
            f"{ONE}, {TWO} would leave etcd, and {NEW}, {OTHER} join: only one member can be replaced at a time.",
            f"First set the etcd group to {TWO}, {HEAD}, {NEW}, in this order.",
        ),
        (
            [NEW, ONE, HEAD],
            f"The etcd group lists the members in a different order than they were deployed in: {NEW}, {ONE}, {HEAD}.",
            f"Order the group as {ONE}, {HEAD}, {NEW}. New members come last.",
        ),
        (
            [TWO, ONE, HEAD],
            f"The etcd group lists the members in a different order than they were deployed in: {TWO}, {ONE}, {HEAD}.",
            f"Order the group as {ONE}, {TWO}, {HEAD}. New members come last.",
        ),
    ],
    ids=["all", "several", "new first", "order"],
)  # fmt: skip
def test_replacing_several_members_or_reordering_them_is_refused(
    members: list[str], why: str, fix: str
) -> None:
    made = plan(with_members(*members, hosts=[*HOSTS, NEW, OTHER]), *members)
    assert made.steps == ()
    assert made.refused == ((why, fix),)


def test_etcd_membership_change_is_refused_while_a_remaining_member_is_unhealthy() -> None:
    made = plan(with_members(ONE, HEAD, NEW, found=probe_results(silent=[ONE])), ONE, HEAD, NEW)
    assert made.steps == ()
    assert made.refused[0][0] == (
        "Not every etcd member is healthy. 2 of 3 members respond, quorum is 2: one more failure loses quorum. "
        f"No response from {ONE}."
    )


def test_no_member_is_removed_without_quorum() -> None:
    """The leaving member need not respond, but its removal requires a quorum."""
    made = plan(with_members(ONE, hosts=HOSTS, found=probe_results(silent=[TWO, HEAD])), ONE)
    assert made.steps == ()
    assert made.refused[0][0] == (
        "Not every etcd member is healthy. 1 of 3 members respond, quorum is 2: etcd has lost quorum."
    )


def test_change_that_would_rename_members_is_refused() -> None:
    """Kubespray names members by their position in the group, so two members could get the same name."""
    made = plan(with_members(TWO, HEAD, NEW, etcd_member_name=None), TWO, HEAD, NEW)
    assert made.steps == ()
    assert made.refused == (
        (
            f"{TWO} would get the etcd member name etcd1, which is not its current name.",
            "Set etcd_member_name: etcd2 for this host in the inventory.",
        ),
        (
            f"{HEAD} would get the etcd member name etcd2, which is not its current name.",
            "Set etcd_member_name: etcd3 for this host in the inventory.",
        ),
        (
            f"{NEW} would get the etcd member name etcd3, which is taken.",
            "Set etcd_member_name: etcd4 for this host in the inventory.",
        ),
    )


@pytest.mark.parametrize(
    ("variables", "why"),
    [
        ({"access_ip": "203.0.113.9"}, "has an access_ip that differs from its ip"),
        ({"etcd_events_cluster_enabled": True}, "separate etcd cluster for events"),
    ],
)
def test_adding_a_member_is_refused_with_a_separate_access_ip_or_an_etcd_events_cluster(
    variables: dict[str, Any], why: str
) -> None:
    made = plan(with_members(ONE, HEAD, NEW, **variables), ONE, HEAD, NEW)
    assert made.steps == ()
    assert why in made.refused[0][0]


def test_membership_change_is_refused_for_kubeadm_managed_etcd() -> None:
    found = json.loads(json.dumps(RECORDED["whole"]))
    for host in HOSTS:
        found[host]["etcd"]["urls"] = []
    made = plan(with_members(ONE, HEAD, NEW, found=found), ONE, HEAD, NEW)
    assert made.refused[0][0] == "plan cannot change the members of kubeadm-managed etcd."


def test_following_the_refusal_for_a_lost_member_of_kubeadms_etcd_leads_to_a_plan() -> None:
    def without_two(*removed: str) -> model.Plan:
        found = probe_results(removed)
        for host in HOSTS:
            found[host]["etcd"]["urls"] = []
        inventory = with_members(ONE, HEAD, hosts=(ONE, HEAD), found=found)
        return plan(inventory, ONE, HEAD, forecast={TWO: DRAIN})

    ((_message, fix),) = without_two().refused
    assert "etcdctl.sh member remove" in fix
    made = without_two("etcd2")
    assert (made.refused, [step.hosts for step in made.steps]) == ((), [(TWO,)])


def test_etcd_member_whose_host_is_in_neither_inventory_nor_state_file_is_not_removed() -> None:
    known = record()._replace(hosts=())
    inventory = with_members(ONE, HEAD, NEW, hosts=[ONE, HEAD, NEW])
    made = plan(inventory, ONE, HEAD, NEW, known=known)
    assert made.steps == ()
    assert (
        f"etcd has members whose hosts are in neither the inventory nor .k8n/deployed.json: {ip(TWO)}."
        in [what for what, _fix in made.refused]
    )
    (member,) = inventory.etcd_state.members.keys() - inventory.etcd_state.member_of.values()
    assert any(
        fix.endswith(f"\n  etcdctl.sh member remove {member}") for _what, fix in made.refused
    )


def test_live_control_plane_host_cannot_leave_during_a_membership_change() -> None:
    """Kubespray waits for exactly as many Ready control plane nodes as the inventory lists, so it would fail."""
    groups = {**GROUPS, "kube_control_plane": [HEAD, TWO]}
    known = deployed.of_groups(groups, {name: ip(name) for name in HOSTS})
    inventory = with_members(ONE, HEAD, NEW, hosts=[ONE, HEAD, NEW])
    made = plan(inventory, ONE, HEAD, NEW, known=known, forecast={TWO: DRAIN})
    assert made.steps == ()
    assert made.refused == (
        (
            f"{TWO} would leave the control plane while the etcd members change: these changes must be applied "
            "separately.",
            f"Add {TWO} back to all its inventory groups except etcd, and plan again. "
            "Remove it from the inventory after that plan is applied.",
        ),
    )


def test_new_workers_join_in_the_same_kubespray_run_as_new_etcd_members() -> None:
    made = plan(
        with_members(ONE, TWO, HEAD, NEW, OTHER, hosts=[*HOSTS, NEW, OTHER]),
        ONE,
        TWO,
        HEAD,
        NEW,
        OTHER,
    )
    assert titles(made) == [f"Add {NEW}, {OTHER} to etcd"]
    made = plan(with_members(ONE, HEAD, NEW, hosts=[*HOSTS, NEW, OTHER]), ONE, HEAD, NEW)
    assert made.steps[1].effects[-1] == f"New nodes join in the same run: {OTHER}."


def test_changed_settings_are_applied_in_the_kubespray_run_that_adds_an_etcd_member() -> None:
    changed = changes.Changes({"mtu": Reach(None, False)}, {"mtu": HOSTS}, (), ())
    made = plan(with_members(ONE, HEAD, NEW), ONE, HEAD, NEW, changed=changed)
    assert titles(made) == [f"Take {TWO} out of etcd", f"Add {NEW} to etcd"]
    assert made.steps[1].effects[-1] == "The same run applies the changed settings: mtu."


def test_membership_change_is_refused_without_a_state_file_from_a_finished_deployment() -> None:
    groups = {"etcd": [ONE, HEAD, NEW], "kube_control_plane": [HEAD]}
    made = planning.make(
        with_members(ONE, HEAD, NEW), {}, None, (), {}, groups, "digest", changes.NOTHING
    )
    assert made.steps == ()
    what, fix = made.refused[0]
    assert what.endswith("and there is no .k8n/deployed.json that records the deployed members.")
    assert "interrupted, run on the control node:\n  ansible-playbook k8n.cluster.deploy -b" in fix

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests that check the quorum formulas against every possible member loss and network partition."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import combinations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.etcd import (
    members as _quorum_check,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Unknown
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import quorum as _quorum
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.quorum import Quorum

ZONES = {f"n{number}": f"z{number % 3}" for number in range(1, 10)}


def problem_of(quorum: Quorum, best: Quorum | None = None, pin: str | None = None) -> Problem:
    """Run the quorum check and return its only problem."""
    fix = _quorum_check.placed("etcd", best.members, None) if best else None
    [found] = _quorum_check.check(quorum, best, fix, False, [], pin, True)
    assert isinstance(found, dict)
    return found


def partitions(members: list[int]) -> Iterator[list[list[int]]]:
    """Yield every way to partition the members into sides that cannot reach each other."""
    if not members:
        yield []
        return
    first, *rest = members
    for sides in partitions(rest):
        yield [[first], *sides]
        for number in range(len(sides)):
            yield [*sides[:number], [first, *sides[number]], *sides[number + 1 :]]


def elects(side: list[int] | tuple[int, ...], members: int) -> bool:
    """Return whether `side` can elect a leader: Raft needs more than half of all members, reachable or not."""
    return 2 * len(side) > members


@pytest.mark.parametrize("members", range(1, 10))
def test_computed_quorum_matches_raft_majority_in_every_network_partition(members: int) -> None:
    everyone = list(range(members))
    halves = 0
    for sides in partitions(everyone):
        able = [side for side in sides if elects(side, members)]
        # At most one side can elect a leader, whether the number of members is even or odd.
        assert len(able) <= 1
        assert [side for side in sides if len(side) >= _quorum.majority(members)] == able
        halves += len(sides) == 2 and not able
    assert halves == _quorum.even_splits(members)


@pytest.mark.parametrize("members", range(1, 10))
def test_computed_fault_tolerance_matches_raft_majority_for_every_set_of_lost_members(
    members: int,
) -> None:
    names = [f"n{number}" for number in range(members)]
    for count in range(1, members + 1):
        for away in combinations(range(members), count):
            rest = [number for number in range(members) if number not in away]
            found = _quorum.outcome([names[number] for number in away], members)
            assert (found.if_lost == _quorum.KEEPS) == elects(rest, members)
            assert (count <= _quorum.losses(members)) == elects(rest, members)
            assert found.if_cut_off == (
                _quorum.REST
                if elects(rest, members)
                else _quorum.CUT_OFF
                if elects(away, members)
                else _quorum.NO_SIDE
            )


@pytest.mark.parametrize("members", [2, 4, 6, 8])
def test_even_count_tolerates_no_more_failures_than_one_member_fewer(members: int) -> None:
    assert _quorum.losses(members) == _quorum.losses(members - 1)
    assert _quorum.majority(members) == _quorum.majority(members - 1) + 1


def test_explanation_of_an_even_member_count_states_quorum_and_fault_tolerance() -> None:
    assert _quorum.explain_even(4) == (
        "4 etcd members are an even number: quorum is 3, so they survive the loss of 1; 3 with a quorum of 2 "
        "survive the loss of 1 just as well. The extra member adds a copy of the data but no fault tolerance. Each "
        "write must be acknowledged by one more member. The network can also split in 3 ways into halves of 2: "
        "neither half has quorum, so etcd stops accepting writes (no split brain)."
    )


def test_effect_on_quorum_is_computed_for_the_loss_of_each_zone_and_each_member_pair() -> None:
    quorum = Quorum(("n1", "n4", "n2"), ZONES)
    assert quorum.zones == {
        "z1": _quorum.Outcome(("n1", "n4"), _quorum.LOSES, _quorum.CUT_OFF),
        "z2": _quorum.Outcome(("n2",), _quorum.KEEPS, _quorum.REST),
    }
    assert [pair.members for pair in quorum.pairs] == [("n1", "n4"), ("n1", "n2"), ("n4", "n2")]


def test_proposed_etcd_placement_survives_any_zone_loss_and_moves_few_members() -> None:
    quorum = Quorum(("n1", "n4", "n2"), ZONES)
    best = _quorum.propose(quorum, ZONES, ["n1"])
    assert best is not None
    assert best.members == ("n1", "n2", "n3")
    assert not best.fatal_zones
    assert _quorum.line("etcd", best.members) == "etcd: [n1, n2, n3]"
    assert _quorum.propose(best, ZONES, ["n1"]) is None


def test_no_other_etcd_placement_is_proposed_if_all_hosts_are_in_one_zone() -> None:
    zones = dict.fromkeys(("a", "b", "c"), "z")
    quorum = Quorum(("a", "b", "c"), zones)
    assert _quorum.propose(quorum, zones, ["a"]) is None
    assert _quorum_check.check(quorum, None, None, False, []) == []


def test_even_number_of_etcd_members_fails_the_check_unless_explicitly_allowed() -> None:
    zones = dict.fromkeys(("a", "b"), "z")
    quorum = Quorum(("a", "b"), zones)
    best = _quorum.propose(quorum, zones, ["a"])
    assert best is not None
    line = _quorum.line("etcd", best.members)
    problem = problem_of(quorum, best)
    assert (problem["id"], problem["severity"]) == ("even_etcd", "block")
    assert problem["fix"].startswith(
        "Set `etcd: [a]` in the inventory or, if the even number is intended, accept it with allow_even_etcd: true "
        "in the inventory, or even_etcd in the list k8n_waivers."
    )
    [of_others] = _quorum_check.check(quorum, best, "Do it", False, [])
    assert isinstance(of_others, dict)
    assert of_others["fix"].startswith(
        "Do it or, if the even number is intended, accept it with even_etcd in the list k8n_waivers. "
    )
    assert _quorum_check.check(quorum, best, line, True, []) == []


@pytest.mark.parametrize(
    ("members", "group", "said"),
    [
        (["a", "b"], None, "Set `etcd: [a, b]` in the inventory"),
        (["a"], "etcd", "List only a in the inventory group etcd"),
        (
            ["a", "b", "c"],
            "kube_control_plane",
            "List only a, b and c in the inventory group kube_control_plane",
        ),
    ],
)
def test_suggested_etcd_placement_names_the_plugin_option_or_the_inventory_group(
    members: list[str], group: str | None, said: str
) -> None:
    assert _quorum_check.placed("etcd", members, group) == said


def test_check_warns_if_one_zone_outage_would_lose_quorum_and_a_better_placement_exists() -> None:
    quorum = Quorum(("n1", "n4", "n7"), ZONES)
    best = _quorum.propose(quorum, ZONES, ["n1"])
    assert best is not None
    problem = problem_of(quorum, best)
    assert (problem["id"], problem["severity"]) == ("zone_loss", "warn")
    assert problem["message"] == (
        "The loss of the zone z1 (3 of 3 members) stops etcd, because quorum is 2 members. A different placement on "
        "these hosts would survive the loss of any zone."
    )
    assert problem["fix"].startswith(
        "Set `etcd: [n1, n2, n3]` in the inventory, or define zones that match your failure domains (the option "
        "zones). "
    )
    [of_others] = _quorum_check.check(quorum, best, "Do it", False, [])
    assert isinstance(of_others, dict)
    assert of_others["fix"].startswith(
        "Do it, or define zones that match your failure domains (the variable k8n_zone). "
    )


def test_advice_for_two_etcd_members_does_not_suggest_redefining_zones() -> None:
    zones = {"a": "z1", "b": "z2", "c": "z3"}
    quorum = Quorum(("a", "b"), zones)
    found = _quorum_check.check(quorum, _quorum.propose(quorum, zones, ["a"]), "Do it", True, [])
    assert [each["fix"] for each in found if isinstance(each, dict)] == [
        "Do it. In a running cluster, change one member at a time, as Kubespray's docs/operations/nodes.md describes."
    ]


def test_zone_outage_check_is_inconclusive_if_the_zone_of_a_member_is_unknown() -> None:
    zones = {"a": "z1", "b": _quorum.UNKNOWN, "c": _quorum.UNKNOWN}
    assert _quorum_check.check(Quorum(("a", "b", "c"), zones), None, None, False, []) == [
        Unknown("zone_loss", "The zone of b, c is not known.")
    ]


def test_hosts_with_unknown_zones_are_not_one_failure_domain() -> None:
    zones = {"a": "z1", "b": _quorum.UNKNOWN, "c": _quorum.UNKNOWN}
    quorum = Quorum(("a", "b", "c"), zones)
    assert (quorum.fatal_zones, quorum.doubtful) == ({}, False)
    assert _quorum_check.summary(quorum, None) == (
        "etcd: 3 members, majority 2, survives the loss of 1."
    )
    # A known zone is still evaluated, even if another member's zone is unknown.
    known = Quorum(("a", "b", "c"), {**zones, "c": "z1"})
    assert list(known.fatal_zones) == ["z1"]


def test_check_warns_if_adding_a_node_could_change_which_hosts_run_etcd() -> None:
    quorum = Quorum(("a",), {"a": "z"})
    assert problem_of(quorum, pin="etcd: [a]\ncontrol_plane: [a]") == warn(
        "etcd_not_pinned",
        "A node added later could change which hosts run etcd or the control plane.",
        "Once the cluster is deployed, set in the inventory: `etcd: [a]` and `control_plane: [a]`.",
    )


@pytest.mark.parametrize(
    ("variables", "address", "zone"),
    [
        ({"ip": "10.1.2.3", "ansible_host": "192.0.2.1"}, "10.1.2.3", "10.1.2.0/24"),
        ({"ip": "{{ facts }}", "ansible_host": "192.0.2.1"}, "192.0.2.1", "192.0.2.0/24"),
        ({"ansible_host": "fd00::1"}, "fd00::1", "fd00::/64"),
        ({"ip6": "fd00::1", "ansible_host": "192.0.2.1"}, "fd00::1", "fd00::/64"),
        ({"ip": "10.1.2.3", "k8n_zone": "attic"}, "10.1.2.3", "attic"),
        ({"ansible_host": "node.example.org"}, "", "unknown"),
        ({}, "", "unknown"),
    ],
)
def test_zone_of_a_host_is_its_k8n_zone_variable_or_else_its_subnet(
    variables: dict[str, str], address: str, zone: str
) -> None:
    assert _quorum.address_of(variables) == address
    assert _quorum.zone_of(variables) == zone


@pytest.mark.parametrize(
    ("other", "end"), [("z1", ""), ("z2", " The loss of the zone z1 stops etcd.")]
)
def test_summary_does_not_mention_the_loss_of_the_only_zone(other, end) -> None:
    quorum = Quorum(("a", "b", "c"), {"a": "z1", "b": "z1", "c": "z1", "worker": other})
    assert _quorum_check.summary(quorum, None).endswith(f"survives the loss of 1.{end}")

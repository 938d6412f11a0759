# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.mistakes import (
    IpListError,
    Mistakes,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.selection import (
    RoleRequest,
    Roles,
    check_counts,
    check_even,
    choose_roles,
)

STACKED = RoleRequest(
    control_plane=1,
    etcd=None,
    etcd_placement="near_control_plane",
    workers="all",
    dedicated_etcd_from=None,
    dedicated_control_plane_from=None,
)
AUTO = STACKED._replace(workers=None, dedicated_etcd_from=5, dedicated_control_plane_from=8)


def choose(wanted: RoleRequest, zones: str) -> Roles:
    """Choose the roles for a list of hosts. `zones` has one letter per host, which names its zone."""
    mistakes = Mistakes()
    roles = choose_roles(wanted, list(zones), mistakes)
    mistakes.raise_if_any()
    assert roles is not None
    return roles


def refusal(wanted: RoleRequest, zones: str) -> str:
    with pytest.raises(IpListError) as caught:
        choose(wanted, zones)
    return str(caught.value)


@pytest.mark.parametrize(
    ("zones", "etcd"), [("a", [0]), ("aa", [0]), ("aaa", [0, 1, 2]), ("aaaaaa", [0, 1, 2])]
)
def test_default_etcd_has_three_members_with_three_or_more_hosts(
    zones: str, etcd: list[int]
) -> None:
    assert choose(STACKED, zones).etcd == etcd


@pytest.mark.parametrize(
    ("control_plane", "zones", "etcd", "settled"),
    [
        # In the first three cases, the control plane's zone has exactly enough hosts for etcd, more than enough, and
        # too few.
        ([3], "aabbbc", [2, 3, 4], True),
        ([5], "aabbbb", [2, 3, 5], True),
        ([3], "aacbbd", [0, 3, 4], False),
        (1, "abcda", [0, 1, 4], False),
        (2, "abcdaa", [0, 4, 5], True),
        # The zone is that of the first listed control plane host, not the first in node order.
        ([4, 0], "aaabbb", [3, 4, 5], True),
    ],
)
def test_near_control_plane_placement_prefers_etcd_hosts_in_the_control_plane_zone(
    control_plane: int | list[int], zones: str, etcd: list[int], settled: bool
) -> None:
    roles = choose(STACKED._replace(control_plane=control_plane), zones)
    assert (roles.etcd, roles.etcd_settled) == (etcd, settled)


def test_single_etcd_member_is_placed_on_the_control_plane_host() -> None:
    roles = choose(STACKED._replace(control_plane=[2], etcd=1), "aab")
    assert (roles.etcd, roles.etcd_settled) == ([2], True)


@pytest.mark.parametrize(
    ("count", "zones", "etcd", "settled"),
    [
        (3, "aabbccd", [0, 2, 4], True),
        (3, "aabb", [0, 1, 2], False),
        (3, "aaaaabb", [0, 1, 5], False),
        (5, "aabbc", [0, 1, 2, 3, 4], False),
        (3, "abc", [0, 1, 2], True),
        (1, "ab", [0], True),
    ],
)
def test_spread_placement_distributes_etcd_members_across_zones(
    count: int, zones: str, etcd: list[int], settled: bool
) -> None:
    roles = choose(STACKED._replace(etcd=count, etcd_placement="spread"), zones)
    assert (roles.etcd, roles.etcd_settled) == (etcd, settled)


def test_first_placement_picks_the_first_hosts_for_etcd_so_new_nodes_cannot_move_it() -> None:
    roles = choose(STACKED._replace(etcd_placement="first", control_plane=[4]), "abcde")
    assert (roles.etcd, roles.etcd_settled) == ([0, 1, 2], True)


def test_explicit_etcd_host_list_preserves_its_order() -> None:
    roles = choose(STACKED._replace(etcd=[4, 0, 2]), "aabbb")
    assert (roles.etcd, roles.etcd_settled) == ([4, 0, 2], True)


def test_explicit_control_plane_host_list_preserves_its_order() -> None:
    assert choose(STACKED._replace(control_plane=[3, 1]), "aaaa").control_plane == [3, 1]


@pytest.mark.parametrize(
    ("workers", "expected"),
    [
        ("all", [0, 1, 2, 3, 4]),
        ("exclude_control_plane", [1, 2, 3, 4]),
        ("exclude_etcd", [3, 4]),
        ("exclude_both", [3, 4]),
        ([4, 1], [4, 1]),
        (None, [0, 1, 2, 3, 4]),
    ],
)
def test_workers_option_selects_all_hosts_an_explicit_list_or_hosts_without_a_given_role(
    workers: str | list[int] | None, expected: list[int]
) -> None:
    assert choose(STACKED._replace(workers=workers), "aaaaa").workers == expected


def test_exclude_both_excludes_control_plane_and_etcd_hosts() -> None:
    wanted = STACKED._replace(workers="exclude_both", control_plane=[4], etcd_placement="first")
    assert choose(wanted, "aaaaa").workers == [3]


@pytest.mark.parametrize(
    ("wanted", "zones", "message"),
    [
        (
            STACKED._replace(workers="exclude_control_plane"),
            "a",
            "workers: exclude_control_plane leaves no worker among 1 host; add nodes or write"
            " workers: all",
        ),
        (
            STACKED._replace(workers="exclude_etcd"),
            "aaa",
            "workers: exclude_etcd leaves no worker among 3 hosts; add nodes or write workers: all",
        ),
        (
            AUTO._replace(dedicated_control_plane_from=5, control_plane=2),
            "aaaaa",
            "workers: layout: auto leaves no worker among 5 hosts; add nodes or write workers: all",
        ),
        (
            AUTO._replace(control_plane=3),
            "aaaaa",
            "layout: auto needs separate hosts for etcd (3) and the control plane (3) because dedicated_etcd_from is 5,"
            " but the list has only 5; add nodes, raise"
            " dedicated_etcd_from or write layout: stacked",
        ),
        (
            AUTO._replace(control_plane=[0, 1, 2]),
            "aaaaa",
            "layout: auto needs separate hosts for etcd (3) and the control plane (3) because dedicated_etcd_from is 5,"
            " but the list has only 5; add nodes, raise"
            " dedicated_etcd_from or write layout: stacked",
        ),
    ],
)
def test_layout_that_leaves_no_worker_or_needs_more_hosts_is_rejected(
    wanted: RoleRequest, zones: str, message: str
) -> None:
    assert refusal(wanted, zones) == message


def test_auto_layout_runs_etcd_on_control_plane_hosts_in_a_small_cluster() -> None:
    assert choose(AUTO._replace(control_plane=2), "aaaa") == Roles(
        [0, 1], [0, 1, 2], [0, 1, 2, 3], [], True, ("control_plane", "etcd", "workers")
    )


def test_auto_layout_uses_dedicated_etcd_hosts_above_the_size_threshold() -> None:
    assert choose(AUTO._replace(control_plane=2), "aaaaaa") == Roles(
        [3, 4], [0, 1, 2], [3, 4, 5], [0, 1, 2], True
    )


def test_auto_layout_uses_dedicated_control_plane_hosts_at_the_size_threshold() -> None:
    assert choose(AUTO._replace(control_plane=2), "aaaaaaaa") == Roles(
        [3, 4], [0, 1, 2], [5, 6, 7], [0, 1, 2], True
    )


def test_auto_layout_places_dedicated_etcd_on_other_hosts_in_the_control_plane_zone() -> None:
    assert choose(AUTO._replace(control_plane=[4]), "aabbbbb") == Roles(
        [4], [2, 3, 5], [0, 1, 4, 6], [2, 3, 5], True
    )


def test_auto_layout_honours_spread_placement() -> None:
    roles = choose(AUTO._replace(etcd_placement="spread"), "aabbcc")
    assert (roles.etcd, roles.control_plane) == ([0, 2, 4], [1])


def test_explicit_options_override_the_auto_layout() -> None:
    given = AUTO._replace(control_plane=[0, 1], etcd=[1, 2, 3], workers="all")
    assert choose(given, "aaaaaa") == Roles([0, 1], [1, 2, 3], [0, 1, 2, 3, 4, 5], [], True)
    given = AUTO._replace(etcd=[1, 2, 3])
    assert choose(given, "aaaaaa") == Roles([0], [1, 2, 3], [0, 4, 5], [1, 2, 3], True)


def test_auto_layout_flags_etcd_members_that_would_move_when_the_cluster_grows() -> None:
    # If control_plane is a count, the same hosts stay etcd members when the cluster grows to the size for a dedicated
    # etcd.
    assert choose(AUTO, "aaaa").etcd_settled
    # If control_plane lists a host, that host stops being an etcd member at that size, so the members are not stable.
    assert not choose(AUTO._replace(control_plane=[0]), "aaaa").etcd_settled
    assert choose(AUTO._replace(control_plane=[3], etcd_placement="first"), "aaaa").etcd_settled


@pytest.mark.parametrize(
    ("control_plane", "etcd", "total", "messages"),
    [
        (3, 3, 3, []),
        (None, None, 1, []),
        (
            2,
            3,
            1,
            [
                "control_plane: 2 control plane hosts are requested, but the list has only 1 node;"
                " add nodes or write control_plane: 1",
                "etcd: 3 etcd members are requested, but the list has only 1 node; add nodes or write"
                " etcd: 1",
            ],
        ),
        (
            None,
            7,
            4,
            [
                "etcd: 7 etcd members are requested, but the list has only 4 nodes; add nodes or write"
                " etcd: 3"
            ],
        ),
    ],
)
def test_etcd_or_control_plane_count_above_the_number_of_nodes_is_rejected(
    control_plane: int | None, etcd: int | None, total: int, messages: list[str]
) -> None:
    mistakes = Mistakes()
    check_counts(control_plane, etcd, total, mistakes)
    try:
        mistakes.raise_if_any()
        found: tuple[str, ...] = ()
    except IpListError as e:
        found = e.mistakes
    assert list(found) == messages


@pytest.mark.parametrize("etcd", [2, 4, [0, 1], [3, 2, 1, 0]])
def test_even_etcd_count_is_rejected(etcd: int | list[int]) -> None:
    mistakes = Mistakes()
    check_even(etcd, 8, lambda: False, mistakes)
    with pytest.raises(IpListError, match=r"^etcd: [24] etcd members are an even number: "):
        mistakes.raise_if_any()


@pytest.mark.parametrize("etcd", [1, 3, [0], [0, 1, 2]])
def test_odd_etcd_count_is_accepted(etcd: int | list[int]) -> None:
    mistakes = Mistakes()
    check_even(etcd, 8, lambda: False, mistakes)
    assert len(mistakes) == 0

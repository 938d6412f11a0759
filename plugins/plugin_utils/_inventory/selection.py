# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

from __future__ import annotations

import heapq
from collections.abc import Callable, Iterable, Sequence
from typing import NamedTuple

from .even import explain_even
from .mistakes import Mistakes

DEFAULT_ETCD = 3

# A host's priority for etcd membership. The lowest rank wins, and list order breaks ties.
_Rank = tuple[int, int]


class RoleRequest(NamedTuple):
    """The requested role assignment. Lists hold 0-based host indexes, in list order."""

    control_plane: int | list[int]
    etcd: int | list[int] | None
    etcd_placement: str
    workers: str | list[int] | None
    # The cluster size at which etcd, or the control plane, gets dedicated hosts. None means never.
    dedicated_etcd_from: int | None
    dedicated_control_plane_from: int | None


class Roles(NamedTuple):
    """The assigned roles, as lists of host indexes in group order."""

    control_plane: list[int]
    etcd: list[int]
    workers: list[int]
    calico_rr: list[int]
    # True if appending hosts to the list cannot change the etcd members.
    etcd_settled: bool
    # The options that the user must set explicitly, so that no host changes its role when the cluster grows to
    # dedicated_etcd_from hosts.
    loose: tuple[str, ...] = ()


def check_counts(
    control_plane: int | None, etcd: int | None, total: int, mistakes: Mistakes
) -> None:
    """Report a count that exceeds the number of hosts. None means that no count was given."""
    if control_plane is not None and control_plane > total:
        mistakes.add(
            "control_plane",
            _too_many(control_plane, "control plane hosts", "control_plane", total, total),
        )
    if etcd is not None and etcd > total:
        odd = total if total % 2 else total - 1
        mistakes.add("etcd", _too_many(etcd, "etcd members", "etcd", total, odd))


def check_even(
    etcd: int | list[int], total: int, waived: Callable[[], bool], mistakes: Mistakes
) -> None:
    """Report an even number of etcd members as an error, unless it is waived."""
    members = len(etcd) if isinstance(etcd, list) else etcd
    if members % 2 == 0 and not waived():
        mistakes.add("etcd", explain_even(members, total, isinstance(etcd, list)))


def choose_roles(request: RoleRequest, zones: Sequence[str], mistakes: Mistakes) -> Roles | None:
    """Assign roles to the hosts. `zones` has each host's zone in list order. Return None after an error.

    The counts must have passed check_counts.
    """
    before = len(mistakes)
    total = len(zones)
    dedicated = _reached(request.dedicated_etcd_from, total)
    if dedicated:
        _check_enough_hosts(request, total, mistakes)
    if len(mistakes) > before:
        return None
    etcd, settled = _choose_etcd(request, zones, dedicated)
    if isinstance(request.control_plane, list):
        control_plane = request.control_plane
    else:
        taken = set(etcd) if dedicated else set()
        control_plane = [host for host in range(total) if host not in taken]
        control_plane = control_plane[: request.control_plane]
    workers = _choose_workers(request, total, control_plane, etcd)
    if not workers:
        mistakes.add(
            "workers",
            f"{request.workers or 'layout: auto'} leaves no worker among"
            f" {total} {'host' if total == 1 else 'hosts'}; add nodes or write workers: all",
        )
        return None
    busy = {*control_plane, *workers}
    reflectors = [host for host in etcd if host not in busy] if dedicated else []
    return Roles(control_plane, etcd, workers, reflectors, settled, _find_loose(request, dedicated))


def _reached(threshold: int | None, total: int) -> bool:
    return threshold is not None and total >= threshold


def _find_loose(request: RoleRequest, dedicated: bool) -> tuple[str, ...]:
    if dedicated or request.dedicated_etcd_from is None:
        return ()
    counted = {
        "control_plane": not isinstance(request.control_plane, list),
        "etcd": not isinstance(request.etcd, list),
        "workers": request.workers is None,
    }
    loose = tuple(option for option, is_loose in counted.items() if is_loose)
    # Two cases need no pinning. If only `etcd` is a count, Roles.etcd_settled already tells whether the members can
    # change. If only `workers` is unset, no control plane host or etcd member moves.
    return () if loose in (("etcd",), ("workers",)) else loose


def _etcd_count(request: RoleRequest, total: int) -> int:
    if isinstance(request.etcd, list):
        return len(request.etcd)
    if request.etcd is not None:
        return request.etcd
    return DEFAULT_ETCD if total >= DEFAULT_ETCD else 1


def _too_many(wanted: int, what: str, option: str, total: int, fits: int) -> str:
    nodes = "1 node" if total == 1 else f"{total} nodes"
    return (
        f"{wanted} {what} are requested, but the list has only {nodes}; add nodes or write"
        f" {option}: {fits}"
    )


def _check_enough_hosts(request: RoleRequest, total: int, mistakes: Mistakes) -> None:
    """Report an error if there are too few hosts for both a dedicated etcd and the control plane."""
    control_plane = request.control_plane
    if isinstance(control_plane, list) and isinstance(request.etcd, list):
        return
    count = len(control_plane) if isinstance(control_plane, list) else control_plane
    members = _etcd_count(request, total)
    if members + count > total:
        mistakes.add(
            "layout",
            f"auto needs separate hosts for etcd ({members}) and the control plane ({count}) because "
            f"dedicated_etcd_from is {request.dedicated_etcd_from}, but the list has only"
            f" {total}; add nodes, raise dedicated_etcd_from or write layout: stacked",
        )


def _choose_etcd(
    request: RoleRequest, zones: Sequence[str], dedicated: bool
) -> tuple[list[int], bool]:
    """Return the etcd members in group order, and whether they stay the same if hosts are appended."""
    if isinstance(request.etcd, list):
        return request.etcd, True
    count = _etcd_count(request, len(zones))
    members, settled = _pick(request, zones, count, dedicated)
    if settled and not dedicated and request.dedicated_etcd_from is not None:
        # Once the cluster grows to dedicated_etcd_from hosts, etcd gets dedicated hosts. The members count as stable
        # only if that layout would pick the same ones.
        settled = _pick(request, zones, count, True)[0] == members
    return members, settled


def _pick(
    request: RoleRequest, zones: Sequence[str], count: int, dedicated: bool
) -> tuple[list[int], bool]:
    listed = request.control_plane if isinstance(request.control_plane, list) else []
    first = listed[0] if listed else 0
    barred = set(listed) if dedicated else set()
    hosts = [host for host in range(len(zones)) if host not in barred]
    if request.etcd_placement == "near_control_plane":
        ranks, later = _rank_near(hosts, zones, first)
    elif request.etcd_placement == "spread":
        ranks, later = _rank_spread(hosts, zones)
    else:
        ranks, later = [(0, host) for host in hosts], []
    chosen = heapq.nsmallest(count, zip(ranks, hosts, strict=True))
    if not chosen:
        return [], False
    settled = all(rank > chosen[-1][0] for rank in later)
    return sorted(host for _rank, host in chosen), settled


def _rank_near(
    hosts: Sequence[int], zones: Sequence[str], first: int
) -> tuple[list[_Rank], Iterable[_Rank]]:
    home = zones[first]
    ranks = [(0 if host == first else 1 if zones[host] == home else 2, host) for host in hosts]
    return ranks, [(1, len(zones))]


def _rank_spread(hosts: Sequence[int], zones: Sequence[str]) -> tuple[list[_Rank], Iterable[_Rank]]:
    order: dict[str, int] = {}
    held: list[int] = []
    ranks: list[_Rank] = []
    for host in hosts:
        zone = order.setdefault(zones[host], len(order))
        if zone == len(held):
            held.append(0)
        ranks.append((held[zone], zone))
        held[zone] += 1
    # The second value has the ranks that a host appended to the list could get: next in an existing zone, or first in a
    # new zone.
    return ranks, [*zip(held, range(len(held)), strict=True), (0, len(held))]


def _choose_workers(
    request: RoleRequest, total: int, control_plane: Sequence[int], etcd: Sequence[int]
) -> list[int]:
    if isinstance(request.workers, list):
        return request.workers
    left_out: set[int] = set()
    if request.workers in ("exclude_control_plane", "exclude_both") or (
        request.workers is None and _reached(request.dedicated_control_plane_from, total)
    ):
        left_out.update(control_plane)
    if request.workers in ("exclude_etcd", "exclude_both") or (
        request.workers is None and _reached(request.dedicated_etcd_from, total)
    ):
        left_out.update(etcd)
    return [host for host in range(total) if host not in left_out]

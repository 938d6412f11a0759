# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Compute which failures an etcd cluster survives, and propose a better placement of its members.

Raft, which etcd uses, commits a write only if more than half of all members agree. So in a network partition at most
one side can write, and a side without a majority stops.
"""

from __future__ import annotations

import ipaddress
import math
from collections import Counter, deque
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import combinations
from typing import Any

import yaml

from .._text.outside import address

# The zone name for a host whose zone cannot be determined. It is not treated as a failure domain.
UNKNOWN = "unknown"

KEEPS, LOSES = "keeps quorum", "loses quorum"
REST, CUT_OFF, NO_SIDE = (
    "the rest has the majority",
    "the cut-off side has the majority",
    "no side has a majority",
)

# The largest member count that etcd recommends, because more members make each write slower.
_MOST = 7


def majority(members: int) -> int:
    """Return the quorum: the number of members that must agree on a write."""
    return members // 2 + 1


def losses(members: int) -> int:
    """Return how many members can fail without losing quorum."""
    return members - majority(members)


def even_splits(members: int) -> int:
    """Return the number of ways a partition can split the members into two halves, neither with quorum."""
    return 0 if members % 2 else math.comb(members, members // 2) // 2


def explain_even(members: int) -> str:
    """Return an explanation of why an even number of members adds cost but no fault tolerance."""
    fewer, half, splits = members - 1, members // 2, even_splits(members)
    survive = "survives" if fewer == 1 else "survive"
    ways = "way" if splits == 1 else "ways"
    return (
        f"{members} etcd members are an even number: quorum is {majority(members)}, so they survive the loss "
        f"of {losses(members)}; {fewer} with a quorum of {majority(fewer)} {survive} the loss of {losses(fewer)} "
        "just as well. The extra member adds a copy of the data but no fault tolerance. Each write must be "
        f"acknowledged by one more member. The network can also split in {splits} {ways} into halves of {half}: "
        f"neither half has quorum, so etcd stops accepting writes (no split brain)."
    )


def address_of(variables: Mapping[str, Any]) -> str:
    """Return the host's `ip`, `ip6` or `ansible_host`, whichever is the first valid IP address, or ""."""
    for name in ("ip", "ip6", "ansible_host"):
        # Skip DNS names, and templates that need facts that are not gathered yet.
        if known := address(variables.get(name)):
            return known
    return ""


def zone_of(variables: Mapping[str, Any]) -> str:
    """Return a host's k8n_zone, or else the /24 or /64 subnet of its address."""
    if variables.get("k8n_zone"):
        return str(variables["k8n_zone"])
    own = address_of(variables)
    if not own:
        return UNKNOWN
    prefix = 24 if ipaddress.ip_address(own).version == 4 else 64
    return str(ipaddress.ip_network(f"{own}/{prefix}", strict=False))


@dataclass(frozen=True)
class Outcome:
    """The effect on etcd if these members fail, or are partitioned from the others."""

    members: tuple[str, ...]
    if_lost: str
    if_cut_off: str


def outcome(away: Sequence[str], members: int) -> Outcome:
    """Return the effect of losing or partitioning the members in `away`, out of `members` in total."""
    rest = members - len(away)
    if rest >= majority(members):
        return Outcome(tuple(away), KEEPS, REST)
    return Outcome(tuple(away), LOSES, CUT_OFF if len(away) >= majority(members) else NO_SIDE)


@dataclass(frozen=True)
class Quorum:
    """The etcd members, in order, and the zone of each."""

    members: tuple[str, ...]
    zone_of: Mapping[str, str]

    @property
    def majority(self) -> int:
        return majority(len(self.members))

    @property
    def losses(self) -> int:
        return losses(len(self.members))

    @property
    def even(self) -> bool:
        return len(self.members) % 2 == 0

    @cached_property
    def zones(self) -> dict[str, Outcome]:
        """The outcome of losing each zone that has a member. Losing any other zone does not affect etcd."""
        held: dict[str, list[str]] = {}
        for member in self.members:
            held.setdefault(self.zone_of[member], []).append(member)
        return {zone: outcome(there, len(self.members)) for zone, there in held.items()}

    @property
    def pairs(self) -> list[Outcome]:
        """The outcome of losing each pair of members."""
        return [outcome(pair, len(self.members)) for pair in combinations(self.members, 2)]

    @property
    def fatal_zones(self) -> dict[str, Outcome]:
        """The zones whose loss stops etcd."""
        return {
            zone: found
            for zone, found in self.zones.items()
            if zone != UNKNOWN and found.if_lost == LOSES
        }

    @property
    def doubtful(self) -> bool:
        """Whether a different placement or member count might tolerate more failures."""
        return self.even or bool(self.fatal_zones)


def propose(
    quorum: Quorum, zones: Mapping[str, str], control_plane: Collection[str]
) -> Quorum | None:
    """Return a better placement of the etcd members on the cluster's hosts, or None if there is none.

    `zones` maps each host to its zone, in inventory order.

    An odd member count is kept. An even count becomes one fewer, which tolerates as many failures, or one more, which
    tolerates an additional failure (if a host is available, up to etcd's recommended 7). Of these two, a count that
    survives the loss of any zone is preferred, then the larger one, because a user who chose an even count wanted more
    fault tolerance.

    If the zones allow it, no zone gets more members than etcd can lose. If they do not, an odd number of members is not
    moved, because losing one zone would break quorum in any placement. Hosts are chosen in this order: current members,
    control plane hosts, the zone with the fewest members, inventory order.
    """
    present = len(quorum.members)
    counts = [present]
    if quorum.even:
        counts = [present + 1] if present + 1 <= min(len(zones), _MOST) else []
        counts.append(present - 1)
    sizes = Counter(zones.values())
    safe = [count for count in counts if _fits(count, sizes)]
    if not safe and not quorum.even:
        return None
    count = (safe or counts)[0]
    most = losses(count) if safe else count
    chosen = _place(count, most, quorum.members, zones, control_plane)
    if chosen == list(quorum.members):
        return None
    return Quorum(tuple(chosen), zones)


def _fits(count: int, sizes: Mapping[str, int]) -> bool:
    """Return whether `count` members can be placed so that losing any one zone keeps quorum."""
    return sum(min(size, losses(count)) for size in sizes.values()) >= count


def _place(
    count: int,
    most: int,
    members: Sequence[str],
    zones: Mapping[str, str],
    control_plane: Collection[str],
) -> list[str]:
    """Choose `count` hosts, with at most `most` per zone. Current members come first and keep their order."""
    present, control_hosts = set(members), set(control_plane)
    others = [host for host in zones if host not in present]
    classes = (
        [host for host in members if host in control_hosts],
        [host for host in members if host not in control_hosts],
        [host for host in others if host in control_hosts],
        [host for host in others if host not in control_hosts],
    )
    held: Counter[str] = Counter()
    chosen: list[str] = []
    for hosts in classes:
        queues: dict[str, deque[str]] = {}
        for host in hosts:
            queues.setdefault(zones[host], deque()).append(host)
        while len(chosen) < count:
            free = [zone for zone, queue in queues.items() if queue and held[zone] < most]
            if not free:
                break
            zone = min(free, key=held.__getitem__)
            chosen.append(queues[zone].popleft())
            held[zone] += 1
    kept = set(chosen) & present
    return [host for host in members if host in kept] + [
        host for host in chosen if host not in kept
    ]


def line(option: str, members: Iterable[str]) -> str:
    """Format the ip_list line that sets `option` to these hosts."""
    listed = yaml.safe_dump([*map(str, members)], default_flow_style=True, width=math.inf)
    return f"{option}: {listed.strip()}"


def by_kubeadm(members: Sequence[str], group: Sequence[str]) -> str:
    """Return a note that kubeadm runs etcd on the control plane, and that a differing etcd group is ignored."""
    text = "kubeadm runs an etcd member on each host of kube_control_plane (etcd_deployment_type: kubeadm)."
    if set(group) in (set(), set(members)):
        return text
    return f"{text} The etcd group ({', '.join(group)}) is ignored; list the same hosts in it, or leave it empty."

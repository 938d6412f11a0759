# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The state of etcd, combined from the reports of its hosts."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from .._inventory import quorum
from .._text.outside import is_word
from .addresses import hosts_of
from .shape import fits

# The prefix of an etcdctl health error that does not mean that the member is down: etcdctl reports it for healthy
# members too while any member has an active alarm.
_ONLY_ALARM = "Active Alarm(s)"


class Member(NamedTuple):
    """An entry of etcd's member list."""

    id: str
    name: str
    urls: Sequence[str]
    started: bool
    learner: bool


class Status(NamedTuple):
    """A member's endpoint status. `version` is "" if unknown."""

    cluster: str
    member: str
    leader: str
    term: int
    version: str


class Endpoint(NamedTuple):
    """The result of one endpoint health check."""

    url: str
    error: str | None


class EtcdHost(NamedTuple):
    """One host's etcd report. `empty` is true if it has no data; `v2_keys` is None if the v2 store was unreadable."""

    configured: bool
    urls: Sequence[str]
    empty: bool
    v2_keys: Sequence[str] | None
    status: Status | None
    members: Sequence[Member]
    health: Sequence[Endpoint]


def parse_host(data: Mapping[str, Any]) -> EtcdHost:
    """Parse the etcd section of a cluster_probe result."""
    keys, status = data.get("v2_keys", ()), data["status"]
    return EtcdHost(
        configured=data["configured"],
        urls=data["urls"],
        empty=data.get("empty") is True,
        v2_keys=keys if keys is None or fits(keys, [str]) else (),
        status=_status(status) if status else None,
        members=[Member(*(each[key] for key in Member._fields)) for each in data["members"] or ()],
        health=[Endpoint(each["url"], each["error"]) for each in data["health"] or ()],
    )


def _status(data: Mapping[str, Any]) -> Status:
    version = str(data.get("version") or "")
    return Status(data["cluster"], data["member"], data["leader"], data["term"], version)


@dataclass(frozen=True)
class EtcdState:
    """The etcd members, and which of them respond."""

    status: Mapping[str, Status]
    # The etcd cluster ID that most hosts report.
    cluster: str | None
    # The members by ID, or None if no host could list them.
    members: Mapping[str, Member] | None
    # Host -> member ID.
    member_of: Mapping[str, str]
    # Maps a member's address to (host, error) for each host whose health check of that address failed.
    errors: Mapping[str, list[tuple[str, str]]]
    # The addresses of the members that passed a health check from some host.
    reachable: frozenset[str]
    # Whether kubeadm runs etcd as static pods.
    in_pods: bool

    @property
    def answering(self) -> list[str]:
        """The IDs of the responding members, including those that are not in the inventory."""
        own = {status.member for status in self.status.values() if status.cluster == self.cluster}
        return [
            member_id
            for member_id, member in (self.members or {}).items()
            if member_id in own or hosts_of(member.urls) & self.reachable
        ]

    @property
    def without_leader(self) -> list[str]:
        return [host for host, status in self.status.items() if status.leader == "0"]

    def of(self, host: str) -> Member | None:
        """Return the etcd member that runs on the host, or None."""
        return (self.members or {}).get(self.member_of.get(host, ""))

    @property
    def versions(self) -> dict[str, str]:
        """The etcd version that runs on each host."""
        return {host: each.version for host, each in self.status.items() if each.version}

    @property
    def names(self) -> dict[str, str]:
        """The member name of each host, if it is safe as an inventory variable."""
        members = {host: self.of(host) for host in self.member_of}
        return {host: each.name for host, each in members.items() if each and is_word(each.name)}

    @property
    def quorum_summary(self) -> str:
        """A sentence on how many etcd members respond, and how many more may fail before quorum is lost."""
        if self.members is None:
            return "The number of responding members is unknown."
        count = len(self.members)
        answering = len(self.answering)
        spare = answering - quorum.majority(count)
        left = (
            "etcd has lost quorum"
            if spare < 0
            else "one more failure loses quorum"
            if spare == 0
            else f"{spare} more may fail"
        )
        return (
            f"{answering} of {count} members respond, quorum is {quorum.majority(count)}: {left}."
        )


def combine(addresses: Mapping[str, set[str]], reports: Mapping[str, EtcdHost]) -> EtcdState:
    """Combine the hosts' reports into one state. `addresses` maps each expected member host to its addresses."""
    parts = {host: part for host in addresses if (part := reports.get(host))}
    status = {host: part.status for host, part in parts.items() if part.status}
    counted = Counter(each.cluster for each in status.values()).most_common(1)
    main = counted[0][0] if counted else None
    seen: dict[str, Member] = {}
    errors: dict[str, list[tuple[str, str]]] = {}
    reachable: set[str] = set()
    for host, part in parts.items():
        if host in status and status[host].cluster != main:
            continue
        for member in part.members:
            seen.setdefault(member.id, member)
        for each in part.health:
            if each.error is None or each.error.startswith(_ONLY_ALARM):
                reachable |= hosts_of([each.url])
                continue
            for address in hosts_of([each.url]):
                errors.setdefault(address, []).append((host, each.error))
    members = _members_of(addresses, parts, seen)
    # Only etcd as a systemd service has its URLs in an environment file, so no URLs means static pods.
    in_pods = any(part.configured and not part.urls for part in parts.values())
    return EtcdState(status, main, seen or None, members, errors, frozenset(reachable), in_pods)


def _members_of(
    addresses: Mapping[str, set[str]],
    reports: Mapping[str, EtcdHost],
    members: Mapping[str, Member],
) -> dict[str, str]:
    """Map each etcd host to its member ID: the one that it reports, or else the one that matches its addresses."""
    found = {}
    for host, known in addresses.items():
        part = reports.get(host)
        if part and part.status:
            found[host] = part.status.member
            continue
        own = known | hosts_of(part.urls if part else ())
        for member_id, member in members.items():
            if own & hosts_of(member.urls):
                found[host] = member_id
                break
    return found

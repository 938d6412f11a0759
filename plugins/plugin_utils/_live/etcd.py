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

# What etcdctl says of the health of a member that answers as it should, while any member has raised an alarm.
_ONLY_ALARM = "Active Alarm(s)"


class Member(NamedTuple):
    """An entry of the member list."""

    id: str
    name: str
    urls: Sequence[str]
    started: bool
    learner: bool


class Status(NamedTuple):
    """A member's endpoint status. version is "" if unknown."""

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
    """One host's report. empty means that it has no data; v2_keys is None if the v2 store could not be read."""

    configured: bool
    urls: Sequence[str]
    empty: bool
    v2_keys: Sequence[str] | None
    status: Status | None
    members: Sequence[Member]
    health: Sequence[Endpoint]


def parse_host(data: Mapping[str, Any]) -> EtcdHost:
    """The etcd part of a result of cluster_probe."""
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
    """Whom they know, who answers, and who does not."""

    status: Mapping[str, Status]
    # The id of the cluster that counts, which is that of the most hosts.
    cluster: str | None
    # By id, None where no host could list them.
    members: Mapping[str, Member] | None
    # Host -> the id of its member.
    member_of: Mapping[str, str]
    # Address -> who could not reach it, with the error.
    errors: Mapping[str, list[tuple[str, str]]]
    # The addresses of members that have answered another one.
    heard: frozenset[str]
    # Whether kubeadm runs etcd as static pods.
    in_pods: bool

    @property
    def answering(self) -> list[str]:
        """The ids of the members that answer, whether the inventory knows them or not."""
        own = {status.member for status in self.status.values() if status.cluster == self.cluster}
        return [
            member_id
            for member_id, member in (self.members or {}).items()
            if member_id in own or hosts_of(member.urls) & self.heard
        ]

    @property
    def without_leader(self) -> list[str]:
        return [host for host, status in self.status.items() if status.leader == "0"]

    def of(self, host: str) -> Member | None:
        """The member that the host is."""
        return (self.members or {}).get(self.member_of.get(host, ""))

    @property
    def versions(self) -> dict[str, str]:
        """The version that runs on each host."""
        return {host: each.version for host, each in self.status.items() if each.version}

    @property
    def names(self) -> dict[str, str]:
        """The member name of each host, if it is safe as an inventory variable."""
        members = {host: self.of(host) for host in self.member_of}
        return {host: each.name for host, each in members.items() if each and is_word(each.name)}

    @property
    def standing(self) -> str:
        """What is left, which Kubespray's own test does not count."""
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
    """addresses are those of each host that should be a member."""
    parts = {host: part for host in addresses if (part := reports.get(host))}
    status = {host: part.status for host, part in parts.items() if part.status}
    counted = Counter(each.cluster for each in status.values()).most_common(1)
    main = counted[0][0] if counted else None
    seen: dict[str, Member] = {}
    errors: dict[str, list[tuple[str, str]]] = {}
    heard: set[str] = set()
    for host, part in parts.items():
        if host in status and status[host].cluster != main:
            continue
        for member in part.members:
            seen.setdefault(member.id, member)
        for each in part.health:
            if each.error is None or each.error.startswith(_ONLY_ALARM):
                heard |= hosts_of([each.url])
                continue
            for address in hosts_of([each.url]):
                errors.setdefault(address, []).append((host, each.error))
    members = _members_of(addresses, parts, seen)
    # Only the etcd service has its URLs in an environment file.
    in_pods = any(part.configured and not part.urls for part in parts.values())
    return EtcdState(status, main, seen or None, members, errors, frozenset(heard), in_pods)


def _members_of(
    addresses: Mapping[str, set[str]],
    reports: Mapping[str, EtcdHost],
    members: Mapping[str, Member],
) -> dict[str, str]:
    """The member that each etcd host is: what it says itself, else by its addresses."""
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

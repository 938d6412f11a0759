# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Compute the change of etcd members, and check that it can be made without losing quorum.

Old members are removed before new ones are added, for two reasons. Kubespray gives a new member the inventory's etcd
group as its peers, and it never starts if a current member is missing from that list. And while the member count is
even, Kubespray restarts too many members at once.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_host

from ..._checks.commands import playbook, redeploy
from ..._checks.deployed.model import PULL
from ..._inventory.deployed import FILE, Deployed
from ..._inventory.quorum import majority
from ..._inventory.roles import CONTROL_PLANE, ETCD
from ..._live.addresses import hosts_of, normal
from ..._live.cluster import Cluster
from ..._text.outside import is_word, word
from ..._text.words import some
from ..messages import VERIFY, Refusal

_KEEP = "Keep the current members."


class Change(NamedTuple):
    """A change of etcd members.

    `wanted` and `heads` are the hosts of the groups etcd and kube_control_plane, in inventory order. `wanted` is split
    into `stay`, the current members, and `join`, the hosts that have not joined or not finished joining. `leave` maps
    each departing host to its member ID. `unknown_members` maps the ID of each member without a known host to its
    addresses.
    """

    wanted: tuple[str, ...]
    heads: tuple[str, ...]
    stay: tuple[str, ...]
    join: tuple[str, ...]
    leave: Mapping[str, str]
    unknown_members: Mapping[str, str]


def change(
    cluster: Cluster, record: Deployed | None, groups: Mapping[str, Sequence[str]]
) -> Change | None:
    """Return the membership change that the inventory requires, or None.

    The result is None if the members and the API servers' endpoints already match the inventory, or if etcd does not
    respond.
    """
    etcd, wanted = cluster.etcd_state, tuple(groups.get(ETCD, ()))
    heads = tuple(groups.get(CONTROL_PLANE, ()))
    if etcd.members is None:
        # No member responded. Only the hosts now in the etcd group are probed, so the user may have replaced all
        # deployed members in the inventory. If so, return that as a change.
        were = {member.name for member in (record.etcd if record else ())}
        is_new = bool(were) and were.isdisjoint(wanted)
        return Change(wanted, heads, (), wanted, {}, {}) if is_new else None
    host_at = _host_at(cluster, record)
    started = [host for host in wanted if (found := etcd.of(host)) and found.started]
    # deployed.json lists the inventory's etcd group. That says nothing about kubeadm-managed etcd, so use the running
    # members there.
    written = record.etcd if record and not cluster.etcd_state.in_pods else None
    known = tuple(started if written is None else (member.name for member in written))
    join = tuple(host for host in wanted if host not in started or host not in known)
    own = {etcd.member_of.get(host) for host in wanted}
    leave, unknown_members = {}, {}
    for member_id, member in etcd.members.items():
        if member_id in own:
            continue
        where = hosts_of(member.urls)
        name = next(filter(None, map(host_at.get, where)), None)
        # Treat a member as unknown unless its ID is a plain word: apply passes the ID to Ansible as a variable, where
        # other text could be rendered as a template.
        if name and name not in wanted and is_word(member_id):
            leave[name] = member_id
        else:
            unknown_members[member_id] = ", ".join(sorted(where))
    if (
        known == wanted
        and not (join or leave or unknown_members)
        and _endpoints_match(cluster, host_at, wanted)
    ):
        return None
    stay = tuple(host for host in wanted if host not in join)
    return Change(wanted, heads, stay, join, dict(sorted(leave.items())), unknown_members)


def _host_at(cluster: Cluster, record: Deployed | None) -> dict[str, str]:
    """Map addresses to host names, including hosts that were removed from the inventory."""
    left = {normal(host.address): host.name for host in (record.hosts if record else ())}
    return left | {address: host for host in cluster.hosts for address in cluster.addresses(host)}


def _endpoints_match(cluster: Cluster, host_at: Mapping[str, str], wanted: Sequence[str]) -> bool:
    """Return whether every API server lists exactly the `wanted` etcd members, in that order."""
    for urls in cluster.etcd_servers:
        names = [host_at.get(address) for url in urls for address in hosts_of([url])]
        if None not in names and names != [*wanted]:
            return False
    return True


def unhealthy(cluster: Cluster, change: Change | None) -> Iterator[Refusal]:
    """Yield a refusal unless etcd has quorum and every member responds, except those joining or leaving."""
    etcd = cluster.etcd_state
    may = {*change.leave.values(), *map(etcd.member_of.get, change.join)} if change else set()
    silent = {*(etcd.members or ())} - {*etcd.answering} - may
    if etcd.members is None or silent or len(etcd.answering) < majority(len(etcd.members)):
        hosts = [host for host, member_id in etcd.member_of.items() if member_id in silent]
        which = f" No response from {some(hosts)}." if hosts else ""
        yield f"Not every etcd member is healthy. {etcd.quorum_summary}{which}", VERIFY


def _by_hand(cluster: Cluster, change: Change) -> str:
    """Return the way forward with kubeadm-managed etcd: the commands that remove the departing members."""
    healthy = next((host for host in change.stay if host in cluster.etcd_state.status), None)
    if change.join or not (change.leave and healthy):
        return _KEEP
    return Fix(
        "If a host is lost for good, power it off and remove its member. Otherwise keep it in the inventory.",
        [
            *(
                on_host(f"etcdctl.sh member remove {each}", healthy)
                for each in change.leave.values()
            ),
            playbook("plan", purpose="Then"),
        ],
    )


def refused(cluster: Cluster, record: Deployed | None, change: Change) -> Iterator[Refusal]:
    """Yield the reasons why this membership change cannot be made."""
    if record is None:
        yield (
            f"The etcd members differ from the inventory, and there is no {FILE} that records the deployed members.",
            Fix(
                "Finish the first installation, or list the current members in the inventory and adopt the cluster "
                "before you change them.",
                [
                    redeploy(purpose="If the first installation was interrupted"),
                    playbook("adopt", purpose="Otherwise"),
                ],
            ),
        )
        return
    if cluster.etcd_state.in_pods:
        yield "plan cannot change the members of kubeadm-managed etcd.", _by_hand(cluster, change)
        return
    if change.unknown_members:
        healthy = next(iter(cluster.etcd_state.status), "a healthy etcd host")
        yield (
            f"etcd has members whose hosts are in neither the inventory nor {FILE}: "
            f"{some(change.unknown_members.values())}.",
            Fix(
                f"{PULL} Otherwise add the hosts to the inventory, or remove their members from etcd.",
                [
                    on_host(
                        f"etcdctl.sh member remove {member_id}",
                        healthy,
                        purpose=f"To remove the member at {where}",
                    )
                    for member_id, where in change.unknown_members.items()
                    if is_word(member_id)
                ],
            ),
        )
    for host in (each.name for each in record.etcd if each.name in change.join):
        part = cluster.etcd_reports.get(host)
        if host not in cluster.etcd_state.member_of and part and part.configured:
            yield (
                f"{host} was removed from etcd, and cannot join again with its old data.",
                "Stop etcd there and move member/ out of its data directory. Then plan again.",
            )
    yield from _unsupported_change(change, [member.name for member in record.etcd])
    yield from _name_conflicts(cluster, change)
    for host in change.wanted:
        variables = cluster.hosts[host].variables
        if change.join and variables.get("access_ip") not in (None, "", variables.get("ip")):
            yield (
                f"{host} has an access_ip that differs from its ip. Kubespray would configure a new member with one "
                "address while etcd has the other, so the new member would never start.",
                _KEEP,
            )
        if variables.get("etcd_events_cluster_enabled"):
            yield (
                f"{host}: plan cannot change etcd members if there is a separate etcd cluster for events.",
                _KEEP,
            )


def _unsupported_change(change: Change, was: Sequence[str]) -> Iterator[Refusal]:
    """Refuse to replace several members at once or to reorder them. `was` lists the deployed members in order."""
    wanted, kept = change.wanted, [host for host in was if host in change.wanted]
    order = [*kept, *(host for host in wanted if host not in kept)]
    if not change.stay:
        yield (
            f"All etcd members would be replaced at once: {some(wanted)}.",
            f"First add new members to the current ones ({', '.join(was)}), keeping the total odd. After they have "
            "joined, remove the old ones.",
        )
    elif len(change.leave) > 1 and change.join:
        first = min(change.leave)
        now = [*(host for host in was if host != first), change.join[0]]
        yield (
            f"{some(change.leave)} would leave etcd, and {some(change.join)} join: only one member can be replaced "
            "at a time.",
            f"First set the etcd group to {', '.join(now)}, in this order.",
        )
    elif order != [*wanted]:
        yield (
            f"The etcd group lists the members in a different order than they were deployed in: {', '.join(wanted)}.",
            f"Order the group as {', '.join(order)}. New members come last.",
        )


def _name_conflicts(cluster: Cluster, change: Change) -> Iterator[Refusal]:
    """Refuse a change that would rename an etcd member or reuse a member name.

    The ip_list inventory keeps member names stable. With other inventories, Kubespray numbers the members by position.
    """
    etcd = cluster.etcd_state
    counts = {host: f"etcd{number}" for number, host in enumerate(change.wanted, 1)}
    names = {host: member.name if (member := etcd.of(host)) else "" for host in change.wanted}
    for host in change.wanted:
        given = str(cluster.hosts[host].variables.get("etcd_member_name") or counts[host])
        # A name is taken if it is another member's real name or its positional name (etcd1, etcd2, ...). Kubespray uses
        # the positional names for the peers in a new member's configuration.
        taken = {each[other] for each in (counts, names) for other in each if other != host}
        if names[host] and names[host] != given:
            name = word(names[host])
        elif not names[host] and given in taken:
            number = len(counts) + 1
            while f"etcd{number}" in taken:
                number += 1
            name = f"etcd{number}"
        else:
            continue
        yield (
            f"{host} would get the etcd member name {given}, which is "
            f"{'not its current name' if names[host] else 'taken'}.",
            f"Set etcd_member_name: {name} for this host in the inventory.",
        )

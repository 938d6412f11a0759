# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Who is to be a member of etcd, and the steps by which that comes about while a majority answers.

Who leaves goes first. Kubespray tells a host that joins of the members in the group etcd: where one is missing there,
the new one never starts. And of an even number it restarts too many at once.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import NamedTuple

from .._checks.deployed.etcd_view import in_pods, standing
from .._checks.deployed.etcd_view import view as etcd_view
from .._checks.deployed.model import ADOPT, Cluster, hosts_of, normal
from .._checks.deployed.shape import SETTINGS, fits
from .._inventory.deployed import FILE, Deployed
from .._inventory.quorum import losses, majority
from .._inventory.roles import CONTROL_PLANE, ETCD
from .._text.lines import counted
from .._text.outside import is_word, word
from .._text.words import some
from . import renewals
from .model import JOIN, LEAVE, SETTLE, VERIFY, WHOLE_RUN, Refusal, Step

_KEEP = "Keep the members that there are."
# As docs/operations/nodes.md of Kubespray advises for more than one.
_RETRIES = {"etcd_retries": 10}


class Change(NamedTuple):
    """wanted are the hosts of the group etcd, heads those of kube_control_plane, each in their order.

    Of wanted, stay are members, and join are none yet, or were not finished. leave has the ids of the members that go,
    by the names of their hosts; of strangers nobody knows the host.
    """

    wanted: tuple[str, ...]
    heads: tuple[str, ...]
    stay: tuple[str, ...]
    join: tuple[str, ...]
    leave: Mapping[str, str]
    strangers: tuple[str, ...]


def change(
    cluster: Cluster, record: Deployed | None, groups: Mapping[str, Sequence[str]]
) -> Change | None:
    """None where etcd has the members that the inventory wants, and all know them; or where it does not answer."""
    etcd, wanted = etcd_view(cluster), tuple(groups.get(ETCD, ()))
    heads = tuple(groups.get(CONTROL_PLANE, ()))
    if etcd.members is None:
        # Only those in the group are asked.
        were = {member.name for member in (record.etcd if record else ())}
        is_new = bool(were) and were.isdisjoint(wanted)
        return Change(wanted, heads, (), wanted, {}, ()) if is_new else None
    host_at = _host_at(cluster, record)
    started = [host for host in wanted if (etcd.of(host) or {"started": False})["started"]]
    # kubeadm reads no group etcd, whose hosts are written down.
    written = record.etcd if record and not in_pods(cluster) else None
    known = tuple(started if written is None else (member.name for member in written))
    join = tuple(host for host in wanted if host not in started or host not in known)
    own = {etcd.member_of.get(host) for host in wanted}
    leave, strangers = {}, []
    for member_id, member in etcd.members.items():
        if member_id in own:
            continue
        where = hosts_of(member["urls"])
        name = next(filter(None, map(host_at.get, where)), None)
        # apply gives the id to Ansible as a variable: what is no word could be a template.
        if name and name not in wanted and is_word(member_id):
            leave[name] = member_id
        else:
            strangers.append(", ".join(sorted(where)))
    if known == wanted and not (join or leave or strangers) and _told(cluster, host_at, wanted):
        return None
    stay = tuple(host for host in wanted if host not in join)
    return Change(wanted, heads, stay, join, dict(sorted(leave.items())), tuple(strangers))


def _host_at(cluster: Cluster, record: Deployed | None) -> dict[str, str]:
    """The hosts by their addresses, also those that have left the inventory."""
    left = {normal(host.address): host.name for host in (record.hosts if record else ())}
    return left | {address: host for host in cluster.hosts for address in cluster.addresses(host)}


def _told(cluster: Cluster, host_at: Mapping[str, str], wanted: Sequence[str]) -> bool:
    """Whether no API server was started with other members, or in another order."""
    for host in cluster.control_plane:
        rows = cluster.part(host, "settings")
        for row in rows if fits(rows, SETTINGS) else ():
            # Three dots are where a value was cut off.
            if row["name"] == "--etcd-servers" and "..." not in row["value"]:
                addresses = [each for url in row["value"].split(",") for each in hosts_of([url])]
                names = [host_at.get(address) for address in addresses]
                if None not in names and names != [*wanted]:
                    return False
    return True


def unwell(cluster: Cluster, change: Change | None) -> Iterator[Refusal]:
    """A majority has to answer, and all who stay; not who leaves, nor who was interrupted while it joined."""
    etcd = etcd_view(cluster)
    may = {*change.leave.values(), *map(etcd.member_of.get, change.join)} if change else set()
    silent = {*(etcd.members or ())} - {*etcd.answering} - may
    if etcd.members is None or silent or len(etcd.answering) < majority(len(etcd.members)):
        yield f"Not every member of etcd is well. {standing(etcd)}", f"{VERIFY}."


def refused(cluster: Cluster, record: Deployed | None, change: Change) -> Iterator[Refusal]:
    """Why the members do not change so."""
    if record is None:
        yield (
            f"The members of etcd are others than in the inventory, and no {FILE} says what was deployed.",
            "If the first installation was interrupted, run ansible-playbook k8n.cluster.deploy -b again. Else write "
            f"the members as they are, run {ADOPT}, and then change them.",
        )
        return
    if in_pods(cluster):
        yield "The members of etcd are pods of kubeadm's, which no plan changes.", _KEEP
        return
    if change.strangers:
        yield (
            f"etcd has members whose hosts neither the inventory nor {FILE} knows: {some(change.strangers)}.",
            "Write the hosts into the inventory, or run 'etcdctl member remove' with the ids of the members.",
        )
    yield from _too_much(change, [member.name for member in record.etcd])
    yield from _called_otherwise(cluster, change)
    for host in change.wanted:
        variables = cluster.hosts[host].variables
        if change.join and variables.get("access_ip") not in (None, "", variables.get("ip")):
            yield (
                f"{host} has an access_ip that is not its ip. Kubespray tells who joins etcd the one, and etcd has the "
                "other, so that the new member would never start.",
                _KEEP,
            )
        if variables.get("etcd_events_cluster_enabled"):
            yield f"{host}: events have an etcd of their own, whose members no plan changes.", _KEEP


def _too_much(change: Change, was: Sequence[str]) -> Iterator[Refusal]:
    """was are the members that were deployed, in their order."""
    wanted, kept = change.wanted, [host for host in was if host in change.wanted]
    order = [*kept, *(host for host in wanted if host not in kept)]
    if not change.stay:
        yield (
            f"All members of etcd would be new: {some(wanted)}.",
            f"First add new ones to those that there are ({', '.join(was)}), an odd number in all. When these have "
            "joined, take the others out.",
        )
    elif len(change.leave) > 1 and change.join:
        first = min(change.leave)
        now = [*(host for host in was if host != first), change.join[0]]
        yield (
            f"{some(change.leave)} would leave etcd, and {some(change.join)} join: one member at a time is replaced.",
            f"First write the group etcd as {', '.join(now)}, in this order.",
        )
    elif order != [*wanted]:
        yield (
            f"The members of etcd are in another order than the group etcd: {', '.join(wanted)}.",
            f"Write it as {', '.join(order)}. Who is new comes last.",
        )


def _called_otherwise(cluster: Cluster, change: Change) -> Iterator[Refusal]:
    """ip_list keeps the names of members. With another inventory Kubespray counts them, and would rename some."""
    etcd = etcd_view(cluster)
    counts = {host: f"etcd{number}" for number, host in enumerate(change.wanted, 1)}
    names = {host: (etcd.of(host) or {"name": ""})["name"] for host in change.wanted}
    for host in change.wanted:
        given = str(cluster.hosts[host].variables.get("etcd_member_name") or counts[host])
        # To who joins, Kubespray calls the others by their numbers, whatever their names are.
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
            f"{host} would be called {given} in etcd, which is {'another name' if names[host] else 'taken'}.",
            f"Set etcd_member_name: {name} for this host in the inventory.",
        )


def steps(cluster: Cluster, change: Change, new: Collection[str]) -> Iterator[Step]:
    """For a change that is not refused; new are hosts that are no nodes yet, which the same run of Kubespray adds."""
    etcd = etcd_view(cluster)
    count = len(etcd.members or ())
    through = next((host for host in change.stay if host in change.heads), change.stay[0])
    step = Step(
        LEAVE, (), "etcd_leave", {}, {}, through=through, members=change.wanted, heads=change.heads
    )
    # The dead first: while they count, fewer of the others may fail.
    for host in sorted(change.leave, key=lambda name: change.leave[name] in etcd.answering):
        count -= 1
        effects = [f"A snapshot of etcd comes first. {_then(count)}"]
        there = host if host in cluster.hosts else ""
        if there:
            effects.append("Its data of etcd is deleted there; the host stays what it is besides.")
        variables = {"member": change.leave[host], "host": there}
        yield step._replace(hosts=(host,), variables=variables, effects=tuple(effects))
    effects = [*_effects(cluster, change, count, new)]
    step = step._replace(playbook="cluster", effects=tuple(effects))
    if change.join:
        yield step._replace(what=JOIN, hosts=change.join, variables=_RETRIES)
    else:
        yield step._replace(what=SETTLE, hosts=change.wanted)


def _then(count: int) -> str:
    may = losses(count) or "none"
    return (
        f"etcd then has {counted(count, 'member')}: {majority(count)} must answer, {may} may fail."
    )


def _effects(cluster: Cluster, change: Change, before: int, new: Collection[str]) -> Iterator[str]:
    """before is how many members there are when who leaves has left."""
    count = len(change.wanted)
    yield f"{WHOLE_RUN} Then the API servers restart to know them, {renewals.api(cluster)}."
    if change.join:
        yield _then(count)
    if change.join and before == 1:
        yield "Until the second member has started, neither etcd nor the API answers, for some seconds."
    if change.join and len(change.stay) == 2 and len(cluster.control_plane) > 1:
        yield "Until then the API servers know only two members: there may be no API for some seconds as these restart."
    if count % 2 == 0:
        yield "Of an even number Kubespray restarts half at once: for some seconds neither etcd nor the API answers."
    if others := [host for host in new if host not in change.join]:
        yield f"New nodes join in the same run: {some(others)}."
    etcd = etcd_view(cluster)
    if again := [host for host in change.join if etcd.member_of.get(host) in etcd.answering]:
        yield f"Member already, and not written down as finished: {some(again)}. If it is, run {ADOPT} instead."

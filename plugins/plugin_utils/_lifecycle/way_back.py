# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The step by which etcd comes back where members have lost their data.

What is only down is never restored: a member counts as lost where its host says that it has no data, or where somebody
has taken its host out of the inventory.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from pathlib import Path

from .._checks.deployed.etcd_view import View, in_pods, is_empty
from .._checks.deployed.etcd_view import view as etcd_view
from .._checks.deployed.model import Cluster
from .._inventory.deployed import Deployed
from .._inventory.quorum import majority
from .._text.outside import word
from .._text.words import some
from .model import REJOIN, RESTORE, Planned, Step

_MOUNT = "If a disk is only not mounted, mount it instead."
_KEPT = "Nothing is deleted: what a member has now stays in its data folder, as member.before-TIME."


def planned(cluster: Cluster, record: Deployed | None, snapshot: Path | None) -> Planned | None:
    """None where no data is lost, or where that is not known of each member. snapshot is the newest archive."""
    if record is None or in_pods(cluster):
        return None
    hosts = [member.name for member in record.etcd if member.name in cluster.etcd]
    parts = {host: cluster.part(host, "etcd") for host in hosts}
    if not hosts or not all(part and part["configured"] for part in parts.values()):
        return None
    etcd = etcd_view(cluster)
    # A learner was cut off while it joined.
    empty = [
        host for host in hosts if is_empty(parts[host]) or (etcd.of(host) or {}).get("learner")
    ]
    led = [host for host in etcd.status if host not in etcd.without_leader]
    # An etcd with a leader works, whatever its files look like.
    made = (
        _rejoin(cluster, etcd, empty, [host for host in led if host not in empty])
        if led
        else _restore(cluster, record, hosts, empty, snapshot)
    )
    if not isinstance(made, Step):
        return made
    same = {member.name for member in record.hosts} == {*cluster.hosts}
    return made._replace(verifies=same and {each.name for each in record.etcd} == {*cluster.etcd})


def _rejoin(
    cluster: Cluster, etcd: View, empty: Sequence[str], led: Sequence[str]
) -> Planned | None:
    """led are the hosts whose members have data and a leader."""
    if not (empty and led) or etcd.members is None:
        return None
    silent = {*etcd.members} - {*etcd.answering} - {*map(etcd.member_of.get, empty)}
    if silent:
        names = some(sorted(etcd.members[each]["name"] for each in silent))
        return (
            f"{some(empty)} cannot get the data of etcd again: etcd lets nobody join while {names} does not answer.",
            f"Bring that member back. If it is lost for good, run 'etcdctl.sh member remove {word(min(silent))}' on "
            f"{led[0]}.",
        )
    effects = (
        f"No data of etcd, or not all of it, is on {some(empty)}. {_MOUNT}",
        f"A snapshot of etcd comes first. Each such member leaves, and joins again under its name; it votes once it "
        f"has the data of {some(led)}. The API goes on.",
        _KEPT,
    )
    through = min(led, key=lambda host: host not in cluster.control_plane)
    return Step(REJOIN, tuple(empty), "etcd_rejoin", {}, {}, effects, through=through)


def _restore(
    cluster: Cluster,
    record: Deployed,
    hosts: Sequence[str],
    empty: Sequence[str],
    snapshot: Path | None,
) -> Planned | None:
    sources = [host for host in hosts if host not in empty]
    if len(sources) >= majority(len(record.etcd)) or not (sources or snapshot):
        return None
    if others := [host for host in _may_have_data(cluster, record) if host not in hosts]:
        return (
            f"etcd is not restored: {some(others)} may have its data, too, and would go on with the old etcd.",
            "Start etcd there, with the host in the group etcd. If it is lost for good, switch it off, and take it out "
            "of the inventory.",
        )
    effects = [f"No data of etcd is on {some(empty)}. {_MOUNT}"] if empty else []
    if gone := [member.name for member in record.etcd if member.name not in hosts]:
        effects.append(
            f"Keep {some(gone)} off for good: the API servers would write to the old etcd there, too."
        )
    if sources:
        which = sources[0] if len(sources) == 1 else f"{' or '.join(sources)}, whichever has more"
        effects.append(
            f"A new etcd starts from the data of {which}. The last writes are lost if they had not come there yet."
        )
    else:
        effects.append(f"A new etcd starts from {snapshot}. ALL THAT WAS WRITTEN SINCE IS LOST.")
    then = "The other members join it one after another, then the" if hosts[1:] else "Then the"
    effects += [f"{then} control plane restarts.", _KEPT]
    variables = {"sources": sources or [hosts[0]], "snapshot": "" if sources else str(snapshot)}
    heads = tuple(each.name for each in record.control_plane if each.name in cluster.found)
    return Step(RESTORE, tuple(hosts), "etcd_restore", variables, {}, tuple(effects), heads=heads)


def _may_have_data(cluster: Cluster, record: Deployed) -> Iterator[str]:
    """Members that have left only the group etcd, and those in it: one may have joined and not be written down yet."""
    written = {member.name for member in record.etcd}
    for host in cluster.hosts:
        part = cluster.part(host, "etcd")
        has_none = part and (not part["configured"] or is_empty(part))
        if (host in written or host in cluster.etcd) and not has_none:
            yield host

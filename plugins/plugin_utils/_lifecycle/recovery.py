# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""What is lost of etcd and the control plane, and what Kubespray's recover_control_plane.yml would do to the rest."""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import DIAGNOSE, Fix

from .._checks.commands import playbook
from .._inventory import quorum
from .._inventory.deployed import Deployed
from .._live.cluster import Cluster
from .._live.etcd import EtcdState
from .._text.words import some

_PLAYBOOK = "Kubespray's recover_control_plane.yml"
_FIRST = Fix(
    "If the host is temporarily down, bring it back online. If it is permanently lost, see RECOVERY below.",
    [playbook("verify", purpose=DIAGNOSE)],
)


class Lost(NamedTuple):
    """What is lost, and what to do first; then, under a title, what Kubespray would do, and the way to a plan."""

    lost: str
    first: str
    title: str
    verdict: str
    way: str


class Left(NamedTuple):
    """Hosts that do their work in etcd, members that did, and control plane hosts out of reach."""

    members: list[str]
    lost_members: list[str]
    lost_heads: list[str]
    majority: bool

    @property
    def lost(self) -> list[str]:
        return list(dict.fromkeys([*self.lost_members, *self.lost_heads]))


def left(cluster: Cluster, record: Deployed | None) -> Left:
    """A host that is new is not lost: etcd knows its members, and the record all that was there."""
    etcd = cluster.etcd_state
    alive = {host for host, status in etcd.status.items() if status.cluster == etcd.cluster}
    alive |= {host for host, member in etcd.member_of.items() if member in etcd.answering}
    # One that was removed from etcd, and has not joined again, is still to come back; one that was added, and has never
    # started, is to join by a plan.
    known = {host for host in etcd.member_of if (found := etcd.of(host)) is None or found.started}
    written = [each.name for each in record.etcd] if record else []
    known |= {host for host in written if not _has_left(cluster, etcd, host)}
    # Without a record, and with no member alive, there may never have been a cluster.
    were = (
        {each.name for each in record.control_plane}
        if record
        else {*cluster.hosts}
        if alive
        else set()
    )
    return Left(
        [host for host in cluster.etcd if host in alive],
        [host for host in cluster.etcd if host in known - alive],
        [host for host in cluster.control_plane if host in were - cluster.probed],
        max(len(alive), len(etcd.answering)) >= quorum.majority(len(etcd.members or known)),
    )


def _has_left(cluster: Cluster, etcd: EtcdState, host: str) -> bool:
    """Whether it was taken out of etcd, and etcd off the host: it joins by a plan, as a new one does."""
    part = cluster.etcd_reports.get(host)
    is_member = etcd.members is None or host in etcd.member_of
    return not is_member and part is not None and not part.configured


def deletes_data(healthy: int, unhealthy: int) -> bool:
    """Whether the playbook takes etcd for one without a majority, and deletes the data of the first host of its group.

    It counts the hosts of the group etcd, also those that are new; etcd counts its members.
    """
    return healthy < unhealthy


def judge(cluster: Cluster, record: Deployed | None, snapshot: Path | None) -> Lost | None:
    """None where nothing is lost. snapshot is the newest archive."""
    found = left(cluster, record)
    if not found.lost:
        return None
    etcd = cluster.etcd_state
    state = etcd.standing if etcd.members else "No member is responding."
    return Lost(
        f"Lost or down: {some(found.lost)}. etcd: {state}",
        _FIRST,
        f"RECOVERY, only if a host or its data is permanently lost: {some(found.lost)}",
        f"{_PLAYBOOK} does not support kubeadm-managed etcd."
        if cluster.etcd_state.in_pods
        else _verdict(cluster, found),
        _way(cluster, found, snapshot),
    )


def _way(cluster: Cluster, found: Left, snapshot: Path | None) -> str:
    """How to say that something is lost for good, so that the next plan has a step for it."""
    parts = [part for host in cluster.etcd if (part := cluster.etcd_reports.get(host))]
    if not parts or found.lost_heads == cluster.control_plane:
        kept = [f"etcd's data on {some(found.members)}"] if found.members else []
        what = " and ".join([*kept, *([str(snapshot)] if snapshot else [])])
        return (
            "plan can recover a cluster only if an etcd host and a control plane host remain. "
            f"Otherwise use k8n.cluster.restore. First, save {what or 'any readable data from their disks'}."
        )
    if not snapshot and len(parts) == len(cluster.etcd) and all(each.empty for each in parts):
        return (
            "No member has data, and the snapshot directory is empty. Put a snapshot there, or a copy of member/ "
            "into the data directory of one member, and plan again."
        )
    if cluster.etcd_state.in_pods:
        return (
            "If a member's data is damaged, stop its pod and move its data away as docs/backup.md describes, then plan "
            "again. plan does not replace hosts of kubeadm-managed etcd: k8n.cluster.restore rebuilds them."
        )
    return (
        "Recommended: reinstall each lost host with the same name and address, or replace it in the inventory with "
        "a new one. If only a member's data is damaged, "
        "stop etcd there and move member/ out of its data directory. Then plan again."
    )


def _verdict(cluster: Cluster, found: Left) -> str:
    """What the playbook would do to what is left."""
    if not found.majority:
        return (
            f"DO NOT RUN {_PLAYBOOK}. Without etcd quorum it deletes the data of the first host in the group etcd, "
            "then fails to restore it: etcd 3.6 has no 'etcdctl snapshot restore'."
        )
    healthy, count = len(found.members), len(cluster.etcd)
    answer = f"{healthy} of {count} hosts in the etcd group respond"
    if deletes_data(healthy, count - healthy):
        return (
            f"DO NOT RUN {_PLAYBOOK}. Only {answer}, including new hosts. The playbook mistakes that for lost "
            "quorum, and deletes the data of the first etcd host."
        )
    return (
        f"DO NOT RUN {_PLAYBOOK}. If more members fail its health check, it deletes the data of the first etcd host, "
        "and cannot restore it."
    )

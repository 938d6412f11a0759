# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Diagnose a cluster: which hosts are lost or damaged, and what to do next.

All playbooks get their diagnosis from diagnose(), so that they never give conflicting advice.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from enum import Enum, auto
from typing import NamedTuple

from .installed import Hosts, Installed


class State(Enum):
    """The state of one host. Each value completes the sentence "HOST is ..."."""

    HEALTHY = "installed"
    DOWN = "down or cannot be inspected"
    BLANK = "blank"
    PARTIAL = "partly installed"
    DATA_LOST = "without etcd data"
    DAMAGED = "unable to load its etcd data"
    FOREIGN = "not in the same cluster as the other hosts"


class Backup(Enum):
    """Whether the control node has an etcd snapshot, and whether the best one includes the cluster's keys."""

    NONE = auto()
    WITHOUT_KEYS = auto()
    COMPLETE = auto()


class Action(Enum):
    """The single next action that the cluster needs."""

    NONE = auto()
    START_HOSTS = auto()
    SEPARATE_CLUSTERS = auto()
    START_API = auto()
    # The user carries out the next two actions with the playbooks plan and apply.
    REINSTALL = auto()
    RECOVER_MEMBERS = auto()
    # The user carries out the next three actions with the playbook restore.
    RESTORE_KEYS = auto()
    REPLACE_KEYS = auto()
    RESTORE_DATA = auto()
    SAVE_DATA = auto()
    FIND_BACKUP = auto()
    REBUILD_KUBEADM = auto()
    RESUME_MAINTENANCE = auto()
    RESUME_UPGRADE = auto()


class Known(NamedTuple):
    """What earlier runs recorded about the cluster: its hosts by role, its best backup and any unfinished change.

    A blank host counts as lost only if it is in one of the three host lists. Otherwise it is a new host.
    """

    control_plane: Collection[str] = ()
    members: Collection[str] = ()
    nodes: Collection[str] = ()
    backup: Backup = Backup.NONE
    unfinished: Action = Action.NONE


class Diagnosis(NamedTuple):
    action: Action
    states: Mapping[str, State]
    survivors: Sequence[str] = ()
    # True if deploy, maintain and other playbooks that change the cluster must not run until `action` is done.
    blocks: bool = False

    def hosts(self, *states: State) -> list[str]:
        return [host for host, state in self.states.items() if state in states]

    @property
    def lost(self) -> list[str]:
        """The hosts that Kubespray must install again."""
        return self.hosts(State.BLANK, State.PARTIAL)


NOTHING = Diagnosis(Action.NONE, {})
_CA = "kubernetes"


def diagnose(hosts: Hosts, known: Known) -> Diagnosis:
    """Return the cluster's diagnosis, or NOTHING if a control plane or etcd host was not probed, as with --limit."""
    if not hosts.control_plane or {*hosts.core} - {*hosts.found}:
        return NOTHING
    recorded = bool(known.control_plane)
    if not recorded:
        known = known._replace(control_plane=hosts.control_plane[:1], members=hosts.members[:1])
    states = _states(hosts, known)
    if not _exists(hosts, recorded or known.backup is not Backup.NONE):
        all_lost = {*states.values()} == {State.BLANK} and known.backup is Backup.COMPLETE
        return Diagnosis(Action.RESTORE_DATA, states) if recorded and all_lost else NOTHING
    found = Diagnosis(Action.NONE, states, hosts.survivors)
    needed = _recovery(hosts, found, known.backup)
    down = found.hosts(State.DOWN)
    if needed is Action.NONE:
        return found._replace(action=Action.START_HOSTS if down else known.unfinished)
    # In these cases the hosts that are down must be started before the recovery: one of them may have the newest etcd
    # data, and Kubespray needs the facts of all hosts.
    waits = down and (
        found.lost or needed is Action.SEPARATE_CLUSTERS or {*down} & {*hosts.members}
    )
    return found._replace(action=Action.START_HOSTS if waits else needed, blocks=True)


def _exists(hosts: Hosts, remembered: bool) -> bool:
    """Return whether the hosts form a cluster that was fully installed at some point.

    `remembered` is true if the control node has a record or a backup of a cluster. The result is false during a first
    deployment, even if such a record or a joined worker is left from an earlier cluster.
    """
    if hosts.having("recovering"):
        return True
    if hosts.having("control_plane", hosts.control_plane[:1]) and not hosts.having("network"):
        return False
    return bool(hosts.established) and (remembered or bool(hosts.survivors))


def _states(hosts: Hosts, known: Known) -> dict[str, State]:
    old = {*known.control_plane, *known.members, *known.nodes, *hosts.having("recovering")}
    old.update(hosts.having("control_plane"))
    found = {host: each for host, each in hosts.found.items() if host in old}
    foreign = _foreign(
        {host: each for host, each in found.items() if each and each.fingerprints.get(_CA)}
    )
    return {
        host: State.FOREIGN if host in foreign else _state(host, each, hosts, known)
        for host, each in found.items()
    }


def _foreign(found: Mapping[str, Installed]) -> set[str]:
    """Return the hosts whose Kubernetes CA differs from the majority's, or all hosts if there is no majority.

    During a CA rotation, a CA bundle links the hosts of both CAs into one cluster.
    """
    files = {each.fingerprints[_CA]: each for each in found.values()}
    clusters: list[set[str]] = []
    for file, each in files.items():
        linked = [
            one
            for one in clusters
            if not all(each.has_other_ca(_CA, files[other]) for other in one)
        ]
        clusters = [*(one for one in clusters if one not in linked), {file}.union(*linked)]
    sides = [
        {host for host, each in found.items() if each.fingerprints[_CA] in one} for one in clusters
    ]
    return {host for side in sides if 2 * len(side) <= len(found) for host in side}


def _state(host: str, found: Installed | None, hosts: Hosts, known: Known) -> State:
    if found is None:
        return State.DOWN
    serves = host in hosts.control_plane and host in known.control_plane
    stores = serves if hosts.by_kubeadm else host in hosts.members and host in known.members
    if serves:
        # Count a control plane host as installed even if it lacks a static pod manifest, as long as kubeadm has run and
        # its keys exist. A separate check reports the missing manifest.
        installed = found.control_plane or (found.kubeadm_ran and "sa.key" in found.key_files)
    else:
        installed = (
            found.joined
            or found.kubeadm_ran
            or host not in hosts.kubelets
            or host not in known.nodes
        )
    if found.recovering or not installed or (stores and not found.etcd and not hosts.by_kubeadm):
        started = found.recovering or found.fingerprints or found.etcd or found.joined
        return State.PARTIAL if started else State.BLANK
    if stores and found.etcd and not found.has_data:
        return State.DAMAGED if found.etcd_damaged else State.DATA_LOST
    return State.HEALTHY


def _recovery(hosts: Hosts, found: Diagnosis, backup: Backup) -> Action:
    lost, empty = found.lost, found.hosts(State.DATA_LOST, State.DAMAGED)
    has_keys = any(host in found.states and host not in lost for host in hosts.control_plane)
    if found.hosts(State.FOREIGN):
        return Action.SEPARATE_CLUSTERS
    # Test whether etcd's data is gone. If kubeadm manages etcd and the control plane has lost its keys, a member with
    # data does not count: in such a rebuild, the first member holds a new, empty cluster.
    if (empty or {*lost} & {*hosts.members}) and (
        not found.survivors or (hosts.by_kubeadm and not has_keys)
    ):
        if backup is Backup.NONE or (backup is Backup.WITHOUT_KEYS and not has_keys):
            return Action.FIND_BACKUP
        if not lost:
            return Action.RECOVER_MEMBERS
        partly = hosts.by_kubeadm and has_keys and {*lost} & {*hosts.members}
        return Action.REBUILD_KUBEADM if partly else Action.RESTORE_DATA
    if not has_keys:
        by_backup = {Backup.NONE: Action.SAVE_DATA, Backup.WITHOUT_KEYS: Action.REPLACE_KEYS}
        return by_backup.get(backup, Action.RESTORE_KEYS)
    if hosts.by_kubeadm and hosts.control_plane[0] in lost:
        return Action.REBUILD_KUBEADM
    if hosts.having("api_stopped") and not empty:
        return Action.START_API
    return Action.REINSTALL if lost else Action.RECOVER_MEMBERS if empty else Action.NONE

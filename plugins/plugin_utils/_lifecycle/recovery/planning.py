# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Turn the diagnosis of _live/diagnosis.py into a recovery step or a refusal.

A member that is merely down is never restored. It counts as lost only if its host has no etcd data, or was removed from
the inventory.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, fix_of, on_host

from ..._checks.commands import playbook
from ..._checks.deployed.situation import Situation
from ..._checks.settings import ahead, live
from ..._checks.settings.kept import BY_UPGRADE, LEFT
from ..._inventory.deployed import FILE, Deployed
from ..._live.cluster import Cluster
from ..._live.diagnosis import Action, State
from .. import kinds
from ..context import RecoveryContext
from ..messages import Refusal
from ..model import Plan
from ..step import Planned, Step
from ..view import View
from .mid_upgrade import Remaining
from .steps.reinstall import Reinstall


def first(made: Plan, view: View) -> Plan:
    """Replace the plan with a recovery step or a refusal if hosts or etcd data are lost."""
    now, diagnosis = view.situation, view.situation.diagnosis
    if diagnosis.blocks and diagnosis.action is not Action.RECOVER_MEMBERS:
        return _of_lost_hosts(made, view)
    found = of_etcd(view.cluster, view.record, view.snapshot, diagnosis.hosts(State.DAMAGED))
    if isinstance(found, Step):
        return made._replace(steps=(found,), refused=())
    if found or diagnosis.blocks:
        return made._replace(steps=(), refused=(found or _without_step(now),))
    # Refuse if hosts are lost, or a control plane or etcd host is down. This covers a cluster whose hosts are all
    # blank, which the diagnosis does not block because it could be deployed anew.
    if diagnosis.lost or {*diagnosis.hosts(State.DOWN)} & {*now.hosts.core}:
        return made._replace(steps=(), refused=((now.message, now.fix), *made.refused))
    return made


def _without_step(now: Situation) -> Refusal:
    """Return the refusal for lost hosts or data that no step can recover.

    The diagnosis's usual advice, to run plan, is replaced, because plan is what is running.
    """
    survivors = now.diagnosis.survivors
    if now.record and survivors:
        units = "kubelet" if now.hosts.by_kubeadm else "etcd"
        return f"{now.message} No etcd member reports a leader.", Fix(
            "Start the members that have the data.",
            [
                *(on_host(f"systemctl start --no-block {units}", host) for host in survivors),
                playbook("plan", purpose="Then"),
            ],
        )
    return f"{now.message} No step of a plan can recover that.", Fix(
        f"If {FILE} is missing, put it back and plan again. Otherwise restore all members from a snapshot.",
        [
            *([playbook("snapshot")] if survivors else []),
            playbook("restore", "-e", "k8n_snapshot=latest"),
        ],
    )


def _remaining(states: Mapping[str, Any], now: Situation) -> Remaining:
    """Read the versions of the remaining hosts from their files, because the API and etcd may be down."""
    servers = (
        live.control_plane(states.get(host, {}))
        for host in now.hosts.control_plane
        if host not in now.diagnosis.lost
    )
    return Remaining(
        [each["version"] for each in servers if each],
        [ahead.programs(states.get(host, {})).get("etcd") for host in now.hosts.survivors],
    )


def _of_lost_hosts(made: Plan, view: View) -> Plan:
    """Plan only the action that the diagnosis calls for.

    A lost host is reinstalled with the versions and settings of the remaining hosts.
    """
    now = view.situation
    if now.diagnosis.action is not Action.REINSTALL:
        return made._replace(steps=(), refused=((now.message, now.fix),))
    upgrading = _remaining(view.states, now) if view.is_upgrading else None
    step = Reinstall.of(now, view.record, upgrading)
    refused = [
        (each["message"], fix_of(each).text)
        for each in view.conflicts
        if each["id"] not in (LEFT, "cluster_member_moved", *(BY_UPGRADE if upgrading else ()))
    ]
    if not isinstance(step, Step):
        refused.append(step)
    elif not refused:
        return made._replace(steps=(step,), refused=())
    return made._replace(steps=(), refused=tuple(refused))


def of_etcd(
    cluster: Cluster, record: Deployed | None, snapshot: Path | None, damaged: Collection[str] = ()
) -> Planned | None:
    """Return the step or refusal for lost etcd data. `snapshot` is the newest archive.

    Return None if no data is lost, or if the state of some member is unknown.
    """
    if record is None:
        return None
    if cluster.etcd_state.in_pods:
        # deployed.json lists the inventory's etcd group, but kubeadm-managed etcd runs on the control plane hosts, so
        # use those.
        record = record._replace(etcd=record.control_plane)
    hosts = [member.name for member in record.etcd if member.name in cluster.etcd]
    parts = {host: cluster.etcd_reports.get(host) for host in hosts}
    if not hosts or not all(part and part.configured for part in parts.values()):
        return None
    etcd = cluster.etcd_state
    # An etcd learner counts as a member without data, because its join was interrupted.
    empty = [
        host
        for host in hosts
        if cluster.etcd_reports[host].empty
        or host in damaged
        or ((found := etcd.of(host)) and found.learner)
    ]
    led = [host for host in etcd.status if host not in etcd.without_leader]
    context = RecoveryContext(cluster, record, hosts, empty, led, snapshot)
    offers = (kind.plan_recovery(context) for kind in kinds.KINDS)
    made = next((each for each in offers if each), None)
    if not isinstance(made, Step):
        return made
    same = {member.name for member in record.hosts} == {*cluster.hosts}
    return replace(made, verifies=same and {each.name for each in record.etcd} == {*cluster.etcd})

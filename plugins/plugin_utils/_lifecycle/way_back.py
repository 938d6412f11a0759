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

from collections.abc import Collection
from dataclasses import replace
from pathlib import Path

from .._inventory.deployed import Deployed
from .._live.cluster import Cluster
from . import kinds
from .context import RecoveryContext
from .step import Planned, Step


def planned(
    cluster: Cluster, record: Deployed | None, snapshot: Path | None, damaged: Collection[str] = ()
) -> Planned | None:
    """None where no data is lost, or where that is not known of each member. snapshot is the newest archive."""
    if record is None:
        return None
    if cluster.etcd_state.in_pods:
        # kubeadm ignores the group etcd, whose hosts are recorded.
        record = record._replace(etcd=record.control_plane)
    hosts = [member.name for member in record.etcd if member.name in cluster.etcd]
    parts = {host: cluster.etcd_reports.get(host) for host in hosts}
    if not hosts or not all(part and part.configured for part in parts.values()):
        return None
    etcd = cluster.etcd_state
    # A learner was cut off while it joined.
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

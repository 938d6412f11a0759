# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check an etcd member's database size, and the alarms that make etcd reject writes."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, block, on_host, warn

from ..commands import journal
from ..model import Finding, Unknown
from .model import Cluster

# etcd's default backend quota.
_DEFAULT_QUOTA = 2 * 1024**3
_NO_LEADER = "no leader"
# Kubespray's instructions for removing and adding an etcd member.
NODES = "Kubespray's docs/operations/nodes.md"
# The format of an alarm in the `errors` of a member's status.
_ALARM = re.compile(r"memberID:(?P<member>\d{1,20}) alarm:(?P<kind>[A-Z]+)")
_REVISION = (
    'etcdctl.sh endpoint status -w json | grep -oE "revision.:[0-9]+" | head -1 | cut -d: -f2'
)
_DISARM = "etcdctl.sh alarm disarm"
_OTHER_ALARM = (
    "",
    Fix(
        "Correct the error in the etcd log, then disarm the alarm.",
        [journal("etcd"), on_host(_DISARM, purpose="Then")],
    ),
)
# The meaning of each alarm, and its fix.
_ALARMS = {
    "NOSPACE": (
        "its database has reached its quota, and etcd refuses every write",
        Fix(
            "Compact and defragment the database, then disarm the alarm. If the alarm returns, raise "
            "etcd_quota_backend_bytes and apply that change.",
            [
                on_host(f"etcdctl.sh compact $({_REVISION})"),
                on_host("etcdctl.sh defrag --cluster"),
                on_host(_DISARM),
            ],
        ),
    ),
    "CORRUPT": (
        "its database is inconsistent with the other members",
        Fix(
            "Remove the member from etcd, move its data aside (by default /var/lib/etcd) and add the member again, "
            f"as described in {NODES}. Then disarm the alarm.",
            [on_host(_DISARM, purpose="After it has rejoined")],
        ),
    ),
}


def judge(cluster: Cluster, host: str, part: Mapping[str, Any]) -> Iterator[Finding]:
    status = part["status"]
    if status is None:
        yield Unknown("etcd_alarm", "this host's etcd member is not responding.")
        yield Unknown("etcd_database_large", "this host's etcd member is not responding.")
        return
    yield from _alarms(cluster, host, status)
    quota = part["quota_bytes"] or _DEFAULT_QUOTA
    limit = cluster.thresholds["etcd_database_percent"]
    percent = 100 * status["size_bytes"] / quota
    if percent > limit:
        yield warn(
            "etcd_database_large",
            f"The etcd database is {_mib(status['size_bytes'])} MiB, {percent:.0f} % of its {_mib(quota)} MiB quota. "
            f"etcd rejects writes once the quota is reached; the warning threshold is {limit:g} %. "
            f"{_mib(status['used_bytes'])} MiB of the database is in use.",
            "Defragment one member at a time. If that frees little space, raise etcd_quota_backend_bytes.",
            [on_host("etcdctl.sh defrag")],
        )


def _alarms(cluster: Cluster, host: str, status: Mapping[str, Any]) -> Iterator[Finding]:
    """Yield findings for the etcd alarms that are to be reported on `host`.

    Every member lists the alarms of all members. To report each alarm only once, it goes to the host of the member that
    raised it, or to the first responding host if that member's host did not respond.
    """
    statuses = {
        each: part["status"]
        for each in cluster.etcd
        if (part := cluster.part(each, "etcd") or {}).get("status")
    }
    known = {each["member"] for each in statuses.values()}
    first, *_others = statuses
    for error in status["errors"]:
        alarm = _ALARM.search(error)
        member = f"{int(alarm['member']):x}" if alarm else status["member"]
        other = member != status["member"]
        if _NO_LEADER in error or (other and (member in known or host != first)):
            continue
        kind = alarm["kind"] if alarm else ""
        whose = f"The etcd member {member}" if other else "This host's etcd member"
        yield block(
            "etcd_alarm",
            f"{whose} has raised the alarm {kind}: {_ALARMS[kind][0]}."
            if kind in _ALARMS
            else f"{whose} reports {error.strip()}.",
            _ALARMS.get(kind, _OTHER_ALARM)[1],
        )


def _mib(size: int) -> int:
    return round(size / 1024**2)

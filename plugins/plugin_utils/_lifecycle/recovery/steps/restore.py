# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Start a new etcd from the remaining data or a snapshot, after quorum is lost."""

from __future__ import annotations

from collections.abc import Iterator

from ...._inventory.deployed import Deployed
from ...._inventory.quorum import majority
from ...._live.cluster import Cluster
from ...._text.fixes import Caution
from ...._text.words import some
from ... import step_runs
from ...context import RecoveryContext, RunContext
from ...messages import DATA_KEPT, MOUNT
from ...playbooks import Command, extra_vars
from ...step import Planned, Step


class Restore(Step):
    what = "restore"
    heading = "Restore etcd on {}"
    changes_etcd_members = True

    @classmethod
    def plan_recovery(cls, context: RecoveryContext) -> Planned | None:
        # If etcd has a leader, it needs no restore, whatever the state of its files.
        if context.with_leader:
            return None
        cluster, record, snapshot = context.cluster, context.record, context.snapshot
        hosts, empty = context.hosts, context.empty
        sources = [host for host in hosts if host not in empty]
        if len(sources) >= majority(len(record.etcd)) or not (sources or snapshot):
            return None
        if others := [host for host in _may_have_data(cluster, record) if host not in hosts]:
            return (
                f"etcd is not restored: {some(others)} may also have etcd data, and would keep running the old etcd "
                "cluster.",
                "Start etcd on that host, and list the host in the etcd group. If the host is permanently lost, "
                "power it off and remove it from the inventory.",
            )
        effects = [f"There is no etcd data on {some(empty)}. {MOUNT}"] if empty else []
        if gone := [member.name for member in record.etcd if member.name not in hosts]:
            effects.append(
                f"Keep {some(gone)} powered off permanently: "
                "otherwise the API servers would write to both the old and the new etcd."
            )
        if sources:
            which = (
                sources[0]
                if len(sources) == 1
                else f"{' or '.join(sources)}, whichever is more recent"
            )
            effects.append(
                Caution(
                    f"etcd is rebuilt from the data of {which}. Writes that had not reached that member are lost."
                )
            )
        else:
            effects.append(
                Caution(
                    f"etcd is restored from {snapshot}. ALL CHANGES SINCE THAT SNAPSHOT ARE LOST."
                )
            )
        then = "The other members join one at a time, then the" if hosts[1:] else "Then the"
        effects += [f"{then} control plane restarts.", DATA_KEPT]
        variables = {"sources": sources or [hosts[0]], "snapshot": "" if sources else str(snapshot)}
        heads = tuple(each.name for each in record.control_plane if each.name in cluster.probed)
        return cls(tuple(hosts), "etcd_restore", variables, {}, tuple(effects), heads=heads)

    def commands(self, context: RunContext) -> Iterator[Command]:
        given = {**self.variables, "members": self.hosts, "heads": self.heads}
        return step_runs.own_playbook(self, context, *extra_vars(_k8n_restore=given))

    def advice(self) -> str:
        return (
            "No data was deleted. Fix the error of the failed task above, then run k8n.cluster.plan to see the "
            "remaining steps."
        )


def _may_have_data(cluster: Cluster, record: Deployed) -> Iterator[str]:
    """Yield the deployed or listed etcd hosts that may still hold etcd data.

    This includes members that are still in the inventory but not in the etcd group, and hosts that may have joined etcd
    but are not in deployed.json yet.
    """
    written = {member.name for member in record.etcd}
    for host in cluster.hosts:
        part = cluster.etcd_reports.get(host)
        has_none = part and (not part.configured or part.empty)
        if (host in written or host in cluster.etcd) and not has_none:
            yield host

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Resynchronize members that lost their data, while etcd has a leader."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_host

from ...._text.fixes import Caution
from ...._text.outside import word
from ...._text.words import some
from ... import step_runs
from ...context import RecoveryContext, RunContext
from ...messages import DATA_KEPT, ETCD_RUNS, MOUNT
from ...playbooks import Command, extra_vars
from ...step import Planned, Step


class Rejoin(Step):
    what = "rejoin"
    heading = "Rejoin {} to etcd"
    stored_kind = "Give ... the data of etcd again"
    changes_etcd_members = True
    resumes_by_host = True

    @classmethod
    def plan_recovery(cls, context: RecoveryContext) -> Planned | None:
        cluster, etcd, empty = context.cluster, context.cluster.etcd_state, context.empty
        led = [host for host in context.with_leader if host not in empty]
        if not (empty and led) or etcd.members is None:
            return None
        silent = {*etcd.members} - {*etcd.answering} - {*map(etcd.member_of.get, empty)}
        if silent:
            names = some(sorted(etcd.members[each].name for each in silent))
            return (
                f"{some(empty)} cannot rejoin etcd: etcd accepts no new member while {names} is not responding.",
                Fix(
                    "Bring that member back online.",
                    [
                        on_host(
                            f"etcdctl.sh member remove {word(min(silent))}",
                            led[0],
                            purpose="If it is permanently lost",
                        )
                    ],
                ),
            )
        effects = (
            Caution(f"The etcd data is missing or incomplete on {some(empty)}. {MOUNT}"),
            "An etcd snapshot is taken first. Each affected member is removed and added again under the same name. "
            f"It votes once it has synced from {some(led)}. The API stays available.",
            DATA_KEPT,
        )
        through = min(led, key=lambda host: host not in cluster.control_plane)
        return cls(tuple(empty), "etcd_rejoin", {}, {}, effects, through=through)

    def commands(self, context: RunContext) -> Iterator[Command]:
        return step_runs.own_playbook(
            self, context, *extra_vars(_k8n_rejoin={"members": self.hosts})
        )

    def advice(self) -> str:
        return ETCD_RUNS

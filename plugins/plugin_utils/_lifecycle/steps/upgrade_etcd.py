# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Upgrade etcd to another minor release one member at a time. Kubespray would stop all at once."""

from __future__ import annotations

from collections.abc import Iterator

from ..._inventory.quorum import losses
from ..._kubespray import versions
from ..._kubespray.contract.declared import Tag
from .. import step_runs
from ..context import RunContext, UpgradeContext
from ..playbooks import IN_UPGRADE, PREFLIGHT_WITH_FACTS, Command, limit
from ..step import Step
from ._upgrading import VARIABLES, Upgrading

# The following Upgrade step handles the container runtime and the etcd certificates. No etcd task needs the facts about
# the resolver.
_SKIPPED = ",".join((Tag.ENGINE, Tag.ETCD_SECRETS, Tag.RESOLVCONF))


class UpgradeEtcd(Upgrading):
    what = "upgrade_etcd"
    heading = "Upgrade etcd on {}"
    resumes_by_host = True

    @classmethod
    def plan_upgrade(cls, context: UpgradeContext) -> Iterator[Step]:
        cluster, wanted = context.cluster, context.release.etcd
        runs = cluster.etcd_state.versions
        old = tuple(host for host in runs if versions.minor(runs[host]) < versions.minor(wanted))
        # Skip kubeadm-managed etcd, which kubeadm already upgrades one control plane host at a time.
        if old and losses(len(runs)) and not cluster.etcd_state.in_pods:
            effects = (
                f"etcd {runs[old[0]]} to {wanted}. That cannot be undone: "
                "a snapshot, taken first, restores only the data.",
                "Members that serve the v2 API restart without it. All are then upgraded one at a time with "
                "--limit: etcd keeps quorum, and the API stays available.",
            )
            yield cls(
                old,
                "upgrade_cluster",
                {**VARIABLES, "download_container": False},
                {},
                effects,
                tags="download,etcd,facts",
                verifies=False,
                roll=context.roll._asdict(),
            )

    @property
    def first_run(self) -> tuple[str, ...]:
        return (
            (PREFLIGHT_WITH_FACTS, *IN_UPGRADE) if self._preflight_has_facts else super().first_run
        )

    @property
    def _preflight_has_facts(self) -> bool:
        """Whether this step's preflight run also caches the facts of all hosts, so that no separate run is needed.

        Preflight is never skipped, because this step is always the first of its plan.
        """
        return bool(self.roll) and not self.nodes.dead

    def commands(self, context: RunContext) -> Iterator[Command]:
        yield from (
            self._kept_snapshot(),
            *(() if self._preflight_has_facts else self._facts()),
            ["k8n.cluster.__internal.etcd_v2_off", *limit(*self.hosts)],
        )
        skipped = ["--skip-tags", _SKIPPED] if self.roll else []
        yield from (
            [*step_runs.kubespray(self, host), "--tags", self.tags, *skipped] for host in self.hosts
        )

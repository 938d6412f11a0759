# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Shared code of the upgrade steps."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from .. import step_runs
from ..messages import FIX_TASK
from ..playbooks import FACTS, IN_UPGRADE, PREFLIGHT, Command, extra_vars
from ..step import OPTIONAL, Step
from ..upgrades.node_roll import NodeRoll

# Kubespray variables for all upgrade runs. Without this one, each run would regenerate etcd's certificates and restart
# its members.
VARIABLES = {"force_etcd_cert_refresh": False}


@dataclass(frozen=True)
class Upgrading(Step):
    """A step of an upgrade. `roll` holds the upgrade's progress, as the fields of a NodeRoll.

    Progress is ignored when the step is compared with the saved plan, so resuming needs no new approval.
    """

    roll: dict[str, Any] = field(default_factory=dict, metadata=OPTIONAL)

    @property
    def nodes(self) -> NodeRoll:
        return NodeRoll(**self.roll)

    @property
    def first_run(self) -> tuple[str, ...]:
        """The preflight run for the target release. Skipped if all pending hosts have passed it with these settings."""
        nodes = self.nodes
        if nodes.prepared and {
            *nodes.pending(nodes.control_plane),
            *nodes.pending(nodes.workers),
        } <= {*nodes.prepared}:
            return ()
        return (PREFLIGHT, *IN_UPGRADE, *self._alive)

    @property
    def _alive(self) -> list[str]:
        return step_runs.without(self.nodes.dead)

    def _facts(self, command: Sequence[str] = tuple(FACTS)) -> Iterator[Command]:
        """Yield the runs that cache the facts of all hosts. `command` may be any Kubespray run that gathers them."""
        return step_runs.on_all_hosts([*command], self.nodes.dead)

    def remainder_of(self, saved: Step) -> Step | None:
        return (
            super().remainder_of(replace(saved, roll=self.roll))
            if isinstance(saved, Upgrading)
            else None
        )

    def start(self, folder: Path) -> None:
        if self.roll:
            self.nodes.record(folder)

    def _kept_snapshot(self) -> Command:
        # Disable snapshot rotation: each attempt takes a snapshot, and only the first has the data from before the
        # upgrade.
        return [*step_runs.snapshot(self), *extra_vars(k8n_snapshots_kept=0), *self._alive]

    def advice(self) -> str:
        return f"The cluster is partly upgraded: make no other changes until the upgrade is finished. {FIX_TASK}"

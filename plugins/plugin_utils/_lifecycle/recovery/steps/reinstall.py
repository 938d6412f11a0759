# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Reinstall hosts that have a fresh operating system but keep their names."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from ...._checks.deployed.situation import Situation
from ...._inventory.deployed import Deployed
from ... import step_runs
from ...context import RunContext
from ...messages import FIX_TASK
from ...playbooks import AFTER_STEP, SNAPSHOT, VERIFY, Command, on_hosts
from ...step import Planned, Step
from ..mid_upgrade import Remaining
from ..reinstallation import Reinstallation, deployed_members, new_hosts


@dataclass(frozen=True)
class Reinstall(Step):
    """A step that reinstalls lost hosts. `work` holds the fields of a Reinstallation."""

    what = "reinstall"
    heading = "Install {} again"
    changes_etcd_members = True

    work: dict[str, Any] = field(default_factory=dict)

    @classmethod
    def of(
        cls, situation: Situation, record: Deployed | None, upgrading: Remaining | None = None
    ) -> Planned:
        found, lost = situation.hosts, situation.diagnosis.lost
        if refused := new_hosts(found, record):
            return refused
        work = Reinstallation.of(found, lost, deployed_members(found, record))
        if upgrading:
            work = work.during_upgrade(upgrading)
        is_core = not {*lost}.isdisjoint(found.core)
        # pylint: disable-next=redundant-keyword-arg  # pylint misses the inherited fields.
        return cls(
            tuple(lost),
            "cluster",
            effects=(*(["An etcd snapshot is taken first."] if is_core else []), *work.effects()),
            control_plane=is_core,
            verifies=record is None or {each.name for each in record.hosts} == {*found.found},
            work=work._asdict(),
        )

    @property
    def limited_to(self) -> tuple[str, ...]:
        return self.hosts

    def remainder_of(self, saved: Step) -> Step | None:
        """Return this step if the approved step `saved` covers it, otherwise None.

        The remaining work may differ after an interruption, but additional hosts or a loss of quorum need a new
        approval.
        """
        if not isinstance(saved, Reinstall) or {*self.hosts} - {*saved.hosts}:
            return None
        return self if self.work["has_quorum"] or not saved.work["has_quorum"] else None

    def commands(self, context: RunContext) -> Iterator[Command]:
        work = Reinstallation(**self.work)
        if self.control_plane:
            yield [SNAPSHOT]
        yield from (*work.prepare(), *work.keys_and_members(), *work.install())
        yield from (
            on_hosts(finish=self.hosts),
            *step_runs.check(self, context, VERIFY, *AFTER_STEP, *work.new_baseline),
        )

    def advice(self) -> str:
        return f"No data was deleted. {FIX_TASK}"

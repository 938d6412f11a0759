# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Roll back a change that has failed or was interrupted."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ..._files.state import rollback
from ..._text.fixes import Caution
from ..._text.words import some
from ..context import Execution, RunContext
from ..playbooks import Command
from ..rollback import child, undo, wording
from ..step import Step, StepError


@dataclass(frozen=True)
class Rollback(Step):
    """A step that rolls back an unfinished change.

    `is_requested` is false if the inventory still asks for that change. apply then fails even if the rollback succeeds.
    """

    what = "rollback"
    heading = "Roll back the unfinished change on {}"

    is_requested: bool = True

    @classmethod
    def of(cls, change: rollback.Change, digest: str) -> Rollback:
        effects = (
            *wording.settings(change.settings),
            *change.cause,
            Caution(
                "The saved files and objects are restored without Kubespray, and their components restart. Later "
                "edits of those files are overwritten. Any other change needs another plan afterwards."
            ),
        )
        # pylint: disable-next=redundant-keyword-arg  # pylint misses the inherited fields.
        return cls(
            tuple(change.touched),
            child.ROLLBACK.removeprefix("k8n.cluster."),
            effects=effects,
            is_requested=change.state == rollback.KEPT or change.digest != digest,
        )

    @property
    def title(self) -> str:
        return self.heading.format(some(self.hosts))

    def commands(self, context: RunContext) -> Iterator[Command]:
        yield [child.ROLLBACK]

    def run(self, command: Command, execution: Execution) -> int:
        change = rollback.read(execution.folder).change
        if change is None:
            return 0
        outcome = undo.roll_back(execution, abandons=not self.is_requested)
        lines = [*wording.settings(change.settings), *change.cause, *outcome.lines]
        if self.is_requested and not outcome.fix:
            execution.say(f"\n{undo.described(f'{outcome.headline}.', lines, '')}")
            return 0
        raise StepError(
            undo.described(f"{outcome.headline}.", lines, outcome.fix or undo.fix_for(change))
        )

    def advice(self) -> str:
        return "The change is partly rolled back."

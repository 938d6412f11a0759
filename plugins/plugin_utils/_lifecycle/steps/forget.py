# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Remove a dead node without contacting its host."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ..._text.fixes import Caution
from ..context import PlanContext
from ..step import Planned, Step
from ._removal import Candidate, Removal, candidates
from .remove import Remove

# Kubespray variables for removing a dead host. Skip the reset, and shorten the drain: no kubelet confirms that the pods
# have terminated, so Kubespray would wait six minutes.
_DEAD = {"reset_nodes": False, "allow_ungraceful_removal": True, "drain_timeout": "30s"}
_EFFECT = Caution(
    "Its kubelet is not responding: the node is deleted from the cluster, and the host is not touched. Make sure "
    "that it is powered off: pods still running there would write to the same volumes as their replacements. If it "
    "comes back, reset it before it joins again."
)


class Forget(Removal):
    what = "forget"
    heading = "Remove the dead {}"

    @classmethod
    def plan(cls, context: PlanContext) -> Iterator[Planned]:
        for each in candidates(context):
            if isinstance(each, Candidate) and each.is_dead:
                yield replace(cls._for_node(each, _DEAD), effects=(_EFFECT,))

    @classmethod
    def amend(cls, steps: list[Step], context: PlanContext) -> list[Step]:
        """Move the removal of dead nodes before the step that reconfigures all hosts for new etcd members.

        That step ends with verify, which would otherwise wait for the dead nodes' pods.
        """
        dead = [step for step in steps if isinstance(step, cls)]
        for number, whole in enumerate(steps):
            if whole.members and whole.is_whole_run:
                return [
                    *steps[:number],
                    *(replace(step, through=whole.through, verifies=False) for step in dead),
                    *(step for step in steps[number:] if step not in dead),
                ]
        return steps

    def remainder_of(self, saved: Step) -> Step | None:
        """If the saved plan has a Remove step for this host, resume that step, which also resets the host.

        An interrupted removal can make the host look dead, and only deleting its node could leave services running on
        it.
        """
        if isinstance(saved, Remove) and self.hosts == saved.hosts:
            return replace(saved, dead=self.dead)
        return super().remainder_of(saved)

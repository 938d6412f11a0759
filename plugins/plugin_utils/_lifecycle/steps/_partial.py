# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Shared code of the steps that may run on only some hosts, and so can leave out dead workers."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field

from .. import step_runs
from ..context import RunContext
from ..playbooks import AFTER_STEP, Command, extra_vars
from ..step import OPTIONAL, Step


@dataclass(frozen=True)
class PartialStep(Step):
    """A step that can run while the workers in `dead` are down, unless it `needs_all_hosts`."""

    dead: tuple[str, ...] = field(default=(), metadata=OPTIONAL)

    @property
    def needs_all_hosts(self) -> bool:
        # Adding or removing a control plane host also needs all hosts, because it changes every node's local load
        # balancer.
        return self.configures_cluster or self.control_plane

    def _check(self, context: RunContext, playbook: str) -> Iterator[Command]:
        accepted = extra_vars(_k8n_dead=self.dead) if self.dead else []
        return step_runs.check(
            self, context, playbook, *AFTER_STEP, *step_runs.without(self.dead), *accepted
        )

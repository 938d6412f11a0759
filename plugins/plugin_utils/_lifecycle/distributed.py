# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""How a step is divided between the control node and runners."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Protocol

from .playbooks import (
    KUBESPRAY,
    Command,
    extra_vars,
    limit,
)
from .step import Step
from .steps.add import Add
from .steps.upgrade import Upgrade

_LOCAL_GROUPS = ("kube_control_plane", "etcd", "calico_rr")


class OnRunners(list[str]):
    """A run of Kubespray on workers that runners do in batches. drains: it makes its nodes unavailable."""

    def __init__(self, hosts: Sequence[str], variables: Mapping[str, object], drains: bool) -> None:
        super().__init__([KUBESPRAY, *limit(*hosts), *extra_vars(**variables)])
        self.hosts, self.variables, self.drains = hosts, variables, drains


class Runners(Protocol):
    """Other machines that add and upgrade workers. groups are those of the inventory."""

    groups: Mapping[str, Sequence[str]]

    def prepare(self, work: OnRunners) -> Callable[[], int] | None:
        """A function that does the work and returns its status, or None if the step has to run locally."""


def divide(
    step: Step, commands: Sequence[Command], groups: Mapping[str, Sequence[str]]
) -> list[Command]:
    """What replaces the step's commands if there are runners: it has one OnRunners, or is empty."""
    variables = {"k8n_playbook": step.playbook, **step.variables}
    if isinstance(step, Add) and not step.is_whole_run:
        work = OnRunners(step.hosts, variables, drains=False)
        return [work if each == work else each for each in commands]
    local = dict.fromkeys(host for group in _LOCAL_GROUPS for host in groups.get(group, ()))
    workers = [host for host in groups.get("kube_node", ()) if host not in local]
    if isinstance(step, Upgrade) and (workers := step.nodes.pending(workers)):
        work = OnRunners(workers, variables, drains=True)
        return [*step.around_workers(work, [*local], groups["kube_control_plane"])]
    return []

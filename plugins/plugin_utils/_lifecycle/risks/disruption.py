# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Describe what the Kubespray tasks of each step will delete or restart."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from types import MappingProxyType
from typing import Any

from ..._kubespray.index.tasks import playbook
from ..._kubespray.prediction import destructive, usage
from ..._kubespray.prediction.conditions import Conditions, prepared
from ..._kubespray.reach import Roles
from ..._kubespray.settings.history import History
from ..._live.cluster import Cluster
from ..step import Step
from . import systems


def described(
    steps: Sequence[Step],
    history: History,
    changed: Sequence[str],
    cluster: Cluster,
    observed: Mapping[str, Any] = MappingProxyType({}),
) -> tuple[Step, ...]:
    """Return the steps with their deletions and restarts added to `effects`. Raises KubesprayError.

    `changed` lists the changed variables. Task conditions are evaluated with the variables of the first control plane
    host, for each distribution in `observed`, the results of settings_probe.
    """
    if not any(step.configures_cluster for step in steps):
        return tuple(steps)
    roles = Roles(history.root)
    readers = {task.source for task in usage.readers(roles, {*changed})}
    values = prepared(roles.index, history.values(cluster.control_plane[0]))
    variants = [
        Conditions(roles.index, each, {"group_names", "upgrade_cluster_setup"})
        for each in systems.variants(values, history.digests, observed)
    ]

    def extended(step: Step) -> Step:
        tags = {*step.tags.split(",")} - {""}
        tasks = playbook(roles.index, step.playbook)
        found = (
            line
            for each in variants
            for line in destructive.announcements(tasks, tags, readers, each)
        )
        return replace(step, effects=tuple(dict.fromkeys((*step.effects, *found))))

    return tuple(extended(step) if step.configures_cluster else step for step in steps)

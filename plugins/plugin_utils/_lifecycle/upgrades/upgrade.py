# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Plan an upgrade to the installed Kubespray: its steps and its interruptions.

Nothing here contacts a host or changes anything.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, fix_of

from ..._checks import levels
from ..._checks.model import Judged
from ..._checks.settings.kept import BY_UPGRADE, LEFT
from ..._inventory.deployed import Deployed
from ..._live.cluster import Cluster
from .. import kinds
from ..context import UpgradeContext
from ..differences import changes
from ..messages import Refusal
from ..model import Plan
from ..step import Step
from . import obstacles
from .node_roll import NodeRoll
from .obstacles import Release


def make(
    cluster: Cluster,
    lost: Mapping[str, Problem],
    record: Deployed,
    differences: Iterable[Problem],
    forecast: Mapping[str, Any],
    groups: Mapping[str, Sequence[str]],
    made_from: str,
    changed: changes.Changes,
    release: Release,
    roll: NodeRoll,
) -> Plan:
    """Like plan.make(), but for a cluster that was deployed with another Kubespray or Kubernetes version.

    `forecast` holds the drain_forecast result of every node.
    """
    refused: list[Refusal] = [
        (each["message"], fix_of(each))
        for each in (*differences, *(one for one in release.problems if one["severity"] == "block"))
        # Departing hosts are reported by obstacles.of_cluster() below.
        if each["id"] not in (*BY_UPGRADE, LEFT)
    ]
    refused += obstacles.of_cluster(cluster, lost, record, forecast, groups, release, roll)
    steps: tuple[Step, ...] = ()
    if not refused:
        roll = roll.towards(cluster, release.kubernetes, release.etcd)
        context = UpgradeContext(cluster, record, forecast, changed, release, roll)
        steps = tuple(step for kind in kinds.KINDS for step in kind.plan_upgrade(context))
        refused += changed.refused
    return Plan(steps, tuple(refused), cluster.etcd_state.quorum_summary, made_from)


def problems(
    found: Iterable[Problem], wanted: Mapping[str, str], upgrades: bool = True
) -> list[Problem]:
    """Apply the user's check levels to the problems found in the settings.

    By default, a variable that the new release does not read blocks an upgrade, because its effect may be lost.
    """
    strict = {"variable_unread": levels.BLOCK} if upgrades else {}
    return levels.apply(Judged([*found]), {**strict, **wanted}).problems

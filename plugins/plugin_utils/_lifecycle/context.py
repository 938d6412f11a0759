# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The context objects that Step subclasses receive when they are planned and when they run."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple, Protocol

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem

from .._inventory.deployed import Deployed
from .._live.cluster import Cluster
from .differences.changes import Changes
from .differences.members import Change
from .playbooks import OnRunners
from .upgrades.node_roll import NodeRoll
from .upgrades.obstacles import Release


class PlanContext(NamedTuple):
    """The input for planning the steps that make a cluster's hosts and settings match the inventory."""

    cluster: Cluster
    # The hosts that could not be probed, with the reason for each.
    lost: Mapping[str, Problem]
    record: Deployed | None
    # The predicted result of draining each node (from drain_forecast), by node name.
    forecast: Mapping[str, Any]
    changed: Changes
    # Hosts that have not finished joining.
    new: Sequence[str]
    etcd_change: Change | None
    # Whether a precondition has already failed.
    blocked: bool = False


class UpgradeContext(NamedTuple):
    """The input for planning an upgrade, once the cluster meets its preconditions."""

    cluster: Cluster
    record: Deployed
    forecast: Mapping[str, Any]
    changed: Changes
    release: Release
    roll: NodeRoll


class RecoveryContext(NamedTuple):
    """The input for planning an etcd recovery, once every remaining member has reported whether it has data."""

    cluster: Cluster
    record: Deployed
    # The deployed etcd members (from deployed.json) that are still in the inventory.
    hosts: Sequence[str]
    # Members with no data or incomplete data.
    empty: Sequence[str]
    with_leader: Sequence[str]
    snapshot: Path | None


class RunContext(NamedTuple):
    """The input for building the commands of a step.

    `folder` is the inventory directory. `checked` is true if an earlier step already ran preflight for the same change
    of etcd members, so that this step can skip it.
    """

    inventories: Sequence[str]
    folder: Path
    checked: bool = False
    # `remote` is the part of the step that runs on other machines (runners), if any. `groups` are the inventory's
    # groups.
    remote: OnRunners | None = None
    groups: Mapping[str, Sequence[str]] = {}


class Runners(Protocol):
    """Remote machines that run Kubespray to add and upgrade workers. `groups` holds the inventory groups."""

    groups: Mapping[str, Sequence[str]]

    def prepare(self, work: OnRunners) -> Callable[[], int] | None:
        """Return a function that does the work and returns its exit status, or None if the step must run locally."""


class Execution(NamedTuple):
    """The environment in which a step executes. `call` runs ansible-playbook and returns its exit status."""

    folder: Path
    call: Callable[[Sequence[str]], int]
    say: Callable[[str], None]
    # The digest of the plan.
    digest: str = ""

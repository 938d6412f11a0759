# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The base class of plan steps. Its subclasses are in steps/ and recovery/steps/; kinds.py has their order."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, ClassVar

from .._live.cluster import Cluster
from .._text.fixes import Caution
from . import playbooks
from .context import Execution, PlanContext, RecoveryContext, RunContext, UpgradeContext
from .messages import Refusal
from .playbooks import (
    Command,
    OnRunners,
)

# Field metadata for a field that plans saved by earlier releases lack. Such a field is saved only if it is set, and its
# default must give the behavior of those releases.
OPTIONAL = {"optional": True}


class StepError(Exception):
    """A step has failed, and the message is its complete explanation."""


@dataclass(frozen=True)
class Step(ABC):
    """A step of a plan: one playbook for some hosts. Class methods plan steps; fields are saved in plan.json.

    `addresses` holds the addresses of the hosts that are being removed. `effects` are sentences for the user. They are
    ignored when a step is compared with a saved one, because they name pods, which change. `loses` lists the pods and
    manual edits that are lost for good.

    `through` is the remaining etcd member that takes the snapshot. `members` and `heads` are the hosts of the groups
    etcd and kube_control_plane when the step was planned, in order.

    `settings` lists the variables that the step applies. `tags` is the playbook's --tags value; "" runs all of it.
    `verifies` is false if verify cannot pass until later steps have run.
    """

    # The name that identifies this subclass in plan.json.
    what: ClassVar[str]
    # The title, with {} for the hosts.
    heading: ClassVar[str]
    # The key for this step's duration in steps.json. Set it to the old heading if `heading` is reworded, so that stored
    # durations still apply.
    stored_kind: ClassVar[str] = ""
    # The playbook that the user is told to run after a failure. With "", the advice is to repeat the same command, or
    # only the final check if that is what failed.
    resumed_by: ClassVar[str] = "k8n.cluster.apply"
    # Whether an interrupted step continues with the remaining hosts.
    resumes_by_host: ClassVar[bool] = False
    changes_etcd_members: ClassVar[bool] = False
    # Whether the step resets hosts, which the user must confirm with the cluster name.
    resets_hosts: ClassVar[bool] = False
    # Whether the executor runs it as a Trial: saved first, in waves, and rolled back after a failure.
    is_protected: ClassVar[bool] = False
    needs_ready_hosts: ClassVar[bool] = True
    needs_valid_certificates: ClassVar[bool] = True

    hosts: tuple[str, ...]
    playbook: str
    variables: Mapping[str, Any] = field(default_factory=dict)
    addresses: Mapping[str, str] = field(default_factory=dict)
    effects: tuple[str, ...] = ()
    control_plane: bool = False
    loses: tuple[str, ...] = ()
    through: str = ""
    members: tuple[str, ...] = ()
    heads: tuple[str, ...] = ()
    settings: tuple[str, ...] = ()
    tags: str = ""
    verifies: bool = True
    # The cert-manager namespace to preserve. See cert_manager.py.
    kept_namespace: str = field(default="", metadata=OPTIONAL)
    # The encryption settings that a later step applies. This step runs with encryption off, and does not record them.
    postponed: tuple[str, ...] = field(default=(), metadata=OPTIONAL)
    # The changed settings to put into effect after the Kubespray run, and the actions (restarts, rollouts, deletions)
    # that do it. See effects/planning.py.
    activates: tuple[str, ...] = field(default=(), metadata=OPTIONAL)
    follow_ups: tuple[Mapping[str, Any], ...] = field(default=(), metadata=OPTIONAL)

    @classmethod
    def plan_urgent(cls, cluster: Cluster) -> Step | None:
        """Return a step that must run alone before anything else can be planned, or None. The API may be down."""
        return None

    @classmethod
    def preconditions(cls, context: PlanContext) -> Iterable[Refusal]:
        """Return the refusals that stop the whole plan."""
        return ()

    @classmethod
    def plan(cls, context: PlanContext) -> Iterable[Planned]:
        """Return the steps of this kind, and any refusals that do not stop other steps."""
        return ()

    @classmethod
    def amend(cls, steps: list[Step], context: PlanContext) -> list[Step]:
        """Return the plan's sorted steps with any changes that depend on which other steps are planned."""
        return steps

    @classmethod
    def conflicts(cls, steps: Sequence[Step], context: PlanContext) -> Iterable[Refusal]:
        """Return the refusals that stop the whole plan. Called only if the plan has steps."""
        return ()

    @classmethod
    def plan_upgrade(cls, context: UpgradeContext) -> Iterable[Step]:
        """Return the steps of this kind for an upgrade."""
        return ()

    @classmethod
    def plan_recovery(cls, context: RecoveryContext) -> Planned | None:
        """Return the step or refusal that replaces the plan after etcd has lost data, or None."""
        return None

    @abstractmethod
    def commands(self, context: RunContext) -> Iterable[Command]:
        """Return the ansible-playbook arguments of each run."""

    @abstractmethod
    def advice(self) -> str:
        """Describe the state of the cluster after a failed run, and what to do next."""

    def for_runners(self, groups: Mapping[str, Sequence[str]]) -> OnRunners | None:
        """Return the part of this step that remote machines (runners) could perform, or None.

        If runners are configured and support it, commands() receives it as context.remote.
        """
        return None

    def files(self) -> Mapping[Path, str]:
        """Return the files that the commands need, by path relative to the inventory directory."""
        return {}

    def start(self, folder: Path) -> None:  # noqa: B027 - optional hook
        """Update stored state before the first command, but after first_run. Raises StateError."""

    def run(self, command: Command, execution: Execution) -> int:
        """Run one command and return its exit status. Subclasses override this to adapt it to the live cluster."""
        return execution.call(command)

    def cleanup(self, failed: Command, folder: Path) -> Iterable[Command]:
        """Return the commands to run after the command `failed` has failed."""
        return ()

    def finish(self, folder: Path) -> None:  # noqa: B027 - optional hook
        """Update stored state after the last command. Raises StateError."""

    @property
    def first_run(self) -> tuple[str, ...]:
        """An extra command that runs first if this is the plan's first step."""
        return ()

    @property
    def needs_review(self) -> bool:
        """Whether the newly planned step can lose something or needs a decision, so that a person must approve it."""
        return bool(self.loses) or any(isinstance(each, Caution) for each in self.effects)

    @property
    def title(self) -> str:
        return self.heading.format(", ".join(self.hosts))

    @property
    def kind(self) -> str:
        """The key under which steps.json stores this step's duration."""
        return self.stored_kind or self.heading.format("...")

    @property
    def is_ours(self) -> bool:
        """Whether the step's playbook belongs to this collection rather than to Kubespray."""
        return not self.configures_cluster and self.playbook not in ("scale", "remove_node")

    @property
    def configures_cluster(self) -> bool:
        """Whether the step runs Kubespray's cluster.yml or upgrade_cluster.yml."""
        return self.playbook in ("cluster", "upgrade_cluster")

    @property
    def limited_to(self) -> tuple[str, ...]:
        """The --limit of Kubespray's playbook."""
        return () if self.configures_cluster else self.hosts

    @property
    def is_whole_run(self) -> bool:
        """Whether all of Kubespray's cluster.yml runs, on all hosts."""
        return self.playbook == "cluster" and not self.tags

    @property
    def outdates_kubeconfig(self) -> bool:
        """Whether a fetched admin.conf may have an old certificate or address afterwards."""
        return self.control_plane or bool(self.members)

    @property
    def runs_cert_manager(self) -> bool:
        return not self.tags or not playbooks.CERT_MANAGER_TAGS.isdisjoint(self.tags.split(","))

    def remainder_of(self, saved: Step) -> Step | None:
        """Return the step to run if the approved step `saved` covers this newly planned one, otherwise None."""
        if self.resumes_by_host and {*self.hosts} <= {*saved.hosts}:
            saved = replace(saved, hosts=self.hosts, through=self.through)
        saved = self._with_my_follow_ups(saved)
        same = replace(self, effects=(), loses=()) == replace(saved, effects=(), loses=())
        return self if same and {*self.loses} <= {*saved.loses} else None

    def _with_my_follow_ups(self, saved: Step) -> Step:
        """Return a copy of `saved` in which harmless differences from this step are removed, for comparing the two.

        The copy takes this step's `activates`, which a plan saved by 0.2.0 lacks. It takes this step's follow-up
        actions if all are in `saved`, because an interrupted run may have completed the others.
        """
        is_approved = all(each in saved.follow_ups for each in self.follow_ups)
        return replace(
            saved, activates=self.activates, follow_ups=(self if is_approved else saved).follow_ups
        )


Planned = Step | Refusal

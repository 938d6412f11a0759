# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The interface of a step kind. The kinds are in steps/ and recovery/steps/, and kinds.py has their order."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, ClassVar

from .._live.cluster import Cluster
from . import playbooks
from .context import Execution, PlanContext, RecoveryContext, RunContext, UpgradeContext
from .effects.model import STEP
from .messages import Refusal
from .playbooks import (
    ACTIVATE,
    AFTER_STEP,
    KUBESPRAY,
    SNAPSHOT,
    Command,
    OnRunners,
    extra_vars,
    limit,
)

# Metadata of a field that released plans lack. It is saved only if set, and its default runs what they ran.
OPTIONAL = {"optional": True}


@dataclass(frozen=True)
class Step(ABC):
    """One playbook for these hosts. The class methods plan steps; the fields are saved in plan.json.

    addresses are those of hosts that are leaving. effects are sentences for a person, and no part of what makes two
    steps the same: pods come and go. loses are those pods that do not come again, nor their data.

    through is the host of a member that stays, which takes the snapshot. members and heads are the groups etcd and
    kube_control_plane that it is for, in their order.
    settings are the variables that a step is for, and tags those of the playbook that run, "" for all of it.
    verifies is false where verify cannot pass after the step, since more is to be done first.
    """

    # The name of the kind in plan.json.
    what: ClassVar[str]
    # The title, with {} for the hosts.
    heading: ClassVar[str]
    # The key in steps.json, if the heading was reworded after a release.
    stored_kind: ClassVar[str] = ""
    # The playbook that continues after a failure. "" is the same command, and only until the final check.
    resumed_by: ClassVar[str] = "k8n.cluster.apply"
    # Whether an interrupted step continues with the remaining hosts.
    resumes_by_host: ClassVar[bool] = False
    changes_etcd_members: ClassVar[bool] = False
    # The user must then confirm with the cluster name.
    resets_hosts: ClassVar[bool] = False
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
    # See cert_manager.py.
    kept_namespace: str = field(default="", metadata=OPTIONAL)
    # See effects/planning.py.
    activates: tuple[str, ...] = field(default=(), metadata=OPTIONAL)
    follow_ups: tuple[Mapping[str, Any], ...] = field(default=(), metadata=OPTIONAL)

    @classmethod
    def plan_urgent(cls, cluster: Cluster) -> Step | None:
        """A step that must run alone before anything else can be planned. The API may be down."""
        return None

    @classmethod
    def preconditions(cls, context: PlanContext) -> Iterable[Refusal]:
        """Refusals that stop the whole plan."""
        return ()

    @classmethod
    def plan(cls, context: PlanContext) -> Iterable[Planned]:
        """The steps of this kind, and refusals that do not stop other steps."""
        return ()

    @classmethod
    def amend(cls, steps: list[Step], context: PlanContext) -> list[Step]:
        """Change the ordered steps, for a kind that depends on what else is planned."""
        return steps

    @classmethod
    def conflicts(cls, steps: Sequence[Step], context: PlanContext) -> Iterable[Refusal]:
        """Refusals that stop the whole plan, checked only if it has steps."""
        return ()

    @classmethod
    def plan_upgrade(cls, context: UpgradeContext) -> Iterable[Step]:
        """The steps of this kind in an upgrade."""
        return ()

    @classmethod
    def plan_recovery(cls, context: RecoveryContext) -> Planned | None:
        """The step or refusal that replaces the plan after etcd lost data."""
        return None

    @abstractmethod
    def commands(self, context: RunContext) -> Iterable[Command]:
        """The arguments of ansible-playbook for each run."""

    @abstractmethod
    def advice(self) -> str:
        """The state of the cluster after a failed run, and what to do."""

    def for_runners(self, groups: Mapping[str, Sequence[str]]) -> OnRunners | None:
        """The part that runners can do. If they accept it, commands() gets it as context.remote."""
        return None

    def files(self) -> Mapping[Path, str]:
        """Files that the commands need, relative to the inventory directory."""
        return {}

    def start(self, folder: Path) -> None:  # noqa: B027 - optional hook
        """Update stored state before the first command, but after first_run. Raises StateError."""

    def run(self, command: Command, execution: Execution) -> int:
        """One of the commands, for a kind that depends on what the cluster shows by then. Returns its status."""
        return execution.call(command)

    def cleanup(self, failed: Command, folder: Path) -> Iterable[Command]:
        """What runs after a failed command."""
        return ()

    def finish(self, folder: Path) -> None:  # noqa: B027 - optional hook
        """Update stored state after the last command. Raises StateError."""

    @property
    def first_run(self) -> tuple[str, ...]:
        """A command that comes before the others if this is the first step of the plan."""
        return ()

    @property
    def title(self) -> str:
        return self.heading.format(", ".join(self.hosts))

    @property
    def kind(self) -> str:
        """The key of its duration in steps.json."""
        return self.stored_kind or self.heading.format("...")

    @property
    def is_ours(self) -> bool:
        """Whether its playbook is one of this collection, and not Kubespray's."""
        return not self.configures_cluster and self.playbook not in ("scale", "remove_node")

    @property
    def configures_cluster(self) -> bool:
        """Whether its playbook is one of Kubespray's for all hosts."""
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

    def left_of(self, saved: Step) -> Step | None:
        """What remains of a saved step, or None if that step does not approve this one."""
        if self.resumes_by_host and {*self.hosts} <= {*saved.hosts}:
            saved = replace(saved, hosts=self.hosts, through=self.through)
        saved = self._with_my_follow_ups(saved)
        same = replace(self, effects=(), loses=()) == replace(saved, effects=(), loses=())
        return self if same and {*self.loses} <= {*saved.loses} else None

    def _with_my_follow_ups(self, saved: Step) -> Step:
        """A plan of 0.2.0 approves the restarts, but no follow-up. An interrupted run may have done some."""
        is_approved = all(each in saved.follow_ups for each in self.follow_ups)
        return replace(
            saved, activates=self.activates, follow_ups=(self if is_approved else saved).follow_ups
        )

    def _snapshot(self) -> Command:
        return [SNAPSHOT, *limit(self.through)]

    def _kubespray(self, *hosts: str) -> Command:
        return [
            KUBESPRAY,
            *limit(*hosts),
            *extra_vars(k8n_playbook=self.playbook, **self.variables),
            *self._skipped,
        ]

    @property
    def _skipped(self) -> tuple[str, ...]:
        """For each run that may reach Kubespray's add-ons."""
        return playbooks.SKIP_CERT_MANAGER if self.kept_namespace and self.runs_cert_manager else ()

    def _settings(self, before_run: bool = False) -> list[str]:
        follow_ups = [each for each in self.follow_ups if each["before_run"] == before_run]
        given = {"names": self.activates, "follow_ups": follow_ups, "restart": not before_run}
        return extra_vars(**{STEP: given}) if self.activates else []

    def _before_kubespray(self) -> Iterator[Command]:
        if any(each["before_run"] for each in self.follow_ups):
            yield [ACTIVATE, *self._settings(before_run=True)]

    def _after_kubespray(self) -> Iterator[Command]:
        if self._skipped:
            yield [KUBESPRAY, *playbooks.UPDATE_CERT_MANAGER]
        # A new encryption key is backed up before all Secrets depend on it.
        if any(each["action"] == "rewrite" for each in self.follow_ups):
            yield [SNAPSHOT]
        if self.activates:
            yield [ACTIVATE, *self._settings()]

    def _check(self, context: RunContext, *check: str) -> Iterator[Command]:
        fetch = self.outdates_kubeconfig and (context.folder / "artifacts/admin.conf").exists()
        if self.verifies:
            yield [
                *check,
                *(extra_vars(k8n_fetch_kubeconfig=True) if fetch else []),
                *self._settings(),
            ]

    def _deploy(self) -> Iterator[Command]:
        given = extra_vars(**self.variables)
        yield from (self._snapshot(), *self._before_kubespray())
        # It activates and verifies. If it skips tags, it records no settings.
        yield [playbooks.DEPLOY, *given, *self._skipped, *self._settings()]
        if self._skipped:
            yield from self._after_kubespray()
            yield [playbooks.VERIFY, *playbooks.AFTER_DEPLOY, *given, *self._settings()]

    def _own_playbook(self, context: RunContext, *arguments: str) -> Iterator[Command]:
        if self.through:
            yield self._snapshot()
        yield [f"k8n.cluster.{self.playbook}", *arguments]
        yield from self._check(context, playbooks.VERIFY, *AFTER_STEP)


Planned = Step | Refusal

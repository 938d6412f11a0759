# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Apply changed settings, with as few of Kubespray's tags as they need."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace

from ..._kubespray.reach import Reach
from ..._kubespray.selection import DOWNLOAD, FACTS, KUBEADM_ETCD_FACTS, RARE_OS_FACTS
from ..._live.cluster import Cluster
from ..._live.installed import parse
from ..._text.fixes import Caution
from ..._text.words import some
from .. import playbooks, step_runs
from ..context import PlanContext, RunContext
from ..differences.changes import UPGRADE_SETUP, Changes, also_applied
from ..messages import KUBELET_RESTARTS, SETTINGS_KEPT, WHOLE_RUN
from ..options import ENCRYPTS, FULL_RUN
from ..playbooks import (
    AFTER_DEPLOY,
    KUBESPRAY,
    Command,
    InWaves,
    extra_vars,
    limit,
)
from ..step import OPTIONAL, Step
from ._upgrading import VARIABLES

_CONTROL_PLANE = "control-plane"
_BALANCER = "The API load balancers on the nodes restart if their configuration changes."
_EFFECTS = {
    "container-engine": (
        "The container engine restarts if its configuration changes; containers keep running, except with Docker."
    ),
    "node": KUBELET_RESTARTS,
    "kubelet": KUBELET_RESTARTS,
    "haproxy": _BALANCER,
    "nginx": _BALANCER,
    "kube-vip": "kube-vip restarts if its configuration changes.",
    "node-label": "Node labels are updated.",
    "node-taint": Caution("Node taints are updated. A NoExecute taint evicts pods."),
}
_WITH_ETCD_PODS = "An etcd snapshot is taken first. Kubespray runs on all hosts, and may restart all etcd pods at once."
_ADDONS = "Add-on pods are replaced if their manifests change."
_ROLLING = (
    "Before that run, and after an etcd snapshot, upgrade_cluster.yml restarts the control plane one host at a time, "
    "without draining nodes. The other API servers stay available. kube-proxy restarts afterwards."
)
_ONLY_CONTROL_PLANE = ("--tags", f"client,{_CONTROL_PLANE},{DOWNLOAD},{FACTS}")
_WITHOUT_DRAINS = ("--skip-tags", "post-upgrade,pre-upgrade,system-upgrade")
# How a Node's osImage starts for the distributions whose facts Kubespray uses as they are.
_COMMON_SYSTEMS = (
    "AlmaLinux",
    "CentOS",
    "Debian",
    "Fedora Linux",
    "Oracle",
    "Red Hat",
    "Rocky",
    "Ubuntu",
)
# The maximum length of a --limit list, which is one argument: Linux limits an argument to 128 KiB.
_MAX_LIMIT_BYTES = 100_000


@dataclass(frozen=True)
class Settings(Step):
    """A step that applies changed settings.

    `limited` is true if Kubespray runs only on `hosts`. `rolling` is true if the control plane is reconfigured first,
    one host at a time. `needless` is the --skip-tags value for the tasks that `tags` select but do not need.
    """

    what = "settings"
    heading = "Apply the settings {}"
    is_protected = True

    limited: bool = field(default=False, metadata=OPTIONAL)
    rolling: bool = field(default=False, metadata=OPTIONAL)
    needless: str = field(default="", metadata=OPTIONAL)

    @classmethod
    def amend(cls, steps: list[Step], context: PlanContext) -> list[Step]:
        """Append a step for the changed settings that no other step applies.

        Another step's full Kubespray run applies all settings except those that need upgrade_cluster_setup.
        changes.to_record() must follow the same rule.
        """
        changes, cluster = context.changed, context.cluster
        made, left = [*steps], dict(changes.reached)
        whole = next((number for number, step in enumerate(made) if step.is_whole_run), None)
        if whole is not None:
            upgrades = made[whole].variables.get(UPGRADE_SETUP)
            left = {name: reach for name, reach in left.items() if reach.upgrades and not upgrades}
            if come := [name for name in changes.reached if name not in left]:
                made[whole] = replace(
                    made[whole], effects=(*made[whole].effects, also_applied(come))
                )
        if ENCRYPTS in left and _is_unencrypted(cluster):
            # Encryption has no rollback. It comes last and alone, so that the other settings keep theirs.
            own = {name: left.pop(name) for name in [*left] if name.startswith("kube_encrypt")}
            made += [_step(left, changes, cluster)] if left else []
            made, left = [replace(step, postponed=tuple(own)) for step in made], own
        if left:
            made.append(_step(left, changes, cluster))
        return made

    @property
    def kind(self) -> str:
        first = "a rolling restart and " if self.rolling else ""
        return self.heading.format(f"by {first}{self.tags or 'a whole run'}")

    @property
    def limited_to(self) -> tuple[str, ...]:
        return self.hosts if self.limited else ()

    @property
    def title(self) -> str:
        return self.heading.format(some(self.settings))

    @property
    def outdates_kubeconfig(self) -> bool:
        return any(name.startswith("kube_vip_") for name in self.settings)

    def remainder_of(self, saved: Step) -> Step | None:
        """Return the step to run for the approved step `saved`, keeping the tags of that step.

        An interrupted run with --tags leaves files that look like drift, for which a new plan would choose a full run.
        The saved tags are still enough.
        """
        saved = self._with_my_follow_ups(saved)
        interrupted = saved == replace(
            self,
            tags=saved.tags,
            needless=saved.needless if isinstance(saved, Settings) else "",
            limited=bool(saved.limited_to),
            effects=saved.effects,
        )
        return super().remainder_of(saved) or (saved if interrupted else None)

    def commands(self, context: RunContext) -> Iterator[Command]:
        if self.is_whole_run and not self.rolling:
            yield from step_runs.deploy(self)
            if self.outdates_kubeconfig and (context.folder / step_runs.KUBECONFIG).exists():
                yield from step_runs.check(self, context, playbooks.VERIFY, *playbooks.AFTER_STEP)
            return
        tags = ["--tags", self.tags] if self.tags else []
        tags += ["--skip-tags", self.needless] if self.needless else []
        given, skipped = extra_vars(**self.variables), step_runs.skipped(self)
        if self.rolling:
            # Roll the control plane first: the handlers of cluster.yml would restart all API servers at once.
            part = _ONLY_CONTROL_PLANE if tags else _WITHOUT_DRAINS
            yield from (step_runs.snapshot(self), *step_runs.before_kubespray(self))
            roll = [
                KUBESPRAY,
                *part,
                *extra_vars(k8n_playbook="upgrade_cluster", **VARIABLES),
                *skipped,
            ]
            yield InWaves(roll, roll, () if tags else self.hosts, True, is_complete=False)
            yield self._split([KUBESPRAY, *tags, *given, *skipped], tags)
            given = extra_vars(**{UPGRADE_SETUP: True})
        elif self.limited:
            yield from step_runs.before_kubespray(self)
            yield self._split([KUBESPRAY, *tags, *limit(*self.hosts), *skipped], tags)
            given = []
        else:
            if self.variables.get(UPGRADE_SETUP):
                yield step_runs.snapshot(self)
            yield from step_runs.before_kubespray(self)
            yield self._split([KUBESPRAY, *tags, *given, *skipped], tags)
        yield from step_runs.after_kubespray(self)
        # AFTER_DEPLOY accepts the hosts' current files as Kubespray's work. That is safe, because a run with --tags is
        # planned only if there is no drift.
        yield from step_runs.check(self, context, playbooks.VERIFY, *AFTER_DEPLOY, *given)

    def _split(self, command: Command, tags: Command) -> Command:
        """Return the run in waves if its tags change hosts. Objects of the cluster change only once."""
        changes_hosts = not _EFFECTS.keys().isdisjoint(self.tags.split(","))
        return step_runs.in_waves(self, command, *tags) if changes_hosts else command

    def advice(self) -> str:
        return SETTINGS_KEPT


def _is_unencrypted(cluster: Cluster) -> bool:
    found = (parse(cluster.part(host, "installed")) for host in cluster.control_plane)
    return all(each and each.encryption_keys is None for each in found)


def _step(reached: Mapping[str, Reach], changes: Changes, cluster: Cluster) -> Step:
    step = _with_tags(reached, changes, cluster)
    if not (step.tags and changes.selection):
        return step
    unset = frozenset[str]() if cluster.etcd_state.in_pods else KUBEADM_ETCD_FACTS
    if all((node.os_image or "").startswith(_COMMON_SYSTEMS) for node in cluster.node_of.values()):
        unset |= RARE_OS_FACTS
    needless = changes.selection.needless({*step.tags.split(",")}, unset)
    return replace(step, needless=",".join(needless))


def _with_tags(reached: Mapping[str, Reach], changes: Changes, cluster: Cluster) -> Settings:
    hosts = tuple({host: None for name in reached for host in changes.hosts[name]})
    # Stored in the step's variables, so that a plan saved without k8n_full_run does not approve a full run.
    variables = {FULL_RUN: True} if changes.full_run else {}
    step = Settings(hosts, "cluster", variables, settings=tuple(reached))
    tags = {tag for reach in reached.values() for tag in reach.tags or ()}
    of_tags = _effects(tags)
    if any(reach.upgrades for reach in reached.values()):
        if len(cluster.control_plane) == 1 or any(
            name.startswith(step_runs.ALL_AT_ONCE) for name in reached
        ):
            is_narrow = not (
                changes.full_run or changes.drifted or cluster.etcd_state.in_pods
            ) and all(reach.tags is not None for reach in reached.values())
            # kubeadm renews admin.conf and points kube-proxy at the first control plane host. The tags `client` and
            # `kube-proxy` then update the kubeconfig and restore kube-proxy's address.
            return _at_once(
                step, cluster, tags | {"client", FACTS, "kube-proxy"} if is_narrow else set()
            )
        step = replace(
            step, rolling=True, variables={**variables, UPGRADE_SETUP: False}, effects=(_ROLLING,)
        )
        # These are the tags of the second run; the first has done the control plane and the downloads. Add kube-proxy,
        # to undo kubeadm's pointing it at the first control plane host.
        tags = (tags - {_CONTROL_PLANE, DOWNLOAD}) | {FACTS, "kube-proxy"}
    if changes.full_run or any(reach.tags is None for reach in reached.values()):
        return replace(step, effects=(WHOLE_RUN, *step.effects))
    if changes.drifted:
        # Plan a full run: after a run with --tags, verify would record the remaining drift as Kubespray's work.
        why = Caution(
            f"A full Kubespray run is needed because of configuration drift on {some(changes.drifted)}. "
            "k8n.cluster.verify shows the details."
        )
        return replace(step, effects=(WHOLE_RUN, *step.effects, why))
    limited = (
        all(reach.per_host for reach in reached.values())
        and not {*cluster.node_of} <= {*hosts}
        and len(",".join(hosts)) < _MAX_LIMIT_BYTES
    )
    return replace(
        step, tags=",".join(sorted(tags)), limited=limited, effects=(*step.effects, *of_tags)
    )


def _effects(tags: set[str]) -> list[str]:
    others = tags - {*_EFFECTS, FACTS, DOWNLOAD, _CONTROL_PLANE}
    return [
        *{text: None for tag, text in _EFFECTS.items() if tag in tags},
        *([_ADDONS] if others else []),
    ]


def _at_once(step: Settings, cluster: Cluster, tags: set[str]) -> Settings:
    where = " on all its hosts at once" if len(cluster.control_plane) > 1 else ""
    restarts = (
        f"The control plane restarts{where}, and the API is down for a few seconds. The step sets "
        f"{UPGRADE_SETUP} so that Kubespray reconfigures it."
    )
    first = _WITH_ETCD_PODS if cluster.etcd_state.in_pods else WHOLE_RUN
    effects = (
        "An etcd snapshot is taken first." if tags else first,
        restarts,
        *_effects(tags - {"client", "kube-proxy"}),
    )
    return replace(
        step,
        variables={**step.variables, UPGRADE_SETUP: True},
        tags=",".join(sorted(tags)),
        effects=effects,
    )

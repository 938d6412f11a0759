# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Apply changed settings, with as few of Kubespray's tags as they need."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace

from ..._kubespray.reach import Reach
from ..._live.cluster import Cluster
from ..._text.words import some
from .. import playbooks
from ..changes import UPGRADE_SETUP, come_too
from ..context import PlanContext, RunContext
from ..messages import SETTINGS_KEPT, WHOLE_RUN
from ..playbooks import AFTER_DEPLOY, KUBESPRAY, PREFLIGHT, Command
from ..step import Step

_ENGINE, _NODE = "container-engine", "node"
# What a run by tags needs besides: what Kubespray's own tasks find out of the hosts, and the files that roles install,
# which may be gone from the hosts' /tmp. Only the container engine fetches its own.
_FACTS, _FILES = "facts", "download"
_EFFECTS = {
    _ENGINE: "The container engine restarts if its configuration changes; containers keep running, except with Docker.",
    _NODE: "The kubelet restarts if its configuration changes; pods keep running.",
}
_WITH_ETCD_PODS = "An etcd snapshot is taken first. Kubespray runs on all hosts, and may restart all etcd pods at once."
_ADDONS = "Add-on pods are replaced if their manifests change."


class Settings(Step):
    what = "settings"
    heading = "Apply the settings {}"

    @classmethod
    def amend(cls, steps: list[Step], context: PlanContext) -> list[Step]:
        """These steps, and after them one for the settings that none of them brings.

        A whole run brings what to_record() then writes down: all but what waits for an upgrade of the control plane.
        """
        changes, cluster = context.changed, context.cluster
        made, left = [*steps], dict(changes.reached)
        whole = next((number for number, step in enumerate(made) if step.is_whole_run), None)
        if whole is not None:
            upgrades = made[whole].variables.get(UPGRADE_SETUP)
            left = {name: reach for name, reach in left.items() if reach.upgrades and not upgrades}
            if come := [name for name in changes.reached if name not in left]:
                made[whole] = replace(made[whole], effects=(*made[whole].effects, come_too(come)))
        if left:
            hosts = {host: None for name in left for host in changes.hosts[name]}
            made.append(_step(left, hosts, changes.drifted, cluster))
        return made

    @property
    def kind(self) -> str:
        return self.heading.format(f"by {self.tags or 'a whole run'}")

    @property
    def title(self) -> str:
        return self.heading.format(", ".join(self.settings))

    def left_of(self, saved: Step) -> Step | None:
        """An interrupted run with tags looks like drift, but the saved tags are still enough."""
        interrupted = replace(self, tags=saved.tags, effects=saved.effects) == saved
        return super().left_of(saved) or (saved if interrupted else None)

    def commands(self, context: RunContext) -> Iterator[Command]:
        if self.is_whole_run:
            yield from self._deploy()
        else:
            yield from ([PREFLIGHT], [KUBESPRAY, "--tags", self.tags])
            # Tags are planned only without drift, so everything on the hosts is now Kubespray's.
            yield [playbooks.VERIFY, *AFTER_DEPLOY]

    def advice(self) -> str:
        return SETTINGS_KEPT


def _step(
    reached: Mapping[str, Reach], hosts: Collection[str], drifted: Sequence[str], cluster: Cluster
) -> Step:
    step = Settings(tuple(hosts), "cluster", {}, {}, settings=tuple(reached))
    tags = [reach.tags for reach in reached.values()]
    if None in tags:
        if any(reach.upgrades for reach in reached.values()):
            # Other than upgrade_cluster.yml, cluster.yml does not take one host after another.
            at_once = " on all its hosts at once" if len(cluster.control_plane) > 1 else ""
            restarts = (
                f"The control plane restarts{at_once}, and the API is down for a few seconds. The step sets "
                f"{UPGRADE_SETUP} so that Kubespray reconfigures it."
            )
            first = _WITH_ETCD_PODS if cluster.etcd_state.in_pods else WHOLE_RUN
            return replace(step, variables={UPGRADE_SETUP: True}, effects=(first, restarts))
        return replace(step, effects=(WHOLE_RUN,))
    if drifted:
        # What a part of it leaves as it is would be taken for Kubespray's.
        why = (
            f"A full Kubespray run is needed because of configuration drift on {some(drifted)}. k8n.cluster.verify "
            "shows the details."
        )
        return replace(step, effects=(WHOLE_RUN, why))
    needed = frozenset(tag for each in tags for tag in each or ())
    effects = [_EFFECTS[tag] for tag in (_ENGINE, _NODE) if tag in needed]
    if needed - {_ENGINE, _NODE}:
        effects.append(_ADDONS)
    besides = {_FACTS} if needed <= {_ENGINE} else {_FACTS, _FILES}
    return replace(step, tags=",".join(sorted(needed | besides)), effects=tuple(effects))

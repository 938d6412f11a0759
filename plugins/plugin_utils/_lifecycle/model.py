# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""What a plan is: steps in their order, each a playbook of Kubespray, and what is refused."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from typing import Any, NamedTuple

from .._files.state.store import DIRECTORY, StateFile

# What is refused, with why, and what to do.
Refusal = tuple[str, str]
LEAVE, JOIN, SETTLE = "leave", "join", "settle"
ADD, RENEW, FORGET, REMOVE, SETTINGS = "add", "renew", "forget", "remove", "settings"
# Each alone in its plan, but for the members of etcd, which may be upgraded before the rest.
UPGRADE, UPGRADE_ETCD, RESTORE, REJOIN = "upgrade", "upgrade_etcd", "restore", "rejoin"
FIRST, REPAIR = "first", "repair"
# In their order: all others want etcd as the inventory has it, verify wants every host of that, and pods that are
# evicted find their place on a new one. Settings come last, since a whole run before has brought most of them.
_SENTENCES = {
    RESTORE: "Restore etcd on {}",
    REJOIN: "Give {} the data of etcd again",
    UPGRADE_ETCD: "Upgrade etcd on {}",
    FIRST: "Make {} the first control plane host",
    LEAVE: "Take {} out of etcd",
    JOIN: "Add {} to etcd",
    SETTLE: "Tell all hosts that etcd is {}",
    REPAIR: "Repair drift on {}",
}
_TITLES = {
    ADD: "Add the",
    RENEW: "Renew the certificates of",
    FORGET: "Remove the dead",
    REMOVE: "Remove the",
    SETTINGS: "Apply the settings",
}
ORDER = (*_SENTENCES, *_TITLES)
# What to do where the cluster is unwell.
VERIFY = "Run ansible-playbook k8n.cluster.verify -b, and fix what it finds"
NO_NODES: Refusal = (
    "No API server has listed the nodes, so nothing can be planned.", f"{VERIFY}."
)  # fmt: skip
MORE_PODS = "Give their workloads more pods, or allow one disruption, then plan again."
# Kubespray's tags for what sends each node's kubelet to the API servers.
BALANCERS = "haproxy,nginx"
WHOLE_RUN = "A snapshot of etcd comes first. It is a whole run on all hosts: members of etcd restart one after another."
# Of a step, those that JSON has as lists.
_LISTS = ("hosts", "effects", "loses", "members", "heads", "settings")


class Step(NamedTuple):
    """One playbook for these hosts, which are workers, control plane or members of etcd.

    what is in ORDER, or UPGRADE, which is for all hosts and names none.

    addresses are those of hosts that are leaving. effects are sentences for a person, and no part of what makes two
    steps the same: pods come and go. loses are those pods that do not come again, nor their data.

    through is the host of a member that stays, which takes the snapshot. members and heads are the groups etcd and
    kube_control_plane that it is for, in their order.
    settings are the variables that a step is for, and tags those of the playbook that run, "" for all of it.
    verifies is false where verify cannot pass after the step, since more is to be done first.
    """

    what: str
    hosts: tuple[str, ...]
    playbook: str
    variables: Mapping[str, Any]
    addresses: Mapping[str, str]
    effects: tuple[str, ...] = ()
    control_plane: bool = False
    loses: tuple[str, ...] = ()
    through: str = ""
    members: tuple[str, ...] = ()
    heads: tuple[str, ...] = ()
    settings: tuple[str, ...] = ()
    tags: str = ""
    verifies: bool = True

    @property
    def is_ours(self) -> bool:
        """Whether its playbook is one of this collection, and not Kubespray's."""
        return self.what in (LEAVE, FIRST, RESTORE, REJOIN) or self.playbook == RENEW

    @property
    def is_whole_run(self) -> bool:
        """Whether all of Kubespray's cluster.yml runs, on all hosts."""
        return self.playbook == "cluster" and not self.tags

    @property
    def kind(self) -> str:
        """What takes about as long."""
        if self.what == UPGRADE:
            return "Upgrade the cluster"
        if self.what in _SENTENCES:
            return _SENTENCES[self.what].format("...")
        if self.what == SETTINGS:
            return f"{_TITLES[SETTINGS]} by {self.tags or 'a whole run'}"
        if self.what == RENEW:
            return f"{_TITLES[RENEW]} {'Kubernetes' if self.playbook == RENEW else 'etcd'}"
        return f"{_TITLES[self.what]} {'control plane host' if self.control_plane else 'worker'}"

    @property
    def title(self) -> str:
        names = ", ".join(self.hosts)
        if self.what == UPGRADE:
            return self.kind
        if self.what in _SENTENCES:
            return _SENTENCES[self.what].format(names)
        if self.what == SETTINGS:
            return f"{_TITLES[SETTINGS]} {', '.join(self.settings)}"
        if self.what == RENEW:
            return f"{self.kind} on {names}"
        return f"{self.kind}{'s' if len(self.hosts) > 1 else ''} {names}"

    def left_of(self, saved: Step) -> Step | None:
        """What is to be done now of a saved one, None where that was something else.

        A host that was reset, and not yet taken out of the cluster, looks dead: it goes as it was planned, so that
        nothing is left running there. Some steps take one host after another. Where a part of a run was to
        bring settings, and was interrupted, hosts are no longer what was deployed: that part is still enough.
        """
        if self.what in (RENEW, REJOIN, UPGRADE_ETCD, REPAIR) and {*self.hosts} <= {*saved.hosts}:
            saved = saved._replace(hosts=self.hosts, through=self.through)
        if self._replace(effects=(), loses=()) == saved._replace(effects=(), loses=()):
            return self if {*self.loses} <= {*saved.loses} else None
        halfway = (self.what, saved.what) == (FORGET, REMOVE) and self.hosts == saved.hosts
        if self.what == SETTINGS:
            halfway = self._replace(tags=saved.tags, effects=saved.effects) == saved
        return saved if halfway else None


Planned = Step | Refusal


class Plan(NamedTuple):
    """steps in their order, what is refused, and a digest of the inventory and the settings that it was made from."""

    steps: tuple[Step, ...]
    refused: tuple[Refusal, ...]
    etcd: str
    digest: str

    def text(self) -> str:
        """What is kept of it on disk."""
        steps = [step._asdict() for step in self.steps]
        return STATE.dumps({**self._asdict(), "steps": steps})

    def left_of(self, saved: Plan) -> Plan | None:
        """What is left of a saved one: made from the same, and its steps are the last ones of that. Else None."""
        rest = saved.steps[max(len(saved.steps) - len(self.steps), 0) :]
        steps = tuple(filter(None, map(Step.left_of, self.steps, rest)))
        fits = self.digest == saved.digest and len(steps) == len(self.steps)
        return self._replace(steps=steps) if fits else None


def no_snapshot(title: str, way: str) -> Refusal:
    """For a step that begins with a snapshot, where etcd is in pods; way is how it is done without a plan."""
    return (
        f"{title}: that begins with a snapshot, and k8n.cluster.snapshot takes none of an etcd in pods of kubeadm.",
        f"Take one yourself, then {way}.",
    )


def _parse(data: Mapping[str, Any]) -> Plan:
    steps = tuple(
        Step(**{**each, **{key: tuple(each[key]) for key in _LISTS}}) for each in data["steps"]
    )
    return Plan(steps, tuple(map(tuple, data["refused"])), data["etcd"], data["digest"])


STATE = StateFile(DIRECTORY / "plan.json", 1, _parse, "Delete it and plan again: rm {path}")


def read(text: str) -> Plan:
    """A plan that text() has written. Raises StateError."""
    return STATE.loads(text)


def digest(*inputs: object) -> str:
    """What tells whether any of these has changed."""
    return hashlib.sha256(json.dumps(inputs, sort_keys=True, default=str).encode()).hexdigest()

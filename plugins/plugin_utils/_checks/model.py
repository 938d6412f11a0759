# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The data model of checks and their results: passed, a problem, unknown or skipped.

A check that could not determine its result is reported as unknown, never as passed.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from enum import IntEnum, auto
from typing import Any, NamedTuple, Union

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem

HOST, BETWEEN, CONTROLLER, INVENTORY = "host", "between hosts", "controller", "inventory"
# The `place` of checks that examine an installed cluster. The verify playbook runs them.
DEPLOYED = "deployed cluster"
# The `place` of checks that only give a name to a Kubespray assertion. Preflight does not evaluate them; the audit of
# Kubespray's assertions does.
ASSERTION = "assertion of Kubespray"
PLACES = (HOST, BETWEEN, CONTROLLER, INVENTORY, ASSERTION, DEPLOYED)


class Stage(IntEnum):
    """The order in which to fix problems: the checks of a stage depend on those of the earlier stages."""

    CONTROLLER = auto()
    INVENTORY = auto()
    # If one of these checks fails, no other check can run on the host.
    ESSENTIAL = auto()
    REACH = auto()
    SUDO = auto()
    NAMES = auto()
    SYSTEM = auto()
    STORAGE = auto()
    NETWORK = auto()
    SOFTWARE = auto()
    REMAINS = auto()
    DOWNLOADS = auto()
    CLUSTER_NETWORKS = auto()
    ETCD = auto()
    CONTROL_PLANE = auto()
    NODES = auto()
    # Sorted last: findings that only report that a check could not run, such as check_crashed.
    LAST = auto()


@dataclass(frozen=True)
class Check:
    """The declaration of a check. registry.py derives all lists of checks from these.

    `id` is also the id of its Problems. `title` states the condition that holds if it passes. `severity` is the default
    level, which k8n_checks can override. `place` is its scope, one of PLACES.

    `fixed_by_prepare` is the part of the prepare role that fixes the problem, as named in that role's tasks/fixes.yml.
    `kubespray` has the ids of the Kubespray assertions that detect the same fault. `escalates` marks a warning that
    blocks in severe cases, so that a crash or timeout of the check blocks too.
    """

    id: str
    title: str
    severity: str
    stage: Stage
    place: str = HOST
    fixed_by_prepare: str | None = None
    kubespray: tuple[str, ...] = ()
    escalates: bool = False


class Unknown(NamedTuple):
    """The result of a check that could not be evaluated. `reason` is one sentence."""

    id: str
    reason: str


class Skipped(NamedTuple):
    """The result of a check that does not apply to the host. `reason` is one sentence."""

    id: str
    reason: str


# One result of a check that did not pass. Functions that evaluate several hosts yield (place, finding) pairs, in which
# the place is a host name or CLUSTER.
Finding = Union[Problem, Unknown, Skipped]


def finding_id(finding: Finding) -> str:
    """Return the id of the check that produced the finding."""
    return finding["id"] if isinstance(finding, dict) else finding.id


def by_place(findings: Iterable[tuple[str, Finding]]) -> dict[str, list[Finding]]:
    """Group (place, finding) pairs by place, which is a host name or CLUSTER. Places without findings are absent."""
    found: dict[str, list[Finding]] = {}
    for place, finding in findings:
        found.setdefault(place, []).append(finding)
    return found


@dataclass(frozen=True)
class Host:
    """The inventory's view of a host, which checks use together with the collected data.

    `variables` are the host's own address variables (ip, access_ip, ip6, ansible_host). `settings` is the result of
    kubespray_settings, or empty without Kubespray. `thresholds` has every threshold, with the user's overrides.
    """

    name: str
    groups: frozenset[str]
    variables: Mapping[str, Any] = field(default_factory=dict)
    settings: Mapping[str, Any] = field(default_factory=dict)
    thresholds: Mapping[str, float] = field(default_factory=dict)

    @property
    def is_control_plane(self) -> bool:
        return "kube_control_plane" in self.groups

    @property
    def is_etcd_member(self) -> bool:
        return "etcd" in self.groups

    @property
    def is_node(self) -> bool:
        return "kube_node" in self.groups


@dataclass
class Judged:
    """The check results for one host, one pair of hosts, or the cluster."""

    problems: list[Problem] = field(default_factory=list)
    passed: list[str] = field(default_factory=list)
    unknown: list[Unknown] = field(default_factory=list)
    skipped: list[Skipped] = field(default_factory=list)

    def add(self, checks: Iterable[Check], findings: Iterable[Finding]) -> Judged:
        """Record the findings and return self. Each of `checks` without a finding counts as passed."""
        said = set()
        for finding in findings:
            if isinstance(finding, Unknown):
                self.unknown.append(finding)
                said.add(finding.id)
            elif isinstance(finding, Skipped):
                self.skipped.append(finding)
                said.add(finding.id)
            else:
                self.problems.append(finding)
                said.add(finding["id"])
        self.passed += [check.id for check in checks if check.id not in said]
        return self

    def join(self, other: Judged) -> None:
        """Merge the results of `other` into this object."""
        self.problems += other.problems
        self.passed += other.passed
        self.unknown += other.unknown
        self.skipped += other.skipped

    def as_result(self) -> dict[str, Any]:
        """Return the results as top-level keys of a task result.

        "skipped" becomes "not_applicable", because Ansible would otherwise treat the whole task as skipped.
        """
        values = self.as_dict()
        values["not_applicable"] = values.pop("skipped")
        return values

    def as_dict(self) -> dict[str, Any]:
        """Return the results as a dictionary to nest inside a task result."""
        return {
            "problems": self.problems,
            "passed": self.passed,
            "unknown": [each._asdict() for each in self.unknown],
            "skipped": [each._asdict() for each in self.skipped],
        }


def all_unknown(checks: Iterable[Check], reason: str) -> Judged:
    """Return results that mark all of `checks` as unknown."""
    return Judged(unknown=[Unknown(check.id, reason) for check in checks])

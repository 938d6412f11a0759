# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The data model of a report: every place (host, control node, inventory, cluster) with its check results."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, Problem, fix_of

from .._checks import levels as _levels
from .._checks.between_hosts.first_install import ENDPOINT
from .._checks.model import Judged
from .._checks.registry import fixed_by
from . import results

# The severities of a problem, worst first. PREPARE marks a blocking problem that the prepare role fixes.
BLOCK, PREPARE, WARN = "block", "prepare", "warn"
ORDER = {BLOCK: 0, PREPARE: 1, WARN: 2}
# The statuses of a check that found no problem.
PASSED, UNKNOWN, SKIPPED, OFF = "passed", "unknown", "skipped", "off"
CONTROLLER, INVENTORY, CLUSTER = "(controller)", "(inventory)", "(cluster)"
# Kubespray's groups, and the role names that reports show for them.
ROLES = {"kube_control_plane": "control plane", "etcd": "etcd", "kube_node": "worker"}
# The keys of a probe result that hold measurements. The other keys are check results or Ansible's own.
_MEASURED = ("python", "latency", "sudo", "hostname", "sshd", "host")


@dataclass(frozen=True)
class Row:
    """One problem found on a host (or the control node, inventory or cluster). `severity` is block, prepare or warn."""

    host: str
    severity: str
    problem: Problem


@dataclass(frozen=True)
class Known:
    """A host's groups, zone and address from the inventory. `zone` is empty if it is not set."""

    groups: tuple[str, ...] = ()
    zone: str = ""
    address: str = ""

    @property
    def roles(self) -> tuple[str, ...]:
        return tuple(title for group, title in ROLES.items() if group in self.groups)


@dataclass(frozen=True)
class Place:
    """A host, or "(controller)", "(inventory)" or "(cluster)", with its check results.

    `fixed_by_prepare` has the ids of the problems that prepare will fix there. `measured` has node_probe's
    measurements.
    """

    name: str
    judged: Judged
    known: Known = Known()
    fixed_by_prepare: frozenset[str] = frozenset()
    measured: Mapping[str, Any] = field(default_factory=dict)

    @property
    def rows(self) -> list[Row]:
        return [
            Row(self.name, self._severity(problem), problem) for problem in self.judged.problems
        ]

    def _severity(self, problem: Problem) -> str:
        fixes = problem["severity"] == BLOCK and problem["id"] in self.fixed_by_prepare
        return PREPARE if fixes else problem["severity"]

    @property
    def worst(self) -> str:
        """The worst severity of any problem; otherwise passed, or unknown if no check could be evaluated."""
        if self.judged.problems:
            return min((row.severity for row in self.rows), key=ORDER.__getitem__)
        return PASSED if self.judged.passed or not self.judged.unknown else UNKNOWN


@dataclass(frozen=True)
class Matrix:
    """Host-to-host measurements: values[i][j] is from rows[i] to columns[j], or None if it was not measured."""

    title: str
    unit: str
    rows: tuple[str, ...]
    columns: tuple[str, ...]
    values: tuple[tuple[float | None, ...], ...]


@dataclass(frozen=True)
class Run:
    """Information about the run as a whole.

    `started` is ISO 8601 in UTC. `left_out` are the cluster hosts that were not checked. `quorum` and `settings` are
    the results of the quorum and kubespray_settings modules, or None. `levels` are the default check levels, and
    `host_levels` those of hosts that override them. `between` summarizes the network test, or is None if it did not
    run. `report` is the name of the playbook that produced the report.
    """

    started: str = ""
    versions: Mapping[str, str] = field(default_factory=dict)
    left_out: tuple[str, ...] = ()
    quorum: Mapping[str, Any] | None = None
    settings: Mapping[str, Any] | None = None
    levels: Mapping[str, str] = field(default_factory=dict)
    host_levels: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    thresholds: Mapping[str, float] = field(default_factory=dict)
    matrices: tuple[Matrix, ...] = ()
    between: Mapping[str, Any] | None = None
    report: str = "preflight"
    workload: Mapping[str, str] | None = None
    status: Mapping[str, Any] | None = None

    def levels_of(self, host: str) -> Mapping[str, str]:
        return self.host_levels.get(host, self.levels)


@dataclass(frozen=True)
class Report:
    """A whole report. `hosts` are in inventory order; `others` are the places that are not hosts."""

    others: tuple[Place, ...]
    hosts: tuple[Place, ...]
    run: Run = Run()

    @property
    def places(self) -> tuple[Place, ...]:
        return (*self.others, *self.hosts)

    @property
    def rows(self) -> list[Row]:
        """Every problem, most severe first."""
        rows = [row for place in self.places for row in place.rows]
        return sorted(rows, key=lambda row: ORDER[row.severity])

    def count(self, severity: str) -> int:
        return sum(row.severity == severity for row in self.rows)

    @property
    def ready(self) -> list[str]:
        """Hosts without any problem, in the order of the inventory."""
        return [place.name for place in self.hosts if not place.judged.problems]

    @property
    def own_levels(self) -> list[tuple[Mapping[str, str], list[str]]]:
        """Each set of check levels that differs from the run's defaults, with the hosts that use it."""
        found: list[tuple[Mapping[str, str], list[str]]] = []
        for place in self.hosts:
            levels = self.run.levels_of(place.name)
            if levels == self.run.levels:
                continue
            hosts = next((hosts for same, hosts in found if same == levels), None)
            if hosts is None:
                found.append((levels, [place.name]))
            else:
                hosts.append(place.name)
        return found


def build(
    probes: Mapping[str, object],
    fixed_by_prepare: Mapping[str, Collection[str] | None],
    inventory: object = None,
    controller: object = None,
    between: Iterable[object] = (),
    known: Mapping[str, Known] | None = None,
    run: Run | None = None,
    settings: object = None,
) -> Report:
    """Build a report from the registered results of the checks.

    `probes` maps each host to its node_probe result. `fixed_by_prepare` maps a host to the parts of the prepare role
    that will run there; a problem that one of them fixes does not block.

    `inventory` and `controller` are the results of quorum and controller_check, or None if they did not run. `between`
    are the results of the checks between hosts, and `settings` is that of kubespray_settings. A task that failed
    without returning check results is reported as a problem.
    """
    run = run or Run()
    found = {host: results.of_host(result) for host, result in probes.items()}
    others = {
        CONTROLLER: Judged() if controller is None else results.of_controller(controller),
        INVENTORY: Judged() if inventory is None else results.of_inventory(inventory),
        CLUSTER: Judged(),
    }
    others[INVENTORY].join(results.of_settings(settings))
    for result in between:
        for name, judged in results.of_between(result):
            place = others[CLUSTER] if name is None else found.get(name, others[CLUSTER])
            # With the state of all hosts, a warning of one host can become a blocking problem, which replaces it.
            if any(each["id"] == ENDPOINT for each in judged.problems):
                place.problems[:] = [each for each in place.problems if each["id"] != ENDPOINT]
            place.join(judged)
    return Report(
        tuple(
            Place(name, _levels.apply(judged, run.levels))
            for name, judged in others.items()
            if judged != Judged()
        ),
        tuple(
            Place(
                host,
                _levels.apply(judged, run.levels_of(host)),
                (known or {}).get(host, Known()),
                fixed_by(frozenset(fixed_by_prepare.get(host) or ())),
                _measured(probes[host]),
            )
            for host, judged in found.items()
        ),
        run,
    )


def _measured(result: object) -> dict[str, Any]:
    if not isinstance(result, Mapping):
        return {}
    return {key: result[key] for key in _MEASURED if result.get(key) is not None}


def clean_fix(problem: Problem) -> Fix:
    """Return the problem's fix, sanitized so that it has line breaks only around its commands."""
    fix = fix_of(problem)
    return Fix(clean(fix.text), fix.commands)


def clean(text: str) -> str:
    """Replace unprintable characters with spaces, so that host data is safe for terminals and report files."""
    return "".join(char if char.isprintable() else " " for char in text)

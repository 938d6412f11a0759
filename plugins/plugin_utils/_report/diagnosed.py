# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Replace a report's findings with the diagnosis that explains them, such as a lost host or unfinished upgrade.

Following the fix of such an individual finding could destroy surviving data.
"""

from __future__ import annotations

from collections.abc import Collection

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem

from .._checks.deployed.situation import ID
from .._checks.model import DEPLOYED, Stage, Unknown
from .._checks.registry import REGISTRY
from .._checks.settings.kept import BY_UPGRADE
from .model import BLOCK, Report

_OF_UPGRADE = (
    *BY_UPGRADE,
    "configuration_not_loaded",
    "host_changed",
    "snapshot_cannot_rebuild",
    "version_skew",
)
# Id prefixes of the checks whose findings cannot be caused by the loss of another host.
_LOCAL = (
    "certificate_", "clock_", "container_engine_", "referenced_file_", "service_not_enabled", "sysctl_",
)  # fmt: skip


def explain_upgrade(report: Report, problem: Problem, cordons: Collection[str]) -> None:
    """Replace the findings caused by an unfinished upgrade with the single `problem`.

    `cordons` names the nodes whose cordon also counts as such a finding. If the report already has a finding with the
    id of `problem`, an older Kubespray was reinstalled, and the report is left as it is.
    """
    if any(row.problem["id"] == problem["id"] for row in report.rows):
        return
    for place in report.places:
        names = (*_OF_UPGRADE, *(["node_cordoned"] if place.name in cordons else []))
        judged = place.judged
        if found := [each for each in judged.problems if each["id"] in names]:
            worst = max(found, key=lambda each: each["severity"] == BLOCK)
            judged.problems[:] = [
                {**problem, "severity": worst["severity"]},
                *(each for each in judged.problems if each not in found),
            ]
            judged.passed[:] = [name for name in judged.passed if name != problem["id"]]
            judged.unknown.extend(Unknown(each["id"], problem["message"]) for each in found)


def explain(report: Report, lost: Collection[str]) -> bool:
    """If the report has a blocking finding that the cluster needs recovery, hide the findings that follow from it.

    Those findings become unknown results, and the function returns True. `lost` names the lost hosts. If there is no
    such blocking finding (k8n_checks can lower its level), change nothing and return False.
    """
    found = next(
        (row.problem for row in report.rows if row.problem["id"] == ID and row.severity == BLOCK),
        None,
    )
    if found is None:
        return False
    for place in report.places:
        for problem in [*place.judged.problems]:
            if _follows(problem["id"], place.name in lost):
                place.judged.problems.remove(problem)
                place.judged.unknown.append(
                    Unknown(problem["id"], f"{ID} may be the cause; fix that first.")
                )
    # Move the diagnosis to the affected hosts, which would otherwise be listed as having no findings.
    for place in report.places if lost else ():
        if place.name in lost:
            place.judged.problems.insert(0, found)
        elif found in place.judged.problems:
            place.judged.problems.remove(found)
    return True


def _follows(name: str, on_lost_host: bool) -> bool:
    check = REGISTRY.get(name)
    if check is None or (name.startswith(_LOCAL) and not on_lost_host):
        return False
    remains = on_lost_host and check.stage is Stage.REMAINS
    return check.place == DEPLOYED or remains or name == "cluster_member_moved"

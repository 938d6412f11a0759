# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The findings of verify's read-only checks, so that an empty plan is not mistaken for a healthy cluster."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, Problem, fix_of

from .._checks import levels
from .._checks.commands import playbook
from .._checks.deployed import check, drift, objects
from .._checks.deployed.model import CLUSTER
from .._checks.model import Judged
from .._live.cluster import Cluster
from .._text.fixes import fix_lines, for_host
from .._text.outside import printable
from .._text.words import some

# A host name (or CLUSTER) and a problem found there.
Located = tuple[str, Problem]
_MAX_SHOWN = 10


class Health(NamedTuple):
    """Findings, grouped by severity after the user's check levels are applied."""

    blocking: Sequence[Located] = ()
    drift: Sequence[Located] = ()
    warnings: Sequence[Located] = ()


HEALTHY = Health()


def evaluate(
    cluster: Cluster,
    lost: Mapping[str, Problem],
    drifted: Mapping[str, Sequence[drift.Difference]],
    checks: Mapping[str, str],
    host_checks: Mapping[str, Mapping[str, str]],
    workload: Mapping[str, Judged] | None = None,
    is_applying: bool = False,
    missing: Collection[str] | None = None,
) -> Health:
    """Run every check of a deployed cluster, and group the findings by severity.

    `checks` has the user's severity for each check, and `host_checks` overrides it for individual hosts.
    """

    def located(results: Mapping[str, Judged]) -> list[Located]:
        return [
            (place, problem)
            for place, result in results.items()
            for problem in levels.apply(result, host_checks.get(place, checks)).problems
        ]

    hosts, whole = check.judge(
        cluster, lost, workload, lambda place: host_checks.get(place, checks), missing
    )
    found = located({**hosts, CLUSTER: whole})
    warnings = [each for each in found if each[1]["severity"] != levels.BLOCK]
    # Deleted objects count as drift, which a plan shows even if it has steps.
    deleted = [each for each in warnings if each[1]["id"] == objects.ID]
    of_hosts = {host: Judged([drift.problem(each, is_applying)]) for host, each in drifted.items()}
    return Health(
        [each for each in found if each[1]["severity"] == levels.BLOCK],
        [*located(of_hosts), *deleted],
        [each for each in warnings if each not in deleted],
    )


def lines(label: str, findings: Iterable[Located]) -> Iterator[str]:
    """Format each distinct finding once, with its hosts and its fix."""
    places: dict[tuple[str, str, str], list[str]] = {}
    for place, problem in findings:
        places.setdefault((problem["id"], problem["message"], fix_of(problem)), []).append(place)
    for (name, message, fix), hosts in [*places.items()][:_MAX_SHOWN]:
        where = "" if hosts == [CLUSTER] else f" on {some(hosts)}"
        named = for_host(fix, hosts[0] if len(hosts) == 1 else "each of these hosts")
        yield "\n".join(
            [f"\n{label}: {name}{where}: {printable(message)}", *fix_lines(named, "   ")]
        )
    if len(places) > _MAX_SHOWN:
        yield Fix(
            f"\n{label}: {len(places) - _MAX_SHOWN} more.",
            [playbook("verify", purpose="To list all")],
        )

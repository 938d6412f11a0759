# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run all checks of the workload test, which starts a test pod on each node and sends traffic between them."""

from __future__ import annotations

from collections.abc import Iterator

from ..deployed.model import CLUSTER, Cluster
from ..isolation import isolated_by_place
from ..model import Finding, Judged, by_place
from . import egress, layers, startup, traffic
from .records import Workload


def evaluate(cluster: Cluster, workload: Workload) -> dict[str, Judged]:
    """Return the workload test's check results for each host and for CLUSTER.

    Findings that are only a consequence of another are still included; causes.explain() hides them later.
    """
    checks = {
        **dict.fromkeys(workload.nodes, startup.HOST_CHECKS + layers.CHECKS + egress.CHECKS),
        CLUSTER: startup.CLUSTER_CHECKS,
    }
    found = by_place(_findings(cluster, workload))
    results = {}
    for place in {**checks, **found}:
        # Remove duplicates: several traffic checks can yield the same finding about a network policy.
        distinct = {repr(each): each for each in found.get(place, ())}
        results[place] = Judged().add(checks.get(place, ()), distinct.values())
    return results


def _findings(cluster: Cluster, workload: Workload) -> Iterator[tuple[str, Finding]]:
    checks = {**dict.fromkeys(workload.nodes, startup.HOST_CHECKS), CLUSTER: startup.CLUSTER_CHECKS}
    yield from isolated_by_place(checks, startup.evaluate, cluster, workload)
    yield from isolated_by_place(
        dict.fromkeys(workload.nodes, egress.ID), egress.evaluate, workload
    )
    for check in layers.CHECKS:
        yield from isolated_by_place(
            dict.fromkeys(workload.nodes, check.id), traffic.evaluate, workload, check.id
        )

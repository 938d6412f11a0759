# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Summarize the workload test: one sentence with the verdict, and the failed probes between each pair of nodes."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._workload import kinds, states

from ..._text.lines import counted
from ..model import Judged
from . import layers, startup
from .records import Workload

_BETWEEN_PODS = (kinds.POD, kinds.LOSS, kinds.MTU, kinds.STREAM)
_IDS = {check.id for check in (*startup.CHECKS, *layers.CHECKS)}


def summary(workload: Workload, places: Iterable[Judged]) -> dict[str, Any]:
    """Return the status (passed, failed, incomplete or not_run), its text, and failed probe counts by node pair."""
    matrix: dict[str, dict[str, int]] = {}
    for each in workload.probes:
        if each.kind in _BETWEEN_PODS:
            row = matrix.setdefault(each.source, {})
            row[each.target] = row.get(each.target, 0) + bool(each.failed)
    status, text = _verdict(workload, list(places), sum(map(len, matrix.values())))
    return {"status": status, "text": text, "failed_probes": matrix}


def _verdict(workload: Workload, places: list[Judged], pairs: int) -> tuple[str, str]:
    outcomes = list(workload.nodes.values())
    running = sum(each.state == states.RUNNING for each in outcomes)
    severities = {
        each["severity"] for place in places for each in place.problems if each["id"] in _IDS
    }
    passed = sum(not each.failed for each in workload.probes)
    figures = (
        f"pods ran on {running} of {counted(len(outcomes), 'node')}, and {passed} of "
        f"{counted(len(workload.probes), 'probe')} passed ({counted(pairs, 'node-to-node path')})."
    )
    if "block" in severities:
        return "failed", f"Workload test failed: {figures}"
    if not running:
        return (
            "not_run",
            f"Traffic was not tested: {outcomes[0].reason if outcomes else 'no node was reached'}.",
        )
    unknown = any(each.id in _IDS for place in places for each in place.unknown)
    if severities or unknown or running < len(outcomes):
        return "incomplete", f"Workload test incomplete: {figures}"
    return "passed", f"Workload test passed: {figures}"

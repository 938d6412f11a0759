# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The result of plan for a CI job, in .k8n/plan-result.json."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from .._files.state.store import DIRECTORY, StateFile, deleting
from .health import Health
from .model import Plan

STATE = StateFile(
    DIRECTORY / "plan-result.json", 1, dict, deleting("Delete the file and plan again.")
)


def of(
    plan: Plan,
    health: Health,
    settings: Sequence[str],
    has_pending: bool = False,
    is_compared: bool = True,
) -> dict[str, Any]:
    """Summarize a plan. The outcome is the first matching entry of `outcomes`."""
    outcomes = {
        "refused": plan.refused,
        "changes": plan.steps,
        "unhealthy": health.blocking,
        "drifted": health.drift or has_pending,
        "not_compared": not is_compared,
    }
    return {
        "outcome": next((name for name, found in outcomes.items() if found), "no_changes"),
        "steps": [step.title for step in plan.steps],
        "refused": [what for what, _fix in plan.refused],
        "settings": [*settings],
    }

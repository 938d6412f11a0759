# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Determine whether each setting is in effect after a Kubespray run, for the summary at the end of apply."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix

from ..._checks.commands import playbook
from .. import result
from . import verdicts
from .model import Expectations
from .verdicts import Status, Verdict


def after_run(
    expected: Expectations, observed: Mapping[str, Any], step: Mapping[str, Any]
) -> dict[str, Verdict]:
    """Return the verdict of each setting after a run. `step` holds the data that apply passed to the run.

    An unchanged setting is included only if it was applied or is pending.
    """
    found = {}
    for name, verdict in verdicts.decide(expected, observed).items():
        is_applied = name in step.get("names", ())
        if not is_applied and any(
            each["action"] == "rewrite" for each in expected[name]["follow_ups"]
        ):
            fix = Fix("Apply it.", [playbook("plan")])
            found[name] = Verdict(
                Status.PENDING, "existing objects are not encrypted yet", fix, True
            )
        elif is_applied or expected[name]["is_changed"] or verdict.status is Status.PENDING:
            found[name] = verdict
    return found


def text(found: Mapping[str, Verdict]) -> str:
    return "\n".join(
        ["\nSETTINGS:", *(line for name, each in found.items() for line in each.lines(name))]
    )


def save(directory: Path, found: Mapping[str, Verdict]) -> None:
    """Add the verdicts to plan-result.json. Raises StateError."""
    if (stored := result.STATE.read(directory)) is not None:
        new = {
            name: {"status": each.status.value, "detail": each.detail, "fix": each.fix}
            for name, each in found.items()
        }
        result.STATE.write(
            directory,
            result.STATE.dumps({**stored, "applied": {**stored.get("applied", {}), **new}}),
        )


def load(directory: Path) -> dict[str, Verdict]:
    """Read the verdicts from plan-result.json. Raises StateError."""
    applied = (result.STATE.read(directory) or {}).get("applied", {})
    return {
        name: Verdict(Status(each["status"]), each["detail"], each["fix"])
        for name, each in applied.items()
    }

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Adjust a drain forecast for Kubespray's drain variables and the PodDisruptionBudgets that the user accepts."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from ..._checks.deployed.shape import DRAIN, fits
from ..._text.outside import word
from ..._text.words import some
from ..messages import MORE_PODS, Refusal
from ..options import ACCEPT_BUDGETS

_SHAPE = {**DRAIN, "together": [str], "overlapping": [{"pod": str, "budgets": [str]}]}


def effective(
    drain: object, variables: Mapping[str, Any], accepted: Collection[str], upgrade: bool
) -> dict[str, Any] | None:
    """Return a node's predicted drain result, ignoring PodDisruptionBudgets that would not stop Kubespray.

    The `notes` of the result name the ignored budgets. Return None if `drain` is not a valid drain_forecast result.
    """
    if upgrade and not _flag(variables, "drain_nodes", True):
        nothing: dict[str, Any] = {key: [] for key in _SHAPE}
        notes = ["Cordoned but not drained: drain_nodes is false."]
        # Nothing is evicted, but keep the forecast's data on pod placement, which decides which nodes are upgraded
        # together.
        return {
            **(drain if isinstance(drain, Mapping) else {}),
            **nothing,
            "pods": 0,
            "notes": notes,
        }
    found = (
        {"overlapping": [], "together": [], **drain, "notes": [], "accepted": accepted}
        if isinstance(drain, Mapping)
        else {}
    )
    if not fits(found, _SHAPE):
        return None
    budgets = {
        *found["forbidden"],
        *(name for each in found["overlapping"] for name in each["budgets"]),
    }
    if budgets and (bypass := _bypass(variables, upgrade)):
        note = f"PodDisruptionBudgets block the drain: {some(sorted(budgets))}. After it times out, {bypass}."
        return {**found, "forbidden": [], "overlapping": [], "notes": [note]}
    if used := sorted(budgets.intersection(accepted)):
        found["notes"] = [
            f"Accepted PodDisruptionBudgets: {some(used)}. The drain fails unless they allow eviction in time."
        ]
        found["forbidden"] = [name for name in found["forbidden"] if name not in used]
        found["overlapping"] = [
            each for each in found["overlapping"] if len({*each["budgets"]} - {*used}) > 1
        ]
    return found


def obstacle(drain: Mapping[str, Any]) -> Refusal | None:
    """Return the reason why the drain would fail and its fix, or None."""
    if overlapping := drain.get("overlapping"):
        pods = some(f"{each['pod']} ({some(each['budgets'])})" for each in overlapping)
        return (
            f"the eviction API refuses pods that have more than one PodDisruptionBudget: {pods}.",
            "Change the selectors so that each pod has one budget, then plan again.",
        )
    if forbidden := drain["forbidden"]:
        # Repeat the budgets that are already accepted, because the suggested -e replaces the whole list.
        names = ",".join(map(word, [*drain.get("accepted", ()), *forbidden]))
        return (
            f"PodDisruptionBudgets block the eviction of its pods: {some(forbidden)}.",
            f"{MORE_PODS} If a controller relaxes these budgets during a drain, proceed with: -e "
            f"{ACCEPT_BUDGETS}={names}",
        )
    return None


def _bypass(variables: Mapping[str, Any], upgrade: bool) -> str:
    """Describe how Kubespray continues after a failed drain, or return "" if it stops.

    See its roles upgrade/pre-upgrade and remove_node/pre_remove.
    """
    if upgrade and _flag(variables, "drain_fallback_enabled", False):
        return "Kubespray deletes the pods (drain_fallback_enabled)"
    if upgrade and not _flag(variables, "upgrade_node_fail_if_drain_fails", True):
        return "the node is upgraded with the pods on it (upgrade_node_fail_if_drain_fails)"
    if not upgrade and _flag(variables, "allow_ungraceful_removal", False):
        return "the node is removed with the pods on it (allow_ungraceful_removal)"
    return ""


def _flag(variables: Mapping[str, Any], name: str, default: bool) -> bool:
    # Use plain truthiness, because Kubespray tests these variables without `| bool`: the string "false" counts as true.
    return bool(variables.get(name, default))

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decide the value of Kubespray's ignore_assert_errors, and print the reasons.

The decision depends on which of Kubespray's assertions fail, and on which failures the user has waived.
"""

from __future__ import annotations

import os
import textwrap
from typing import Any, ClassVar

from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit import (
    decide,
    text,
    waiver_variable,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    bulleted,
    columns,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.collection import SWITCH
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress import journal
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.command import STEP
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.lines import counted


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_kubespray/assertions."""

    spec: ClassVar = {
        "audit": {"type": "dict", "required": True},
        "told": {"type": "list", "elements": "dict"},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        audit = arguments["audit"]
        if audit.get("failed") or "gates" not in audit:
            raise RefusedError(
                "", str(audit.get("msg") or "Kubespray's own checks were not evaluated.")
            )
        extra_vars = load_extra_vars(self._loader)
        waivers, mistakes = waiver_variable.read(self._loader, self._templar, task_vars)
        by_inventory = waiver_variable.by_inventory(
            task_vars["groups"].get("etcd", ()), task_vars["hostvars"]
        )
        mistakes = mistakes or waiver_variable.differing(
            task_vars["ansible_play_hosts_all"], task_vars["hostvars"]
        )
        mistakes += decide.unknown_ids(audit["gates"], waivers, audit["kubespray_version"])
        concerned = dict.fromkeys(host for gate in audit["gates"] for host in decide.hosts(gate))
        by_levels, wrong = waiver_variable.by_levels(
            self, [host for host in concerned if host in task_vars["hostvars"]], task_vars
        )
        mistakes += wrong
        waivers += by_inventory + by_levels
        faults = audit.get("faults", {})
        mistakes += (f"{fault} {way}" for fault, way in faults.get("refusals", {}).items())
        told = _told(arguments["told"])
        decision = decide.decide(audit["gates"], waivers, told)
        if SWITCH in extra_vars:
            mistakes.append(decide.extra_var_error(extra_vars[SWITCH], decision))
        shown = text.audit(
            audit["gates"],
            decision,
            audit["kubespray_version"],
            columns(),
            refused=bool(mistakes),
            told=told or frozenset(),
        )
        # apply evaluates Kubespray's assertions again in each step of a plan. In a step, print the result only if
        # something is wrong.
        is_routine = STEP in os.environ and not (
            mistakes or any(gate["state"] == "fails" for gate in audit["gates"])
        )
        if not is_routine:
            say("\n" + shown + "\n")
        # An operation runs Kubespray many times. Only its deploy, which has run preflight, shows the notices.
        is_repeated = STEP in os.environ and told is None
        for notice in () if is_repeated else faults.get("notices", ()):
            say(textwrap.fill(f"NOTE: {notice}", columns(), break_on_hyphens=False) + "\n")
        found = {
            "ignore_assert_errors": decision.ignore_assert_errors,
            "accepted": [
                {
                    "check": check,
                    "source": waiver.source,
                    "reason": waiver.reason,
                    "until": waiver.until and waiver.until.isoformat(),
                }
                for check, waiver in dict.fromkeys(
                    (decide.name(gate), waiver) for gate, waiver in decision.accepted
                )
            ],
            "blocking": decision.blocking_names,
        }
        count = len(mistakes) + len(decision.blocking_names)
        if count:
            journal.note_cause(text.cause(decision))
            raise RefusedError(
                bulleted(mistakes),
                f"Kubespray was not started; {counted(count, 'error')} to fix, listed above.",
                **found,
            )
        return found


def _told(problems: list[dict[str, Any]] | None) -> frozenset[tuple[str, str]] | None:
    """Return preflight's problems as (host, check ID) pairs."""
    if problems is None:
        return None
    return frozenset((str(each.get("host")), str(each.get("id"))) for each in problems)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Decide from the probe results whether each setting is in effect."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from enum import Enum
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.observation import (
    ACTIVE,
    DIFFERS,
    FOREIGN,
    MISSING,
    STALE,
    STATES,
    UNSEEN,
    WRITTEN,
)
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_plane

from ..._checks.commands import playbook
from ..._text.words import some
from .model import IGNORED, Check, Expectations, Expected, check_id

_LEFT = "left"
_REBOOT = playbook("maintain", "-e", "k8n_maintain_reboot=always")


class Status(Enum):
    IN_EFFECT = "in effect"
    PENDING = "pending"
    NO_EFFECT = "no effect"
    NOT_OBSERVABLE = "not observable"


class Verdict(NamedTuple):
    """The status of one setting. If `needs_run` is true, settings.json must not record it as deployed."""

    status: Status
    detail: str
    fix: str = ""
    needs_run: bool = False

    def lines(self, name: str) -> Iterator[str]:
        yield f"   {name}: {self.status.value}: {self.detail}."
        yield from (f"      {line}" for line in self.fix.splitlines())


def decide(expected: Expectations, observed: Mapping[str, Any]) -> dict[str, Verdict]:
    """Return the verdict of each variable. `observed` maps hosts to their settings_probe results."""
    return {
        name: _verdict(name, each, _states(name, each, observed)) for name, each in expected.items()
    }


def remedy(expected: Expected) -> Fix:
    return Fix(expected["advice"], map(on_control_plane, expected["commands"]))


def unmet(name: str, expected: Expected, observed: Mapping[str, Any]) -> bool:
    """Return whether the user has yet to run the manual commands that this variable needs before Kubespray."""
    differing = _states(name, expected, observed).get(DIFFERS, ())
    return expected["is_precondition"] and any(
        each["target"].startswith("IPPool") for each in differing
    )


def observations(
    name: str, expected: Expected, observed: Mapping[str, Any]
) -> list[tuple[Check, str, str]]:
    """Return (check, host, state) for every check of a variable.

    If one object of an add-on was created by someone else or cannot be read, all of the add-on's objects get that
    state. None of them is then deleted, because that object may depend on them.
    """
    found = []
    for number, check in enumerate(expected["checks"]):
        for host in check["hosts"]:
            states = (observed.get(host) or {}).get("states")
            state = states.get(check_id(name, number)) if isinstance(states, Mapping) else None
            found.append((check, host, str(state) if state in STATES else UNSEEN))
    of_addon = {state for check, _host, state in found if is_addon(check)}
    shared = next((state for state in (FOREIGN, UNSEEN) if state in of_addon), None)
    return [
        (check, host, shared if shared and is_addon(check) and state != MISSING else state)
        for check, host, state in found
    ]


def is_addon(check: Check) -> bool:
    return check["is_leftover"] and check["kind"] == "object"


def _states(name: str, expected: Expected, observed: Mapping[str, Any]) -> dict[str, list[Check]]:
    found: dict[str, list[Check]] = {}
    for check, _host, state in observations(name, expected, observed):
        if check["is_leftover"] and state not in (UNSEEN, FOREIGN):
            state = ACTIVE if state in (MISSING, DIFFERS) else _LEFT
        # Ignore a mismatch of an uncertain check: its Kubespray task may not apply to this host.
        if check["is_certain"] or state not in (MISSING, DIFFERS):
            found.setdefault(state, []).append(check)
    return found


def _verdict(name: str, expected: Expected, states: Mapping[str, list[Check]]) -> Verdict:
    if expected["unused"]:
        is_wrong = not expected["is_dormant"]
        return Verdict(
            Status.NO_EFFECT, expected["unused"], expected["advice"] if is_wrong else "", is_wrong
        )
    if pending := _pending(name, expected, states):
        return pending
    if unseen := [*states.get(UNSEEN, ()), *states.get(MISSING, ())]:
        return Verdict(Status.NOT_OBSERVABLE, f"could not read {_places(unseen)}")
    if WRITTEN in states:
        also = f"seen in {_places(states[ACTIVE])}; " if ACTIVE in states else ""
        return Verdict(
            Status.NOT_OBSERVABLE,
            f"{also}written to {_places(states[WRITTEN])}, whose use cannot be checked",
        )
    if ACTIVE not in states and FOREIGN not in states:
        return Verdict(
            Status.NOT_OBSERVABLE, "it changes no file, flag or object that can be predicted"
        )
    active = states.get(ACTIVE, ())
    parts = {
        "loaded from": [
            each for each in active if not each["is_leftover"] and each["kind"] == "file"
        ],
        "seen in": [each for each in active if not each["is_leftover"] and each["kind"] != "file"],
        "nothing is left of the old value in": [each for each in active if each["is_leftover"]],
        "another tool or a manual edit keeps": states.get(FOREIGN, []),
    }
    return Verdict(
        Status.IN_EFFECT, "; ".join(f"{how} {_places(each)}" for how, each in parts.items() if each)
    )


def _pending(name: str, expected: Expected, states: Mapping[str, list[Check]]) -> Verdict | None:
    # A missing object counts only if the setting has changed. Otherwise the user may have replaced the add-on on
    # purpose.
    if wrong := [
        *states.get(DIFFERS, ()),
        *(states.get(MISSING, ()) if expected["is_changed"] else ()),
    ]:
        text = f"Apply it. If something else manages this value, add {name} to the list {IGNORED}."
        return Verdict(
            Status.PENDING, f"not seen in {_places(wrong)}", Fix(text, [playbook("plan")]), True
        )
    if edited := [each for each in states.get(FOREIGN, ()) if not each["is_leftover"]]:
        text = f"Change or delete the value there yourself, or add {name} to the list {IGNORED}."
        return Verdict(
            Status.PENDING,
            f"another tool or a manual edit keeps another value in {_places(edited)}",
            Fix(text, [playbook("plan", purpose="Then")]),
            True,
        )
    if _LEFT in states:
        fix = Fix("Apply it.", [playbook("plan")])
        if expected["commands"]:
            fix = Fix(remedy(expected), [playbook("adopt", purpose="Then")])
        return Verdict(
            Status.PENDING, f"the old value remains in {_places(states[_LEFT])}", fix, True
        )
    if stale := [each for each in states.get(STALE, ()) if each["kind"] != "pod_mtu"]:
        fix = Fix("Let the rollout finish, or restart the component.", [playbook("plan")])
        return Verdict(Status.PENDING, f"not loaded from {_places(stale)} yet", fix)
    if STALE in states:
        return Verdict(
            Status.PENDING, "running pods have the old value", Fix("Replace the pods.", [_REBOOT])
        )
    return None


def _places(checks: Iterable[Check]) -> str:
    return some([*{each["label"]: None for each in checks}])

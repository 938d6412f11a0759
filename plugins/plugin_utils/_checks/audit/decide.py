# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Decide which failing checks are waived, and the resulting value of Kubespray's ignore_assert_errors."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field
from typing import Any

from ..._kubespray.assertions.verdict import FAILS, NO_FACTS, UNKNOWN
from ..._text.words import nearest
from ..assertions import asserted
from ..model import ASSERTION
from .waivers import BY_INVENTORY, Waiver

Gate = Mapping[str, Any]
# The (host, check id) pairs that preflight already reported in this run. Callers pass None if preflight did not run.
Told = AbstractSet["tuple[str, str]"]


@dataclass
class Decision:
    """The result of matching Kubespray's failing assertions (each a Gate) against the user's waivers."""

    # Each failing assertion is either in `accepted`, with its waiver, or in `blocking`. If one fails that
    # ignore_assert_errors can disable, those that cannot be evaluated before the run are sorted into these lists too,
    # because that variable would disable them as well.
    accepted: list[tuple[Gate, Waiver]] = field(default_factory=list)
    blocking: list[Gate] = field(default_factory=list)
    # Unneeded waivers: their check is neither failing nor unknown, and preflight found no problem for it.
    idle: list[Waiver] = field(default_factory=list)
    # The number of checks that ignore_assert_errors disables and that cannot be evaluated before the run.
    unknown: int = 0

    @property
    def ignore_assert_errors(self) -> bool:
        """The value for Kubespray's variable: true only if some checks fail and all of them are waived."""
        return bool(self.accepted) and not self.blocking

    @property
    def blocking_names(self) -> list[str]:
        """The distinct names of the blocking checks. One check can cover several Kubespray assertions."""
        return list(dict.fromkeys(map(name, self.blocking)))

    @property
    def unseen(self) -> list[str]:
        """The hosts on which a blocking assertion could not be evaluated because their facts are missing.

        The report suggests no waiver in that case, because nothing was checked on those hosts.
        """
        return sorted(
            {
                str(host)
                for gate in self.blocking
                for unknown in gate["unknown"]
                if unknown["reason"] == NO_FACTS
                for host in unknown["hosts"]
            }
        )


def name(gate: Gate) -> str:
    """Return the user-facing name of an assertion: the id of the check that covers it, or else its own id."""
    return str(gate["alias"] or gate["id"])


def hosts(gate: Gate) -> list[str]:
    """Return the hosts on which the assertion fails or is unknown."""
    return [str(host) for part in (*gate["failures"], *gate["unknown"]) for host in part["hosts"]]


def unknown_ids(gates: Sequence[Gate], waivers: Iterable[Waiver], version: str) -> list[str]:
    """Return an error for each waiver of a check that does not exist or that ignore_assert_errors cannot disable."""
    fixed = {given for gate in gates if gate["fixed"] for given in (gate["id"], gate["alias"])}
    gates = [gate for gate in gates if not gate["fixed"]]
    ids = {given for gate in gates for given in (gate["id"], gate["alias"]) if given}
    mistakes = []
    for waiver in waivers:
        if waiver.check in ids or waiver is BY_INVENTORY:
            continue
        # Imported late, because the registry imports every check module.
        from ..registry import REGISTRY

        ours = {check.id for check in REGISTRY.values() if check.place != ASSERTION}
        if waiver.check in ours:
            # The waiver names one of this collection's own checks, so it is valid for preflight and verify.
            continue
        if waiver.check in fixed:
            mistakes.append(
                f"{waiver.source}: Kubespray {version} runs the check '{waiver.check}' regardless of "
                "ignore_assert_errors, so it cannot be waived; fix its cause."
            )
            continue
        near = nearest(waiver.name, ids | ours)
        hint = (
            f"did you mean {' or '.join(near)}?"
            if near
            else f"its checks are: {', '.join(sorted(map(name, gates)))}."
        )
        mistakes.append(
            f"{waiver.source}: Kubespray {version} has no check '{waiver.name}'; {hint}"
        )
    return mistakes


def decide(gates: Iterable[Gate], waivers: Iterable[Waiver], told: Told | None = None) -> Decision:
    """Match Kubespray's failing assertions (`gates`) with the user's waivers.

    Kubespray has only one switch, ignore_assert_errors, so waiving one failure disables all of its assertions. Those
    that cannot be evaluated before the run must then be waived by name too. Assertions that ignore the switch ("fixed")
    cannot be waived; if the result of one is unknown, Kubespray still runs it.
    """
    every = list(gates)
    gates = [gate for gate in every if not gate["fixed"]]
    waivers = list(waivers)
    decision = Decision(unknown=sum(gate["state"] == UNKNOWN for gate in gates))
    decision.blocking += [gate for gate in every if gate["fixed"] and gate["state"] == FAILS]
    failing = [gate for gate in gates if gate["state"] == FAILS]
    # Assertions with an unknown result need a waiver only if another one fails. Otherwise ignore_assert_errors stays
    # false, and Kubespray runs them itself.
    asked = [*failing, *(gate for gate in gates if failing and gate["state"] == UNKNOWN)]
    for gate in asked:
        waiver = _waiver(gate, waivers) if gate["waivable"] else None
        if waiver:
            decision.accepted.append((gate, waiver))
        else:
            decision.blocking.append(gate)
    found = {check for _host, check in told or ()}
    for waiver in waivers:
        named = [gate for gate in gates if _names(waiver, gate)]
        # A waiver is unneeded only if preflight found nothing for its check either. If preflight did not run (`told` is
        # None), that is unknown, so a waiver of a preflight check is not reported.
        known = told is not None or not any(map(_is_ours, named))
        silent = not any(gate["state"] in (FAILS, UNKNOWN) for gate in named)
        if named and known and silent and waiver.check not in found and not _is_permanent(waiver):
            decision.idle.append(waiver)
    return decision


def extra_var_error(given: object, decision: Decision) -> str:
    """Return the error for passing ignore_assert_errors with -e, which would override the value set from waivers.

    `given` is the value of the extra variable.
    """
    text = f"-e ignore_assert_errors={given} "
    if isinstance(given, str) and given:
        text += (
            f"is the string '{given}', not a boolean. Kubespray tests it with `when: not ignore_assert_errors`, and "
            "any non-empty string counts as true, so all its checks would be disabled."
        )
    elif given is True:
        text += "would disable all of Kubespray's checks, not only the failing ones."
    else:
        text += "would override k8n_waivers."
    return f"{text} Remove this option; {_instead(decision)}."


def _instead(decision: Decision) -> str:
    if decision.unseen:
        return "first fix the failures in the report above"
    if decision.blocking:
        return "use the waivers shown above to skip only the failing checks"
    if decision.accepted:
        ours = {"k8n_checks" if each.hosts else "k8n_waivers" for _gate, each in decision.accepted}
        return (
            f"your {' and '.join(sorted(ours))} already cover every failing check on this cluster"
        )
    if decision.unknown:
        return "no check that can be evaluated before the run fails on this cluster"
    return "nothing fails on this cluster"


def _waiver(gate: Gate, waivers: Iterable[Waiver]) -> Waiver | None:
    found = (each for each in waivers if _names(each, gate) and each.holds(hosts(gate)))
    return next(found, None)


def _names(waiver: Waiver, gate: Gate) -> bool:
    return waiver.check in (gate["id"], gate["alias"])


def _is_permanent(waiver: Waiver) -> bool:
    """Return whether the waiver comes from allow_even_etcd or k8n_checks.

    Those are permanent settings, so such a waiver is never reported as unneeded.
    """
    return waiver is BY_INVENTORY or waiver.hosts is not None


def _is_ours(gate: Gate) -> bool:
    """Return whether a preflight check covers the assertion."""
    check = asserted().get(gate["id"])
    return check is not None and check.place != ASSERTION

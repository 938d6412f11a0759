# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Format the audit as text: a short summary, plus details of every check that would stop Kubespray."""

from __future__ import annotations

import json
import textwrap
from collections.abc import Iterable, Sequence
from typing import Any

from ..._kubespray.assertions.verdict import FAILS, NOT_RUN, PASSES, UNKNOWN
from ..._text.words import some
from .decide import Decision, Gate, Told, hosts, name
from .waivers import Waiver

_NAMED = 5
_LABEL = 9


def audit(
    gates: Sequence[Gate],
    decision: Decision,
    version: str,
    width: int,
    refused: bool = False,
    told: Told = frozenset(),
) -> str:
    """Return the audit report, wrapped to `width` characters.

    `refused` is true if other errors, printed after the report, stop the run anyway. `told` holds the problems that
    preflight already reported in this run; their details are not repeated.
    """
    lines = textwrap.wrap(_headline(gates, version), width)
    for fault in _faults([gate for gate, _waiver in decision.accepted]):
        waivers = dict.fromkeys(waiver for gate, waiver in decision.accepted if gate in fault)
        lines += ["", *_entry("WAIVED", fault, width, told)]
        for waiver in waivers:
            lines += _line(f"accepted by {accepted(waiver)}", width)
    for fault in _faults(decision.blocking):
        state = FAILS if any(gate["state"] == FAILS for gate in fault) else UNKNOWN
        lines += ["", *_entry(state.upper(), fault, width, told)]
    for waiver in decision.idle:
        lines += [
            "",
            *_line(
                f"WARNING: {waiver.source} waives {waiver.name}, but that check does not fail. Remove the waiver.",
                width,
                0,
            ),
        ]
    lines += [
        "",
        *textwrap.wrap(
            _end(decision, refused), width, break_on_hyphens=False, break_long_words=False
        ),
    ]
    waivable = [gate for gate in decision.blocking if gate["waivable"]]
    if waivable and not decision.unseen:
        lines += [
            "",
            waiver_hint([*(gate for gate, _waiver in decision.accepted), *waivable]),
        ]
    return "\n".join(lines)


def cause(decision: Decision) -> str:
    """Return each blocking check with its hosts and its fix, for the last screen of a failed run."""
    lines = []
    for gate, *_same in _faults(decision.blocking):
        if gate["state"] == FAILS:
            lines += [
                f"{name(gate)} fails {_where(gate, list(hosts(gate)))}. {gate['meaning']}",
                f"fix: {gate['fix']}",
            ]
        else:
            lines.append(f"{name(gate)} cannot be evaluated before the run.")
    return "\n".join(lines)


def accepted(waiver: Waiver) -> str:
    """Describe a waiver: its source, expiry date and reason."""
    until = f" until {waiver.until}" if waiver.until else ""
    return f"{waiver.source}{until}: {waiver.reason or 'no reason given'}"


def waiver_hint(gates: Iterable[Gate]) -> str:
    """Return a hint with the -e argument that waives exactly these checks for one run."""
    ids = json.dumps({"k8n_waivers": list(dict.fromkeys(map(name, gates)))})
    return f"  To waive these checks for this run only:  -e '{ids}'"


def _headline(gates: Sequence[Gate], version: str) -> str:
    switched = [gate for gate in gates if not gate["fixed"]]
    fixed = [gate for gate in gates if gate["fixed"]]
    text = (
        f"KUBESPRAY'S OWN CHECKS: Kubespray {version} has {len(switched)} that ignore_assert_errors would switch "
        f"off. {_counted(switched)}."
    )
    # Mention the assertions that cannot be disabled only if there are any: older Kubespray releases and older audit
    # results have none.
    return (
        f"{text} Of the {len(fixed)} that cannot be disabled, {_counted(fixed, name_unknown=False)}."
        if fixed
        else text
    )


def _counted(gates: Sequence[Gate], name_unknown: bool = True) -> str:
    """Summarize how many of Kubespray's assertions pass, fail, do not apply or cannot be evaluated.

    If `name_unknown` is true, the last group is also listed by name, so that the user can waive them.
    """
    count = {
        state: sum(gate["state"] == state for gate in gates)
        for state in (PASSES, NOT_RUN, FAILS, UNKNOWN)
    }
    text = f"{count[PASSES]} pass, {count[NOT_RUN]} do not apply here, {count[FAILS]} fail"
    if not count[UNKNOWN]:
        return text
    text += f", {count[UNKNOWN]} cannot be evaluated before the run"
    unknown = ", ".join(name(gate) for gate in gates if gate["state"] == UNKNOWN)
    return f"{text} ({unknown})" if name_unknown else text


def _end(decision: Decision, refused: bool) -> str:
    if decision.blocking:
        count = len(decision.blocking_names)
        fail = len({name(gate) for gate in decision.blocking if gate["state"] == FAILS})
        parts = [f"{fail} of its checks would stop it"] if fail else []
        parts += [f"{count - fail} cannot be evaluated before the run"] if count > fail else []
        them = "it" if count == 1 else "them"
        text = f"Kubespray does not start: {' and '.join(parts)}, and no waiver covers {them}."
        if decision.unseen:
            return f"{text} First fix fact gathering on {_hosts(decision.unseen)}; see the failed task above."
        fixed = list(
            dict.fromkeys(name(gate) for gate in decision.blocking if not gate["waivable"])
        )
        if len(fixed) == count:
            return f"{text} Correct {them} as described above; you cannot waive {them}."
        if fixed:
            return (
                f"{text} Correct them as described above, or waive them by name in k8n_waivers, except "
                f"{', '.join(fixed)}, which cannot be waived."
            )
        return f"{text} Correct {them} as described above, or waive {them} by name in k8n_waivers."
    if refused:
        return "Kubespray was not started; see the error below."
    if decision.accepted:
        return (
            "Kubespray runs with ignore_assert_errors: true, which switches off all of its checks; only the checks "
            "listed above would have failed."
        )
    return "Kubespray runs with all of its checks enabled."


def _faults(gates: Iterable[Gate]) -> list[list[Gate]]:
    """Group Kubespray's assertions by name, so that those covered by the same check form one report entry."""
    found: dict[str, list[Gate]] = {}
    for gate in gates:
        found.setdefault(name(gate), []).append(gate)
    return list(found.values())


def _entry(label: str, gates: Sequence[Gate], width: int, told: Told) -> list[str]:
    tasks = "; ".join(gate["task"] for gate in gates)
    lines = textwrap.wrap(
        f"{label:<{_LABEL}}{name(gates[0])}: {tasks}", width, subsequent_indent=" " * _LABEL
    )
    helps: dict[str, None] = {}
    for gate in gates:
        shown = [each for each in _not_told(gate, told) if each["hosts"]]
        lines += _failures(gate, shown, width)
        known = [host for host in hosts(gate) if _is_told(gate, host, told)]
        if known:
            lines += _line(f"{_where(gate, known)}: see the preflight finding above", width)
        for unknown in gate["unknown"]:
            lines += _line(f"cannot be evaluated before the run: {unknown['reason']}", width)
            if unknown["hosts"]:
                lines += _line(_where(gate, unknown["hosts"]), width)
        if shown:
            helps[f"{gate['meaning']} fix: {gate['fix']}"] = None
    for text in [*helps, *(f"{gate['file']}:{gate['line']}" for gate in gates)]:
        lines += _line(text, width)
    return lines


def _not_told(gate: Gate, told: Told) -> list[dict[str, Any]]:
    """Return the failures of a Kubespray assertion, without the hosts for which preflight already reported it."""
    return [
        {**failure, "hosts": [each for each in failure["hosts"] if not _is_told(gate, each, told)]}
        for failure in gate["failures"]
    ]


def _is_told(gate: Gate, host: Any, told: Told) -> bool:
    """Return whether preflight already reported this assertion's failure for `host`.

    For a run_once assertion, a report for any host counts.
    """
    if gate["once"]:
        return any(check == name(gate) for _place, check in told)
    return (str(host), name(gate)) in told


def _failures(gate: Gate, failures: Sequence[dict[str, Any]], width: int) -> list[str]:
    lines = []
    wanted = ""
    for failure in failures[:_NAMED]:
        if failure["expression"] != wanted:
            wanted = failure["expression"]
            lines += _line(f"expected: {wanted}", width)
        found = "; ".join(f"{path} is {value}" for path, value in failure["variables"].items())
        lines += _line(
            f"{_where(gate, failure['hosts'])}: {found or 'the condition is false'}", width
        )
        # Show Kubespray's message only if there are no variable values to show and it is not the generic one.
        if not failure["variables"] and failure["message"] != "Assertion failed":
            lines += _line(f"Kubespray reports: {failure['message']}", width)
    if len(failures) > _NAMED:
        lines += _line(f"and {len(failures) - _NAMED} more hosts, each with its own values", width)
    return lines


def _where(gate: Gate, hosts: Sequence[Any]) -> str:
    if gate["once"]:
        return "on the cluster as a whole"
    return f"on {_hosts(hosts)}"


def _hosts(hosts: Sequence[Any]) -> str:
    return some(map(str, hosts), _NAMED)


def _line(text: str, width: int, indent: int = _LABEL) -> list[str]:
    clean = "".join(char if char.isprintable() else " " for char in " ".join(text.split()))
    return textwrap.wrap(
        clean,
        max(width, 60),
        initial_indent=" " * indent,
        subsequent_indent=" " * indent,
        break_on_hyphens=False,
    )

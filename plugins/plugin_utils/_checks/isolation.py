# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Keep an exception or a timeout in one check from aborting the other checks.

The affected checks are reported as unknown, and one additional problem lists them. That problem blocks if any of them
could have blocked.
"""

from __future__ import annotations

import json
import re
import traceback
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Union

from ansible_collections.k8n.cluster.plugins.module_utils._host import failures
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem

from .model import Check, Finding, Stage, Unknown, finding_id

if TYPE_CHECKING:
    from typing import ParamSpec

    P = ParamSpec("P")

CRASHED, TIMED_OUT = "check_crashed", "check_timed_out"
CHECKS = (
    Check(CRASHED, "no check failed with an internal error", "block", Stage.LAST),
    Check(TIMED_OUT, "no check timed out on the host", "block", Stage.LAST),
)
# One check id, or an iterable of ids or Check objects.
Checks = Union[str, Iterable[Union[str, Check]]]

_ISSUES = "https://github.com/k8n/cluster/issues"
_REMEDIES = {
    CRASHED: f"Report this message at {_ISSUES}.",
    TIMED_OUT: "Check the host for high load or hung processes, then run the playbook again.",
}
# Matches the list of affected checks at the end of a check_crashed or check_timed_out message. A Problem has no key for
# that list, so level() parses it from the text.
_AFFECTED = re.compile(r" Not checked: (\w+(?:, \w+)*)\.$")


def isolated(
    checks: Checks, evaluate: Callable[P, Iterable[Finding]], /, *args: P.args, **kwargs: P.kwargs
) -> Iterator[Finding]:
    """Yield the findings of evaluate(*args). If it raises, report check_crashed for `checks`.

    Findings from before the exception are kept. Calls can be nested: an inner call around one check limits a crash to
    that check, and an outer call catches crashes in the code that the checks share.
    """
    reported = set()
    try:
        for finding in evaluate(*args, **kwargs):
            reported.add(finding_id(finding))
            yield finding
    except Exception as exc:
        *unknown, problem = crashed(checks, describe(exc))
        yield from (each for each in unknown if finding_id(each) not in reported)
        yield problem


def isolated_by_place(
    checks: Mapping[str, Checks],
    evaluate: Callable[P, Iterable[tuple[str, Finding]]],
    /,
    *args: P.args,
    **kwargs: P.kwargs,
) -> Iterator[tuple[str, Finding]]:
    """Like isolated(), for an `evaluate` that yields (host name or CLUSTER, finding) pairs.

    `checks` maps each host name, or CLUSTER, to the checks that become unknown there if `evaluate` raises.
    """
    reported = set()
    try:
        for place, finding in evaluate(*args, **kwargs):
            reported.add((place, finding_id(finding)))
            yield place, finding
    except Exception as exc:
        error = describe(exc)
        for place, affected in checks.items():
            if ids := _ids(affected):
                *unknown, problem = crashed(ids, error)
                yield from (
                    (place, each) for each in unknown if (place, finding_id(each)) not in reported
                )
                yield place, problem


def crashed(checks: Checks, error: str) -> list[Finding]:
    """Return an Unknown for each check, followed by one check_crashed problem."""
    return _failed(CRASHED, _ids(checks), f"{failures.CRASH}{error}.")


def timed_out(checks: Checks, what: str) -> list[Finding]:
    """Return an Unknown for each check, then one check_timed_out problem. `what` names the command and its limit."""
    return _failed(TIMED_OUT, _ids(checks), f"{failures.TIMEOUT}{what}.")


def not_collected(checks: Checks, reason: str) -> list[Finding]:
    """Return the findings for checks whose data could not be collected on the host.

    The prefix of `reason`, which the host built with failures.describe(), tells a timeout from a crash.
    """
    kind = TIMED_OUT if reason.startswith(failures.TIMEOUT) else CRASHED
    return _failed(kind, _ids(checks), f"{reason}.")


def describe(exc: Exception) -> str:
    """Return the exception's type and innermost location in our code. Its message is omitted: it may hold a secret."""
    frames = traceback.extract_tb(exc.__traceback__)
    frame = ([each for each in frames if "/plugin_utils/" in each.filename] or frames)[-1]
    path = frame.filename.rpartition("/plugin_utils/")[2]
    return f"{type(exc).__name__} at {path}:{frame.lineno}"


def level(problem: Problem, levels: Mapping[str, str]) -> str:
    """Return a problem's level under k8n_checks. A crash or timeout takes the highest level of the affected checks."""
    if problem["id"] in levels:
        return levels[problem["id"]]
    if problem["id"] in _REMEDIES and (affected := _AFFECTED.search(problem["message"])):
        return _highest(affected[1].split(", "), levels)
    return problem["severity"]


def _failed(kind: str, ids: list[str], reason: str) -> list[Finding]:
    severity, fix = _highest(ids, {}), _REMEDIES[kind]
    if severity == "block":
        setting = json.dumps({ids[0] if len(ids) == 1 else kind: "warn"})
        fix += f" To continue without the result, set k8n_checks: {setting}."
    message = f"{reason} Not checked: {', '.join(ids)}."
    return [
        *(Unknown(name, reason) for name in ids),
        Problem(id=kind, severity=severity, message=message, fix=fix),
    ]


def _highest(ids: Iterable[str], levels: Mapping[str, str]) -> str:
    # Imported late to avoid a cycle: the registry imports every check module, and they import this one.
    from .registry import REGISTRY

    def default(name: str) -> str:
        check = REGISTRY.get(name)
        return "block" if check is None or check.escalates else check.severity

    found = (levels.get(name) or default(name) for name in ids)
    return max(found, key=("off", "warn", "block").index, default="block")


def _ids(checks: Checks) -> list[str]:
    if isinstance(checks, str):
        return [checks]
    return [each if isinstance(each, str) else each.id for each in checks]

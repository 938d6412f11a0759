# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Parse and apply the user's overrides of check levels (k8n_checks) and thresholds (k8n_thresholds)."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass

from .._text.outside import show
from .._text.words import MistakesError, did_you_mean, nearest
from . import isolation
from .assertions import current
from .listed import ESSENTIAL
from .model import Judged, Skipped
from .registry import REGISTRY, THRESHOLDS

OFF, WARN, BLOCK = "off", "warn", "block"
# The skip reason of a check that the user disabled.
SWITCHED_OFF = "switched off by k8n_checks"
_ALWAYS_ON = frozenset(check.id for check in ESSENTIAL)


class LevelsError(MistakesError):
    """k8n_checks or k8n_thresholds is invalid."""


@dataclass(frozen=True)
class Overrides:
    """The user's overrides.

    `levels` maps check ids to off, warn or block. `thresholds` has every threshold: the user's value, or the default.
    """

    levels: Mapping[str, str]
    thresholds: Mapping[str, float]

    @property
    def own_thresholds(self) -> dict[str, float]:
        """The thresholds that differ from their defaults."""
        return {name: value for name, value in self.thresholds.items() if value != THRESHOLDS[name]}


def read(checks: object, thresholds: object) -> Overrides:
    """Parse the values of k8n_checks and k8n_thresholds; None means unset. Raises LevelsError with all errors."""
    mistakes: list[str] = []
    levels: dict[str, str] = {}
    names: dict[str, str] = {}
    for name, value in _entries("k8n_checks", checks, "swap_on: warn", mistakes):
        # Try the registry first: resolving an assertion's id reads source files, which is too slow for every host.
        check = name if name in REGISTRY else current(name)
        if (level := _level(name, check, value, mistakes)) is None:
            continue
        if levels.get(check, level) != level:
            mistakes.append(
                f"k8n_checks: {names[check]} and {name} are the same check but have different levels; keep {check}."
            )
        levels[check], names[check] = level, name
    # Switching off registry_unreachable also switches off registry_plain_http by default. Both use the same request to
    # the registry, and the user expects that request not to be sent.
    if levels.get("registry_unreachable") == OFF:
        levels.setdefault("registry_plain_http", OFF)
    wanted = dict(THRESHOLDS)
    for name, value in _entries("k8n_thresholds", thresholds, "etcd_fsync_p99_ms: 20", mistakes):
        if (number := _number(name, value, mistakes)) is not None:
            wanted[name] = number
    if mistakes:
        raise LevelsError(*mistakes)
    return Overrides(levels, wanted)


def with_waivers(overrides: Overrides, waived: Iterable[str]) -> tuple[dict[str, str], list[str]]:
    """Return the levels with waived checks lowered to warn, and an error for each waived check that is set to block.

    Waivers of Kubespray assertions that are not in the registry are ignored.
    """
    levels, mistakes = dict(overrides.levels), []
    for check in waived:
        if check in REGISTRY and levels.setdefault(check, WARN) == BLOCK:
            mistakes.append(
                f"k8n_checks: {check} is set to block, but k8n_waivers waives it; keep one of the two."
            )
    return levels, mistakes


def apply(judged: Judged, levels: Mapping[str, str]) -> Judged:
    """Return a copy of `judged` with the user's levels applied. Disabled checks are listed as skipped."""
    off = {name for name, level in levels.items() if level == OFF}
    problems = [
        {**problem, "severity": level}
        for problem in judged.problems
        if (level := isolation.level(problem, levels)) != OFF
    ]
    said = dict.fromkeys(
        [problem["id"] for problem in judged.problems]
        + judged.passed
        + [name for name, _reason in [*judged.unknown, *judged.skipped]]
    )
    return Judged(
        problems,  # type: ignore[arg-type]  # mypy takes a dict display with ** for a plain dict
        [name for name in judged.passed if name not in off],
        [each for each in judged.unknown if each.id not in off],
        [each for each in judged.skipped if each.id not in off]
        + [Skipped(name, SWITCHED_OFF) for name in said if name in off],
    )


def _entries(
    variable: str, value: object, example: str, mistakes: list[str]
) -> Iterator[tuple[str, object]]:
    if isinstance(value, Mapping):
        yield from ((str(name), each) for name, each in value.items())
    elif value is not None:
        mistakes.append(
            f"{variable} is {show(value)}; it must be a dictionary, such as {variable}: {{{example}}}."
        )


def _level(name: str, check: str, value: object, mistakes: list[str]) -> str | None:
    """Validate the level of `check`, which the user wrote as `name`. If invalid, record an error and return None."""
    if check not in REGISTRY:
        near = " or ".join(nearest(name, REGISTRY))
        hint = f"; did you mean {near}?" if near else "; docs/reference.md lists all checks."
        mistakes.append(f"k8n_checks: there is no check {show(name)}{hint}")
        return None
    # YAML 1.1 parses an unquoted `off` as false.
    level = OFF if value is False else value
    if level not in (OFF, WARN, BLOCK):
        mistakes.append(f"k8n_checks: {name} is {show(value)}; it must be off, warn or block.")
        return None
    if level == OFF and check in _ALWAYS_ON:
        mistakes.append(
            f"k8n_checks: {name} cannot be off, because the other checks of a host depend on it; exclude the host "
            "with --limit."
        )
        return None
    return str(level)


def _number(name: str, value: object, mistakes: list[str]) -> float | None:
    """Validate a threshold. If it is invalid, record an error and return None."""
    if name not in THRESHOLDS:
        hint = did_you_mean(name, THRESHOLDS) or "; docs/reference.md lists all thresholds."
        mistakes.append(f"k8n_thresholds: there is no threshold {show(name)}{hint}")
        return None
    number = None
    if isinstance(value, (int, float, str)) and not isinstance(value, bool):
        try:
            # A templated value may be a string.
            number = float(value)
        except (ValueError, OverflowError):
            number = None
    if number is None or not (number > 0 and math.isfinite(number)):
        mistakes.append(
            f"k8n_thresholds: {name} is {show(value)}; it must be a number above 0, such as {THRESHOLDS[name]:g}."
        )
        return None
    return number

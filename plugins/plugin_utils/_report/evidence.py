# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Add the hosts' evidence to the blocking findings of verify, in place of the commands that would show it."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from ansible_collections.k8n.cluster.plugins.module_utils._evidence.collect import DISK, EVENT, EXIT
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    DIAGNOSE,
    Fix,
    Problem,
    fix_of,
    problem_of,
)
from ansible_collections.k8n.cluster.plugins.module_utils._rollback import exits

from .._evidence.records import Evidence, shortlist
from .._text.words import some
from .model import BLOCK, Report

_MOST = 2


def add(report: Report, found: Sequence[Evidence]) -> list[Evidence]:
    """Add the evidence to the report's blocking findings, and return the other evidence that is worth showing.

    Errors of running components are worth showing only if they persist, and a finding has no conclusive evidence.
    """
    used: set[Evidence] = set()
    is_open = False
    hosts = {place.name for place in report.hosts}
    for place in report.places:
        host = place.name if place.name in hosts else ""
        for number, problem in enumerate(place.judged.problems):
            if problem["severity"] == BLOCK:
                place.judged.problems[number], own = _explained(problem, host, found)
                used.update(own)
                is_open |= not any(each.is_conclusive for each in own)
    others = (each for each in found if each not in used)
    return [each for each in others if each.is_conclusive or (is_open and each.persists)]


def _explained(
    problem: Problem, host: str, found: Sequence[Evidence]
) -> tuple[Problem, list[Evidence]]:
    """Return the problem with its evidence, and that evidence. `host` is "" for a problem of the whole cluster."""
    fix = fix_of(problem)
    named = " ".join([problem["message"], *(each["line"] for each in fix.commands)])
    own = shortlist(_related(named, host, found), _MOST)
    # One conclusive line is better than that line followed by its effects.
    own = own[:1] if own and own[0].kind == EXIT else own
    if not own:
        return problem, []
    quoted = (
        f" Evidence from {'' if each.hosts == (host,) else f'{some(each.hosts)}, '}{each.source}: {each.line}"
        for each in own
        if each.line[-80:] not in problem["message"].replace('\\"', '"')
    )
    # Only a conclusive line makes it unnecessary to read the rest of the log.
    is_enough = any(each.is_conclusive or each.component in named for each in own)
    kept = [each for each in fix.commands if not (is_enough and each["purpose"] == DIAGNOSE)]
    if kept and kept[0]["purpose"] == "Then":
        kept[0] = {**kept[0], "purpose": ""}
    message = problem["message"] + "".join(quoted)
    return problem_of(problem["id"], problem["severity"], message, Fix(fix.text, kept)), own


def _related(named: str, host: str, found: Sequence[Evidence]) -> Iterable[Evidence]:
    """Yield the evidence about the components in the text `named`, then the host's other conclusive evidence."""
    here = [each for each in found if not host or host in each.hosts]
    yield from (each for each in here if each.kind == DISK)
    about = [each for each in here if each.kind != DISK and _is_named(each, named)]
    # A failed unit comes first, because every pod on its host depends on it.
    units = [each for each in here if each.kind == EXIT and each.component in exits.UNITS]
    yield from dict.fromkeys(
        [
            *(each for each in about if each.kind == EXIT),
            *units,
            *about,
            *(each for each in here if each.kind in (EXIT, EVENT)),
        ]
    )


def _is_named(evidence: Evidence, text: str) -> bool:
    # An event is about a pod or its controller, whose name has generated suffixes.
    name = (
        re.sub(r"(-[a-z0-9]{8,10})?(-[a-z0-9]{5})?$", "", evidence.component)
        if evidence.kind == EVENT
        else ""
    )
    names = {evidence.component, *re.findall(r"pod (\S+)", evidence.source), name} - {""}
    return any(
        re.search(rf"(?<![a-z]){re.escape(each)}(?![a-z])", text, re.IGNORECASE) for each in names
    )

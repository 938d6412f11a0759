# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Add the hosts' evidence to the blocking findings of verify, in place of the commands that would show it."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from ansible_collections.k8n.cluster.plugins.module_utils._evidence.collect import (
    DISK,
    EDIT,
    EVENT,
    EXIT,
    FIREWALL,
)
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    DIAGNOSE,
    Fix,
    Problem,
    fix_of,
    problem_of,
)
from ansible_collections.k8n.cluster.plugins.module_utils._rollback import exits

from .._evidence.records import Evidence, has_name, shortlist
from .._text.words import some
from .model import BLOCK, Report

_MOST, _DRIFT = 2, "host_changed"


def add(report: Report, found: Sequence[Evidence]) -> list[Evidence]:
    """Add the evidence to the report's blocking findings, and return the other evidence that is worth showing.

    Errors of running components are worth showing only if they persist, and a finding has no conclusive evidence.
    """
    used: set[Evidence] = set()
    is_open = False
    hosts = {place.name for place in report.hosts}
    for place in report.places:
        host, problems = place.name if place.name in hosts else "", place.judged.problems
        drift = next((each["message"] for each in problems if each["id"] == _DRIFT), "")
        for number, problem in enumerate(problems):
            if problem["severity"] == BLOCK and problem["id"] != _DRIFT:
                problems[number], own = _explained(problem, host, found, drift)
                used.update(own)
                is_open |= not any(each.is_conclusive for each in own)
                # What was changed on a host often locates the cause that its log names. Mention it once.
                drift = ""
    others = (each for each in found if each not in used)
    return [each for each in others if each.is_conclusive or (is_open and each.persists)]


def _explained(
    problem: Problem, host: str, found: Sequence[Evidence], drift: str
) -> tuple[Problem, list[Evidence]]:
    """Return the problem with its evidence, and that evidence. `host` is "" for a problem of the whole cluster."""
    fix = fix_of(problem)
    own = shortlist(_related(problem["message"], fix, host, found), _MOST)
    # One line is better than that line followed by its effects.
    own = [
        each for each in own if each is own[0] or (own[0].kind != EXIT and each.kind != own[0].kind)
    ]
    quoted = (
        f"Evidence from {'' if each.hosts == (host,) else f'{some(each.hosts)}, '}{each.source}: {each.line}."
        for each in own
        if not _is_quoted(each.line, problem["message"])
    )
    kept = [each for each in fix.commands if not (own and each["purpose"] == DIAGNOSE)]
    if kept and kept[0] != fix.commands[0] and kept[0]["purpose"] == "Then":
        kept[0] = {**kept[0], "purpose": ""}
    message = " ".join(filter(None, (problem["message"], *quoted, drift)))
    return problem_of(problem["id"], problem["severity"], message, Fix(fix.text, kept)), own


def _is_quoted(line: str, message: str) -> bool:
    """Return whether the message has the end of the line, where an error names its cause."""
    return re.sub(r' \w+="[^" ]*"$', "", line).rstrip('"')[-50:] in message.replace('\\"', '"')


def _related(message: str, fix: Fix, host: str, found: Sequence[Evidence]) -> Iterable[Evidence]:
    """Return the evidence about the components that a finding names, then the host's other conclusive evidence."""
    named = " ".join([message, *(each["line"] for each in fix.commands)])
    here = [each for each in found if not host or host in each.hosts or each.kind == EDIT]
    conclusive = [each for each in here if each.is_conclusive]
    # A finding that tells how to find its cause does not know it. Only then is weaker evidence of use.
    candidates = here if any(each["purpose"] == DIAGNOSE for each in fix.commands) else conclusive
    # The text of a fix names the suspects. That is enough for a firewall rule or an edit, which are rare.
    texts = {FIREWALL: fix.text, EDIT: f"{named} {fix.text}"}
    about = [each for each in candidates if _is_named(each, texts.get(each.kind, named))]
    return dict.fromkeys(
        [
            *(each for each in here if each.kind == DISK),
            *(each for each in about if each.kind == EXIT),
            # Every pod on a host depends on its units.
            *(each for each in here if each.kind == EXIT and each.component in exits.UNITS),
            *about,
            *conclusive,
        ]
    )


def _is_named(evidence: Evidence, text: str) -> bool:
    # An event is about a pod or its controller, whose name has generated suffixes.
    name = (
        re.sub(r"(-[a-z0-9]{8,10})?(-[a-z0-9]{5})?$", "", evidence.component)
        if evidence.kind == EVENT
        else ""
    )
    names = (evidence.component, *re.findall(r"pod (\S+)", evidence.source), name)
    return has_name(text, names)

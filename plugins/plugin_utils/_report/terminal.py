# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Render the report for a terminal: the findings by host, then the fixes."""

from __future__ import annotations

import textwrap
from collections import Counter
from collections.abc import Collection, Iterator
from dataclasses import replace
from itertools import islice

from .._checks.levels import SWITCHED_OFF
from .._text.fixes import command_lines, fix_lines
from .._text.lines import counted
from .._text.words import some
from .findings import Finding, Fix, compact, findings
from .model import BLOCK, PREPARE, WARN, Report, clean

_LEAST_WIDTH = 60
_WIDEST_NAME = 24
# The most findings or fixes to print. A longer list is unreadable in a terminal, and the HTML report has them all.
_MOST_ROWS = 100
_PARTS_IN_A_CELL = 4
_PARTS_IN_A_LINE = 12
_MOST_REASONS = 12
_NAMED_CHECKS = 3


# Problems that were already reported, as (place, check id) pairs.
Told = Collection["tuple[str, str]"]


def table(report: Report, width: int, before: Told | None = None, brief: bool = False) -> str:
    """Return the report wrapped to `width` characters (at least 60). Commands are not wrapped.

    `before` has the problems in an earlier report of the same run: those that do not block are not repeated in full,
    and those that are resolved are listed. If `brief` is true, unknown checks are only counted.
    """
    width = max(width, _LEAST_WIDTH)
    found, fixes = findings(report)
    lines = [*_wrap(_headline(report), width)]
    if report.run.workload:
        lines += _wrap(clean(report.run.workload["text"]), width)
    if before is not None:
        new = [each for each in found if each.severity == BLOCK or not _was_told(each, before)]
        lines += [
            line for text in _since(report, before, found, new) for line in _wrap(text, width)
        ]
        found, fixes = _renumbered(new, fixes)
    if found:
        lines += ["", *_rows(found, width)]
        if report.ready:
            lines += ["", *_wrap(f"No findings on: {_named(report.ready)}.", width)]
    if fixes:
        lines += ["", "FIXES, in this order:", *_fix_list(fixes, width)]
    footer = islice(_footer(report, brief), None if before is None else 1)
    rest = [line for text in footer for line in _wrap(text, width)]
    return "\n".join([*lines, *([""] if found and rest else []), *rest])


def cause(report: Report) -> str:
    """Return the blocking finding to fix first, with its fix. The report must have a blocking finding."""
    found, fixes = findings(report)
    first, *others = sorted(
        (each for each in found if each.severity == BLOCK), key=lambda each: each.fix or 0
    )
    return "\n".join(
        [
            f"{first.problem['id']} on {compact(first.hosts, _PARTS_IN_A_CELL)}: {first.problem['message']}",
            *(line for fix in fixes if fix.number == first.fix for line in fix_lines(fix.text)),
            *remainder(report, len(others)),
        ]
    )


def remainder(report: Report, others: int) -> list[str]:
    """Return a line that counts what the final summary leaves out, or [] if it leaves out nothing.

    It counts `others`, the number of further blocking findings, and the checks whose result is unknown.
    """
    unknown = sum(len(place.judged.unknown) for place in report.places)
    numbers = ((others, "more blocking finding"), (unknown, "unknown check"))
    parts = [counted(number, noun) for number, noun in numbers if number]
    return [f"Also in the report: {', '.join(parts)}."] if parts else []


def _renumbered(found: list[Finding], fixes: list[Fix]) -> tuple[list[Finding], list[Fix]]:
    """Drop the fixes that no finding refers to, and renumber the rest from 1."""
    wanted = {each.fix for each in found}
    kept = [fix for fix in fixes if fix.number in wanted]
    numbers = {fix.number: number for number, fix in enumerate(kept, 1)}
    return (
        [replace(each, fix=each.fix and numbers[each.fix]) for each in found],
        [replace(fix, number=numbers[fix.number]) for fix in kept],
    )


def _was_told(finding: Finding, before: Told) -> bool:
    return all((host, finding.problem["id"]) in before for host in finding.hosts)


def _since(report: Report, before: Told, found: list[Finding], new: list[Finding]) -> Iterator[str]:
    """Yield sentences that list the problems resolved since the earlier report, and those that remain."""
    now = {(row.host, row.problem["id"]) for row in report.rows}
    now |= {(place.name, each.id) for place in report.places for each in place.judged.unknown}
    # Hosts that have failed since the earlier report have no check results. Their earlier problems must not be listed
    # as resolved.
    silent = {place.name for place in report.hosts if not place.judged.passed}
    gone: dict[str, list[str]] = {}
    for host, name in before:
        if (host, name) not in now and host not in silent:
            gone.setdefault(name, []).append(host)
    listed = [f"{name} on {compact(hosts, _PARTS_IN_A_CELL)}" for name, hosts in gone.items()]
    if listed:
        yield f"Since the first preflight: {'; '.join(listed)} {'are' if len(listed) > 1 else 'is'} gone."
    left = [each for each in found if each not in new]
    if left:
        names = (
            f"{each.problem['id']} on {compact(each.hosts, _PARTS_IN_A_CELL)}" for each in left
        )
        yield f"Still unresolved (see the fixes above): {'; '.join(names)}."


def _rows(found: list[Finding], width: int) -> Iterator[str]:
    # Keep the findings of the same hosts together, at the position of their most severe one.
    first = {each.hosts: place for place, each in reversed([*enumerate(found)])}
    shown = sorted(found, key=lambda each: first[each.hosts])[:_MOST_ROWS]
    cells = [compact(each.hosts, _PARTS_IN_A_CELL) for each in shown]
    # A cell can wrap after each comma, so the HOST column only needs to fit the longest single name or range.
    longest = max(len(line) for cell in cells for line in cell.replace(", ", ",\n").split("\n"))
    name_width = min(max(len("HOST"), longest), _WIDEST_NAME)
    fix_width = max(3, len(str(len(found))))
    level_width = len(PREPARE)
    indent = name_width + level_width + fix_width + 6
    yield f"{'HOST':<{name_width}}  {'':<{level_width}}  {'FIX':>{fix_width}}  FOUND"
    previous = None
    for cell, each in zip(cells, shown):
        names = [] if cell == previous else _wrap(cell, name_width)
        previous = cell
        texts = _wrap(f"{each.problem['id']}: {each.problem['message']}", width - indent)
        for number in range(max(len(texts), len(names))):
            name = names[number] if number < len(names) else ""
            text = texts[number] if number < len(texts) else ""
            level = each.severity if number == 0 else ""
            fix = each.fix if number == 0 and each.fix else ""
            yield f"{name:<{name_width}}  {level:<{level_width}}  {fix:>{fix_width}}  {text}".rstrip()
    if len(found) > len(shown):
        yield f"... and {len(found) - len(shown)} more findings."


def _fix_list(fixes: list[Fix], width: int) -> Iterator[str]:
    digits = len(str(len(fixes)))
    indent = " " * (digits + 2)
    for fix in fixes[:_MOST_ROWS]:
        lines = _wrap(fix.text.text, width - len(indent))
        yield f"{fix.number:>{digits}}. {lines[0] if lines else ''}".rstrip()
        yield from (indent + line for line in lines[1:])
        where = f"on {compact(fix.hosts, _PARTS_IN_A_LINE)}"
        yield from (indent + line for line in _wrap(where, width - len(indent)))
        commands = fix.text.commands
        yield from command_lines(commands[:_MOST_ROWS], indent, width)
        if len(commands) > _MOST_ROWS:
            yield f"{indent}... and {len(commands) - _MOST_ROWS} more commands in the full report."
    if len(fixes) > _MOST_ROWS:
        yield f"... and {len(fixes) - _MOST_ROWS} more fixes."


def _footer(report: Report, brief: bool) -> Iterator[str]:
    places = report.places
    passed = sum(len(place.judged.passed) for place in places)
    unknown = [each for place in places for each in place.judged.unknown]
    off = {
        each.id for place in places for each in place.judged.skipped if each.reason == SWITCHED_OFF
    }
    if passed or unknown:
        yield f"Checks: {passed} passed" + (f", {len(unknown)} unknown." if unknown else ".")
    # Print one line per reason: a host without root access gives the same reason for many checks.
    reasons: dict[str, list[tuple[str, str]]] = {}
    if brief and unknown:
        yield "The report and -v list the unknown checks."
    for place in () if brief else places:
        for each in place.judged.unknown:
            said = clean(each.reason).rstrip(".")
            reasons.setdefault(said, []).append((clean(each.id), place.name))
    ordered = sorted(reasons.items(), key=lambda item: -len(item[1]))
    for reason, told in ordered[:_MOST_REASONS]:
        ids = some(dict.fromkeys(name for name, _host in told), _NAMED_CHECKS)
        hosts = compact(list(dict.fromkeys(host for _name, host in told)), _PARTS_IN_A_CELL)
        yield f"Unknown on {hosts}: {ids}. Reason: {reason}."
    if len(ordered) > _MOST_REASONS:
        yield f"... and {len(ordered) - _MOST_REASONS} more reasons."
    if off:
        yield f"{counted(len(off), 'check')} switched off: {', '.join(sorted(off))}."
    changed = sorted(
        f"{name} {level}" for name, level in report.run.levels.items() if level != "off"
    )
    if changed:
        yield f"{counted(len(changed), 'check')} with a custom level: {', '.join(changed)}."
    for levels, alone in report.own_levels:
        own = ", ".join(f"{name} {level}" for name, level in sorted(levels.items()))
        yield f"Check levels specific to {_named(alone)}: {own or 'the defaults'}."
    if report.run.between and report.run.between["text"]["ports"]:
        yield f"Between hosts: {report.run.between['text']['ports']}"
    if report.run.left_out:
        number = len(report.run.left_out)
        yield (
            f"Left out of this run: {compact(report.run.left_out, _PARTS_IN_A_LINE)}; "
            f"{'this host and its' if number == 1 else 'these hosts and their'} connections were not checked."
        )


def _headline(report: Report) -> str:
    name, hosts = report.run.report.upper(), counted(len(report.hosts), "host")
    text = f"{name}: {len(report.ready)} of {hosts} without findings."
    kinds = (
        (report.count(BLOCK), "{} blocking", "{} blocking"),
        (report.count(PREPARE), "{} that prepare fixes", "{} that prepare fixes"),
        (report.count(WARN), "{} warning", "{} warnings"),
    )
    found = ", ".join(
        (one if number == 1 else many).format(number) for number, one, many in kinds if number
    )
    text = f"{text} Found: {found}." if found else text
    return f"{text} {unknown}" if (unknown := _unknown(report)) else text


def _unknown(report: Report) -> str:
    """Return a sentence with the number of checks that could not run, and the most common reason."""
    reasons = Counter(
        clean(each.reason).rstrip(".") for place in report.places for each in place.judged.unknown
    )
    # Only a preflight headline gets this sentence. In a verify report, the table below the headline explains the
    # unknown checks.
    if not reasons or report.run.report != "preflight":
        return ""
    (most, _count), *others = reasons.most_common()
    return f"{counted(sum(reasons.values()), 'check')} could not run{', mostly' if others else ''}: {most}."


def _named(hosts: list[str]) -> str:
    return compact(hosts, _PARTS_IN_A_LINE)


def _wrap(text: str, width: int) -> list[str]:
    return textwrap.wrap(text, width, break_on_hyphens=False)

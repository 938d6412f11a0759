# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Tables with a header row: CSV, spreadsheet exports, Markdown and aligned command output."""

from __future__ import annotations

import csv
import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ..items import Item, is_address, mentions_address
from ..mistakes import Mistakes
from .columns import Row, is_heading, read_rows

# Matches a comment line. "#" followed by a delimiter is not a comment, but the heading of a column of row numbers.
_COMMENT = re.compile(r"\s*#(?![,;\t])")
_MOST_COLUMNS = 40
_RULE = re.compile(r"[-=+:|\s]*")
_CELL = re.compile(r"\S+(?: \S+)*")
# Matches a network in a title above the table, as in "Hosts in 10.0.0.0/24", so that it is not taken for a host.
_NETWORK_IN_TITLE = re.compile(r"(?<=\w) \(?[0-9a-f.:]+/\d+")


class _Table(NamedTuple):
    titles: list[Row]
    header: Row
    rows: list[Row]
    is_aligned: bool = False


def read_table(
    lines: Sequence[str], source: str, mistakes: Mistakes, only: Sequence[str] = ()
) -> list[Item] | None:
    """The hosts of a table, or None if the lines have no header row."""
    table = _detect(["" if _COMMENT.match(line) else line for line in lines], source)
    if table is None:
        cells = re.split(r"[,;\t]", text := "\n".join(lines).strip())
        if len(cells) > 1 and any(map(is_heading, cells)) and not re.search(r"\n|\d[.:]", text):
            mistakes.add(source, "the table has a header row but no hosts; add one row per host")
            return []
        return None
    for row in table.titles:
        if any(mentions_address(_NETWORK_IN_TITLE.sub("", cell)) for cell in row.cells):
            mistakes.add(
                row.place,
                "there is an address above the header row; move it into the table, or start the line with #",
            )
    for row in table.rows:
        if any(mentions_address(cell.partition("\n")[2]) for cell in row.cells):
            mistakes.add(
                row.place,
                "a quoted value continues into a line with an address; close the quote on this line",
            )
        if (
            table.is_aligned
            and not row.cell(0)
            and _addresses(row)
            and sum(map(bool, row.cells)) == 1
        ):
            mistakes.add(
                row.place,
                "this may be a second address of the host above; remove the line, or fill its first cell",
            )
    # In a space-aligned table an empty cell is invisible, so the cells after it could be assigned to the wrong columns.
    # Look for rows in which that has moved an address.
    most = max(map(len, map(_addresses, table.rows)), default=0) if table.is_aligned else 0
    for row in table.rows if most > 1 else ():
        if (
            len(row.cells) < len(table.header.cells)
            and 0 < len(_addresses(row)) < most
            and _is_shifted(row, table, lines)
        ):
            mistakes.add(
                row.place, "a cell before the address is empty; write - in each empty cell"
            )
    return list(read_rows(table.header, table.rows, mistakes, only))


def _is_shifted(row: Row, table: _Table, lines: Sequence[str]) -> bool:
    """Return whether the row's first address is printed to the right of the column that the parser assigned it to."""
    column, (header, line) = (
        _addresses(row)[0],
        (lines[int(each.place.rpartition(" ")[2]) - 1] for each in (table.header, row)),
    )
    return line.find(row.cell(column)) >= header.rfind(table.header.cells[column + 1])


def _detect(lines: Sequence[str], source: str) -> _Table | None:
    tables = [table for delimiter in ",;\t|" if (table := _parse(lines, delimiter, source))]
    if table := _parse(_by_position(lines), "\t", source):
        tables.append(table._replace(is_aligned=True))
    if tables:
        return max(tables, key=lambda table: len(table.header.cells))
    for gap in (r"\s{2,}", r"\s+"):
        if table := _parse([re.sub(gap, "\t", line.strip()) for line in lines], "\t", source):
            return table._replace(is_aligned=True)
    return None


def _by_position(lines: Sequence[str]) -> list[str]:
    """Convert a space-aligned table to tab-separated lines, preserving empty cells.

    Return [] unless every cell starts directly under a heading.
    """
    first = next((number for number, line in enumerate(lines) if mentions_address(line)), 0)
    header = next(
        (number for number in reversed(range(first)) if not _RULE.fullmatch(lines[number])), None
    )
    if header is None:
        return []
    starts = dict.fromkeys((cell.start() for cell in _CELL.finditer(lines[header])), "")
    headings = _CELL.findall(lines[header])
    found = [*lines[:header]]
    for line in lines[header:]:
        cells = (
            {}
            if _RULE.fullmatch(line)
            else {cell.start(): cell[0] for cell in _CELL.finditer(line)}
        )
        # A repeated header starts a concatenated table, which has its own column widths.
        if [*cells.values()] == headings:
            starts = dict.fromkeys(cells, "")
        if (
            not 1 < len(starts) <= _MOST_COLUMNS
            or cells.keys() - starts.keys()
            or any(mark in line for mark in "\t|")
        ):
            return []
        found.append("\t".join({**starts, **cells}.values()))
    return found


def _parse(lines: Sequence[str], delimiter: str, source: str) -> _Table | None:
    """Parse the lines as a table with this delimiter, or return None if no header row is found.

    The header is the row with the most known headings among those above the first row with an address. It must have a
    known heading in a column in which that row has an address.
    """
    try:
        rows = list(_rows(lines, delimiter, source))
    except csv.Error:
        return None
    first = next((number for number, row in enumerate(rows) if _addresses(row)), 0)
    columns = _addresses(rows[first]) if first else []
    candidates = [
        (sum(map(is_heading, row.cells)), number)
        for number, row in enumerate(rows[:first])
        if any(is_heading(row.cell(column)) for column in columns)
    ]
    if not candidates:
        return None
    start = max(candidates)[1]
    header = rows[start]
    # Skip commented-out rows, and repeated header rows, which occur if several exports were concatenated.
    body = [
        row
        for row in rows[start + 1 :]
        if row.cells != header.cells and not row.cells[0].startswith("#")
    ]
    return _Table(rows[:start], header, body)


def _addresses(row: Row) -> list[int]:
    return [column for column in range(len(row.cells)) if is_address(row.cell(column))]


def _rows(lines: Sequence[str], delimiter: str, source: str) -> Iterator[Row]:
    reader = csv.reader((f"{line}\n" for line in lines), delimiter=delimiter, skipinitialspace=True)
    number = 1
    for cells in reader:
        if not all(map(_RULE.fullmatch, cells)):
            yield Row(f"{source}, line {number}", [cell.strip() for cell in cells])
        number = reader.line_num + 1

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Lists in another tool's syntax: JSON, Terraform output and shell arrays. Nothing is executed."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Sequence
from typing import Any

from ..._text.outside import show
from ..._text.words import describe, some
from ..items import Item, host_item, mentions_address, numbered, split_words
from ..mistakes import Mistakes
from .columns import (
    Row,
    choosing,
    has_node_word,
    is_heading,
    names_nodes,
    names_other_machines,
    read_rows,
    selected,
)

_JSON = re.compile(r"""\s*(\{|\[\s*["{\[\]])""")
_SHELL = re.compile(
    r"""^[ \t]*(?:\$ )?(?:(?:declare|typeset|local|readonly|export) +(?:-\w+ +)*)?\w+="""
    r"""(?:\(([^()]*)\)|"([^"]*)"|'([^']*)')""",
    re.MULTILINE,
)
# Matches a list in square brackets, optionally after `name =` or Terraform's tolist( or toset(. The lookahead excludes
# an IPv6 address such as [2001:db8::1] and an INI header such as [section].
_BRACKETS = re.compile(
    r"^[ \t]*(?:[\w-]+ *[=:] *)?(?:to(?:list|set)\()?\[(?![\w:-]*\])([^\[\]{}]*)\]", re.MULTILINE
)
_ELEMENT = re.compile(r""""([^"]*)"|'([^']*)'|([^\s,]+)""")
# The syntax to strip from a shell array: quotes, line continuations, and the indexes that `declare -p` prints.
_SHELL_SYNTAX = re.compile(r"""["']|\\\n|\[\d+\]=""")
# Matches the start of one output of `terraform output`, and the value of one that is an empty list.
_OUTPUT = re.compile(r"^([\w-]+) += +", re.MULTILINE)
_EMPTY_LIST = re.compile(r"(to(list|set)\()?\[\s*\]\)?")


def is_json(text: str) -> bool:
    return bool(_JSON.match(text))


def read_literal(
    text: str, source: str, mistakes: Mistakes, only: Sequence[str] = ()
) -> list[Item] | None:
    """Return the entries of a JSON list, Terraform output or shell array, or None if the text is none of these."""
    if not is_json(text):
        if only:
            return _read_outputs(text, source, mistakes, only)
        return _read_array(text, source, mistakes)
    try:
        value = json.loads(text, object_pairs_hook=_unique)
        return list(
            _read_chosen(value, source, mistakes, only)
            if only
            else _read_json(value, source, mistakes)
        )
    except json.JSONDecodeError as error:
        # `terraform output` without -json prints a trailing comma, which is invalid JSON, so try the more lenient array
        # parser.
        if not only and (items := _read_array(text, source, mistakes)) is not None:
            return items
        mistakes.add(
            f"{source}, line {error.lineno}",
            f'invalid JSON ({error.msg}); expected a list such as ["10.10.1.2", "10.10.1.3"]',
        )
    except (ValueError, RecursionError) as error:
        mistakes.add(source, f"cannot read the JSON: {error}")
    return []


def _unique(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    found: dict[str, Any] = {}
    for key, value in pairs:
        if key in found:
            raise ValueError(f"the key {show(key)} occurs twice; rename or remove one")
        found[key] = value
    return found


def _read_array(text: str, source: str, mistakes: Mistakes) -> list[Item] | None:
    text = re.sub(r"#.*", "", text)
    arrays = (match for pattern in (_SHELL, _BRACKETS) for match in pattern.finditer(text))
    array = next((match for match in arrays if mentions_address(match[0])), None)
    if array is None:
        return None
    outside = text[: array.start()] + "\n" * array[0].count("\n") + text[array.end() :]
    for number, line in enumerate(outside.split("\n"), 1):
        if mentions_address(line):
            mistakes.add(
                f"{source}, line {number}",
                "there are addresses outside the first list; keep one list that contains all nodes"
                + (f"; {choosing()}" if len(_OUTPUT.findall(text)) > 1 else ""),
            )
            return []
    body = "".join(array.groups(""))
    if array.re is _SHELL:
        words = split_words(_SHELL_SYNTAX.sub("", body))
    else:
        words = ["".join(groups) for groups in _ELEMENT.findall(body)]
    return [Item(f"{source}, item {number}", word) for number, word in enumerate(words, 1)]


def _read_outputs(
    text: str, source: str, mistakes: Mistakes, only: Sequence[str]
) -> list[Item] | None:
    """Return the entries of the outputs `only` of `terraform output`, or None if the text is something else."""
    before, *parts = _OUTPUT.split(text)
    names, values = parts[::2], parts[1::2]
    if mentions_address(before) or not any(
        _BRACKETS.match(each) or each[:1] == '"' for each in values
    ):
        return None
    items = []
    for position in selected(Row(source, names), only, mistakes):
        place, value = f"{source}, {names[position]}", values[position].strip()
        if string := re.fullmatch(r'"([^"]+)"', value):
            items += numbered(place, split_words(string[1]))
        elif _BRACKETS.match(value) and (found := _read_array(value, place, mistakes)) is not None:
            items += found
        elif not _EMPTY_LIST.fullmatch(value):
            mistakes.add(
                place,
                "this is not an address or a list of addresses; for other values use terraform output -json",
            )
    return items


def _read_chosen(value: Any, place: str, mistakes: Mistakes, only: Sequence[str]) -> Iterator[Item]:
    if isinstance(value, dict):
        keys = [*value]
        for position in selected(Row(place, keys), only, mistakes):
            yield from _read_json(value[keys[position]], f"{place}, {keys[position]}", mistakes)
    else:
        records = {
            f"{place}, item {number}": each if isinstance(each, dict) else {}
            for number, each in enumerate(value, 1)
        }
        yield from _read_records(records, place, mistakes, only)


def _is_doubtful(key: str, value: dict[str, Any]) -> bool:
    """Return whether `key`, the only Terraform output with addresses, might not list the cluster's nodes.

    Its name may suggest something else, or the output that is meant to list the nodes may be empty or hold names.
    """
    if (named := names_nodes(key)) is False:
        return len(value) > 1
    others = {name: each["value"] if _is_output(each) else each for name, each in value.items()}
    own = others.pop(key)
    lists = {name: each for name, each in others.items() if isinstance(each, list)}
    # Any other list competes with a single address or with networks.
    if not _is_host_list(own):
        return bool(lists)
    return any(
        (not named or names_nodes(name))
        if each == []
        else has_node_word(name) and not has_node_word(key)
        for name, each in lists.items()
    )


def _is_host_list(value: object) -> bool:
    return "/" not in str(value) and (not isinstance(value, str) or len(split_words(value)) > 1)


def _is_infrastructure(key: str, member: Any) -> bool:
    """Return whether a Terraform output describes a bastion, subnet or gateway instead of cluster nodes."""
    found = member["value"] if _is_output(member) else member
    return names_nodes(key) is False and (names_other_machines(key) or not _is_host_list(found))


def _read_json(value: Any, place: str, mistakes: Mistakes) -> Iterator[Item]:
    if isinstance(value, str) and value.strip():
        yield from numbered(place, split_words(value))
    elif isinstance(value, dict):
        yield from _read_object(value, place, mistakes)
    elif isinstance(value, list):
        elements = {f"{place}, item {number}": each for number, each in enumerate(value, 1)}
        if value and all(isinstance(each, dict) and "vars" not in each for each in value):
            yield from _read_records(elements, place, mistakes)
            return
        for where, each in elements.items():
            if isinstance(each, list) and len(each) != 1 and len(value) > 1:
                mistakes.add(where, f"{show(each)} is a nested list; expected one address per host")
            else:
                yield from _read_json(each, where, mistakes)
    else:
        mistakes.add(place, f"this is {describe(value)}; expected an address")


def _read_object(value: dict[str, Any], place: str, mistakes: Mistakes) -> Iterator[Item]:
    members = value.values()
    if _is_output(value):
        yield from _read_json(value["value"], place, mistakes)
    elif "vars" in value:
        yield Item(place, value)
    elif any(isinstance(each, list) or _is_output(each) for each in members):
        keys = [key for key, each in value.items() if mentions_address(str(each))]
        if len(keys) > 1:
            mistakes.add(
                place,
                f"{'' if keys[2:] else 'both '}{some(map(show, keys[:-1]), 20)} and {show(keys[-1])} contain"
                " addresses; keep one list that contains all nodes"
                f" (with Terraform, select one output by name); {choosing()}",
            )
        elif keys:
            if _is_doubtful(keys[0], value):
                others = some(show(key) for key in value if key != keys[0])
                report = (
                    mistakes.add if _is_infrastructure(keys[0], value[keys[0]]) else mistakes.warn
                )
                report(
                    place,
                    f"only {show(keys[0])} contains addresses, but {others} could be meant; {choosing(keys[0])}",
                )
            yield from _read_json(value[keys[0]], f"{place}, {keys[0]}", mistakes)
    elif all(isinstance(each, dict) for each in members):
        records = {f"{place}, {key}": {"name": key, **each} for key, each in value.items()}
        yield from _read_records(records, place, mistakes)
    elif "ip" in value or all(map(is_heading, value)):
        yield from _read_records({place: value}, place, mistakes)
    else:
        for name, address in value.items():
            yield host_item(f"{place}, {name}", {"name": name, "ip": str(address)})


def _is_output(value: object) -> bool:
    """Return whether the value is one output of `terraform output -json`."""
    return (
        isinstance(value, dict)
        and "value" in value
        and set(value) <= {"value", "type", "sensitive"}
    )


def _read_records(
    records: dict[str, dict[str, Any]], place: str, mistakes: Mistakes, only: Sequence[str] = ()
) -> Iterator[Item]:
    keys = list(dict.fromkeys(key for record in records.values() for key in record))
    rows = [
        Row(where, [str(record.get(key) or "") for key in keys])
        for where, record in records.items()
    ]
    return read_rows(Row(place, keys), rows, mistakes, only)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Parse the source of a test file to find the check ids for which it asserts a warning or a blocking problem."""

from __future__ import annotations

import ast
from collections.abc import Iterator

_SEVERITIES = frozenset({"block", "warn"})


def findings(source: str) -> set[str]:
    """Return the strings that appear next to a severity in a test, or in a definition that a test uses.

    Tests write a finding as warn("forks_low", ...), {"id": "forks_low", "severity": "warn"}, ("forks_low", "warn") or,
    for a report, checks["forks_low"]["problems"]. A check that a test only expects to be passed, skipped or unknown has
    no severity.
    """
    tree = ast.parse(source)
    named: dict[str, ast.AST] = {}
    for statement in tree.body:
        if isinstance(statement, (ast.FunctionDef, ast.ClassDef)):
            named[statement.name] = statement
        elif isinstance(statement, ast.Assign):
            names = [
                each.id
                for target in statement.targets
                for each in ast.walk(target)
                if isinstance(each, ast.Name)
            ]
            named.update(dict.fromkeys(names, statement))
    wanted = [name for name in named if name.startswith("test_")]
    seen: set[str] = set()
    found: set[str] = set()
    while wanted:
        name = wanted.pop()
        if name in seen:
            continue
        seen.add(name)
        for node in ast.walk(named[name]):
            found.update(_beside_a_severity(node))
            if isinstance(node, ast.Name) and node.id in named:
                wanted.append(node.id)
    return found


def _beside_a_severity(node: ast.AST) -> Iterator[str]:
    """Yield the strings in this node that may be the ID of an asserted finding.

    They are the first argument of block() or warn(), the items of a sequence or mapping that contains a severity, and
    the key in report[key]["problems"].
    """
    if isinstance(node, ast.Subscript) and isinstance(node.value, ast.Subscript):
        if "problems" in _texts([node.slice]):
            yield from _texts([node.value.slice])
        return
    if isinstance(node, ast.Call):
        called = isinstance(node.func, ast.Name) and node.func.id in _SEVERITIES
        yield from _texts(node.args[:1]) if called else ()
        return
    parts: list[ast.expr] = []
    if isinstance(node, (ast.Tuple, ast.List)):
        parts = node.elts
    elif isinstance(node, ast.Dict):
        parts = node.values
    texts = list(_texts(parts))
    if _SEVERITIES.intersection(texts):
        yield from texts


def _texts(nodes: list[ast.expr]) -> Iterator[str]:
    for node in nodes:
        if isinstance(node, ast.Constant) and isinstance(node.value, str):
            yield node.value

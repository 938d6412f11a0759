# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Convert a value that ansible-core 2.19 or later has rendered to the one that earlier versions render."""

from __future__ import annotations

import ast
from collections.abc import Mapping
from contextlib import suppress

_JSON = {"true": True, "false": False, "null": None}


class _JsonNames(ast.NodeTransformer):
    def visit_Name(self, node: ast.Name) -> ast.AST:
        return ast.Constant(_JSON[node.id]) if node.id in _JSON else node


def before_2_19(written: object, value: object) -> object:
    """Return `value`, the result of rendering `written`, as ansible-core 2.18 renders it.

    That version parses a result that looks like a list, a dictionary or a boolean. It renders a number or an empty
    template as a string, which keeps the template's final newline.
    """
    if isinstance(value, Mapping):
        return {
            key: before_2_19(written.get(key) if isinstance(written, Mapping) else written, each)
            for key, each in value.items()
        }
    if isinstance(value, list):
        parts = written if isinstance(written, list) else [written] * len(value)
        return [*map(before_2_19, parts, value)]
    if not (isinstance(written, str) and ("{{" in written or "{%" in written)):
        return value
    if isinstance(value, str):
        if value.startswith(("[", "{")) or value.rstrip("\n") in ("True", "False"):
            with suppress(SyntaxError, TypeError, ValueError, MemoryError, RecursionError):
                return ast.literal_eval(_JsonNames().visit(ast.parse(value, mode="eval")))
    elif written.endswith("\n") and not isinstance(value, bool):
        return f"{'' if value is None else value}\n"
    return value

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find strings in boolean variables, such as -e NAME=false, "off" or flase."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from .. import variable_names
from ..collection import SWITCH
from . import unread

_MEANT = {
    **dict.fromkeys(("true", "yes", "on", "1"), True),
    **dict.fromkeys(("false", "no", "off", "0", ""), False),
}
# Matches the definition of a variable whose default is a boolean.
_BOOLEAN_DEFAULT = r"^NAME: *(?:true|false) *(?:#.*)?$"
# Matches NAME as a whole condition or as one of its operands, in a task or a template.
_CONDITION = (
    r"(?:\bwhen:|^ *-|\b(?:if|elif|not|and|or))[ (]+NAME(?: *\| *d(?:efault)?\(\w*\))?\)* *"
    r"(?:$|-?%\}|\}\}|(?:and|or|else)\b)"
)


class AsText(NamedTuple):
    """A boolean given as a string: its name, the string, the intended value if that is clear, and where it is set.

    `fails` is the FILE:LINE of a Kubespray task that certainly fails because of it, or "".
    """

    name: str
    text: str
    meant: bool | None
    places: tuple[str, ...]
    fails: str = ""
    # Whether Kubespray tests the variable without `| bool`.
    is_condition: bool = True


def find(given: Mapping[str, Any], kubespray: Path, directory: Path | None) -> list[AsText]:
    """Return the variables in `given` (from the inventory and command line) that are booleans written as strings.

    `directory` is the inventory directory. Raises OSError that names an unreadable Kubespray file.
    """
    texts = {
        name: str(value)
        for name, value in given.items()
        if isinstance(value, str)
        and re.fullmatch(r"[\w .,;!-]{0,20}", value)
        # Skip ignore_assert_errors: the audit rejects it in any form, so advising a real boolean would not help.
        and name != SWITCH
        and not name.startswith(unread.OURS)
    }
    if not texts:
        return []
    code = list(variable_names.code(kubespray).values())
    found = (
        _as_text(name, value, [text for text in code if name in text])
        for name, value in texts.items()
    )
    wrong = [each for each in found if each]
    where = unread.places(directory, [each.name for each in wrong])
    return [each._replace(places=tuple(where.get(each.name, ()))) for each in wrong]


def _as_text(name: str, value: str, code: Sequence[str]) -> AsText | None:
    def has(pattern: str) -> bool:
        named = pattern.replace("NAME", re.escape(name))
        return any(re.search(named, text, re.MULTILINE) for text in code)

    meant, word = _MEANT.get(value.lower()), re.escape(value)
    is_condition = meant is not None and value.isalpha() and has(_CONDITION)
    # A few boolean variables also take a keyword, which Kubespray then compares with or documents.
    is_keyword = meant is None and has(rf"NAME\b.*\b{word}\b|\b{word}\b.*\nNAME:")
    if is_condition or (has(_BOOLEAN_DEFAULT) and not is_keyword):
        return AsText(name, value, meant, (), is_condition=is_condition or has(_CONDITION))
    return None

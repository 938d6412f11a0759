# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find strings in boolean variables: -e NAME=false if a condition lacks `| bool`, and misspellings such as flase."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from .. import variable_names
from ..collection import SWITCH
from . import unread

_MEANT = {"true": True, "yes": True, "on": True, "false": False, "no": False, "off": False}
# Matches the definition of a variable whose default is a boolean.
_BOOLEAN_DEFAULT = r"^NAME: *(?:true|false) *(?:#.*)?$"
# Matches NAME as a whole condition or as one of its operands, in a task or a template.
_CONDITION = (
    r"(?:\bwhen:|^ *-|\b(?:if|elif|not|and|or))[ (]+NAME(?: *\| *d(?:efault)?\(\w*\))?\)* *"
    r"(?:$|-?%\}|\}\}|(?:and|or|else)\b)"
)


class AsText(NamedTuple):
    """A boolean given as a string: the variable, the string, the intended value if it is clear, and the lines that set it.

    `fails` is the FILE:LINE of a Kubespray task that certainly fails because of it, or "".
    """

    name: str
    text: str
    meant: bool | None
    places: tuple[str, ...]
    fails: str = ""


def find(
    given: Mapping[str, Any], kubespray: Path, directory: Path | None, *, strict: bool
) -> list[AsText]:
    """Return the variables in `given` (from the inventory and command line) that are booleans written as strings.

    `directory` is the inventory directory. `strict` is true if this Ansible rejects non-boolean conditions. If it does
    not, the string "true" works as intended and is not reported. Raises OSError that names an unreadable Kubespray
    file.
    """
    texts = {
        name: str(value)
        for name, value in given.items()
        if isinstance(value, str)
        and re.fullmatch(r"[A-Za-z]{1,12}", value)
        and (strict or not _MEANT.get(value.lower()))
        # Skip ignore_assert_errors: the audit rejects it in any form, so advising a real boolean would not help.
        and name != SWITCH
        and not name.startswith(unread.OURS)
    }
    if not texts:
        return []
    code = list(variable_names.code(kubespray).values())
    names = [
        name
        for name, value in texts.items()
        if _is_misread(name, value, [text for text in code if name in text])
    ]
    where = unread.places(directory, names)
    return [
        AsText(name, texts[name], _MEANT.get(texts[name].lower()), tuple(where.get(name, ())))
        for name in names
    ]


def _is_misread(name: str, value: str, code: Sequence[str]) -> bool:
    def has(pattern: str) -> bool:
        named = pattern.replace("NAME", re.escape(name))
        return any(re.search(named, text, re.MULTILINE) for text in code)

    if value.lower() in _MEANT:
        return has(_CONDITION)
    # A few boolean variables also take a keyword, which Kubespray then compares with or documents.
    return has(_BOOLEAN_DEFAULT) and not has(rf"NAME\b.*\b{value}\b|\b{value}\b.*\nNAME:")

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Booleans that are given as texts, as -e NAME=false does, and that Kubespray takes as conditions without `| bool`."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

from .. import variable_names
from ..collection import SWITCH
from . import unread

_MEANT = {"true": True, "yes": True, "false": False, "no": False}
# NAME as all of a condition or one of its operands, in a task or a template.
_CONDITION = (
    r"(?:\bwhen:|^ *-|\b(?:if|elif|not|and|or))[ (]+NAME(?: *\| *d(?:efault)?\(\w*\))?\)* *"
    r"(?:$|-?%\}|\}\}|(?:and|or|else)\b)"
)


class AsText(NamedTuple):
    """A variable, its text, what that is meant to be, and the lines that set it, as far as they are found."""

    name: str
    text: str
    meant: bool
    places: tuple[str, ...]


def find(
    given: Mapping[str, Any], kubespray: Path, directory: Path | None, *, strict: bool
) -> list[AsText]:
    """given are the variables of the inventory and the command line; directory is the inventory's.

    strict: whether this Ansible refuses a condition that is no boolean; if not, a text that means true does no harm.
    Raises OSError with the name of a file of Kubespray that cannot be read.
    """
    texts = {
        name: str(value)
        for name, value in given.items()
        if isinstance(value, str)
        and value.lower() in _MEANT
        and (strict or not _MEANT[value.lower()])
        # The audit refuses it, and JSON is no cure for that.
        and name != SWITCH
        and not name.startswith(unread.OURS)
    }
    if not texts:
        return []
    code = list(variable_names.code(kubespray).values())
    names = [
        name
        for name in texts
        if any(
            re.search(_CONDITION.replace("NAME", re.escape(name)), text, re.MULTILINE)
            for text in code
            if name in text
        )
    ]
    where = unread.places(directory, names)
    return [
        AsText(name, texts[name], _MEANT[texts[name].lower()], tuple(where.get(name, ())))
        for name in names
    ]

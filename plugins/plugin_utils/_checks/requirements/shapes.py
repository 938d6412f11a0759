# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Detect variables that Kubespray uses as a list or mapping, but that the user set to another type."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block

from ..._kubespray.index import source
from ..._kubespray.index.tasks import playbook
from ..._kubespray.prediction.conditions import Conditions, defaults, has_lookup, prepared
from ..._kubespray.settings.unread import places
from ..._kubespray.settings.values import Values

# Patterns that show how Kubespray's templates use the variable NAME: as a list, as any iterable (a for loop or join),
# or as a mapping. With another type, such a use fails or iterates over a string's characters.
_AS_LIST = r"""'loop': ['"]\{\{ *NAME *\}\}|\bNAME \+ |\+ NAME\b(?! *\|)"""
_AS_ITERABLE = r"\bfor \w+ in NAME *-?%|\bNAME(, true\))?\)? *\| *join\b"
_AS_MAPPING = r"\bNAME(\.(items|keys|values)\(| *\| *(dict2items|dictsort|combine)\b|\[)"


def find(
    root: Path, given: Mapping[str, Any], values: Values, directory: Path | None
) -> Iterator[Problem]:
    """Yield a problem for each of the user's variables in `given` that has the wrong type. Raises KubesprayError."""
    index = source.of(root)
    for name, raw in given.items() if index.matching("playbooks/cluster.yml") else ():
        default = defaults(index).get(name)
        if (
            not isinstance(default, (list, Mapping))
            or _shape(raw) == _shape(default)
            or has_lookup(raw)
        ):
            continue
        value = values.get(name)
        # Skip strings that look like a list or mapping, because ansible-core before 2.19 converts them.
        if (
            not value
            or _shape(value) == _shape(default)
            or (isinstance(value, str) and value.lstrip()[:1] in "[{")
        ):
            continue
        use = (
            _AS_MAPPING
            if isinstance(default, Mapping)
            else _AS_LIST
            if isinstance(value, Mapping)
            else f"{_AS_LIST}|{_AS_ITERABLE}"
        )
        if file := _used(index, values, name, use):
            where = ", ".join(places(directory, [name]).get(name, ()))
            yield block(
                "setting_invalid",
                f"{name}{f' ({where})' if where else ''} is {_shape(value)}, "
                f"but Kubespray's {file} needs {_shape(default)}.",
                "Write it as in the sample group_vars of this Kubespray release, or remove it.",
            )


def _shape(value: object) -> str:
    return (
        "a mapping"
        if isinstance(value, Mapping)
        else "a list"
        if isinstance(value, (list, tuple))
        else "a single value"
    )


def _used(index: source.Index, values: Values, name: str, use: str) -> str:
    """Return the file of the first Kubespray task that uses the variable `name` as the pattern `use` describes.

    Tasks that cannot run with these values, or that test the variable's type first, do not count. Return "" if there is
    none.
    """
    decided = Conditions(index, prepared(index, values))
    for task in (each for each in playbook(index).tasks if name in each.words):
        text = "".join([str(task.scopes), *map(index.text, task.templates)])
        if (
            re.search(use.replace("NAME", name), text)
            and not re.search(rf"\b{name} is (not )?(string|mapping|iterable|sequence)", text)
            and decided.runs(task) is not False
        ):
            return task.source[0]
    return ""

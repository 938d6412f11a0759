# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Distinguish an undefined variable that the user must set from one that Kubespray may set during the run."""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path

from ..index import source
from .catalog import Catalog
from .steps import Step

_UNDEFINED = re.compile(r"'(\w+)' is undefined")
# Matches the names of facts that modules return.
_FACT = re.compile(r"(ansible|getent|discovered_interpreter)_\w+|services|packages")
_KEY = re.compile(r"^(\w+)\s*:", re.MULTILINE)


def variable(error: BaseException, step: Step, catalog: Catalog) -> str | None:
    """Return the name of the undefined variable behind `error`, if the real run would fail on it too.

    Return None if the variable may be defined by then, for example as a fact or by an earlier task.
    """
    match = _UNDEFINED.search(str(error))
    tasks = (step.task, *(guard.include for guard in step.guards))
    if not match or any(task.loop is not None or task.ignore_errors for task in tasks):
        return None
    name = match[1]
    if _FACT.fullmatch(name) or name in catalog.setters or name in _includable(catalog.root):
        return None
    return name


@cache
def _includable(root: Path) -> frozenset[str]:
    """The variables that include_vars may load."""
    index = source.of(root)
    return frozenset(
        name for file in index.files("vars") for name in _KEY.findall(index.text(file))
    )

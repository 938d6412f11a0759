# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Discover the modules in this package that define CHECKS, so that no list of checks has to be maintained."""

from __future__ import annotations

import re
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path
from types import ModuleType

_CHECKS = Path(__file__).resolve().parent
_DECLARES = re.compile(r"^CHECKS\b.* = ", re.MULTILINE)
_PACKAGE = __name__.rpartition(".")[0]


def modules(mark: str = "", directory: str = "") -> Iterator[ModuleType]:
    """Import and yield the check modules in `directory` whose source matches the regular expression `mark`.

    The source is searched as text first, because imports are slow: Ansible recompiles a collection's modules in every
    task.
    """
    for path in sorted((_CHECKS / directory).rglob("*.py")):
        text = path.read_text(encoding="utf-8")
        if re.search(mark, text) and _DECLARES.search(text):
            name = ".".join(path.relative_to(_CHECKS).with_suffix("").parts)
            yield import_module(f"{_PACKAGE}.{name}")

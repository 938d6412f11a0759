# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Map Kubespray's assertions to the checks that cover them.

Importing registry.py loads every check module. This module avoids that: on first use, it imports only the modules whose
checks cover a Kubespray assertion.
"""

from __future__ import annotations

from functools import lru_cache

from . import declared
from .model import Check

# A pattern for the source of a check module that covers a Kubespray assertion: it has `kubespray` as a keyword argument
# of Check or as a dictionary key.
_MARK = r"\bkubespray(=|\": )"


@lru_cache(maxsize=1)
def asserted() -> dict[str, Check]:
    """Map the id of each Kubespray assertion to the check that covers it."""
    return {
        assertion: check
        for module in declared.modules(_MARK)
        for check in module.CHECKS
        for assertion in check.kubespray
    }


def current(name: str) -> str:
    """Resolve the id of a Kubespray assertion to that of its check. Return any other name as it is."""
    check = asserted().get(name)
    return check.id if check else name

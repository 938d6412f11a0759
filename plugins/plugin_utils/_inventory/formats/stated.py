# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""What a table's other columns state about its hosts: that one is out of service, or has a role."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence

from ..._text.outside import show
from ..._text.words import some

_STATUS = {"status", "state", "lifecycle"}
_OUT_OF_SERVICE = re.compile(
    r"decommission\w*|retired|deprecated|deleted|removed|terminated|inactive|disabled|do not use",
    re.IGNORECASE,
)
_MAY_BE_ROLE = {"role", "roles", "type", "kind", "function", "group"}
_CONTROL_PLANE = re.compile(r"(?<![a-z])(masters?|control[-_ ]?plane|cp)(?![a-z])", re.IGNORECASE)


def out_of_service(heading: Collection[str], cell: str) -> str:
    """Return an error if this cell, below a heading with these words, takes its host out of service."""
    if _STATUS.isdisjoint(heading) or not _OUT_OF_SERVICE.fullmatch(cell):
        return ""
    return f"the status is {show(cell)}, but every row is a host of the cluster; remove the row"


def control_plane_rows(heading: Collection[str], cells: Sequence[str]) -> list[int]:
    """Return the rows that this column, whose heading has these words, calls control plane hosts."""
    if _MAY_BE_ROLE.isdisjoint(heading):
        return []
    return [number for number, cell in enumerate(cells) if _CONTROL_PLANE.search(cell)]


def contradiction(stated: Collection[str], chosen: Collection[str], option: str) -> str:
    """Return an error if the table's control plane addresses, if it has any, differ from the chosen ones."""
    if not stated or {*stated} == {*chosen}:
        return ""
    return (
        f"the table gives the control plane role to {some(stated, 9)}, but {some(chosen, 9)} would get it, because"
        f" roles are not read from a table; set {option} to the table's hosts, or remove that column"
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Pinned versions for which Kubespray has no checksum."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from ..._ansible.templates import trusted
from .values import Values

_LOOKUP = re.compile(r"\{\{\s*(.*_checksums.*)\[(\w+_version)\]\s*\}\}")
_ALIAS = re.compile(r"\{\{\s*(\w+_version)\s*\}\}")
_MAX_DEPTH = 4


class Missing(NamedTuple):
    """A version without a checksum. `known` lists the versions that have one, newest first.

    `override` is the variable in which the user can supply a checksum, or "".
    """

    variable: str
    version: str
    known: list[str]
    override: str


def missing(values: Values) -> list[Missing]:
    """Return the pinned versions without a checksum.

    Disabled components are included, because Kubespray evaluates `downloads` as a whole.
    """
    listed = values.raw("downloads")
    found: dict[str, Missing] = {}
    for download in listed.values() if isinstance(listed, Mapping) else ():
        if not isinstance(download, Mapping) or not values.truth(download.get("file", False)):
            continue
        for override, table, name in _lookups(values, download.get("checksum")):
            alias = _ALIAS.fullmatch(str(values.raw(name)))
            variable = alias[1] if alias else name
            # Skip kube_version, which has its own check, and versions whose default comes from the checksum table.
            if variable == "kube_version" or "_checksums" in str(values.raw(variable)):
                continue
            if values.evaluate(download["checksum"]) not in (None, 0, "0"):
                continue
            version, known = values.text(variable), values.evaluate(trusted(f"{{{{ {table} }}}}"))
            if version and isinstance(known, Mapping) and not known.get(version):
                versions = [str(key) for key, checksum in known.items() if checksum]
                found.setdefault(variable, Missing(variable, version, versions, override))
    return list(found.values())


def _lookups(
    values: Values, template: object, holder: str = "", depth: int = 0
) -> Iterator[tuple[str, str, str]]:
    """Yield (checksum variable, table, version variable) for each checksum lookup behind a template.

    For example, runc_binary_checksum looks up runc_version in the table runc_checksums.
    """
    if match := _LOOKUP.fullmatch(str(template).strip()):
        yield holder, match[1], match[2]
    elif depth < _MAX_DEPTH:
        names = re.findall(r"\w+_checksum\b", str(template))
        if choice := re.search(r"(\w+) if (\w+) else (\w+)", str(template)):
            names = [choice[1] if values.flag(choice[2]) else choice[3]]
        for name in names:
            yield from _lookups(values, values.raw(name), name, depth + 1)

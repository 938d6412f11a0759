# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The difference between the saved files of this host and the present ones, without secrets."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any, Iterator, Mapping, Sequence

from .._cluster import settings
from .._cluster.entries import fields
from .._secret_names import BROAD
from .store import Store

_MAX_BYTES, _MAX_ENTRIES, _MAX_TEXT = 2**17, 20, 300
# The content of a key, a certificate or a kubeconfig stays on the host.
_KEY_MATERIAL = re.compile(r"-----BEGIN|-data:|kind: *(Secret|EncryptionConfiguration)")
_SENSITIVE = re.compile(rf"checksum|\.env\.|{BROAD.pattern}", re.IGNORECASE)
# kubeadm's list of arguments separates a name from its value. The manifests show the same flags.
_SKIPPED = re.compile(r"extraArgs\.", re.IGNORECASE)


def files(store: Store) -> list[dict[str, object]]:
    """Return each changed file with its removed and added entries. A value that may be secret is None."""
    return [
        {
            "path": path,
            "entries": [*_entries(_pairs(store.original(path)), _pairs(Path(path)))][:_MAX_ENTRIES],
        }
        for path in store.changed()
    ]


def objects(changes: Mapping[str, Sequence[Any]]) -> list[dict[str, object]]:
    """Return the same for API objects, from the saved and the present content of each."""
    return [
        {"path": name, "entries": [*_entries(*map(_fields, pair))][:_MAX_ENTRIES]}
        for name, pair in changes.items()
    ]


def _fields(content: Any) -> set[tuple[str, str]] | None:
    """Return None for an object that must not be shown. An annotation may hold a copy of the whole object."""
    if content and (content["kind"] == "Secret" or _KEY_MATERIAL.search(str(content.get("data")))):
        return None
    return {each for each in fields(content) if ".annotations." not in each[0]}


def _entries(
    old: set[tuple[str, str]] | None, new: set[tuple[str, str]] | None
) -> Iterator[dict[str, str | None]]:
    if old is None or new is None:
        return
    for sign, entries in (("-", old - new), ("+", new - old)):
        for name, value in sorted(entries):
            shown = settings.grouped([(name, value)]).get(name, "")
            is_hidden = not name or _SENSITIVE.search(name) or not settings.is_exact(shown)
            if not _SKIPPED.search(name):
                yield {
                    "sign": sign,
                    "name": name[:_MAX_TEXT],
                    "value": None if is_hidden else value,
                }


def _pairs(path: Path | None) -> set[tuple[str, str]] | None:
    """Return None for a file that must not be shown."""
    if path is None or not path.is_file():
        return set()
    if path.stat().st_size > _MAX_BYTES:
        return None
    content = path.read_text(encoding="utf-8", errors="replace")
    return None if "\0" in content or _KEY_MATERIAL.search(content) else {*settings.pairs(content)}

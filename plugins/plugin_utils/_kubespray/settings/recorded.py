# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Store the deployed Kubespray variables in .k8n/settings.json, and the local HMAC key for the secret ones."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ..._files.state import git
from ..._files.state.store import DIRECTORY, RESTORE_OR_ADOPT, StateFile, deleting, tables
from .sources import EXTRA

Tables = Mapping[str, Mapping[str, str]]
# The prefix of a digest that is an HMAC.
KEYED = "hmac:"


class Recorded(NamedTuple):
    """The content of settings.json.

    `hosts` maps host and variable to a digest, an HMAC for a hidden value. `values` (as JSON) and `sources` are
    keyed by variable and digest, so each is stored once for any number of hosts. `untracked` lists the hosts recorded
    in format version 1, which omitted secrets. `edits` maps a Kubespray release and a host to the digests of the names
    of the manual edits that adopt found with that release.
    """

    hosts: Tables
    values: Tables
    sources: Tables
    untracked: Sequence[str]
    edits: Tables = {}  # noqa: RUF012 - never changed, and json cannot write a MappingProxyType

    def text(self) -> str:
        # Omit an empty table of edits, so that the committed file of a cluster without edits does not change.
        return STATE.dumps(
            {key: each for key, each in self._asdict().items() if each or key != "edits"}
        )

    @property
    def is_due(self) -> bool:
        """Whether the file may need an update although no setting was applied.

        Format version 1 lacks the values, a hidden value may have an unkeyed digest, and an extra variable may have
        moved to a file.
        """
        digests = {each for own in self.hosts.values() for each in own.items()}
        return bool(self.untracked) or any(
            not (digest.startswith(KEYED) or digest in self.values.get(name, ()))
            or self.sources.get(name, {}).get(digest, "").startswith(EXTRA)
            for name, digest in digests
        )


def _parse(data: Mapping[str, Any]) -> Recorded:
    hosts = tables(data["hosts"])
    if data["version"] == 1:
        return Recorded(hosts, {}, {}, sorted(hosts))
    return Recorded(
        hosts,
        tables(data["values"]),
        tables(data["sources"]),
        [*map(str, data["untracked"])],
        tables(data.get("edits", {})),
    )


STATE = StateFile(
    DIRECTORY / "settings.json", 2, _parse, RESTORE_OR_ADOPT, max_bytes=2**28, sort_keys=True
)
KEY = StateFile(
    DIRECTORY / "key.json",
    1,
    lambda data: bytes.fromhex(data["key"]),
    deleting("Delete the file; secrets are compared again after the next change or adopt."),
)


def create_key(directory: Path, check_mode: bool) -> bytes:
    """Create the HMAC key for this clone of the cluster directory. Raises StateError."""
    key = os.urandom(32)
    if not check_mode:
        git.protect(directory)
        KEY.write(directory, KEY.dumps({"key": key.hex()}))
    return key

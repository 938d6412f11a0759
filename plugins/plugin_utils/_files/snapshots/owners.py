# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Record which cluster each snapshot in a directory belongs to. An encrypted snapshot does not show that."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster import archive
from ansible_collections.k8n.cluster.plugins.module_utils._host.x509 import Identity, same_cluster

from ..state.store import StateError, StateFile, deleting
from . import age


def _parse(data: Mapping[str, Any]) -> dict[str, Identity]:
    return {
        file: {kind: [*map(str, keys)] for kind, keys in found.items()}
        for file, found in data["snapshots"].items()
    }


# Maps the name and size of each snapshot to its CAs.
STATE = StateFile(
    Path(".clusters.json"),
    1,
    _parse,
    deleting("Delete it. Encrypted snapshots from before then are not rotated."),
    sort_keys=True,
)


class Owners:
    """The clusters of the snapshots in one directory."""

    def __init__(self, directory: Path) -> None:
        self._directory = directory
        self._known: dict[str, Identity] = {}
        # save() reports an unreadable file.
        with suppress(StateError):
            self._known = STATE.read(directory) or {}

    def belongs(self, path: Path, cluster: Identity) -> bool | None:
        """Return whether a snapshot belongs to the cluster, or None if that is unknown."""
        return same_cluster(cluster, self._of(path)) if cluster else None

    def add(self, path: Path, cluster: Identity) -> None:
        self._known[_key(path)] = cluster

    def save(self, snapshots: Sequence[Path]) -> None:
        """Store the clusters of these snapshots. Raises StateError."""
        found = {_key(path): owner for path in snapshots if (owner := self._of(path))}
        STATE.write(self._directory, STATE.dumps({"snapshots": found}))

    def _of(self, path: Path) -> Identity:
        with suppress(OSError, archive.ArchiveError):
            if _key(path) not in self._known and not age.is_encrypted(path):
                self.add(path, archive.read(path).ca_keys)
            return self._known.get(_key(path), {})
        return {}


def _key(path: Path) -> str:
    return f"{path.name} {path.stat().st_size}"

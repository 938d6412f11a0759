# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Summarize the keys and state files in a snapshot, to tell whether it could still rebuild the cluster."""

from __future__ import annotations

import hashlib
import re
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._cluster import archive
from ansible_collections.k8n.cluster.plugins.module_utils._host import installed

from ..state.store import DIRECTORY, StateFile, deleting
from . import age, store
from .cluster_files import PREFIX

_RECORDS = {"deployed.json": "hosts and versions", "settings.json": "settings"}
_CAS = re.compile(rb',\s*"ca":\s*\{[^}]*\}')


class Coverage(NamedTuple):
    """Digests of a snapshot's keys and state files. `file` is the snapshot's file name and size."""

    file: str
    kubernetes: str
    ca_keys: Mapping[str, Sequence[str]]
    service_account_key: str
    encryption_keys: Sequence[str]
    records: Mapping[str, str]

    def changed_records(self, directory: Path) -> list[str]:
        """Describe the state files that differ from their copies in the snapshot. Raises OSError."""
        return [
            what
            for name, what in _RECORDS.items()
            if (path := directory / DIRECTORY / name).is_file()
            and self.records.get(name) not in _digests(path.read_bytes())
        ]


def _parse(data: Mapping[str, Any]) -> Coverage:
    return Coverage(
        str(data["file"]),
        str(data["kubernetes"]),
        {kind: [*map(str, keys)] for kind, keys in data["ca_keys"].items()},
        str(data["service_account_key"]),
        [*map(str, data["encryption_keys"])],
        dict(data["records"]),
    )


# Caches the Coverage of the newest snapshot. Reading the snapshot itself is slow if it is large, and needs the private
# key if it is encrypted.
STATE = StateFile(
    DIRECTORY / "snapshot.json", 1, _parse, deleting("Delete it, and take a snapshot.")
)


def record(directory: Path, path: Path, content: archive.Archive) -> None:
    """Cache a snapshot's Coverage, unless the snapshot lacks the Kubernetes keys. Raises StateError and OSError."""
    if store.kind(path) != store.WITHOUT_KEYS:
        STATE.write(directory, STATE.dumps(_of_archive(path, content)._asdict()))


def read(directory: Path, path: Path) -> Coverage | None:
    """Return a snapshot's coverage, or None if it is encrypted and has no stored coverage.

    Raises StateError, StoreError and OSError.
    """
    if (recorded := STATE.read(directory)) and recorded.file == _file(path):
        return recorded
    if age.is_encrypted(path):
        return None
    with tempfile.TemporaryDirectory() as staging:
        return _of_archive(path, store.load(path, Path(staging), None)[1])


def _of_archive(path: Path, content: archive.Archive) -> Coverage:
    keys = {
        name: data.decode(errors="replace")
        for name, data in content.key_files(archive.KUBERNETES).items()
    }
    return Coverage(
        _file(path),
        content.cluster.get("kubernetes", ""),
        content.ca_keys,
        installed.service_account_key(keys.get("sa.pub", "")),
        installed.encryption_keys(keys.get(archive.ENCRYPTION, "")),
        {name: _digest(content.files.get(f"{PREFIX}{DIRECTORY}/{name}", b"")) for name in _RECORDS},
    )


def _file(path: Path) -> str:
    return f"{path.name} {path.stat().st_size}"


def _digests(content: bytes) -> set[str]:
    """Return the digests of the copies that are as good as this state file. verify adds missing CAs by itself."""
    return {_digest(content), _digest(_CAS.sub(b"", content))}


def _digest(content: bytes) -> str:
    """Hash the content without whitespace, because git may have changed the line endings."""
    return hashlib.sha256(b"".join(content.split())).hexdigest()

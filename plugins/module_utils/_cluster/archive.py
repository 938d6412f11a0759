# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Write and read the etcd snapshot archive, for both backup and restore.

The archive is a gzipped tar of manifest.json, snapshot.db, and certificate files under their absolute paths. Archives
of release 0.1.0 have no manifest. The database is streamed, never held in memory, and the name of an entry is never
used as a path to write to.
"""

from __future__ import annotations

import gzip
import hashlib
import io
import json
import posixpath
import tarfile
import time
import zlib
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any, Mapping

from .._host import installed, x509

DATABASE, MANIFEST = "snapshot.db", "manifest.json"
FORMAT = 1
ETCD, KUBERNETES = "etcd", "kubernetes"
ENCRYPTION, KEYS = installed.ENCRYPTION, installed.KEYS
_CHUNK = 2**20
# The size limit for the archive's files other than the database, because they are held in memory.
_MAX_FILE_BYTES = 64 * 2**20


class ArchiveError(Exception):
    """The archive cannot be restored. The message completes the sentence "the snapshot ..."."""


@dataclass(frozen=True)
class Archive:
    """A verified archive. `ca_paths` maps ETCD and KUBERNETES to the archive path of their CA certificate."""

    files: Mapping[str, bytes]
    ca_paths: Mapping[str, str]
    cluster: Mapping[str, Any]
    database_bytes: int
    database_sha256: str
    # Whether the database has values that the API server encrypted.
    encrypted: bool = False

    def key_files(self, kind: str) -> dict[str, bytes]:
        """Return the keys and certificates to install on a fresh host for `kind` (ETCD or KUBERNETES), by file name."""
        if kind not in self.ca_paths:
            return {}
        directory = posixpath.dirname(self.ca_paths[kind])
        names = self._required(kind) + ((ENCRYPTION,) if kind == KUBERNETES else ())
        return {name: data for name in names if (data := self.files.get(f"{directory}/{name}"))}

    @property
    def missing(self) -> list[str]:
        """The files that a rebuild on fresh hosts needs but the archive lacks."""
        return [
            f"{kind}/{name}"
            for kind in (ETCD, KUBERNETES)
            for name in self._required(kind)
            if name not in self.key_files(kind)
        ]

    @property
    def fingerprints(self) -> dict[str, str]:
        return {
            kind: fingerprint(self.files[path])
            for kind, path in self.ca_paths.items()
            if path in self.files
        }

    @property
    def ca_keys(self) -> dict[str, list[str]]:
        return {
            kind: x509.ca_keys(self.files[path].decode(errors="replace"))
            for kind, path in self.ca_paths.items()
            if path in self.files
        }

    def _required(self, kind: str) -> tuple[str, ...]:
        if kind == KUBERNETES:
            return KEYS
        by_kubeadm = self.ca_paths.get(ETCD, "").endswith(".crt")
        return ("ca.crt", "ca.key") if by_kubeadm else ("ca.pem", "ca-key.pem")


def fingerprint(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


def check_cluster(fingerprints: Mapping[str, Any], certificates: Mapping[str, Path]) -> None:
    """Raise ArchiveError unless the archive has this host's etcd CA or, if it has no etcd CA, its Kubernetes CA.

    `fingerprints` is Archive.ca_keys or Archive.fingerprints. The latter matches only an identical file.
    """
    for kind in (ETCD, KUBERNETES):
        path = certificates[kind]
        if kind in fingerprints and path.is_file():
            given, content = fingerprints[kind], path.read_bytes()
            if given != fingerprint(content) and not x509.same_ca(
                given, x509.ca_keys(content.decode(errors="replace"))
            ):
                raise ArchiveError(f"belongs to another cluster: its CA differs from {path}")
            return
    raise ArchiveError(f"has no CA certificate to compare with {certificates[ETCD]}")


def write(
    path: Path,
    database: Path,
    files: Mapping[str, bytes],
    ca_paths: Mapping[str, str],
    cluster: Mapping[str, Any],
) -> None:
    """Write an archive. `cluster` describes its origin (name, versions, time). Raises OSError."""
    with database.open("rb") as file:
        checksums = {DATABASE: _copy(file, None)[0]}
    checksums.update((name, fingerprint(data)) for name, data in files.items())
    manifest = {"format": FORMAT, "cluster": cluster, "ca": ca_paths, "sha256": checksums}
    entries = {MANIFEST: json.dumps(manifest, indent=1).encode(), **files}
    with tarfile.open(str(path), "w:gz", compresslevel=1) as tar:
        for name, data in entries.items():
            info = tarfile.TarInfo(name)
            info.size, info.mode, info.mtime = len(data), 0o600, int(time.time())
            tar.addfile(info, io.BytesIO(data))
        tar.add(str(database), DATABASE)


def read(path: Path, database: IO[bytes] | None = None) -> Archive:
    """Verify the whole archive, and copy its database to the given file. Raises ArchiveError and OSError."""
    files: dict[str, bytes] = {}
    checksums, size, held, encrypted = {}, 0, 0, False
    try:
        with gzip.open(path) as stream, tarfile.open(fileobj=stream, mode="r:") as tar:
            for entry in tar:
                content = tar.extractfile(entry) if entry.isreg() else None
                if content and entry.name == DATABASE:
                    (checksums[DATABASE], encrypted), size = _copy(content, database), entry.size
                    continue
                held += entry.size + tarfile.BLOCKSIZE
                if held > _MAX_FILE_BYTES:
                    raise ArchiveError(f"has more than {_MAX_FILE_BYTES >> 20} MiB of certificates")
                if content:
                    files[entry.name] = content.read()
            # Read the stream to its end: gzip verifies its CRC only there, and tarfile stops reading earlier.
            while stream.read(_CHUNK):
                pass
    except (EOFError, gzip.BadGzipFile, tarfile.TarError, zlib.error) as exc:
        raise ArchiveError(f"is truncated, damaged or not a snapshot archive ({exc})") from exc
    if not size:
        raise ArchiveError(f"contains no {DATABASE}")
    if MANIFEST not in files:
        return Archive(files, _find_cas(files), {}, size, checksums[DATABASE], encrypted)
    manifest = _manifest(files.pop(MANIFEST))
    checksums.update((name, fingerprint(data)) for name, data in files.items())
    for name in sorted({*checksums, *manifest["sha256"]}):
        if checksums.get(name) != manifest["sha256"].get(name):
            raise ArchiveError(f"is damaged: {name!r} does not match the manifest")
    return Archive(files, manifest["ca"], manifest["cluster"], size, checksums[DATABASE], encrypted)


def _manifest(content: bytes) -> dict[str, dict[str, str]]:
    try:
        data = json.loads(content)
        if data["format"] > FORMAT:
            raise ArchiveError(f"has format {data['format']}, which needs a newer k8n.cluster")
        return {
            part: {name: str(value) for name, value in data[part].items()}
            for part in ("cluster", "ca", "sha256")
        }
    except (AttributeError, KeyError, TypeError, ValueError) as exc:
        raise ArchiveError(f"has an invalid {MANIFEST}") from exc


def _find_cas(files: Mapping[str, bytes]) -> dict[str, str]:
    found = {}
    for kind, name in ((ETCD, "ca.pem"), (KUBERNETES, "ca.crt")):
        if paths := [path for path in files if posixpath.basename(path) == name]:
            found[kind] = min(paths, key=len)
    return found


def _copy(source: IO[bytes], target: IO[bytes] | None) -> tuple[str, bool]:
    """Copy `source` to `target`, if given. Return its SHA-256 and whether it contains encrypted values."""
    digest, encrypted, tail = hashlib.sha256(), False, b""
    while chunk := source.read(_CHUNK):
        digest.update(chunk)
        encrypted, tail = encrypted or b"k8s:enc:" in tail + chunk, chunk[-8:]
        if target:
            target.write(chunk)
    return digest.hexdigest(), encrypted

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Manage the snapshot directory on the control node. Functions raise StoreError and OSError.

`staging` is a private temporary directory. If age recipients are set, no unencrypted data is written outside it.
"""

from __future__ import annotations

import os
import posixpath
import re
import shutil
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta, timezone
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._cluster import archive
from ansible_collections.k8n.cluster.plugins.module_utils._host.x509 import Identity

from .. import private_file
from . import age, cluster_files
from .options import IDENTITY, StoreError
from .owners import Owners

TIME = "%Y-%m-%dT%H-%M-%SZ"
# The snapshot kinds, as suffixes after the timestamp in a file name. Each kind is rotated separately.
REQUESTED, AUTOMATIC, WITHOUT_KEYS = "", ".auto", ".nokeys"
LATEST = "latest"
_NAME = re.compile(r"(.*Z)(|\.auto|\.nokeys)\.tar\.gz(\.age)?")


def taken(path: Path) -> datetime | None:
    """The time in a snapshot's name; None for any other name."""
    match = _NAME.fullmatch(path.name)
    try:
        return datetime.strptime(match[1], TIME).replace(tzinfo=timezone.utc) if match else None
    except ValueError:
        return None


def snapshots(directory: Path) -> list[Path]:
    """Return the snapshots in the directory, oldest first."""
    return sorted(filter(taken, directory.glob("*Z.*tar.gz*")))


def kind(path: Path) -> str:
    match = _NAME.fullmatch(path.name)
    return match[2] if match else REQUESTED


def file_name(time: str, content: archive.Archive, encrypted: bool, automatic: bool = False) -> str:
    # Use the service account key, not ca.key, to tell whether the snapshot has the Kubernetes keys: a cluster with an
    # external CA has no ca.key.
    has_keys = "kubernetes/sa.key" not in content.missing
    label = WITHOUT_KEYS if not has_keys else AUTOMATIC if automatic else REQUESTED
    return f"{time}{label}.tar.gz{'.age' if encrypted else ''}"


def newest_first(directory: Path, cluster: Identity) -> Iterator[Path]:
    """Yield the snapshots in the directory, except those that are known to belong to another cluster."""
    owners = Owners(directory)
    return (
        path for path in snapshots(directory)[::-1] if owners.belongs(path, cluster) is not False
    )


def latest(directory: Path, cluster: Identity) -> Path | None:
    """The cluster's newest snapshot with the Kubernetes keys, or else its newest."""
    complete = (path for path in newest_first(directory, cluster) if kind(path) != WITHOUT_KEYS)
    return next(complete, None) or next(newest_first(directory, cluster), None)


def prepare(directory: Path, recipients: Sequence[str]) -> None:
    """Create the directory, and fail early if a snapshot could not be encrypted or written there."""
    if recipients:
        age.encrypt(Path(os.devnull), Path(os.devnull), recipients)
    if not directory.is_dir():
        directory.mkdir(mode=0o700, parents=True)
        if directory.parent.name != ".k8n":
            (directory / ".gitignore").write_text("*\n", encoding="utf-8")
    tempfile.TemporaryFile(dir=directory).close()


def add(
    staging: Path,
    directory: Path,
    name: str,
    recipients: Sequence[str],
    attached: Mapping[str, bytes] | None = None,
    automatic: bool = False,
    lacking: Sequence[str] = (),
) -> tuple[Path, archive.Archive]:
    """Store the fetched archive staging/etcd.tar.gz as a snapshot, and return its path and content.

    An archive from a dedicated etcd host lacks the Kubernetes keys, so they are added from staging/pki. `attached` are
    the files of the cluster directory, and `lacking` lists the files that were omitted.
    """
    source, database = staging / "etcd.tar.gz", staging / archive.DATABASE
    try:
        with database.open("wb") as file:
            whole = _with_keys(archive.read(source, file), staging / "pki")
        # Drop any cluster directory files from the fetched archive: a host must not be able to add them.
        files = {**cluster_files.others(whole.files), **(attached or {})}
        cluster = {key: value for key, value in whole.cluster.items() if key != cluster_files.LACKS}
        cluster |= {cluster_files.LACKS: "\n".join(lacking)} if lacking else {}
        archive.write(source, database, files, whole.ca_paths, cluster)
        database.unlink()
        content = archive.read(source)
    except archive.ArchiveError as exc:
        raise StoreError(f"The fetched snapshot {exc}. It was not stored.") from exc
    path = directory / file_name(name, content, bool(recipients), automatic)
    # Another cluster that shares the directory may have started its snapshot in the same second.
    while (time := taken(path)) and path.exists() and not _is_of(path, content):
        later = (time + timedelta(seconds=1)).strftime(TIME)
        path = directory / file_name(later, content, bool(recipients), automatic)
    _check_space(directory, source.stat().st_size)
    handle, partial = tempfile.mkstemp(prefix=f"{name}.", suffix=".part", dir=directory)
    try:
        if recipients:
            age.encrypt(source, Path(partial), recipients)
        else:
            shutil.copyfile(source, partial)
        os.fsync(handle)
        os.replace(partial, path)
    finally:
        os.close(handle)
        Path(partial).unlink(missing_ok=True)
    return path, content


def _is_of(path: Path, content: archive.Archive) -> bool:
    return bool(Owners(path.parent).belongs(path, content.ca_keys))


def prune(new: Path, cluster: Identity, kept: int, unfinished: int | None = None) -> list[Path]:
    """Keep the cluster's newest `kept` snapshots of the same kind as `new` (0 keeps all). Delete and return the rest.

    `new` is always kept, even if the clock was set back. `unfinished` is the start time of an apply that has not
    completed. The first snapshot since then is kept too, because it holds the state before that apply. Raises
    StateError too.
    """
    owners, found = Owners(new.parent), snapshots(new.parent)
    owners.add(new, cluster)
    owners.save(found)
    others = [
        path
        for path in found
        if path != new and kind(path) == kind(new) and owners.belongs(path, cluster)
    ]
    since = [
        path
        for path in others
        if unfinished and (time := taken(path)) and time.timestamp() >= unfinished
    ]
    old = [path for path in others[::-1][kept - 1 :] if kept and path not in since[:1]]
    for path in old:
        path.unlink()
        shutil.rmtree(_legacy_keys(path), ignore_errors=True)
    return old


def for_upload(plain: Path, staging: Path) -> Path:
    """A copy of a verified archive with only the database and the CA certificates, so that no key goes to a host."""
    database, target = staging / archive.DATABASE, staging / "upload.tar.gz"
    with database.open("wb") as file:
        whole = archive.read(plain, file)
    files = {path: whole.files[path] for path in whole.ca_paths.values() if path in whole.files}
    archive.write(target, database, files, whole.ca_paths, whole.cluster)
    database.unlink()
    return target


def load(path: Path, staging: Path, identity: Path | None) -> tuple[Path, archive.Archive]:
    """Decrypt and verify a snapshot. Returns the unencrypted file and its content."""
    plain = path
    if age.is_encrypted(path):
        if identity is None:
            raise StoreError(
                f"{path} is encrypted. Set {IDENTITY} to the file with its private key."
            )
        _check_space(staging, path.stat().st_size)
        plain = staging / "etcd.tar.gz"
        age.decrypt(path, plain, identity)
    try:
        return plain, _with_keys(archive.read(plain), _legacy_keys(path))
    except archive.ArchiveError as exc:
        raise StoreError(
            f"The snapshot {path} {exc}. Copy it again, or move it away and use an earlier one."
        ) from exc


def extract_keys(content: archive.Archive, staging: Path) -> dict[str, list[str]]:
    """Write the key files that a rebuild installs to `staging`. Return their paths for etcd and for Kubernetes."""
    paths: dict[str, list[str]] = {}
    for kind in (archive.ETCD, archive.KUBERNETES):
        files = content.key_files(kind)
        (staging / kind).mkdir(exist_ok=True)
        for name, data in files.items():
            private_file.write(staging / kind / name, data)
        paths[kind] = [str(staging / kind / name) for name in files]
    return paths


def extract_etcd_certificates(content: archive.Archive, staging: Path) -> list[str]:
    """Write the certificate directory of an etcd that runs as a host service to `staging`. Return the paths."""
    target, source = (
        staging / "etcd-certificates",
        posixpath.dirname(content.ca_paths.get(archive.ETCD, "")),
    )
    target.mkdir(exist_ok=True)
    paths = []
    for entry, data in content.files.items():
        directory, name = posixpath.split(entry)
        if directory == source and re.fullmatch(r"\w[\w.-]*\.pem", name):
            private_file.write(target / name, data)
            paths.append(str(target / name))
    return paths


def _legacy_keys(path: Path) -> Path:
    """Return the directory beside a snapshot in which release 0.1.0 stored the control plane's keys.

    That release used it for snapshots of a dedicated etcd host.
    """
    return path.with_name(f"{path.name.partition('.')[0]}.pki")


def _with_keys(content: archive.Archive, directory: Path) -> archive.Archive:
    ca = content.ca_paths.get(archive.KUBERNETES, "etc/kubernetes/ssl/ca.crt")
    keys = {
        f"{posixpath.dirname(ca)}/{name}": (directory / name).read_bytes()
        for name in (*archive.KEYS, archive.ENCRYPTION)
        if (directory / name).is_file()
    }
    ca_paths = {**content.ca_paths, archive.KUBERNETES: ca}
    return replace(content, files={**content.files, **keys}, ca_paths=ca_paths)


def _check_space(directory: Path, size: int) -> None:
    if (free := shutil.disk_usage(directory).free) < size:
        raise StoreError(
            f"{directory} on the control node has {free >> 20} MiB free, but the snapshot needs {(size >> 20) + 1} "
            "MiB. Free disk space there."
        )

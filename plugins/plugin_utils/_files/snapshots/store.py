# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The snapshot directory on the control node. Functions raise StoreError and OSError.

staging is a private temporary directory. Nothing unencrypted is written elsewhere if there are recipients.
"""

from __future__ import annotations

import os
import posixpath
import re
import shutil
import tempfile
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, timezone
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._cluster import archive

from .. import private_file
from . import age
from .options import IDENTITY, StoreError

TIME = "%Y-%m-%dT%H-%M-%SZ"
_NAME = re.compile(r"(.*Z)\.tar\.gz(\.age)?")


def taken(path: Path) -> datetime | None:
    """The time in a snapshot's name; None for any other name."""
    match = _NAME.fullmatch(path.name)
    try:
        return datetime.strptime(match[1], TIME).replace(tzinfo=timezone.utc) if match else None
    except ValueError:
        return None


def snapshots(directory: Path) -> list[Path]:
    """Oldest first."""
    return sorted(filter(taken, directory.glob("*Z.tar.gz*")))


def prepare(directory: Path, recipients: Sequence[str]) -> None:
    """Fail now if a snapshot could not be stored."""
    if recipients:
        age.encrypt(Path(os.devnull), Path(os.devnull), recipients)
    if not directory.is_dir():
        directory.mkdir(mode=0o700, parents=True)
        if directory.parent.name != ".k8n":
            (directory / ".gitignore").write_text("*\n", encoding="utf-8")
    tempfile.TemporaryFile(dir=directory).close()


def add(
    staging: Path, directory: Path, name: str, recipients: Sequence[str]
) -> tuple[Path, archive.Archive]:
    """Store staging/etcd.tar.gz, with the keys in staging/pki if it comes from a dedicated etcd host."""
    source, database = staging / "etcd.tar.gz", staging / archive.DATABASE
    try:
        if (staging / "pki").is_dir():
            with database.open("wb") as file:
                whole = _with_keys(archive.read(source, file), staging / "pki")
            archive.write(source, database, whole.files, whole.ca_paths, whole.cluster)
            database.unlink()
        content = archive.read(source)
    except archive.ArchiveError as exc:
        raise StoreError(f"The fetched snapshot {exc}. It was not stored.") from exc
    path = directory / f"{name}.tar.gz{'.age' if recipients else ''}"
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


def prune(new: Path, kept: int) -> None:
    """Delete the oldest snapshots beside new, which stays even if the clock was set back. 0 keeps all."""
    others = [path for path in reversed(snapshots(new.parent)) if path != new]
    for path in others[kept - 1 :] if kept else ():
        path.unlink()
        shutil.rmtree(_legacy_keys(path), ignore_errors=True)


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
    """Write the files that a rebuild installs. Returns their paths, for etcd and for Kubernetes."""
    paths: dict[str, list[str]] = {}
    for kind in (archive.ETCD, archive.KUBERNETES):
        files = content.key_files(kind)
        (staging / kind).mkdir(exist_ok=True)
        for name, data in files.items():
            private_file.write(staging / kind / name, data)
        paths[kind] = [str(staging / kind / name) for name in files]
    return paths


def _legacy_keys(path: Path) -> Path:
    """Release 0.1.0 stored the control plane's keys beside the snapshot of a dedicated etcd host."""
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

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Compare the files and images on this host with those that Kubespray would download."""

from __future__ import annotations

import hashlib
import os
import tarfile
from pathlib import Path
from typing import IO, Any, Mapping

from .._commands import CommandTimeoutError
from .._host import reference
from . import images

_TIMEOUT_SECONDS = 30.0
_CHUNK_BYTES = 2**20


def first_missing(expected: Mapping[str, Any]) -> str | None:
    """Return the first file or image that is missing, different or unreadable, or None."""
    for file in expected["files"]:
        try:
            intact = _is_intact(Path(file["path"]), file["checksum"], file["extracted"])
        except (OSError, EOFError, tarfile.TarError):
            intact = False
        if not intact:
            return str(file["path"])
    return next(iter(missing_images(expected)), None)


def missing_images(expected: Mapping[str, Any]) -> list[str]:
    try:
        names = images.names(expected["crictl"], _TIMEOUT_SECONDS) if expected["images"] else {}
    except CommandTimeoutError:
        names = {}
    present = {str(reference.parse(name)) for name in names}
    return [name for name in expected["images"] if name not in present]


def _is_intact(path: Path, checksum: str, extracted: bool) -> bool:
    # Do not trust a file if it or its directory belongs to another user or is world-writable (the default directory is
    # under /tmp). Kubespray's download role then runs, and takes ownership.
    if any(
        each.stat().st_uid != os.geteuid() or each.stat().st_mode & 0o002
        for each in (path, path.parent)
    ):
        return False
    algorithm, digest = checksum.split(":")
    return matches(path, algorithm, digest) and (not extracted or _is_extracted(path))


def _is_extracted(path: Path) -> bool:
    with tarfile.open(path) as archive:
        for member in archive:
            content = archive.extractfile(member) if member.isfile() else None
            if content and not _equals(path.parent / member.name, content):
                return False
    return True


def _equals(path: Path, content: IO[bytes]) -> bool:
    if not path.is_file():
        return False
    with path.open("rb") as file:
        while chunk := content.read(_CHUNK_BYTES):
            if file.read(len(chunk)) != chunk:
                return False
        return not file.read(1)


def matches(path: Path, algorithm: str, digest: str) -> bool:
    if not path.is_file():
        return False
    found = hashlib.new(algorithm)
    with path.open("rb") as file:
        while chunk := file.read(_CHUNK_BYTES):
            found.update(chunk)
    return found.hexdigest() == digest

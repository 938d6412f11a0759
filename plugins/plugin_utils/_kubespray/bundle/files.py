# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A file that Kubespray downloads, fetched with curl and known by Kubespray's checksum."""

from __future__ import annotations

import hashlib
from pathlib import Path
from typing import Any, NamedTuple

from .fetch import FetchError, run

FOLDER = "files"
_BLOCK = 1 << 20
# What curl says where a server does not send the rest of a file, or has none.
_CANNOT_GO_ON = ("byte ranges", "error: 416")


class File(NamedTuple):
    """name is its address without the scheme, and so its path; checksum is ALGORITHM:DIGEST, or None."""

    name: str
    url: str
    checksum: str | None

    def record(self, folder: Path) -> dict[str, Any]:
        """Its size in bytes and its checksum."""
        path = folder / FOLDER / self.name
        if not path.is_file():
            raise FetchError("the file is missing")
        found = checksum(path, (self.checksum or "sha256").partition(":")[0])
        if self.checksum and found != self.checksum:
            raise FetchError(f"its checksum is {found}, but Kubespray expects {self.checksum}")
        return {"size": path.stat().st_size, "checksum": found}

    def fetch(self, folder: Path) -> None:
        """Into a file of another name first, which a later run goes on with."""
        path = folder / FOLDER / self.name
        part = path.with_name(f"{path.name}.part")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.unlink(missing_ok=True)
        algorithm, _colon, _digest = (self.checksum or "").partition(":")
        if not algorithm:
            # Nobody could tell a whole one from the first half of it.
            part.unlink(missing_ok=True)
        begun = part.is_file()
        if not begun or checksum(part, algorithm) != self.checksum:
            try:
                _curl(self.url, part)
            except FetchError as exc:
                if not (begun and any(said in str(exc) for said in _CANNOT_GO_ON)):
                    raise
            if algorithm and (found := checksum(part, algorithm)) != self.checksum:
                # Going on with it would never help.
                part.unlink()
                if begun:
                    # It was the half of another file, or the server has only whole ones.
                    self.fetch(folder)
                    return
                raise FetchError(f"its checksum is {found}, but Kubespray expects {self.checksum}")
        part.rename(path)


def _curl(url: str, part: Path) -> None:
    """Fetch what is missing of it."""
    run(
        "curl", "--fail", "--location", "--silent", "--show-error", "--retry", "3",
        "--connect-timeout", "30", "--speed-limit", "1", "--speed-time", "60",
        "--continue-at", "-", "--output", str(part), url,
    )  # fmt: skip


def checksum(path: Path, algorithm: str) -> str:
    """As Kubespray writes it. Raises FetchError where nobody knows the algorithm."""
    try:
        digest = hashlib.new(algorithm)
    except ValueError as exc:
        raise FetchError(
            f"Kubespray's checksum for this file begins with {algorithm[:20]}; expected the format sha256:DIGEST"
        ) from exc
    with path.open("rb") as file:
        while block := file.read(_BLOCK):
            digest.update(block)
    return f"{algorithm}:{digest.hexdigest()}"

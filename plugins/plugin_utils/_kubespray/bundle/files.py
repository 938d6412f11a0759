# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Download a file with curl and verify it against Kubespray's checksum."""

from __future__ import annotations

import hashlib
from pathlib import Path
from typing import Any, NamedTuple

from .fetch import FetchError, run

FOLDER = "files"
_BLOCK = 1 << 20
# curl's errors if a download cannot be resumed: the server has no range support, or no bytes remain.
_CANNOT_RESUME = ("byte ranges", "error: 416")


class File(NamedTuple):
    """A file in the bundle.

    `name` is the URL without its scheme, and also the path in the bundle. `checksum` is ALGORITHM:DIGEST, or None.
    """

    name: str
    url: str
    checksum: str | None

    def record(self, folder: Path) -> dict[str, Any]:
        """Verify the downloaded file, and return its size in bytes and its checksum."""
        path = folder / FOLDER / self.name
        if not path.is_file():
            raise FetchError("the file is missing")
        found = checksum(path, (self.checksum or "sha256").partition(":")[0])
        if self.checksum and found != self.checksum:
            raise FetchError(f"its checksum is {found}, but Kubespray expects {self.checksum}")
        return {"size": path.stat().st_size, "checksum": found}

    def fetch(self, folder: Path) -> None:
        """Download to a .part file, which a later run can resume, and rename it when it is complete."""
        path = folder / FOLDER / self.name
        part = path.with_name(f"{path.name}.part")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.unlink(missing_ok=True)
        algorithm, _colon, _digest = (self.checksum or "").partition(":")
        if not algorithm:
            # Without a checksum a resumed download cannot be verified, so start over.
            part.unlink(missing_ok=True)
        begun = part.is_file()
        if not begun or checksum(part, algorithm) != self.checksum:
            try:
                _curl(self.url, part)
            except FetchError as exc:
                if not (begun and any(error in str(exc) for error in _CANNOT_RESUME)):
                    raise
            if algorithm and (found := checksum(part, algorithm)) != self.checksum:
                # Delete the corrupt file, so that the next download does not resume it.
                part.unlink()
                if begun:
                    # The download resumed an old partial file, which may have had other content. Try once more from
                    # scratch.
                    self.fetch(folder)
                    return
                raise FetchError(f"its checksum is {found}, but Kubespray expects {self.checksum}")
        part.rename(path)


def _curl(url: str, part: Path) -> None:
    """Download `url` to `part`, resuming if that file exists."""
    run(
        "curl", "--fail", "--location", "--silent", "--show-error", "--retry", "3",
        "--connect-timeout", "30", "--speed-limit", "1", "--speed-time", "60",
        "--continue-at", "-", "--output", str(part), url,
    )  # fmt: skip


def checksum(path: Path, algorithm: str) -> str:
    """Return the file's checksum as ALGORITHM:DIGEST. Raises FetchError for an unknown algorithm."""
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

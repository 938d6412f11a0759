# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read files that may be missing, very large or binary."""

from __future__ import annotations

import os
from pathlib import Path

_MOST = 2**18
# The directories in which systemd looks for configuration. A file in a later one overrides a file of the same name in
# an earlier one.
_SYSTEMD_PATH = ("lib", "usr/lib", "usr/local/lib", "run", "etc")


def text(path: Path | str, most: int = _MOST) -> str | None:
    """Return up to `most` bytes of a file as text, or None if it cannot be read."""
    try:
        # O_NONBLOCK, because the path could be a FIFO, which would block the open.
        descriptor = os.open(str(path), os.O_RDONLY | os.O_NONBLOCK | os.O_CLOEXEC)
        try:
            data = os.read(descriptor, most)
            while len(data) < most and (more := os.read(descriptor, most - len(data))):
                data += more
        finally:
            os.close(descriptor)
    except (OSError, ValueError):
        return None
    return data.decode("utf-8", errors="replace")


def line(path: Path) -> str | None:
    """Return the first non-blank line within a file's first 1000 bytes, or None."""
    lines = (each.strip() for each in (text(path, 1000) or "").splitlines())
    return next(filter(None, lines), None)


def there(path: Path) -> bool:
    """Return whether the path exists. False if that cannot be checked, as under a root-only directory."""
    try:
        return path.exists()
    except OSError:
        return False


def assignments(content: str) -> dict[str, str]:
    """Parse NAME=VALUE lines, as in a shell or systemd environment file."""
    pairs = (
        line.partition("=") for line in content.splitlines() if not line.lstrip().startswith("#")
    )
    return {name.strip(): value.strip().strip("\"'") for name, equals, value in pairs if equals}


def names(folder: Path) -> list[str]:
    """Return the sorted entries of a directory, or an empty list if it cannot be read."""
    try:
        return sorted(os.listdir(str(folder)))
    except OSError:
        return []


def merged(root: Path, directory: str) -> dict[str, str]:
    """Return the .conf files of a systemd drop-in directory, in the order in which systemd applies them.

    The result maps each file name to its path relative to `root`.
    """
    files = {
        name: f"{top}/{directory}/{name}"
        for top in _SYSTEMD_PATH
        for name in names(root / top / directory)
        if name.endswith(".conf")
    }
    return dict(sorted(files.items()))

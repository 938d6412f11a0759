# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Write files atomically, by default readable only by their owner."""

from __future__ import annotations

import contextlib
import os
import tempfile
from pathlib import Path


def write(path: Path, content: str | bytes, mode: int = 0o600) -> None:
    """Create or replace the file atomically. It has mode 0600 until it is complete. Raises OSError."""
    handle, temporary = tempfile.mkstemp(prefix=f".{path.name}.", dir=path.parent)
    try:
        with os.fdopen(handle, "wb") as file:
            file.write(content.encode() if isinstance(content, str) else content)
            # Flush to disk before the rename. Otherwise a power loss can leave an empty file under the final name.
            file.flush()
            os.fsync(file.fileno())
        os.chmod(temporary, mode)
        os.replace(temporary, path)
    except BaseException:
        with contextlib.suppress(OSError):
            os.unlink(temporary)
        raise


def update(path: Path, text: str, check_mode: bool) -> str:
    """Write the file if its content differs, creating its directory. Check mode writes nothing.

    Return the previous content, or "" if there was none. Raises OSError, or ValueError if the existing file is not
    text.
    """
    before = path.read_text(encoding="utf-8") if path.is_file() else ""
    if text != before and not check_mode:
        path.parent.mkdir(mode=0o750, parents=True, exist_ok=True)
        write(path, text)
    return before

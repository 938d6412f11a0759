# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Move keys and certificates between hosts. Functions raise OSError and ValueError."""

from __future__ import annotations

import base64
import os
import re
import tempfile
from fnmatch import fnmatch
from pathlib import Path
from typing import Mapping, Sequence


def read(directory: Path, patterns: Sequence[str]) -> dict[str, str]:
    """Return the content of the matching files in base64, by name.

    Symlinks are skipped, because Kubespray uses them only as aliases of a host's certificate.
    """
    return {
        path.name: base64.b64encode(path.read_bytes()).decode()
        for path in sorted(directory.iterdir())
        if _matches(path.name, patterns) and not path.is_symlink()
    }


def write(
    directory: Path, patterns: Sequence[str], files: Mapping[str, str], check_mode: bool
) -> bool:
    """Write the files, and return whether any changed.

    The names come from another host, so they are validated against `patterns`.
    """
    if not all(_matches(name, patterns) for name in files):
        raise ValueError(f"a file name does not match {', '.join(patterns)}")
    present = read(directory, patterns) if directory.is_dir() else {}
    changed = {
        name: base64.b64decode(data) for name, data in files.items() if present.get(name) != data
    }
    for name, content in () if check_mode else changed.items():
        directory.mkdir(mode=0o755, parents=True, exist_ok=True)
        with tempfile.NamedTemporaryFile(dir=str(directory), delete=False) as file:
            file.write(content)
        os.chmod(file.name, 0o644 if name.endswith(".crt") else 0o600)
        os.replace(file.name, str(directory / name))
    return bool(changed)


def _matches(name: str, patterns: Sequence[str]) -> bool:
    return bool(re.fullmatch(r"\w[\w.-]*", name)) and any(fnmatch(name, each) for each in patterns)

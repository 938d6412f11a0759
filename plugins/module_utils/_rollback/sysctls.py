# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Save the kernel's parameters, and restore those that a changed file sets. Functions raise OSError."""

from __future__ import annotations

import os
import re
import stat
from contextlib import suppress
from pathlib import Path
from typing import Iterable, Iterator, Mapping

from .._host.files import text

ROOT = "/proc/sys"
# Reading the first two has side effects. The others are the interfaces of pods, which come and go.
_SKIPPED = re.compile(r"/(stat_refresh|binfmt_misc)$|/(conf|neigh)/(veth|cali|lxc)\w*$")
_KEY = re.compile(r"^\s*-?(\w[\w./-]*)\s*=", re.MULTILINE)


def read(root: str = ROOT) -> dict[str, str]:
    """Return the value of each writable parameter, by path."""
    return {path: value for path in _writable(root) if (value := _value(path)) is not None}


def named_in(files: Iterable[Path | None], root: str = ROOT) -> list[str]:
    """Return the paths of the parameters that these files set, if they are in the format of sysctl.conf."""
    keys = {key for file in files if file for key in _KEY.findall(text(file) or "")}
    # In a key with a slash, a dot is a part of an interface's name.
    return sorted(f"{root}/{key if '/' in key else key.replace('.', '/')}" for key in keys)


def restore(saved: Mapping[str, str], paths: Iterable[str]) -> list[str]:
    """Give the kernel the saved values of `paths`, and return those that differed."""
    changed = [path for path in paths if path in saved and _value(path) not in (saved[path], None)]
    for path in changed:
        Path(path).write_text(f"{saved[path]}\n", encoding="utf-8")
    return changed


def _writable(directory: str) -> Iterator[str]:
    # An interface may disappear meanwhile.
    with suppress(FileNotFoundError):
        for entry in [*os.scandir(directory)]:
            if _SKIPPED.search(entry.path):
                continue
            if entry.is_dir():
                yield from _writable(entry.path)
            elif entry.stat().st_mode & stat.S_IWUSR:
                yield entry.path


def _value(path: str) -> str | None:
    try:
        return Path(path).read_text(encoding="utf-8", errors="replace").strip()
    except OSError:
        return None

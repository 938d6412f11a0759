# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Collect the running kernel's available modules and build options."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Any, Mapping

from .files import text

_MOST_INDEX = 2**22
_OPTION = re.compile(r"^CONFIG_(\w+)=(.*)$", re.MULTILINE)


def collect(
    wants: Mapping[str, Any], root: Path = Path("/"), release: str | None = None
) -> dict[str, Any]:
    """Return the state of the kernel modules and build options that `wants` names.

    "modules" maps each to "loaded", "builtin", "loadable" or None. "loads" is true if the kernel supports modules, and
    "tree" if any are installed for it. "config" is the path of the kernel config, or None. "options" maps each option
    to its value, such as "y" or "m", or None if unset.

    `root` is the file system root, and `release` the kernel version.
    """
    release = release or os.uname().release
    folder = root / "lib/modules" / release
    loaded = text(root / "proc/modules", _MOST_INDEX)
    names = {each.split(" ", 1)[0] for each in (loaded or "").splitlines()}
    builtin = text(folder / "modules.builtin", _MOST_INDEX) or ""
    loadable = text(folder / "modules.dep", _MOST_INDEX) or ""
    found: dict[str, str | None] = {}
    for name in wants.get("modules") or ():
        plain = _plain(name)
        if plain in names:
            found[name] = "loaded"
        # Every active module has a directory in /sys/module, whether built in or loaded.
        elif (root / "sys/module" / plain).is_dir() or _lists(builtin, plain):
            found[name] = "builtin"
        else:
            found[name] = "loadable" if _lists(loadable, plain) else None
    config, options = _options(root, release)
    return {
        "modules": found,
        "loads": loaded is not None,
        "tree": bool(loadable),
        "config": config,
        "options": {name: options.get(name) for name in wants.get("options") or ()},
    }


def _options(root: Path, release: str) -> tuple[str | None, dict[str, str]]:
    """Return the path of the kernel config, and its options without the CONFIG_ prefix."""
    # The locations of the kernel config that kubeadm searches, in the same order.
    for path in (
        "proc/config.gz",
        f"boot/config-{release}",
        f"usr/src/linux-{release}/.config",
        "usr/src/linux/.config",
        f"usr/lib/modules/{release}/config",
        f"usr/lib/ostree-boot/config-{release}",
        f"usr/lib/kernel/config-{release}",
        f"usr/src/linux-headers-{release}/.config",
        f"lib/modules/{release}/build/.config",
        f"lib/modules/{release}/config",
    ):
        content = (_unzipped if path.endswith(".gz") else text)(root / path, _MOST_INDEX)
        if content:
            return f"/{path}", dict(_OPTION.findall(content))
    return None, {}


def _unzipped(path: Path, most: int) -> str | None:
    # Imported here because they are slow to load.
    import gzip
    import zlib

    try:
        with gzip.open(str(path)) as file:
            return file.read(most).decode("ascii", "replace")
    except (OSError, EOFError, zlib.error):
        return None


def _plain(name: str) -> str:
    """Normalize a module name. The kernel treats "-" and "_" alike, but file names use either."""
    return name.replace("-", "_")


def _lists(index: str, name: str) -> bool:
    """Return whether a module index, with lines such as kernel/net/bridge/br_netfilter.ko.xz, lists a module."""
    return f"/{name}.ko" in index or f"/{name.replace('_', '-')}.ko" in index

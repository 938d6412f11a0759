# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A host's record of the last good snapshot, and the unencrypted snapshots that Kubespray leaves on it."""

from __future__ import annotations

import json
import os
import re
import shutil
import time
from pathlib import Path
from typing import Any

from .._host.files import text

_FILE = "k8n-last-snapshot.json"
# What Kubespray's handler "Restart etcd" creates.
_OF_KUBESPRAY = re.compile(r"etcd-\d{4}-\d\d-\d\d_\d\d:\d\d:\d\d")
_CONTENT = {"snapshot.db", "snapshot.db.part", "member"}
# The newest one stays for this time, because it has the data from before the last restart of etcd.
_KEPT_SECONDS = 7 * 86400


def read(kube_config_dir: str) -> dict[str, Any] | None:
    """Return the Unix time and the digest of the snapshot, or None without a readable record."""
    try:
        found = json.loads(text(Path(kube_config_dir, _FILE)) or "")
        return {"taken": abs(int(found["taken"])) % 2**33, "sha256": str(found["sha256"])[:64]}
    except (LookupError, TypeError, ValueError):
        return None


def write(kube_config_dir: str, taken: int, sha256: str) -> bool:
    """Replace the record on a host that has Kubernetes. Return whether it changed. Raises OSError."""
    path, record = Path(kube_config_dir, _FILE), {"taken": taken, "sha256": sha256}
    if not path.parent.is_dir() or read(kube_config_dir) == record:
        return False
    new = path.with_name(f".{_FILE}")
    new.write_text(json.dumps({"version": 1, **record}), encoding="utf-8")
    new.replace(path)
    return True


def outdated(prefix: str) -> list[Path]:
    """Return the directories of Kubespray's snapshots that may be deleted. Raises OSError."""
    found = sorted(
        path
        for path in Path(prefix).glob("etcd-*")
        if _OF_KUBESPRAY.fullmatch(path.name)
        and path.is_dir()
        and not path.is_symlink()
        and {*os.listdir(path)} <= _CONTENT
    )
    is_recent = found and time.time() - found[-1].stat().st_mtime < _KEPT_SECONDS
    return found[:-1] if is_recent else found


def prune(prefix: str) -> list[str]:
    """Delete the outdated snapshots of Kubespray, and return their paths. Raises OSError."""
    found = outdated(prefix)
    for path in found:
        shutil.rmtree(path)
    return [*map(str, found)]

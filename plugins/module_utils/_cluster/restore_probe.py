# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find which cluster files and data this host has, and whether its etcd member is healthy."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any, Mapping

from .._evidence import logs
from .._host import installed, versions
from .._host.files import assignments, text
from . import etcd, stored_data
from .ask import AskError, ask, read
from .recovery import free_bytes
from .static_pod import exit_message

_ASK_SECONDS = 10.0
# Messages that bbolt, the WAL and raft log before etcd exits on corrupt data.
_DAMAGED = re.compile(
    "invalid database|checksum error|crc mismatch|failed to get all reachable pages|failed to recover v3 backend"
    "|raft log corrupted|wal: (file not found|max entry size limit exceeded)"
)


def collect(given: Mapping[str, Any]) -> dict[str, Any]:
    """Compute the result of the restore_probe module from its options. Raises OSError."""
    found = installed.collect(given)
    places = etcd.Places.of(given["bin_dir"], given["kube_config_dir"], given["kube_cert_dir"])
    status = _status(places) if found["etcd"] else None
    if given.get("read_data"):
        kubelet = (
            versions.version_output(f"{given['bin_dir']}/kubelet", _ASK_SECONDS)
            if found["joined"]
            else ""
        )
        found.update(
            kubelet_version=kubelet.partition(" v")[2], data_version="", encrypted_sample=None
        )
        member = (
            versions.version_output(f"{given['bin_dir']}/etcd", _ASK_SECONDS)
            if found["etcd"]
            else ""
        )
        found["etcd_version"] = member.rpartition(" ")[2].lstrip("v")
        if found["etcd_data"]:
            found.update(stored_data.collect(installed.etcd_member(given)[2]))
    return {
        **found,
        "etcd_leader": status is not None and status["leader"] != "0",
        "etcd_damaged": found["etcd_data"] and status is None and _is_damaged(places),
        "free_bytes": free_bytes(Path(given.get("etcd_data_dir") or "/var/lib/etcd")),
    }


def _status(places: etcd.Places) -> dict[str, Any] | None:
    env = assignments(text(places.env) or "") or etcd.pod_settings(places)
    argv = [places.etcdctl, *(etcd.login(env, places.certificates) or ()), "-w", "json"]
    try:
        return etcd.status(ask([*argv, "endpoint", "status"], _ASK_SECONDS))
    except (AskError, LookupError, TypeError, ValueError):
        return None


def _is_damaged(places: etcd.Places) -> bool:
    """Return whether etcd has logged data corruption since its latest start.

    Older log lines are ignored, because the data may have been replaced since.
    """
    if not Path(places.env).exists():
        return bool(_DAMAGED.search(exit_message("etcd") or ""))
    try:
        start = read(["systemctl", "show", "--value", "-p", "InvocationID", "etcd"], _ASK_SECONDS)
        entries = logs.journal(f"_SYSTEMD_INVOCATION_ID={start.strip()}")
        return any(_DAMAGED.search(each.text) for each in entries[-60:])
    except AskError:
        return False

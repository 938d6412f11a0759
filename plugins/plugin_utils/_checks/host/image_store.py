# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that containerd can mount containers from its directory."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block

from ..._text.outside import printable, word
from ..model import Check, Finding, Host, Skipped, Stage, Unknown

CHECKS = (
    Check(
        "image_store_unusable", "containerd's directory can hold an overlay", "block", Stage.STORAGE
    ),
)
_ID = CHECKS[0].id


def wants(host: Host) -> dict[str, Any]:
    is_needed = (
        (host.is_control_plane or host.is_node)
        and host.settings.get("container_manager") == "containerd"
        and host.settings.get("containerd_snapshotter") == "overlayfs"
    )
    directories = host.settings.get("directories") or {}
    return {"overlay_directory": directories.get("containerd") if is_needed else None}


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    directory = wants(host)["overlay_directory"]
    if not directory:
        yield Skipped(_ID, "The host does not use containerd with the overlayfs snapshotter.")
    elif found["error"] is None:
        yield Unknown(_ID, "The host does not allow a test mount.")
    elif found["error"]:
        yield block(
            _ID,
            f"No container can be mounted from {directory} ({word(str(found['type']))}): {printable(found['error'])}.",
            "Put containerd_storage_dir on ext4, or on XFS with ftype=1. Otherwise set containerd_snapshotter: native, "
            "which needs more disk space.",
        )

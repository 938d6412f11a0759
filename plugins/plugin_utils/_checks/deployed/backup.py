# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The newest etcd snapshot on the control node is recent."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.k8n.cluster.plugins.module_utils._problems import on_control_node, warn

from ..._files.snapshots import store
from ..._files.snapshots.options import MAX_AGE, Options, StoreError
from ..model import Finding, Skipped, Stage
from .model import deployed

CHECKS = (deployed("snapshot_outdated", "the newest etcd snapshot is recent", "warn", Stage.ETCD),)
_ID = CHECKS[0].id


def evaluate(options: Options, now: float) -> Iterator[Finding]:
    """The age comes from the file name, which survives a copy."""
    try:
        if not (limit := options.max_age_hours):
            yield Skipped(_ID, f"{MAX_AGE} is not set.")
            return
        directory = options.directory
        newest = max(filter(None, map(store.taken, store.snapshots(directory))), default=None)
    except (StoreError, OSError) as exc:
        yield warn(_ID, f"Cannot check the age of the snapshots: {exc}", "Correct the setting.")
        return
    if newest is None:
        message = f"There is no etcd snapshot in {directory}."
    elif (hours := (now - newest.timestamp()) / 3600) > limit:
        message = (
            f"The newest etcd snapshot in {directory} is {hours:.1f} hours old; {MAX_AGE} is {limit}. A restore would "
            "lose all later changes."
        )
    else:
        return
    command = on_control_node("ansible-playbook k8n.cluster.snapshot -b")
    yield warn(_ID, message, "Take a snapshot, and check the scheduled backup job.", [command])

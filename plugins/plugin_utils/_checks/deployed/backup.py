# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The newest etcd snapshot on the control node is recent, and survives the loss of any one host."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._host.files import text
from ansible_collections.k8n.cluster.plugins.module_utils._problems import on_control_node, warn

from ..._files.snapshots import store
from ..._files.snapshots.options import HOSTS, MAX_AGE, Options, StoreError
from ..._inventory.local import is_this_machine
from ..._text.outside import address
from ..commands import playbook
from ..model import Finding, Skipped, Stage, Unknown
from .model import Cluster, deployed

CHECKS = (
    deployed("snapshot_outdated", "the newest etcd snapshot is recent", "warn", Stage.ETCD),
    deployed("snapshot_missing", "there is a snapshot with the cluster's keys", "warn", Stage.ETCD),
    deployed(
        "snapshot_single_copy",
        "the newest snapshot is not only on one cluster host",
        "warn",
        Stage.ETCD,
    ),
)
_ID, _MISSING, _SINGLE = (check.id for check in CHECKS)
_REMOTE = ("nfs", "cifs", "smb", "ceph", "fuse.", "9p", "virtiofs")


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


def availability(options: Options, cluster: Cluster, expected: bool) -> Iterator[Finding]:
    """expected is false while a cluster is being deployed or adopted."""
    if not (expected and cluster.api_versions):
        yield from (
            Skipped(each, "The cluster is new or not running.") for each in (_MISSING, _SINGLE)
        )
        return
    try:
        directory = options.directory
        newest = store.latest(directory)
    except (StoreError, OSError) as exc:
        yield from (
            Unknown(each, f"Cannot list the snapshots: {exc}") for each in (_MISSING, _SINGLE)
        )
        return
    if newest is None or store.kind(newest) == store.WITHOUT_KEYS:
        message = f"There is no complete snapshot in {directory}. Without one, a lost control plane loses its keys."
        yield warn(
            _MISSING, message, "Take a snapshot, and schedule regular ones.", [playbook("snapshot")]
        )
        yield Skipped(_SINGLE, "There is no snapshot.")
        return
    own = [
        host
        for host in cluster.hosts
        if any(map(is_this_machine, filter(address, cluster.addresses(host))))
    ]
    name, *holders = (text(options.copied) or "\n").splitlines()
    if own and not _is_remote(directory) and not (name == newest.name and {*holders} - {*own}):
        other = next((host for host in (*cluster.etcd, *cluster.hosts) if host not in own), None)
        yield warn(
            _SINGLE,
            f"The only known copy of {newest.name} is on {own[0]}, and would be lost with that host.",
            f"Put k8n_snapshot_dir on network storage, or list other inventory hosts in {HOSTS} in group_vars/all. "
            "A snapshot holds every key of the cluster; k8n_snapshot_recipients encrypts it.",
            [playbook("snapshot", "-e", f"{HOSTS}={other}", purpose="To copy one now")]
            if other
            else [],
        )


def _is_remote(directory: Path) -> bool:
    mounts = (line.split() for line in (text("/proc/self/mounts") or "").splitlines())
    types = {each[1].replace("\\040", " "): each[2] for each in mounts if len(each) > 2}
    path = directory.resolve()
    return next(
        (types[str(each)] for each in (path, *path.parents) if str(each) in types), ""
    ).startswith(_REMOTE)

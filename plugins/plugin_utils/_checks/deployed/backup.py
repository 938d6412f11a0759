# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the newest etcd snapshot is recent, matches the cluster and survives the loss of any one host."""

from __future__ import annotations

import shlex
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._host.installed import ENCRYPTION
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Command,
    on_control_node,
    warn,
)

from ..._files.snapshots import coverage, shares, store
from ..._files.snapshots.options import HOSTS, MAX_AGE, Options, StoreError
from ..._files.state.store import StateError
from ..._inventory.deployed import identity
from ..._inventory.local import is_this_machine
from ..._live.installed import Installed, parse
from ..._text.outside import address, word
from ..._text.words import some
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
    deployed(
        "snapshot_cannot_rebuild",
        "the newest snapshot has the live keys, versions and settings",
        "warn",
        Stage.ETCD,
    ),
)
_ID, _MISSING, _SINGLE, _STALE = (check.id for check in CHECKS)
_KEY = "encryption key"
_CHANGING = "The cluster is new, changing or not running."


class Last(NamedTuple):
    """The last good snapshot. `sha256` is empty if only its file here is known."""

    taken: float
    sha256: str = ""


def last(options: Options, cluster: Cluster) -> Last | None:
    """Return the newest snapshot that a host has recorded or that is stored here. Raises StoreError and OSError.

    The time of a file comes from its name, which a copy preserves. With an upload command, only the records count.
    """
    records = (cluster.part(host, "last_snapshot") for host in cluster.hosts)
    found = [Last(each["taken"], each["sha256"]) for each in records if each]
    if not options.is_uploading:
        files = store.newest_first(options.directory, identity(options.inventory_dir))
        found += [
            Last(taken.timestamp()) for taken in [next(map(store.taken, files), None)] if taken
        ]
    return max(found, default=None)


def evaluate(options: Options, cluster: Cluster, expected: bool) -> Iterator[Finding]:
    """Check the age of the last good snapshot. `expected` is as for availability()."""
    try:
        limit, newest = options.max_age_hours, last(options, cluster)
    except (StoreError, OSError) as exc:
        yield warn(_ID, f"Cannot check the age of the snapshots: {exc}", "Correct the setting.")
        return
    if not (limit and expected):
        yield Skipped(_ID, _CHANGING if limit else f"{MAX_AGE} is 0.")
        return
    if newest is None:
        if not (options.is_uploading or options.is_set(MAX_AGE)):
            yield Skipped(_ID, "There is no snapshot.")
            return
        message = f"No etcd snapshot has been {'uploaded' if options.is_uploading else 'taken'}."
    elif (hours := (cluster.now - newest.taken) / 3600) > limit:
        message = (
            f"The last etcd snapshot is {hours:.1f} hours old; {MAX_AGE} is {limit}. A restore would lose all later "
            "changes."
        )
    else:
        return
    command = on_control_node("ansible-playbook k8n.cluster.snapshot -b")
    yield warn(
        _ID, message, "Take a snapshot, and schedule a daily one or check that job.", [command]
    )


def availability(options: Options, cluster: Cluster, expected: bool) -> Iterator[Finding]:
    """Check that a complete, current snapshot exists and is not stored only on one cluster host.

    `expected` is false while the cluster is being deployed, changed or adopted; the checks are then skipped.
    """
    if not (expected and cluster.api_versions):
        yield from (Skipped(each, _CHANGING) for each in (_MISSING, _SINGLE, _STALE))
        return
    try:
        directory = options.directory
        newest = store.latest(directory, identity(options.inventory_dir))
        good = last(options, cluster)
    except (StoreError, OSError) as exc:
        yield from (
            Unknown(each, f"Cannot list the snapshots: {exc}")
            for each in (_MISSING, _SINGLE, _STALE)
        )
        return
    taken = newest and store.taken(newest)
    if good and good.sha256 and not (taken and taken.timestamp() >= good.taken):
        why = "The last snapshot is not stored on this control node."
        unknown = (_STALE,) if options.is_uploading else (_SINGLE, _STALE)
        yield from (Unknown(each, why) for each in unknown)
        return
    if newest is None or store.kind(newest) == store.WITHOUT_KEYS:
        message = f"There is no complete snapshot in {directory}. Without one, a lost control plane loses its keys."
        yield warn(
            _MISSING, message, "Take a snapshot, and schedule regular ones.", [playbook("snapshot")]
        )
        yield from (Skipped(each, "There is no snapshot.") for each in (_SINGLE, _STALE))
        return
    yield from _coverage(options, cluster, newest)
    own = [
        host
        for host in cluster.hosts
        if any(map(is_this_machine, filter(address, cluster.addresses(host))))
    ]
    name, holders = options.last_copy
    is_uploaded = options.is_uploading and good
    if (
        own
        and not is_uploaded
        and not shares.is_remote(directory)
        and not (name == newest.name and {*holders} - {*own})
    ):
        other = next((host for host in (*cluster.etcd, *cluster.hosts) if host not in own), None)
        yield warn(
            _SINGLE,
            f"The only known copy of {newest.name} is on {own[0]}, and would be lost with that host.",
            f"Put k8n_snapshot_dir on network storage, or list other inventory hosts in {HOSTS} in group_vars/all. "
            "A snapshot holds every key of the cluster; k8n_snapshot_recipients encrypts it.",
            _copy_to(other, options) if other else [],
        )


def _copy_to(host: str, options: Options) -> list[Command]:
    """Return the commands that copy etcd snapshots to `host`.

    Preferably they add the host to the inventory's variables, so that every future snapshot is copied too. That is
    offered only if group_vars/all is already a directory, because creating it would hide a file group_vars/all.yml.
    Otherwise the command makes a single copy.
    """
    directory = options.inventory_dir / "group_vars/all"
    if options.is_set(HOSTS) or not directory.is_dir():
        return [playbook("snapshot", "-e", f"{HOSTS}={host}", purpose="To copy one now")]
    setting, path = map(shlex.quote, (f'{HOSTS}: ["{host}"]', str(directory / "k8n-snapshots.yml")))
    purpose = "To copy every snapshot from now on"
    return [
        on_control_node(f"echo {setting} >> {path}", purpose=purpose),
        playbook("snapshot", purpose=purpose),
    ]


def lacking(
    held: coverage.Coverage,
    directory: Path,
    hosts: Collection[Installed],
    versions: Iterable[str] = (),
) -> list[str]:
    """Compare a snapshot's content (`held`) with the live cluster, and name what the snapshot lacks.

    That can be CAs, keys, the Kubernetes version or state files. `versions` are the API servers' versions. May raise
    OSError.
    """
    servers = [each for each in hosts if each.control_plane]
    differs = {
        f"{name} CA": any(
            each.ca_keys[kind][0] not in held.ca_keys.get(kind, ())
            for each in servers
            if each.ca_keys.get(kind)
        )
        for kind, name in (("kubernetes", "Kubernetes"), ("etcd", "etcd"))
    }
    differs["service account key"] = any(
        each.service_account_key not in ("", held.service_account_key) for each in servers
    )
    differs[_KEY] = any(
        {*(each.encryption_keys or ())} - {*held.encryption_keys} for each in servers
    )
    for version in sorted({each.removeprefix("v") for each in versions}):
        differs[f"Kubernetes version ({word(version)})"] = held.kubernetes not in ("", version)
    return [*(name for name in differs if differs[name]), *held.changed_records(directory)]


def _coverage(options: Options, cluster: Cluster, newest: Path) -> Iterator[Finding]:
    hosts = [
        each for host in cluster.control_plane if (each := parse(cluster.part(host, "installed")))
    ]
    try:
        held = coverage.read(options.inventory_dir, newest)
        lacks = (
            lacking(held, options.inventory_dir, hosts, cluster.api_versions.values())
            if held
            else []
        )
    except StateError as exc:
        yield warn(_STALE, exc.message, exc.fix)
        return
    except (StoreError, OSError) as exc:
        yield warn(_STALE, str(exc), "Take a snapshot.", [playbook("snapshot")])
        return
    if lacks:
        is_custom = _KEY in lacks and not any(ENCRYPTION in each.key_files for each in hosts)
        custom = f" It holds only {ENCRYPTION} in kube_cert_dir: back up any other encryption configuration yourself."
        yield warn(
            _STALE,
            f"The newest snapshot, {newest.name}, cannot rebuild the cluster: it lacks the current {some(lacks, 9)}.",
            f"Take a snapshot.{custom if is_custom else ''}",
            [playbook("snapshot")],
        )
    elif not held:
        yield Unknown(
            _STALE, f"{newest.name} is encrypted, and this directory has no record of its content."
        )
    elif not hosts:
        yield Unknown(_STALE, "No control plane host reported its keys.")

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Take an etcd snapshot, and verify it by restoring it to a temporary directory and counting its keys."""

from __future__ import annotations

import hashlib
import os
import re
import shutil
import subprocess
import time
from pathlib import Path
from typing import Any, Mapping, Sequence

from .._host.files import assignments, text
from . import archive
from .ask import BARE, AskError, ask, output
from .etcd import Places, database, is_empty, login, pod_settings

# Count all keys, not only those under /registry/: the network plugin may store keys elsewhere.
_COUNT = ["get", "", "--from-key", "--count-only", "--consistency=s", "--write-out=fields"]
_FOUND = re.compile(r'"Count"\s*:\s*([0-9]+)')
# Minimum ratio of restored keys to live keys. Below 1, because Kubernetes constantly writes and deletes keys,
# especially Events.
_LEAST = 0.9
_ASK_SECONDS = 10.0
_START_SECONDS = 60.0


class SnapshotError(Exception):
    """No reliable snapshot could be taken."""


def save(
    folder: Path,
    certificates: Sequence[str],
    places: Places,
    timeout: float,
    cluster: Mapping[str, Any],
) -> dict[str, Any]:
    """Write `folder`/etcd.tar.gz with a test-restored database. Return the number of keys and of bytes.

    The archive includes the certificate directories of etcd and Kubernetes, and those in `certificates`. `cluster` goes
    into the manifest. `folder` must be new and accessible only to root, and holds only the archive afterwards.
    `timeout` is in seconds, for the save and for the restore. Raises SnapshotError and OSError.
    """
    bin_dir = Path(places.etcdctl).parent
    service = assignments(text(places.env) or "")
    env = service or pod_settings(places)
    tls = login(env, places.certificates)
    if tls is None or not env.get("ETCDCTL_CACERT"):
        raise SnapshotError(
            f"this host is not an etcd member: neither {places.env} nor {places.manifest} configures one. Select a "
            "member with --limit"
        )
    for name in ("etcdctl", "etcd" if service else "etcdutl"):
        if not os.access(str(bin_dir / name), os.X_OK):
            raise SnapshotError(f"{bin_dir / name} is missing. Check bin_dir")
    _check_disk_space(folder, database(env))
    etcdctl = [places.etcdctl, *tls]
    snapshot = folder / archive.DATABASE
    try:
        before = _count(etcdctl)
    except SnapshotError:
        if is_empty(database(env)):
            raise
        before = 0
        _copy(database(env), snapshot)
    else:
        _do([*etcdctl, "snapshot", "save", str(snapshot)], timeout)
    keys = (_test_restore if service else _test_restore_offline)(
        snapshot, folder / "tried", bin_dir, timeout
    )
    if not keys or keys < before * _LEAST:
        raise SnapshotError(f"the test restore has {keys} keys, but the live etcd has {before}")
    cas = {archive.ETCD: Path(env["ETCDCTL_CACERT"]), archive.KUBERNETES: places.kubernetes_ca}
    files = {
        str(path).lstrip("/"): path.read_bytes()
        for directory in (*(ca.parent for ca in cas.values()), *map(Path, certificates))
        for path in sorted(directory.rglob("*"))
        if path.is_file()
    }
    ca_paths = {kind: str(path).lstrip("/") for kind, path in cas.items()}
    result = folder / "etcd.tar.gz"
    archive.write(result, snapshot, files, ca_paths, cluster)
    snapshot.unlink()
    try:
        archive.check_cluster(archive.read(result).fingerprints, cas)
    except archive.ArchiveError as exc:
        raise SnapshotError(f"the new archive {exc}") from exc
    return {"key_count": keys, "bytes": result.stat().st_size}


def _copy(source: Path, snapshot: Path) -> None:
    """Make a snapshot by copying the database file and appending its hash.

    This is for a member that serves no clients, such as one that restarted without quorum.
    """
    digest, changed = hashlib.sha256(), source.stat().st_mtime_ns
    with source.open("rb") as old, snapshot.open("wb") as new:
        while chunk := old.read(2**20):
            digest.update(chunk)
            new.write(chunk)
        new.write(digest.digest())
    if source.stat().st_mtime_ns != changed:
        raise SnapshotError(
            f"etcd does not respond, and {source} changed while it was copied. Stop etcd and try again"
        )


def _test_restore_offline(snapshot: Path, data: Path, bin_dir: Path, timeout: float) -> int:
    """Test-restore the snapshot, and return its number of keys according to etcdutl.

    This is for hosts on which kubeadm runs etcd, which have no etcd binary. Older versions of etcdutl count revisions
    instead of keys.
    """
    etcdutl = [str(bin_dir / "etcdutl"), "snapshot"]
    try:
        _do([*etcdutl, "restore", str(snapshot), f"--data-dir={data}"], timeout)
        argv = [*etcdutl, "status", str(data / "member/snap/db"), "--write-out=json"]
        return int(ask(argv, timeout)["totalKey"])
    except (AskError, KeyError, TypeError, ValueError) as exc:
        raise SnapshotError(f"etcdutl cannot read the restored database: {exc}") from exc
    finally:
        shutil.rmtree(str(data), ignore_errors=True)


def _check_disk_space(folder: Path, file: Path) -> None:
    """Require disk space for the snapshot, the test restore and the archive.

    etcd may share this disk, and stops if it fills up.
    """
    wanted = 3 * file.stat().st_size if file.is_file() else 0
    free = shutil.disk_usage(str(folder)).free
    if free < wanted:
        raise SnapshotError(
            f"{folder.parent} has {free >> 20} MiB free, but the snapshot needs three times the database size, "
            f"{wanted >> 20} MiB"
        )


def _do(argv: Sequence[str], timeout: float) -> str:
    return output(argv, timeout, Path(argv[0]).name, SnapshotError)


def _count(etcdctl: Sequence[str]) -> int:
    found = _FOUND.search(_do([*etcdctl, *_COUNT], _ASK_SECONDS))
    if not found:
        raise SnapshotError("etcdctl did not report the number of keys")
    return int(found.group(1))


def _test_restore(snapshot: Path, data: Path, bin_dir: Path, timeout: float) -> int:
    """Start a private, temporary etcd from the snapshot, and return its number of keys."""
    tool = bin_dir / "etcdutl"
    restore = str(tool if tool.exists() else bin_dir / "etcdctl")
    _do([restore, "snapshot", "restore", str(snapshot), f"--data-dir={data}"], timeout)
    # Use Unix sockets in a root-only directory: a TCP port would expose all Secrets to every user of the host.
    client, peer = data / "client", data / "peer"
    argv = [
        str(bin_dir / "etcd"), f"--data-dir={data}", f"--listen-client-urls=unix://{client}",
        f"--listen-peer-urls=unix://{peer}", "--advertise-client-urls=http://localhost:2379", "--log-level=error",
    ]  # fmt: skip
    process = subprocess.Popen(  # pylint: disable=ansible-bad-function
        [*BARE, *argv],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
    )
    try:
        until = time.monotonic() + _START_SECONDS
        while not client.exists() and process.poll() is None and time.monotonic() < until:
            time.sleep(0.1)
        while True:
            try:
                return _count([str(bin_dir / "etcdctl"), f"--endpoints=unix://{client}"])
            except SnapshotError:
                # Retry until the deadline: etcd listens before it has read its database, which may take longer than
                # etcdctl waits.
                if process.poll() is not None or time.monotonic() > until:
                    raise
                time.sleep(0.1)
    finally:
        process.kill()
        process.wait()
        shutil.rmtree(str(data), ignore_errors=True)

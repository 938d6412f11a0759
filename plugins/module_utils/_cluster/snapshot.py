# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A snapshot of etcd that is known to come back: it is restored beside the cluster, and its keys are counted."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import tarfile
import time
from pathlib import Path
from typing import Any, Sequence

from .._host.files import assignments, text
from .ask import BARE, output
from .etcd import Places, database, login

# Its name in the archive.
DATABASE = "snapshot.db"
# Each key of Kubernetes lies below /registry/; those of the network plugin do not.
_COUNT = ["get", "", "--from-key", "--count-only", "--write-out=fields"]
_FOUND = re.compile(r'"Count"\s*:\s*([0-9]+)')
# Kubernetes writes and deletes all the time, events above all.
_LEAST = 0.9
_ASK_SECONDS = 10.0
_START_SECONDS = 60.0


class SnapshotError(Exception):
    """There is no snapshot that could be relied on; the text says why."""


def save(
    folder: Path, certificates: Sequence[str], bin_dir: Path, timeout: float
) -> dict[str, Any]:
    """Put snapshot.db, tried, and these folders into folder/etcd.tar.gz; returns the number of keys and of bytes.

    folder is a new one, for root only, and holds nothing else afterwards. timeout is in seconds, for each of saving and
    restoring. Raises SnapshotError and OSError.
    """
    places = Places()
    env = assignments(text(places.env) or "")
    tls = login(env, places.certificates)
    programs = [bin_dir / name for name in ("etcd", "etcdctl")]
    missing = [str(program) for program in programs if not os.access(str(program), os.X_OK)]
    if tls is None or missing:
        raise SnapshotError(
            f"there is no etcd of Kubespray on this host: {missing[0] if missing else places.env} is not there"
        )
    _check_room(folder, database(env))
    etcdctl = [str(programs[1]), *tls]
    before = _count(etcdctl)
    snapshot = folder / DATABASE
    _do([*etcdctl, "snapshot", "save", str(snapshot)], timeout)
    keys = _tried(snapshot, folder / "tried", bin_dir, timeout)
    if not keys or keys < before * _LEAST:
        raise SnapshotError(f"what was restored of it has {keys} keys, and etcd has {before}")
    archive = folder / "etcd.tar.gz"
    with tarfile.open(str(archive), "w:gz", compresslevel=1) as tar:
        tar.add(str(snapshot), snapshot.name)
        for each in filter(os.path.isdir, dict.fromkeys(certificates)):
            tar.add(each, each.lstrip("/"))
    snapshot.unlink()
    return {"key_count": keys, "bytes": archive.stat().st_size}


def _check_room(folder: Path, file: Path) -> None:
    """etcd itself stops where its disk is full, which may be this one. The snapshot, what is restored, the archive."""
    wanted = 3 * file.stat().st_size if file.is_file() else 0
    free = shutil.disk_usage(str(folder)).free
    if free < wanted:
        raise SnapshotError(
            f"{folder.parent} has {free >> 20} MiB free, and three times etcd's database are {wanted >> 20} MiB"
        )


def _do(argv: Sequence[str], timeout: float) -> str:
    return output(argv, timeout, Path(argv[0]).name, SnapshotError)


def _count(etcdctl: Sequence[str]) -> int:
    found = _FOUND.search(_do([*etcdctl, *_COUNT], _ASK_SECONDS))
    if not found:
        raise SnapshotError("etcdctl does not say how many keys there are")
    return int(found.group(1))


def _tried(snapshot: Path, data: Path, bin_dir: Path, timeout: float) -> int:
    """How many keys an etcd has that was made of it; nobody else can reach that one."""
    tool = bin_dir / "etcdutl"
    restore = str(tool if tool.exists() else bin_dir / "etcdctl")
    _do([restore, "snapshot", "restore", str(snapshot), f"--data-dir={data}"], timeout)
    # By sockets in a folder for root only: a port would show all secrets to every login of the host.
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
                # etcd listens before it has read its database, which may take longer than etcdctl waits.
                if process.poll() is not None or time.monotonic() > until:
                    raise
                time.sleep(0.1)
    finally:
        process.kill()
        process.wait()
        shutil.rmtree(str(data), ignore_errors=True)

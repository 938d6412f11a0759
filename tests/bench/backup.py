# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Time and peak memory of an encrypted snapshot and its restore, by database size. README.md gives the method."""

from __future__ import annotations

import argparse
import json
import os
import random
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "unit"))

import static_etcd

MAX_MEGABYTES = 300


def memory(pid: int) -> int:
    """Return the proportional set size (PSS) of a process tree in bytes.

    Shells and their children are left out, because they run the modules that would normally run on a remote host.
    """
    root = Path(f"/proc/{pid}")
    try:
        if (root / "comm").read_text().strip() == "sh":
            return 0
        own = int((root / "smaps_rollup").read_text().split("Pss:")[1].split()[0]) * 1024
        children = " ".join(path.read_text() for path in root.glob("task/*/children"))
    except (OSError, IndexError):
        return 0
    return own + sum(memory(int(child)) for child in children.split())


def run(root: Path, playbook: str, **variables: object) -> tuple[float, float]:
    """Run a playbook, and return its seconds and its peak memory in MB."""
    argv = [
        "ansible-playbook",
        "-i",
        "hosts.json",
        f"k8n.cluster.{playbook}",
        "-e",
        json.dumps(variables),
    ]
    began, peak = time.monotonic(), 0
    with (root / "output").open("w") as output, subprocess.Popen(
        argv,
        cwd=root,
        stdin=subprocess.DEVNULL,
        stdout=output,
        stderr=output,
        env={**os.environ, "ANSIBLE_PIPELINING": "1"},
    ) as process:
        while process.poll() is None:
            peak = max(peak, memory(process.pid))
            time.sleep(0.2)
    if process.returncode:
        sys.exit((root / "output").read_text())
    return time.monotonic() - began, peak / 1e6


def measure(root: Path, binaries: Path, megabytes: int) -> dict[str, tuple[float, float]]:
    """Fill a new etcd, back it up and restore it."""
    subprocess.run(["age-keygen", "-o", root / "key"], check=True, capture_output=True)
    public = subprocess.check_output(["age-keygen", "-y", root / "key"], text=True)
    # A 1 MB value that compresses to a third. The archive of a 1 GB database is then larger than the memory target, so
    # the target is missed if the archive is held in memory.
    value = random.Random(0).randbytes(350_000).ljust(10**6)
    with static_etcd.cluster(root, binaries, 1) as (host,):
        for number in range(megabytes):
            host.etcdctl("put", f"/registry/{number}", stdin=value)
        saved = run(root, "snapshot", k8n_snapshot_recipients=public)
        host.etcdctl("del", "--prefix", "/registry/")
        (path,) = (root / ".k8n/snapshots").iterdir()
        step = {"members": ["n1"], "sources": ["n1"], "snapshot": str(path)}
        restored = run(
            root,
            "__internal.etcd_restore",
            _k8n_restore=step,
            k8n_snapshot_identity="key",
            _k8n_archive=f"{root}/upload",
        )
        count = host.etcdctl("get", "--prefix", "/registry/", "--count-only", "--write-out=fields")
        if f'"Count" : {megabytes}\n' not in count:
            sys.exit(f"Expected {megabytes} keys after the restore:\n{count}")
    return {"snapshot": saved, "restore": restored}


def main() -> int:
    """Run the benchmark, and return 1 if a time or memory target is missed."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binaries", type=Path, help="directory with etcd, etcdctl and etcdutl")
    parser.add_argument("--megabytes", type=int, nargs="+", default=[100, 1000])
    arguments = parser.parse_args()
    rates: dict[str, float] = {}
    missed = False
    for size in sorted(arguments.megabytes):
        with tempfile.TemporaryDirectory(dir="/var/tmp") as directory:
            results = measure(Path(directory), arguments.binaries.resolve(), size)
        for name, (seconds, peak) in results.items():
            print(f"{size} MB {name}: {seconds:.0f} s, control node {peak:.0f} MB", flush=True)
            missed |= (
                seconds / size > 1.2 * rates.setdefault(name, seconds / size)
                or peak > MAX_MEGABYTES
            )
    return int(missed)


if __name__ == "__main__":
    sys.exit(main())

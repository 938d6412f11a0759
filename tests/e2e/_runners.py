# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Use lab hosts as runners: remote machines on which apply runs Ansible for a batch of cluster hosts."""

from __future__ import annotations

import json
import shlex
import subprocess
import sys
import sysconfig
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from importlib.metadata import version
from threading import Event

from _cluster import APPLY, DEPLOY, NO_DOWNLOADS, LabCluster, well
from _kubernetes import ready

_PACKAGES = ("ansible-core", "ansible-runner", "jmespath", "netaddr")
_COLLECTIONS = (
    "ansible",
    "community/general",
    "community/crypto",
    "community/docker",
    "kubernetes/core",
)
_HEAD = "#!/bin/bash\nexport LC_ALL=C.UTF-8 TMPDIR=/opt/runner PYTHONPATH=/opt/runner\n"
_PROGRAMS = {
    "ansible-runner": 'exec python3 -m ansible_runner "$@"',
    "ansible-playbook": (
        'TIMEFORMAT="%U %S $*"; { time python3 -m ansible playbook "$@" 2>&3; } 3>&2 2>>/opt/runner/cpu'
    ),
}


def name(address: str) -> str:
    return f"node-{address.replace('.', '-')}"


NODES = [f"10.107.83.{number}" for number in range(11, 16)]
RUNNERS = ["10.107.83.21", "10.107.83.22"]
FIRST, *WORKERS = map(name, NODES)
LAYOUT = {"control_plane": NODES[:1], "etcd": 1, "workers": "all", "vars": NO_DOWNLOADS}


def deploy_first(cluster):
    cluster.listed(NODES[:1])
    install(cluster, RUNNERS)
    well(cluster.run(*DEPLOY))


def join(cluster, *options):
    """Run apply on a saved plan that adds workers, and assert that all nodes are Ready and in the state file."""
    well(ran := cluster.run(*APPLY, *options))
    assert (
        ready(cluster) == {host["name"] for host in cluster.recorded()["hosts"]} == {*cluster.hosts}
    )
    return ran


def install(cluster: LabCluster, addresses: Sequence[str]) -> None:
    """Install the local Ansible version on the runners, with wheels for their Python."""
    python = cluster.said(name(addresses[0]), "python3 -V").split()[1]
    site, archive = cluster.folder / "site", cluster.folder / "site.tar"
    subprocess.run(
        [sys.executable, "-m", "pip", "install", "-q", "--no-compile", "--target", site, "--python-version", python,
         "--only-binary=:all:", *(f"{each}=={version(each)}" for each in _PACKAGES)],
        check=True,
    )  # fmt: skip
    subprocess.run(
        ["tar", "cf", archive, "--exclude=__pycache__", "-C", site, ".", "-C", sysconfig.get_path("purelib"),
         *(f"ansible_collections/{each}" for each in _COLLECTIONS)],
        check=True,
    )  # fmt: skip
    for address in addresses:
        unpack = "sudo install -d -o $(id -un) /opt/runner && tar xf - -C /opt/runner"
        with archive.open("rb") as file:
            subprocess.run(["ssh", *cluster.ssh, address, unpack], stdin=file, check=True)
        for program, script in _PROGRAMS.items():
            text, path = shlex.quote(_HEAD + script), f"/usr/local/bin/{program}"
            cluster.said(name(address), f"echo {text} | sudo tee {path} && sudo chmod 755 {path}")
            cluster.said(name(address), f"{program} --version")
        cluster.said(name(address), "ssh -V && rm /opt/runner/cpu")


def option(cluster: LabCluster, addresses: Sequence[str]) -> tuple[str, str]:
    """Return the apply arguments that select these runners."""
    ssh = shlex.join(["ssh", *cluster.ssh, "-o", "ServerAliveInterval=10"])
    commands = [f"{ssh} {address} ansible-runner worker" for address in addresses]
    return "-e", json.dumps({"k8n_batch_runners": commands})


def batch_cpu(cluster: LabCluster, address: str) -> dict[str, float]:
    """Return the CPU seconds of each ansible-playbook run on the runner at `address`, keyed by its --limit.

    The runner's log is then deleted, so the next call reports only newer runs.
    """
    lines = cluster.said(name(address), "cat /opt/runner/cpu && rm /opt/runner/cpu").splitlines()
    return {
        words[words.index("--limit") + 1]: float(words[0]) + float(words[1])
        for words in map(str.split, lines)
    }


@contextmanager
def killed(cluster: LabCluster, runner: str, host: str, condition: str) -> Iterator[None]:
    """During the block, cut the power of `runner` as soon as the shell command `condition` succeeds on `host`."""
    over = Event()

    def watch() -> bool:
        while not over.wait(3):
            if cluster.on_host(host, condition).returncode == 0:
                cluster.lab("off", name(runner))
                return True
        return False

    with ThreadPoolExecutor(1) as pool:
        happened = pool.submit(watch)
        try:
            yield
        finally:
            over.set()
    assert happened.result(), f"{condition} never held on {host}"

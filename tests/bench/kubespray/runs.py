# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the real Kubespray under several Ansible settings, and measure each run."""

from __future__ import annotations

import configparser
import json
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

import yaml

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent.parent
sys.path.insert(0, str(ROOT / "tests" / "e2e"))

import _closed  # noqa: E402 # found by the line above
import _release  # noqa: E402 # found by the line above
from _cluster import LabCluster  # noqa: E402 # found by the line above
from _environment import (  # noqa: E402 # importing _closed has put its directory on sys.path
    COLLECTIONS,
    KUBESPRAY,
    this_collection_at,
)
from _release import collection  # noqa: E402 # found like _release

# The name of the play at which Kubespray's cluster.yml is cut off. Only the plays before it are measured.
NEXT_PLAY = "Install Kubernetes nodes"
# Where k8n.cluster.controller installs Kubespray in a cluster directory.
CURRENT = Path(".k8n") / "controller" / "current"
PLAYBOOK = "kubernetes_sigs.kubespray.cluster"
# The commit of this collection that the benchmark's variant "e" uses: the last one with only two speed-up callbacks.
# Merely disabling the newer callbacks would keep the later improvements of those two.
EARLIER = "4478836390c9d66c20860d6c811b7da4596c284c"


class Cost(NamedTuple):
    """The cost of one run: wall and control node CPU seconds, and the counts from the k8n_count callback."""

    wall: float
    cpu: float
    counted: Mapping[str, Any]


def set_up() -> Path:
    """Return the path of the installed Kubespray, or exit if it is missing."""
    kubespray = _closed.use_installed()
    if kubespray is None:
        sys.exit("Kubespray is not installed; `make setup` says how it gets there.")
    return kubespray


def kubesprays_config(version: str) -> str:
    """Return the ansible.cfg from Kubespray's repository, since the collection does not include it."""
    done = subprocess.run(
        ["git", "-C", str(_release.REPOSITORY), "show", f"{collection.revision(version)}:ansible.cfg"],
        capture_output=True, text=True, check=True,
    )  # fmt: skip
    return done.stdout


class Bench:
    """Runs Kubespray on a cluster with each of the Ansible settings to compare."""

    def __init__(
        self,
        cluster: LabCluster,
        folder: Path,
        kubespray: Path,
        release: str = "",
        whole: bool = False,
    ) -> None:
        """`kubespray` is the path of the installed Kubespray collection.

        If `release` is set, the Kubespray in the cluster directory is used instead. Unless `whole` is true, cluster.yml
        stops after the etcd play.
        """
        if release:
            kubespray = cluster.directory / CURRENT / "collections" / KUBESPRAY
        self.cluster, self.folder = cluster, folder
        self.kubespray, self.release = kubespray, release
        self.environment = {
            key: value
            for key, value in _release.activated(cluster.directory).items()
            if not key.startswith("ANSIBLE_")
        }
        self.collections = folder / "collections"
        copy = self.collections / KUBESPRAY
        shutil.copytree(kubespray, copy)
        plays = copy / "playbooks" / "cluster.yml"
        # Truncate the playbook, leaving the earlier plays unchanged.
        before, cut, _rest = plays.read_text(encoding="utf-8").partition(f"- name: {NEXT_PLAY}\n")
        assert cut, f"{plays} has no play {NEXT_PLAY!r} any more"
        if not whole:
            plays.write_text(before, encoding="utf-8")
        # Put the lab's SSH variables in group_vars, so that every ansible.cfg variant can log in. Only the one that
        # init writes finds the host keys by itself.
        login = yaml.safe_load((cluster.state / "vars.yml").read_text(encoding="utf-8"))
        file = cluster.directory / "group_vars" / "k8s_cluster" / "z-login.yml"
        file.write_text(yaml.safe_dump(login), encoding="utf-8")

    def versions(self) -> tuple[str, str]:
        """Return the versions of ansible-core and Kubespray in use."""
        core = subprocess.run(
            ["python", "-c", "from ansible.release import __version__; print(__version__)"],
            env=self.environment, capture_output=True, text=True, check=True,
        ).stdout.strip()  # fmt: skip
        return core, self._tag()

    def converge(self) -> None:
        """Prepare the hosts and run Kubespray once, so that all measured runs make the same changes."""
        for command in (["k8n.cluster.prepare"], ["-b", PLAYBOOK]):
            cost = self.run("d", command)
            print(
                f"  {command[-1]}  {cost.wall:6.1f} s, {cost.counted['changed']} changed",
                flush=True,
            )

    def measure(self, settings: Sequence[str], rounds: int) -> dict[str, list[Cost]]:
        costs: dict[str, list[Cost]] = {each: [] for each in settings}
        for number in range(rounds):
            for each in settings:
                cost = self.run(each, ["-b", PLAYBOOK])
                costs[each].append(cost)
                print(
                    f"  round {number + 1} ({each})  {cost.wall:6.1f} s, CPU {cost.cpu:6.1f} s,"
                    f" {cost.counted}",
                    flush=True,
                )
        return costs

    def run(self, settings: str, arguments: Sequence[str]) -> Cost:
        """Run ansible-playbook with new connections, and exit if it fails."""
        counted = self.folder / "count.json"
        sockets = self.folder / "cp"
        sockets.mkdir(exist_ok=True)
        # The truncated copy of Kubespray must come first in the path, because `make setup` installs the full Kubespray
        # next to this collection.
        earlier = [this_collection_at(EARLIER, self.folder)] if settings == "e" else []
        paths = [self.collections, *earlier, COLLECTIONS]
        environment = {
            **self.environment,
            "ANSIBLE_CONFIG": str(self._config(settings)),
            "ANSIBLE_COLLECTIONS_PATH": os.pathsep.join(map(str, paths)),
            "ANSIBLE_CALLBACK_PLUGINS": str(HERE / "callback"),
            # Keep the SSH control sockets in a directory of this cluster, whose path is short enough for a socket.
            "ANSIBLE_SSH_CONTROL_PATH_DIR": str(sockets),
            # Use one fact cache for all ansible.cfg variants. Otherwise the first run with Kubespray's would gather
            # facts that the run with init's has already cached, and leave them in /tmp.
            "ANSIBLE_CACHE_PLUGIN_CONNECTION": str(self.folder / "facts"),
            "K8N_COUNT": str(counted),
        }
        inventory = self.cluster.directory / "cluster.k8n.yml"
        with (self.folder / "log").open("w+b") as log:
            began = time.monotonic()
            process = subprocess.Popen(
                ["ansible-playbook", "-i", str(inventory), *arguments],
                cwd=self.cluster.directory, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
            )  # fmt: skip
            _pid, status, usage = os.wait4(process.pid, 0)
            wall = time.monotonic() - began
            log.seek(0)
            said = log.read().decode(errors="replace")
        self.disconnect()
        if status:
            sys.exit(f"({settings}) {' '.join(arguments)} failed:\n{said[-5000:]}")
        counts = json.loads(counted.read_text(encoding="utf-8"))
        return Cost(wall, usage.ru_utime + usage.ru_stime, counts)

    def disconnect(self) -> None:
        """Close the SSH connections that earlier runs left open."""
        for socket in (self.folder / "cp").iterdir():
            subprocess.run(
                ["ssh", "-o", f"ControlPath={socket}", "-O", "exit", "any"],
                check=False, capture_output=True,
            )  # fmt: skip

    def _earlier_config(self) -> Path:
        """Write a copy of init's ansible.cfg without the settings that were added after the commit EARLIER.

        The copy is in the cluster directory too, so that its relative paths work.
        """
        config = configparser.ConfigParser(interpolation=None)
        config.read(self._config("d"), encoding="utf-8")
        defaults = config["defaults"]
        defaults["callbacks_enabled"] = "k8n.cluster.compiled_templates, k8n.cluster.cleaned_facts"
        del defaults["internal_poll_interval"]
        path = self.cluster.directory / "e.cfg"
        with path.open("w", encoding="utf-8") as file:
            config.write(file)
        return path

    def _config(self, settings: str) -> Path:
        if settings == "d":
            return self.cluster.directory / "ansible.cfg"
        if settings == "e":
            return self._earlier_config()
        path = self.folder / f"{settings}.cfg"
        if settings == "a":
            path.write_text("[defaults]\n")
        elif settings == "c":
            shutil.copy(HERE / "reference.cfg", path)
        else:
            path.write_text(kubesprays_config(self._tag()), encoding="utf-8")
        return path

    def _tag(self) -> str:
        manifest = json.loads((self.kubespray / "MANIFEST.json").read_text(encoding="utf-8"))
        return self.release or collection.selecting(manifest["collection_info"]["version"])

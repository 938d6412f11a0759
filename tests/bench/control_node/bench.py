# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measure the control node's CPU time for Kubespray's early plays, with and without each speed-up.

The hosts are mocked in memory, so only the control node's work counts. The exit status is 1 if a task result differs
from the one without speed-ups. See tests/bench/README.md.
"""

from __future__ import annotations

import argparse
import json
import os
import platform
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

import yaml
from ansible.release import __version__ as CORE

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "sessions"))
from _environment import COLLECTIONS_PATH, KUBESPRAY, installed_kubespray

HERE = Path(__file__).resolve().parent
PATHS = os.environ.get("ANSIBLE_COLLECTIONS_PATH", COLLECTIONS_PATH)
ANSIBLE = (sys.executable, "-m", "ansible")
PLAYBOOK = "kubernetes_sigs.kubespray.cluster"
# The name of the play at which Kubespray's cluster.yml is cut off. Only the plays before it are measured.
NEXT_PLAY = "Install etcd"
SPEED_UPS = (
    "compiled_templates",
    "loaded_filters",
    "cleaned_facts",
    "grouped_forks",
    "compiled_modules",
)
SETTINGS: dict[str, Sequence[str]] = {
    "none": (),
    **{name: (name,) for name in SPEED_UPS},
    **{f"without_{name}": [other for other in SPEED_UPS if other != name] for name in SPEED_UPS},
    "all": SPEED_UPS,
}


class Cost(NamedTuple):
    """The user and system CPU seconds of one run."""

    user: float
    system: float


def main(hosts: int, rounds: int, settings: Sequence[str], arguments: Sequence[str]) -> int:
    """Measure each combination of speed-ups in `settings`, and print its CPU time relative to the first one."""
    installed = installed_kubespray(PATHS)
    if installed is None:
        print("Kubespray is not installed; `make setup` says how it gets there.", file=sys.stderr)
        return 2
    costs: dict[str, list[Cost]] = {each: [] for each in settings}
    wanted: list[str] = []
    with tempfile.TemporaryDirectory(prefix="k8n-") as name:
        folder = Path(name)
        prepare(folder, installed, hosts)
        for _round in range(rounds):
            # All at once, so that a machine whose speed drifts slows them equally.
            with ThreadPoolExecutor(len(settings)) as pool:
                runs = [*pool.map(lambda each: run(folder, each, arguments), settings)]
            for each, (cost, results) in zip(settings, runs, strict=True):
                costs[each].append(cost)
                wanted = wanted or results
                print(
                    f"  {each:<24} {cost.user:7.1f} s user, {cost.system:.1f} s system", flush=True
                )
                if results != wanted:
                    print("These came to something else:", *differences(wanted, results), sep="\n")
                    return 1
    print(f"\nansible-core {CORE}, Python {platform.python_version()}, {hosts} hosts,")
    print(f"{len(wanted)} results, the same in all runs; medians of {rounds}")
    print(f"{'':<24} {'user':>8} {'less by':>8} {'all CPU':>8} {'less by':>8}")
    for each in settings:
        row = ""
        for part in (lambda cost: cost.user, sum):
            first, median = (
                statistics.median(map(part, costs[one])) for one in (settings[0], each)
            )
            row += f" {median:6.1f} s {first / median:8.2f}"
        print(f"{each:<24}{row}")
    return 0


def prepare(folder: Path, kubespray: Path, hosts: int) -> None:
    """Write the inventory, mock facts and a modified copy of Kubespray into `folder`.

    The copy stops before the play NEXT_PLAY, accepts any ansible-core version and ignores task errors.
    """
    copy = folder / KUBESPRAY
    shutil.copytree(kubespray, copy, ignore=shutil.ignore_patterns(".git"))
    plays = copy / "playbooks"
    before, cut, _rest = (plays / "cluster.yml").read_text().partition(f"- name: {NEXT_PLAY}\n")
    assert cut, f"{plays}/cluster.yml has no play {NEXT_PLAY!r} any more"
    (plays / "cluster.yml").write_text(before)
    for name in ("cluster.yml", "boilerplate.yml", "internal_facts.yml"):
        text = (plays / name).read_text()
        # Ignore errors, because the mock hosts lack some results that tasks expect.
        (plays / name).write_text(
            text.replace(
                "  gather_facts: false\n", "  gather_facts: false\n  ignore_errors: true\n"
            )
        )
    window = (plays / "ansible_version.yml").read_text()
    (plays / "ansible_version.yml").write_text(
        re.sub(r"(maximal_ansible_version: ).*", r"\g<1>99", window)
    )
    names: dict[str, dict[str, str]] = {f"node{number}": {} for number in range(1, hosts + 1)}
    inventory = {
        "all": {
            "hosts": names,
            "vars": {
                "ansible_connection": "memory",
                "ansible_python_interpreter": "/usr/bin/python3",
            },
            "children": {
                "kube_control_plane": {"hosts": {"node1": {}}},
                "etcd": {"hosts": {"node1": {}}},
                "kube_node": {"hosts": names},
                # Define k8s_cluster in the inventory. Otherwise Kubespray fills it in the order in which hosts respond,
                # and run_once tasks would pick a different host from run to run.
                "k8s_cluster": {"children": {"kube_control_plane": {}, "kube_node": {}}},
            },
        }
    }
    (folder / "hosts.yml").write_text(yaml.safe_dump(inventory))
    said = subprocess.run(
        [*ANSIBLE, "adhoc", "localhost", "-c", "local", "-m", "ansible.builtin.setup"],
        check=True, capture_output=True, text=True,
    ).stdout  # fmt: skip
    service = {"source": "systemd", "state": "running", "status": "enabled"}
    # About as many services as a Kubernetes host has.
    services = {
        name: {"name": name, **service} for name in (f"unit-{n}.service" for n in range(180))
    }
    facts = {
        "setup": json.loads(said.partition("=> ")[2])["ansible_facts"],
        "service_facts": {"services": services},
    }
    (folder / "facts.json").write_text(json.dumps(facts))
    # An empty config, so that the user's is not read.
    (folder / "ansible.cfg").touch()


def run(folder: Path, setting: str, arguments: Sequence[str]) -> tuple[Cost, list[str]]:
    """Run Kubespray, and return the CPU time of all its processes and the result lines of all tasks."""
    own, speed_ups = Path(tempfile.mkdtemp(dir=folder)), SETTINGS[setting]
    environment = {
        **{key: value for key, value in os.environ.items() if not key.startswith("ANSIBLE_")},
        **{f"K8N_{name.upper()}": str(name in speed_ups) for name in SPEED_UPS},
        "ANSIBLE_CALLBACKS_ENABLED": ",".join(f"k8n.cluster.{name}" for name in SPEED_UPS),
        "ANSIBLE_CONFIG": str(folder / "ansible.cfg"),
        "ANSIBLE_COLLECTIONS_PATH": f"{folder}{os.pathsep}{PATHS}",
        "ANSIBLE_CONNECTION_PLUGINS": str(HERE / "connection"),
        "ANSIBLE_CALLBACK_PLUGINS": str(HERE / "callback"),
        "ANSIBLE_CACHE_PLUGIN": "jsonfile",
        "ANSIBLE_CACHE_PLUGIN_CONNECTION": str(own / "facts"),
        "ANSIBLE_GATHERING": "smart",
        "ANSIBLE_PIPELINING": "true",
        # The values that k8n.cluster.init sets for 20 hosts.
        "ANSIBLE_FORKS": "20",
        "ANSIBLE_INTERNAL_POLL_INTERVAL": "0.02",
        "ANSIBLE_DEPRECATION_WARNINGS": "false",
        # The order of sets decides how much memory a forked worker copies.
        "PYTHONHASHSEED": "0",
        "K8N_FACTS": str(folder / "facts.json"),
        "K8N_RESULTS": str(own / "results"),
    }
    with (own / "log").open("w") as log:
        process = subprocess.Popen(
            [*ANSIBLE, "playbook", "-i", str(folder / "hosts.yml"), "-b", PLAYBOOK, *arguments],
            env=environment, cwd=folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
        )  # fmt: skip
    _pid, status, usage = os.wait4(process.pid, 0)
    if status:
        sys.exit((own / "log").read_text()[-5000:])
    return Cost(usage.ru_utime, usage.ru_stime), sorted((own / "results").read_text().splitlines())


def differences(wanted: Sequence[str], results: Sequence[str]) -> list[str]:
    """Return up to ten missing and ten unexpected result lines."""
    return [
        *(f"- {line}" for line in wanted if line not in results)][:10] + [
        *(f"+ {line}" for line in results if line not in wanted)][:10]  # fmt: skip


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--hosts", type=int, default=3)
    parser.add_argument("--rounds", type=int, default=3, help="runs of each of the settings")
    parser.add_argument(
        "--only",
        default="none,all",
        help=f"settings, with commas; ratios are to the first. There are {', '.join(SETTINGS)}",
    )
    parser.add_argument("more", nargs="*", help="more arguments for ansible-playbook, after --")
    given = parser.parse_args()
    sys.exit(main(given.hosts, given.rounds, given.only.split(","), given.more))

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Time `k8n.cluster.preflight`, as a ratio to `ansible all -m ping` on the same hosts.

Both run alternately with the same inventory, settings and forks, over open connections. The etcd disk and download
checks have their own time budget and are turned off. Run as root; see tests/bench/README.md.
"""

from __future__ import annotations

import argparse
import ipaddress
import os
import runpy
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parent.parent.parent
FLEET = [sys.executable, str(ROOT / "tests" / "lab" / "fleet.py")]
STATE = ROOT / ".lab" / "fleet"
SIZES = (8, 32, 100, 300)
SETTINGS = runpy.run_path(str(ROOT / "plugins" / "plugin_utils" / "_ansible" / "settings.py"))
# The number of forks that k8n.cluster.init puts in ansible.cfg for a large cluster.
FORKS = SETTINGS["FORKS_PER_CORE"] * (os.cpu_count() or 1)
# The ansible.cfg that init writes, without the machine-specific settings.
CONFIG = """\
[defaults]
inventory = nodes.k8n.yml
forks = {forks}
timeout = 60
interpreter_python = auto_silent
force_valid_group_names = ignore
[ssh_connection]
pipelining = true
ssh_args = -o ControlMaster=auto -o ControlPersist=30m
# The connections end with their hosts.
control_path_dir = {folder}
"""
OWN_BUDGET = "{etcd_disk_slow: 'off', download_unreachable: 'off', registry_unreachable: 'off'}"


class Cost(NamedTuple):
    """The cost of a command: wall seconds, Ansible's CPU seconds, and the MiB of its largest process."""

    wall: float
    cpu: float
    memory: float


class Measured(NamedTuple):
    """A command to measure. `target` is the highest allowed ratio of its wall time to the baseline's."""

    name: str
    command: Sequence[str]
    target: float | None


def measured(against: Path | None = None) -> list[Measured]:
    """Return the commands to compare, with the baseline first."""
    playbook = ["ansible-playbook", "k8n.cluster.preflight", "-e", f"{{k8n_checks: {OWN_BUDGET}}}"]
    if against:
        return [
            Measured("preflight, baseline", [*with_checkout(against), *playbook], None),
            Measured("preflight, this one", playbook, 1.15),
        ]
    return [
        Measured("ansible all -m ping", ["ansible", "all", "-m", "ansible.builtin.ping"], None),
        Measured("preflight, hosts alone", [*playbook, "-e", "k8n_between=false"], 1.5),
        Measured("preflight, all of it", playbook, 2.0),
    ]


def with_checkout(collections: Path) -> list[str]:
    """Return a command prefix that makes Ansible load this collection from the path `collections`.

    Kubespray is still loaded from the current ANSIBLE_COLLECTIONS_PATH.
    """
    if not (collections / "ansible_collections/k8n/cluster/playbooks").is_dir():
        sys.exit(f"--against: {collections} does not contain ansible_collections/k8n/cluster.")
    usual = os.environ.get("ANSIBLE_COLLECTIONS_PATH", "")
    if not any(
        Path(each, "ansible_collections/kubernetes_sigs/kubespray").is_dir()
        for each in usual.split(":")
    ):
        sys.exit(
            "--against: ANSIBLE_COLLECTIONS_PATH must include Kubespray, or most checks do not run."
        )
    return ["env", f"ANSIBLE_COLLECTIONS_PATH={collections.resolve()}:{usual}"]


def main(sizes: Sequence[int], rounds: int, forks: int, commands: Sequence[Measured]) -> int:
    """Start and measure each number of hosts in `sizes`, and print one table. Return 1 if a target is missed."""
    missed = False
    print(f"{os.cpu_count()} cores, {forks} forks at most, medians of {rounds}", flush=True)
    print(f"{'hosts':>5}  {'':<22}  {'wall s':>7}  {'ratio':>5}  {'wanted':>6}  {'CPU s':>6}")
    for size in sizes:
        subprocess.run([*FLEET, "up", str(size)], check=True, stdout=subprocess.DEVNULL)
        try:
            costs = measure(rounds, forks, commands)
        finally:
            subprocess.run([*FLEET, "down"], check=True)
        floor = costs[commands[0].name].wall
        for name, _command, target in commands:
            cost = costs[name]
            ratio = cost.wall / floor
            missed |= target is not None and ratio > target
            wanted = "" if target is None else f"{target:.2f}"
            print(
                f"{size:>5}  {name:<22}  {cost.wall:7.2f}  {ratio:5.2f}  {wanted:>6}  {cost.cpu:6.2f}",
                flush=True,
            )
    return int(missed)


def addresses() -> list[str]:
    """Return the addresses of the hosts that tests/lab/fleet.py has started."""
    hosts = (STATE / "hosts").iterdir()
    found = [path.name.removeprefix("node-").replace("-", ".") for path in hosts]
    return sorted(found, key=ipaddress.IPv4Address)


def write_inventory(folder: Path, hosts: Sequence[str], forks: int, more: str = "") -> None:
    """Write ansible.cfg and the inventory for these addresses. `more` holds extra lines of ip_list options."""
    (folder / "ansible.cfg").write_text(CONFIG.format(forks=min(len(hosts), forks), folder=folder))
    (folder / "nodes.k8n.yml").write_text(
        f"plugin: k8n.cluster.ip_list\nnodes: [{', '.join(hosts)}]\n{more}"
    )
    (folder / "group_vars").mkdir()


def measure(rounds: int, forks: int, commands: Sequence[Measured]) -> dict[str, Cost]:
    """Run all `commands` in turn, `rounds` times, on the running hosts, and return the median cost of each."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        write_inventory(folder, addresses(), forks)
        (folder / "group_vars" / "all.yml").write_text((STATE / "vars.yml").read_text())
        run(measured()[0].command, folder)  # an unmeasured run that opens the SSH connections
        spent: dict[str, list[Cost]] = {command.name: [] for command in commands}
        for _round in range(rounds):
            for command in commands:
                spent[command.name].append(run(command.command, folder))
    return {
        name: Cost(*map(statistics.median, zip(*costs, strict=True)))
        for name, costs in spent.items()
    }


def run(command: Sequence[str], folder: Path) -> Cost:
    """Run a command in the network namespace that can reach the hosts, and return its cost.

    Exit if the command could not reach all hosts.
    """
    environment = {
        **os.environ,
        "ANSIBLE_CONFIG": str(folder / "ansible.cfg"),
        "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
    }
    with (folder / "log").open("w+b") as log:
        began = time.monotonic()
        process = subprocess.Popen(
            [*FLEET, "run", *command], cwd=folder, env=environment, stdout=log, stderr=log
        )
        _pid, status, usage = os.wait4(process.pid, 0)
        wall = time.monotonic() - began
        log.seek(0)
        said = log.read().decode(errors="replace")
    # Exit status 2 only means blocking findings, which do not invalidate the measurement.
    if os.waitstatus_to_exitcode(status) not in (0, 2) or "UNREACHABLE!" in said:
        sys.exit(f"{' '.join(command)} did not do its work:\n{said[-3000:]}")
    return Cost(wall, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024)


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sizes", type=int, nargs="*", default=SIZES, help="numbers of hosts")
    parser.add_argument("--rounds", type=int, default=3, help="runs of each command")
    parser.add_argument("--forks", type=int, default=FORKS, help="forks of each command, at most")
    parser.add_argument(
        "--against", type=Path, help="collections path of another commit, as the baseline"
    )
    return parser.parse_args()


if __name__ == "__main__":
    given = arguments()
    sys.exit(main(given.sizes, given.rounds, given.forks, measured(given.against)))

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compare a preflight that is split into batches on two remote runner machines with a single local run.

Both the cost and the findings are compared. Run as root; see tests/bench/README.md.
"""

from __future__ import annotations

import argparse
import json
import shlex
import shutil
import statistics
import subprocess
import sys
import sysconfig
import tempfile
from collections.abc import Sequence
from importlib.metadata import version
from pathlib import Path
from typing import Any, NamedTuple

from preflight import FLEET, FORKS, OWN_BUDGET, STATE, Cost, addresses, run, write_inventory

RUNNERS = 2
# The control plane and etcd hosts, which form a separate batch.
CONTROL_PLANE = ["10.116.1.11", "10.116.1.12", "10.116.1.13"]
PACKAGES = ("ansible-core", "ansible-runner", "jmespath", "netaddr")
THERE = "/opt/runner"
# A script that replaces ansible-playbook on a runner machine, and logs the host count, CPU seconds and peak memory of
# each run.
PLAYBOOK = f"""#!/usr/bin/python3
import os, subprocess, sys
limit = sys.argv[sys.argv.index("--limit") + 1][1:]
_pid, status, used = os.wait4(subprocess.Popen(["python3", "-m", "ansible", "playbook", *sys.argv[1:]]).pid, 0)
with open("{THERE}/costs", "a") as file:
    print(len(open(limit).readlines()), used.ru_utime + used.ru_stime, used.ru_maxrss / 1024, file=file)
sys.exit(os.waitstatus_to_exitcode(status))
"""
# Shell commands that break a host, keyed by the host's index. The hosts that get the same hostname are in different
# batches, so only a check across batches can find the duplicate.
FAULTS = {
    1: "hostname twin",
    4: "hostname twin",
    5: "hostname twin",
    6: "mkdir -p /etc/kubernetes/manifests && touch /etc/kubernetes/manifests/kube-apiserver.yaml",
    7: "rm /usr/bin/python3*",
    8: "rm /etc/sudoers.d/*",
}
FOUND = {"hostname_duplicate", "cluster_member_moved", "python_missing", "sudo_password_required"}


class Batch(NamedTuple):
    """The cost of one batch on its runner: CPU seconds, and the MiB of the largest process."""

    hosts: float
    cpu: float
    memory: float


def on(address: str, *command: str) -> list[str]:
    """Return the ssh command that runs `command` on a benchmark host.

    The ssh command works only in the network namespace of tests/lab/fleet.py.
    """
    name = f"node-{address.replace('.', '-')}"
    return ["ssh", "-F", str(STATE / "ssh_config"), name, shlex.join(command)]


def as_root(address: str, script: str, given: bytes = b"") -> str:
    argv = [*FLEET, "run", *on(address, "sudo", "sh", "-ec", script)]
    return subprocess.run(argv, input=given, stdout=subprocess.PIPE, check=True).stdout.decode()


def install(runners: Sequence[str], folder: Path) -> None:
    """Install the Python packages that docs/large-sites.md requires of a runner machine on the hosts in `runners`."""
    python = as_root(runners[0], "python3 -V").split()[1]
    subprocess.run(
        [sys.executable, "-m", "pip", "install", "-q", "--target", str(folder), "--python-version", python,
         "--only-binary=:all:", "--no-compile", *(f"{name}=={version(name)}" for name in PACKAGES)],
        check=True,
    )  # fmt: skip
    utils = Path("ansible_collections/ansible/utils")
    shutil.copytree(sysconfig.get_path("purelib") / utils, folder / utils)
    (folder / "bin/ansible-playbook").write_text(PLAYBOOK)
    packed = subprocess.run(["tar", "-cC", str(folder), "."], capture_output=True, check=True)
    for runner in runners:
        as_root(runner, f"mkdir {THERE}; tar -xC {THERE}; chown -R server {THERE}", packed.stdout)


def findings(folder: Path) -> list[Any]:
    """Return the last run's findings and the status of each check on each host, and delete the report."""
    path = folder / "reports/preflight.json"
    report = json.loads(path.read_text())
    path.unlink()
    return [
        sorted((each["check"], each["severity"], each["hosts"]) for each in report["findings"]),
        [{name: check["status"] for name, check in host["checks"].items()} for host in report["hosts"]],
    ]  # fmt: skip


def row(name: str, cost: Cost, batches: Sequence[Batch], same: str) -> None:
    there = [sum(each.cpu for each in batches), max((each.memory for each in batches), default=0)]
    numbers = "".join(f"{number:11.0f}" for number in (*cost, *there))
    print(f"{name:<10}{numbers}  {same}", flush=True)


def measure(folder: Path, size: int, counts: Sequence[int]) -> bool:
    """Run preflight unsplit and in batches, and print the costs. Return True if all runs had the same findings."""
    hosts, runners = addresses()[:size], addresses()[size:]
    # Use the same number of forks in all runs, because a preflight check evaluates that setting and the findings must
    # match.
    write_inventory(
        folder, hosts, FORKS // RUNNERS, f"control_plane: {CONTROL_PLANE}\netcd: {CONTROL_PLANE}\n"
    )
    (folder / ".k8n").mkdir()
    (folder / ".k8n/init.json").write_text("{}")
    # These SSH settings avoid absolute paths of this machine, which do not exist on the runner machines.
    login = {
        "ansible_user": "server",
        "ansible_control_path_dir": "~/.ansible/cp",
        "ansible_ssh_common_args": "-o UserKnownHostsFile=known_hosts",
        # A short ControlPersist, so that every run opens its own connections.
        "ansible_ssh_args": "-o ControlMaster=auto -o ControlPersist=10",
    }
    (folder / "group_vars/all.yml").write_text(json.dumps(login))
    shutil.copy(STATE / "known_hosts", folder)
    for place, script in FAULTS.items():
        as_root(hosts[place], script)
    worker = f"env PYTHONPATH={THERE} PATH={THERE}/bin:/usr/bin python3 -m ansible_runner worker"
    machines = {
        "k8n_batch_runners": [shlex.join(on(runner, *worker.split())) for runner in runners]
    }

    def play(playbook: str, *options: str) -> Cost:
        given = ["-e", f"{{k8n_checks: {OWN_BUDGET}}}", "--private-key", str(STATE / "id_ed25519")]
        return run(["ansible-playbook", f"k8n.cluster.{playbook}", *given, *options], folder)

    print(f"{'':<10}{'wall s':>11}{'CPU s':>11}{'MiB':>11}{'runners: s':>11}{'MiB':>11}")
    cost = play("preflight")
    whole = findings(folder)
    checks = {check for check, *_rest in whole[0]}
    row("one run", cost, [], ", ".join(sorted(checks)))
    if not checks >= FOUND:
        sys.exit(f"It has not found {', '.join(FOUND - checks)}.")
    is_same, measured = True, []
    for count in counts:
        most = -(-(size - len(CONTROL_PLANE)) // (count - 1))
        play("batches", "-e", f"k8n_batches_dir=batches k8n_batch_size={most}")
        cost = play("run_batches", "-e", json.dumps(machines))
        said = "".join(as_root(each, f"cat {THERE}/costs; rm {THERE}/costs") for each in runners)
        batches = [Batch(*map(float, line.split())) for line in said.splitlines()]
        found = findings(folder)
        other = [
            each for each in (*found[0], *whole[0]) if (each in whole[0]) != (each in found[0])
        ]
        row(f"{len(batches)} batches", cost, batches, "the same" if found == whole else f"OTHER: {other}")  # fmt: skip
        is_same &= found == whole
        measured += batches
    for what, unit in (("cpu", "s of CPU"), ("memory", "MiB")):
        line = statistics.linear_regression(
            [each.hosts for each in measured], [getattr(each, what) for each in measured]
        )
        print(f"A batch takes {line.intercept:.1f} {unit}, and {line.slope:.3f} for each host.")
    return is_same


def main(size: int, counts: Sequence[int]) -> int:
    """Start `size` hosts and measure them. Return 1 if the batches' findings differ from those of a single run."""
    subprocess.run([*FLEET, "up", str(size + RUNNERS)], check=True)
    try:
        with tempfile.TemporaryDirectory() as site, tempfile.TemporaryDirectory() as folder:
            install(addresses()[size:], Path(site))
            return int(not measure(Path(folder), size, counts))
    finally:
        subprocess.run([*FLEET, "down"], check=True)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("hosts", type=int, nargs="?", default=300)
    parser.add_argument("--batches", type=int, nargs="+", default=[2, 4, 8], help="their numbers")
    arguments = parser.parse_args()
    sys.exit(main(arguments.hosts, arguments.batches))

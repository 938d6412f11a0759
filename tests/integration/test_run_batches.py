# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run preflight in batches of hosts on two remote runner machines, one of which dies during its batch."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Callable
from importlib.metadata import version
from pathlib import Path
from typing import Any

import yaml
from conftest import BUSY, run

NODES = {"n1": "10.97.1.11", "n2": "10.97.1.12"}
RUNNERS = {"r1": "10.97.2.11", "r2": "10.97.2.12"}
LAB = "name: runners\nhosts:\n" + "".join(
    f"  - {{name: {name}, address: {address}}}\n" for name, address in {**NODES, **RUNNERS}.items()
)
INVENTORY = {
    "all": {
        "vars": {"ansible_user": "server", **yaml.safe_load(BUSY.read_text())},
        "hosts": {name: {"ansible_host": address} for name, address in NODES.items()},
        "children": {
            "kube_control_plane": {"hosts": {"n1": None}},
            "etcd": {"hosts": {"n1": None}},
            "kube_node": {"hosts": {"n2": None}},
        },
    }
}
SECRET = "correct horse"
LIBRARIES = "/opt/runner"


def on(host: str, *command: str) -> str:
    """Run a command as root on a host and return its output."""
    done = subprocess.run(
        ["podman", "exec", f"k8n-runners-{host}", *command],
        capture_output=True,
        text=True,
        check=True,
    )
    return done.stdout.strip()


def install(host: str, site: Path, playbook: str) -> None:
    """Install Ansible and ansible-runner on a host. `playbook` is the shell script to use as ansible-playbook."""
    subprocess.run(["podman", "cp", str(site), f"k8n-runners-{host}:{LIBRARIES}"], check=True)
    on(host, "chmod", "-R", "a+rX", LIBRARIES)
    module = f"PYTHONPATH={LIBRARIES} exec python3 -m"
    programs = {"ansible-runner": f'{module} ansible_runner "$@"', "ansible-playbook": playbook}
    for name, script in programs.items():
        path = f"/usr/local/bin/{name}"
        on(host, "sh", "-c", 'printf "#!/bin/sh\\n%s\\n" "$1" > "$0"; chmod 755 "$0"', path, script)


def site_packages(folder: Path, python: str) -> Path:
    """Install this machine's versions of ansible-core and ansible-runner into `folder`, for Python version `python`."""
    wanted = [f"{name}=={version(name)}" for name in ("ansible-core", "ansible-runner")]
    done = run(
        sys.executable, "-m", "pip", "install", "-q", "--target", str(folder), "--python-version", python,
        "--only-binary=:all:", *wanted,
    )  # fmt: skip
    assert done.code == 0, done.output
    return folder


def findings(path: Path) -> list[Any]:
    return [(each["check"], each["hosts"]) for each in json.loads(path.read_text())["findings"]]


def test_batched_preflight_gives_the_same_report_as_a_single_run_even_if_a_runner_dies(
    boot: Callable[[str], Path], tmp_path: Path
) -> None:
    state = boot(LAB)
    python = on("r1", "python3", "-c", "import sys; print('%d.%d' % sys.version_info[:2])")
    site = site_packages(tmp_path / "site", python)
    # Make the runner r1 kill its ansible-runner with SIGKILL, like a power loss. After any other signal, ansible-runner
    # would still send its partial results.
    install("r1", site, "pkill -KILL -f ansible_runner")
    module = f"PYTHONPATH={LIBRARIES} exec python3 -m"
    install("r2", site, f'echo "$*" >> /tmp/argv; {module} ansible playbook "$@"')

    # A cluster directory like the one that init creates.
    here = tmp_path / "prod"
    (here / ".k8n").mkdir(parents=True)
    (here / ".k8n" / "init.json").write_text("{}")
    shutil.copy(state / "known_hosts", here)
    (here / "hosts.yml").write_text(json.dumps(INVENTORY))
    (here / "ansible.cfg").write_text(
        "[defaults]\ninventory = hosts.yml\n[ssh_connection]\nssh_args = -o StrictHostKeyChecking=yes "
        f"-o UserKnownHostsFile={here}/known_hosts -o GlobalKnownHostsFile=/dev/null\n"
    )
    (here / "secret.yml").write_text(f"token: {SECRET}\n")
    # Hide Kubespray, because the runners have only Ansible and not Kubespray's other dependencies.
    alone = {"ANSIBLE_COLLECTIONS_PATH": os.environ["PYTHONPATH"]}

    def play(playbook: str, *options: str) -> str:
        key = str(state / "id_ed25519")
        return run(
            "ansible-playbook", f"k8n.cluster.{playbook}", "--private-key", key, *options, cwd=here, env=alone
        ).output  # fmt: skip

    play("batches", "-e", "k8n_batches_dir=batches", "-e", "k8n_batch_size=1")
    machines = [f"ssh -F {state}/ssh_config {name} ansible-runner worker" for name in RUNNERS]
    said = play(
        "run_batches", "-e", "@secret.yml", "-e", json.dumps({"k8n_batch_runners": machines}),
        "-e", "k8n_report_dir=merged",
    )  # fmt: skip
    play("preflight", "-e", "k8n_report_dir=whole")

    assert f"LOST: {machines[0]}: " in said, said
    assert "2 of 2 batches | " in said
    assert findings(here / "merged/preflight.json") == findings(here / "whole/preflight.json"), said
    argv = on("r2", "cat", "/tmp/argv")
    assert argv.count("k8n.cluster.preflight") == 2
    assert SECRET not in argv
    # The runner r2 must have deleted the files that it was sent, such as the inventory.
    assert on("r2", "find", "/tmp", "-name", "hosts.yml") == ""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make demo`: go from a list of addresses to Ready nodes on real SSH hosts, three of which have a fault.

If Kubespray or a Go toolchain is missing, the demo stops earlier and explains why.
"""

from __future__ import annotations

import argparse
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

import yaml

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "e2e"))
import _closed
import _place
import _programs
import _wanted
from serve import SERVING

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
WORK = ROOT / ".demo"
LAB = [sys.executable, str(ROOT / "tests" / "lab" / "lab.py")]
SPEC = HERE / "lab.yml"
# Maps each deliberately broken host in lab.yml to a description of its fault and the id of the preflight check that
# must report it.
MISTAKES = {
    "node-10-77-1-12": ("an SSH user without sudo", "sudo_password_required"),
    "node-10-77-2-11": (
        "a renamed host whose sudo waits for an unresponsive name server",
        "sudo_slow",
    ),
    "node-10-77-3-11": ("a wrong hostname", "hostname_mismatch"),
}
# Matches the Kubespray task that fails without internet access, after all earlier tasks have run.
FIRST_DOWNLOAD = re.compile(r"download", re.IGNORECASE)
# The address on which the demo's download servers listen, and the name of the file with their process ID.
GATEWAY = "10.77.1.1"
SERVERS = "servers.pid"


class DemoError(Exception):
    """A step of the demo had an unexpected result. The message names the step."""


@dataclass(frozen=True)
class Run:
    """The exit status and output of an ansible-playbook run."""

    code: int
    output: str


def title(text: str) -> None:
    print(f"\n\033[1m=== {text}\033[0m" if sys.stdout.isatty() else f"\n=== {text}", flush=True)


def playbook(name: str, *arguments: str, callback: str = "default") -> Run:
    """Run one of our playbooks in the demo directory, streaming its output."""
    command = ["ansible-playbook", f"k8n.cluster.{name}", *arguments]
    print(f"$ cd {WORK} && {shlex.join(command)}", flush=True)
    env = {key: value for key, value in os.environ.items() if not key.startswith("ANSIBLE_")}
    env.update(
        PATH=f"{Path(sys.executable).parent}{os.pathsep}{env['PATH']}",
        ANSIBLE_CONFIG=str(WORK / "ansible.cfg"),
        ANSIBLE_HOME=str(ROOT / ".cache" / "ansible"),
        ANSIBLE_STDOUT_CALLBACK=callback,
        PYTHONUNBUFFERED="1",
    )
    if sys.stdout.isatty():
        env["ANSIBLE_FORCE_COLOR"] = "1"
    lines = []
    with subprocess.Popen(
        command, cwd=WORK, env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ) as process:
        assert process.stdout is not None
        for line in process.stdout:
            print(line, end="", flush=True)
            lines.append(re.sub(r"\x1b\[[0-9;]*m", "", line))
    return Run(process.returncode, "".join(lines))


@dataclass(frozen=True)
class Stage:
    """A variant of the demo: the hosts of lab.yml to boot, and extra lab options, inventory options and group_vars."""

    hosts: Sequence[str]
    lab: Mapping[str, object] = field(default_factory=dict)
    inventory: Mapping[str, object] = field(default_factory=dict)
    group_vars: Mapping[str, str] = field(default_factory=dict)
    to_ready: bool = False
    kubectl: Path | None = None
    collections: str = _closed.COLLECTIONS_PATH


def stage(first_download: bool) -> Stage:
    """Choose how far the demo goes: up to Ready nodes if possible, otherwise up to Kubespray's first download."""
    spec = yaml.safe_load(SPEC.read_text(encoding="utf-8"))
    every = [host["name"] for host in spec["hosts"]]
    closed = {"closed.yml": (HERE / "group_vars_closed.yml").read_text(encoding="utf-8")}
    earlier = Stage(every, group_vars=closed)
    if first_download:
        # Respect ANSIBLE_COLLECTIONS_PATH: the tests set it to a path without Kubespray if Kubespray does not support
        # the running ansible-core.
        paths = os.environ.get("ANSIBLE_COLLECTIONS_PATH", earlier.collections)
        return replace(earlier, collections=paths)
    if _closed.use_installed() is None:
        return earlier
    missing = _programs.missing_toolchain()
    if missing:
        print(f"{missing}\nWithout it this demo ends at Kubespray's first download.")
        return earlier
    title("Building the cluster's binaries and images: 10 to 20 minutes, then cached")
    began = time.monotonic()
    place = _place.make(
        lambda text: print(f"  {time.monotonic() - began:4.0f} s  {text}", flush=True)
    )
    return Stage(
        # Only the hosts with a fault; more hosts would just take longer on one machine.
        [host for host in every if host in MISTAKES],
        lab={"kubernetes": True},
        group_vars=place.group_vars(GATEWAY),
        to_ready=True,
        kubectl=next(place.files.rglob("kubectl")),
    )


def up(chosen: Stage) -> None:
    """Boot the hosts, and write the files that a user would write."""
    title(f"{len(chosen.hosts)} hosts in three subnets, over real SSH; three of them are broken")
    for host, (mistake, _id) in MISTAKES.items():
        print(f"  {host}: {mistake}")
    stop_servers()
    shutil.rmtree(WORK, ignore_errors=True)
    (WORK / "group_vars" / "all").mkdir(parents=True)
    WORK.chmod(0o700)
    spec = yaml.safe_load(SPEC.read_text(encoding="utf-8"))
    spec["hosts"] = [host for host in spec["hosts"] if host["name"] in chosen.hosts]
    (WORK / "lab.yml").write_text(yaml.safe_dump({**spec, **chosen.lab}), encoding="utf-8")
    subprocess.run([*LAB, "up", str(WORK / "lab.yml")], check=True)
    if chosen.to_ready:
        serve()
    config = (HERE / "ansible.cfg").read_text(encoding="utf-8")
    paths = f"[defaults]\ncollections_path = {chosen.collections}\n"
    (WORK / "ansible.cfg").write_text(config.replace("[defaults]\n", paths), encoding="utf-8")
    source = (HERE / "cluster.k8n.yml").read_text(encoding="utf-8")
    addresses = [str(host["address"]) for host in spec["hosts"]]
    if chosen.to_ready:
        source = re.sub(r"^nodes: .*$", f"nodes: {' '.join(addresses)}", source, flags=re.M)
    (WORK / "cluster.k8n.yml").write_text(source, encoding="utf-8")
    shutil.copy(HERE / "group_vars_all.yml", WORK / "group_vars" / "all" / "cluster.yml")
    shutil.copy(ROOT / ".lab" / "demo" / "vars.yml", WORK / "group_vars" / "all" / "login.yml")
    shutil.copy(ROOT / "tests" / "lab" / "busy.yml", WORK / "group_vars" / "all")
    (WORK / "group_vars" / "k8s_cluster").mkdir()
    for name, text in chosen.group_vars.items():
        (WORK / "group_vars" / "k8s_cluster" / name).write_text(text, encoding="utf-8")


def serve() -> None:
    """Start the download servers. They keep running after the demo, until `make demo-down`."""
    with (WORK / "servers.log").open("wb") as log:
        process = subprocess.Popen(
            [sys.executable, str(ROOT / "tests" / "e2e" / "serve.py"), GATEWAY],
            stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True,
        )  # fmt: skip
    (WORK / SERVERS).write_text(str(process.pid))
    while SERVING not in (WORK / "servers.log").read_text(encoding="utf-8").splitlines():
        if process.poll() is not None:
            raise DemoError(f"The download servers exited: see {WORK / 'servers.log'}.")
        time.sleep(0.2)


def stop_servers() -> None:
    """Stop the download servers, if they are running."""
    try:
        os.kill(int((WORK / SERVERS).read_text()), signal.SIGTERM)
    except (OSError, ValueError):
        return  # never started, or already exited


def expect(run: Run, code: int, what: str) -> None:
    if run.code != code:
        raise DemoError(f"{what}: ansible-playbook exited with status {run.code}; expected {code}.")


def demo(chosen: Stage) -> str:
    """Run all steps of the demo, and return the closing text."""
    up(chosen)
    title("1. preflight: every problem on every host, in one table; this run is expected to fail")
    first = playbook("preflight")
    expect(first, 2, "preflight on broken hosts")
    for host, (mistake, problem) in MISTAKES.items():
        if not re.search(
            rf"^{host} .*{problem}:|^{host} .*\n(?:\s.*\n)*?\s.*{problem}:", first.output, re.M
        ):
            raise DemoError(f"preflight did not name {mistake} ({problem}) on {host}.")
    if re.search(r"\b(download|registry)_unreachable:", first.output):
        raise DemoError("the hosts do not reach what this demo serves to them.")
    title("2. prepare: fix them, with root's password for su from .demo/group_vars/all/cluster.yml")
    expect(playbook("prepare"), 0, "prepare")
    title("3. preflight again: nothing left")
    second = playbook("preflight")
    expect(second, 0, "preflight after prepare")
    every = len(chosen.hosts)
    if f"PREFLIGHT: {every} of {every} hosts without findings." not in second.output:
        raise DemoError("preflight after prepare still names problems.")
    title("4. deploy: checks, prepare, checks, then the real Kubespray, then verify")
    if not chosen.to_ready:
        return verdict(playbook("deploy", "-b"))
    fetch = ("-e", '{"k8n_fetch_kubeconfig": true}')
    # The progress callback condenses Kubespray's 1,300 tasks into about fifty lines.
    ran = playbook("deploy", "-b", *fetch, callback="k8n.cluster.progress")
    expect(ran, 0, "deploy")
    if "Workload test passed" not in ran.output:
        raise DemoError("the workload test of verify did not pass.")
    return nodes(chosen)


def nodes(chosen: Stage) -> str:
    """Return the closing text: the output of `kubectl get nodes`, the kubeconfig path and what to try next."""
    kubectl = WORK / "kubectl"
    shutil.copy(chosen.kubectl, kubectl)
    kubectl.chmod(0o755)
    kubeconfig = WORK / "artifacts" / "admin.conf"
    command = [str(kubectl), "--kubeconfig", str(kubeconfig), "get", "nodes"]
    listed = subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout
    if len(re.findall(r"^\S+ +Ready ", listed, re.M)) != len(chosen.hosts):
        raise DemoError(f"not every node is Ready:\n{listed}")
    return (
        f"The three mistakes were named by preflight and fixed by prepare; Kubespray installed the cluster, and it "
        f"passed the workload test of verify.\n\n$ kubectl get nodes\n{listed}\n"
        f"The kubeconfig is {kubeconfig} (admin credentials, mode 0600). To try next:\n"
        f"  export KUBECONFIG={kubeconfig}\n"
        f"  .demo/kubectl get pods --all-namespaces --output wide\n"
        f"  cd .demo && ../.venv/bin/ansible-playbook k8n.cluster.verify -b"
    )


def verdict(run: Run) -> str:
    """Return a summary of how far deploy got and why it stopped, based on its output."""
    named = "The three mistakes were named by preflight, fixed by prepare, and the second preflight found nothing.\n"
    if "Kubespray is not installed" in run.output:
        return named + (
            "Kubespray did NOT run: it is not installed and could not be fetched. See the lines of `setup` above."
        )
    tasks = re.findall(r"^TASK \[(.+?)\] \*", run.output, re.M)
    plays = re.findall(r"^PLAY \[(.+?)\] \*", run.output, re.M)
    ours = next(
        (n for n, task in enumerate(tasks) if "Check 2." in task or "Ansible version" in task), None
    )
    if ours is None:
        raise DemoError("Kubespray's own plays did not start.")
    kubespray = (
        f"Kubespray's own plays ran on the five hosts: {len(tasks) - ours} of its tasks, "
        f"up to the play '{plays[-1]}'"
    )
    if run.code == 0:
        return f"{named}{kubespray}, and to the end."
    failed = re.search(r"^fatal: \[(.+?)\].*?$", run.output[run.output.rindex("TASK [") :], re.M)
    reason = failed.group(0)[:400] if failed else "see above"
    if "censored" in reason:
        reason = "Kubespray hides why (no_log: true); its retries are above."
    text = f"{named}{kubespray}.\nIt stopped at the task '{tasks[-1]}':\n  {reason}\n"
    if not FIRST_DOWNLOAD.search(tasks[-1]):
        raise DemoError(text + "That is not the first download, where it has to stop here.")
    return text + (
        "That is its first download: the lab's hosts deliberately have no internet access. "
        "On machines with internet access, the same command continues; that has not been run in this demo."
    )


def main() -> int:
    """Run or remove the demo. Return 1 if it fails."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--down", action="store_true", help="remove everything that the demo made")
    parser.add_argument(
        "--first-download", action="store_true",
        help="end at Kubespray's first download, as where there is no Go toolchain",
    )  # fmt: skip
    parser.add_argument(
        "--prepare-only", action="store_true", help="only start the hosts and run prepare"
    )
    arguments = parser.parse_args()
    if arguments.down:
        stop_servers()
        subprocess.run([*LAB, "down", str(SPEC)], check=True)
        subprocess.run([*LAB, "clean"], check=True)
        shutil.rmtree(WORK, ignore_errors=True)
        print("The demo's hosts, network, files and image are gone.")
        return 0
    try:
        if arguments.prepare_only:
            up(stage(first_download=True))
            return playbook("prepare").code
        text = demo(stage(arguments.first_download))
    except (
        DemoError, _programs.BuildError, _wanted.EvaluationError, subprocess.CalledProcessError
    ) as exc:  # fmt: skip
        print(f"\nThe demo failed: {exc}", file=sys.stderr)
        return 1
    title("Result")
    print(text)
    print("The hosts are still up; `make demo-down` removes them and all that the demo made.")
    return 0


if __name__ == "__main__":
    sys.exit(main())

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A cluster as its user has it: a list of addresses, a directory made by init, and runs of its site.yml."""

from __future__ import annotations

import json
import os
import re
import shlex
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import _measured
import _release
import yaml

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
LAB = [sys.executable, str(ROOT / "tests" / "lab" / "lab.py")]
# The callback by which the audit is held against Kubespray's own checks, too.
RECORDER = ROOT / "tests" / "integration" / "gates"
DEPLOY = ("ansible-playbook", "site.yml", "-b")
# The same in one command, also where the directory is not there yet; -b is its own business.
UP = ("ansible-playbook", "k8n.cluster.up")
VERIFY = ("ansible-playbook", "k8n.cluster.verify", "-b")
PLAN = ("ansible-playbook", "k8n.cluster.plan", "-b")
APPLY = ("ansible-playbook", "k8n.cluster.apply", "-b")
# For a plan that resets a host.
NAMED = ("-e", "k8n_reset=cluster.local")
SNAPSHOT = ("ansible-playbook", "k8n.cluster.snapshot", "-b")
KUBESPRAY = ("ansible-playbook", "k8n.cluster.kubespray", "-b")
ADOPT = ("ansible-playbook", "k8n.cluster.adopt", "-b")
# ip_list's vars for what is not about downloads: kubelet pulls its images itself, without 26 tasks for each of them,
# which take 15 to 50 s of a run of cluster.yml.
NO_DOWNLOADS = {"all": {"download_container": False}}
# Seconds. On two cores that do nothing else the longest run takes ten minutes.
RUN_AT_MOST = 3600
# The status of a killed run, here or through ssh.
KILLED = (-signal.SIGKILL, 255)


@dataclass(frozen=True)
class Result:
    """How one task ended on one host (passes, not_run, fails or unreachable), and when, in seconds of the epoch."""

    play: str
    at: float
    task: str
    place: str
    host: str
    state: str
    changed: bool

    @property
    def ours(self) -> bool:
        return "/kubernetes_sigs/kubespray/" not in self.place


@dataclass(frozen=True)
class Ran:
    """An ended run: its exit status (negative: the signal), what its user saw, and every result in order."""

    code: int
    output: str
    results: Sequence[Result]
    seconds: float

    def stopped_at(self) -> set[tuple[str, str]]:
        """Where it ended: host and task of each failure of the last task that failed."""
        failed = [result for result in self.results if result.state == "fails"]
        return {(each.host, each.task) for each in failed if each.place == failed[-1].place}

    def kubespray_began(self) -> bool:
        return any(not result.ours for result in self.results)


def _named(addresses: Sequence[str]) -> dict[str, str]:
    """The addresses by the names that ip_list gives to their hosts."""
    return {f"node-{address.replace('.', '-')}": address for address in addresses}


class Cluster:
    """Hosts, and the directory from which everything is run."""

    def __init__(self, folder: Path, addresses: Sequence[str], ssh: Sequence[str]) -> None:
        """ssh: the options of ssh for a login on the hosts."""
        self.folder, self.ssh = folder, ssh
        self.hosts = _named(addresses)
        # Also those that have left the list.
        self._known = _named(addresses)
        self.directory = folder / "cluster"
        self._runs = 0
        self.outputs: list[str] = []
        self._groups: dict[str, list[str]] = {}
        self._groups_of: list[str] = []

    def on_host(self, host: str, command: str) -> subprocess.CompletedProcess[str]:
        """Run a shell text of the tests' own on a host, as its login, and return what came of it."""
        return subprocess.run(
            ["ssh", *self.ssh, "-o", "ConnectTimeout=10", self._known[host], command],
            capture_output=True, text=True, check=False, timeout=120,
        )  # fmt: skip

    def said(self, host: str, command: str) -> str:
        """The standard output of a command that must succeed on a host."""
        done = self.on_host(host, command)
        assert done.returncode == 0, f"{command} on {host}: {done.stdout}{done.stderr}"
        return done.stdout.strip()

    def init(
        self, given: Mapping[str, object], files: Mapping[str, str], inventory: Mapping[str, object]
    ) -> None:
        """Make the directory with k8n.cluster.init.

        given are its further variables, files the texts by name for group_vars/k8s_cluster, and inventory is added to
        the source of ip_list.
        """
        variables = {
            "k8n_dir": str(self.directory),
            "k8n_nodes": list(self.hosts.values()),
            **given,
        }
        done = self.run(
            "ansible-playbook", "k8n.cluster.init", "-e", json.dumps(variables), cwd=self.folder
        )
        assert done.code == 0, done.output
        for option, value in inventory.items():
            self.sets(option, value)
        for name, text in files.items():
            path = self.directory / "group_vars" / "k8s_cluster" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, encoding="utf-8")

    def install(self, version: str) -> None:
        """Have k8n.cluster.controller put this release of Kubespray there, with which all is run from then on."""
        given = {
            "k8n_dir": str(self.directory),
            "kubespray_version": version,
            "k8n_kubespray_source": str(_release.REPOSITORY.resolve()),
        }
        well(
            self.run(
                "ansible-playbook",
                "k8n.cluster.controller",
                "-e",
                json.dumps(given),
                cwd=self.folder,
            )
        )

    def listed(self, addresses: Sequence[str]) -> None:
        """Write these addresses, and no others, into the inventory: from now on they are the cluster's hosts."""
        source = self.directory / "cluster.k8n.yml"
        head, _nodes, rest = source.read_text(encoding="utf-8").partition("nodes:\n")
        others = rest.splitlines(keepends=True)
        while others and others[0].startswith((" ", "-")):
            del others[0]
        nodes = "".join(f"  - {address}\n" for address in addresses)
        source.write_text(f"{head}nodes:\n{nodes}{''.join(others)}", encoding="utf-8")
        self.hosts = _named(addresses)
        self._known |= self.hosts

    def sets(self, option: str, value: object) -> None:
        """Write an option of ip_list into the inventory, in place of what it was; None takes it out."""
        source = self.directory / "cluster.k8n.yml"
        lines = source.read_text(encoding="utf-8").splitlines(keepends=True)
        kept = [line for line in lines if not line.startswith(f"{option}:")]
        if value is not None:
            kept.append(f"{option}: {json.dumps(value)}\n")
        source.write_text("".join(kept), encoding="utf-8")

    @property
    def is_deployed(self) -> bool:
        """Whether a run has ended well here: then its cluster is written down."""
        return self._record.is_file()

    def recorded(self) -> dict[str, Any]:
        """What is written down of the deployed cluster."""
        found: dict[str, Any] = json.loads(self._record.read_text(encoding="utf-8"))
        return found

    @property
    def _record(self) -> Path:
        return self.directory / ".k8n" / "deployed.json"

    def groups(self) -> dict[str, list[str]]:
        """The hosts of each group, as Ansible sees the inventory."""
        sources = (self.directory / "cluster.k8n.yml", self._record)
        written = [path.read_text(encoding="utf-8") for path in sources if path.is_file()]
        # Each kubectl needs them, and Ansible takes seconds.
        if written != self._groups_of:
            listed = json.loads(self.run("ansible-inventory", "--list").output)
            self._groups = {
                group: content.get("hosts", [])
                for group, content in listed.items()
                if group != "_meta"
            }
            self._groups_of = written
        return self._groups

    def run(self, *argv: str, cwd: Path | None = None, watch: Watch | None = None) -> Ran:
        """Run a command of the venv as a user would, and look at its results while they come.

        watch is asked about each; once it answers, its action is taken (see Watch).
        """
        record = self.folder / f"run-{self._runs + 1}.jsonl"
        record.write_text("")
        return self._watched(
            argv, record, watch, cwd=cwd or self.directory, env=self._environment(record)
        )

    def _watched(self, argv, record, watch, typed="", **options):
        self._runs += 1
        screen, began = self.folder / f"run-{self._runs}.txt", time.monotonic()
        with screen.open("w", encoding="utf-8") as file, record.open(encoding="utf-8") as recorded:
            process = subprocess.Popen(
                argv,
                stdin=subprocess.PIPE,
                stdout=file,
                stderr=subprocess.STDOUT,
                start_new_session=True,
                **options,
            )
            try:
                with process.stdin:
                    process.stdin.write(typed.encode())
                lines = ""
                while process.poll() is None and time.monotonic() - began < RUN_AT_MOST:
                    start, lines = lines.rfind("\n") + 1, lines + recorded.read()
                    if watch and re.search(watch.what, lines[start:]):
                        watch.action(self._ansible(process, record))
                        watch = None
                    time.sleep(0.2)
            finally:
                if process.poll() is None:
                    os.killpg(process.pid, signal.SIGKILL)
            results = [
                Result(**json.loads(line)) for line in (lines + recorded.read()).splitlines()
            ]
        assert not watch, f"{watch.what} did not come; see {screen}"
        self.outputs.append(screen.read_text())
        return Ran(process.wait(), self.outputs[-1], results, time.monotonic() - began)

    def _ansible(self, process, _record):
        """The process that leads the run's process group."""
        return process

    def state_file(self, name):
        return json.loads((self.directory / ".k8n" / name).read_text(encoding="utf-8"))

    def set_variables(self, **variables):
        """Each in a file of its own. None removes it."""
        for name, value in variables.items():
            path = self.directory / f"group_vars/k8s_cluster/zz-{name}.yml"
            path.unlink(missing_ok=True)
            if value is not None:
                path.write_text(yaml.safe_dump({name: value}), encoding="utf-8")

    def paste(self, line: str) -> Ran:
        """Run a printed command."""
        return self.run("sh", "-c", line)

    def _environment(self, record: Path) -> dict[str, str]:
        # Short, for the sockets of ssh; of this cluster only, since the next one may have the same addresses.
        sockets = self.folder / "cp"
        sockets.mkdir(exist_ok=True)
        return {
            **_release.activated(self.directory),
            "COLUMNS": "1000",
            "ANSIBLE_NOCOLOR": "1",
            "ANSIBLE_SSH_CONTROL_PATH_DIR": str(sockets),
            "ANSIBLE_CALLBACK_PLUGINS": str(RECORDER),
            "K8N_RECORD": str(record),
        }


class LabCluster(Cluster):
    """A cluster of the lab's hosts."""

    def __init__(self, folder: Path, name: str, addresses: Sequence[str]) -> None:
        self.name, self.spec = name, folder / "lab.yml"
        # What the tests' own pods run, and the versions of all that is served; set by whoever serves it.
        self.image = ""
        self.versions: dict[str, str] = {}
        self.power_losses = 0
        self.state = ROOT / ".lab" / name
        super().__init__(folder, addresses, ["-F", str(self.state / "ssh_config")])

    def run(self, *argv: str, cwd: Path | None = None, watch: Watch | None = None) -> Ran:
        """As a user would; what a whole deploy took is kept for .cache/e2e.md."""
        ran = super().run(*argv, cwd=cwd, watch=watch)
        if argv[:2] in (DEPLOY[:2], UP) and ran.code == 0:
            _measured.keep(self.name, f"run {self._runs}", ran, len(self.hosts), self.versions)
        return ran

    @property
    def gateway(self) -> str:
        """The address of this machine in the first host's network."""
        return next(iter(self._known.values())).rsplit(".", 1)[0] + ".1"

    def lab(self, *arguments: str) -> None:
        subprocess.run([*LAB, arguments[0], str(self.spec), *arguments[1:]], check=True)

    def up(self, **options: object) -> None:
        """Boot new hosts. options are added to the spec of the lab."""
        self.write_spec(**options)
        self.lab("up")

    def write_spec(self, **options):
        hosts = [{"name": name, "address": address} for name, address in self._known.items()]
        spec = {"name": self.name, "kubernetes": True, "hosts": hosts, **options}
        self.spec.write_text(yaml.safe_dump(spec), encoding="utf-8")

    def off(self, host: str) -> None:
        """Cut a host's power, and what is open to it from here: by itself ssh waits a minute for a silent host."""
        self.power_losses += 1
        self.lab("off", host)
        # Without the kernel's help that minute passes.
        subprocess.run(["ss", "-K", "dst", self._known[host]], capture_output=True, check=False)

    def on(self, host):
        self.lab("on", host)

    def reinstall(self, host: str) -> None:
        """A new operating system, with the same name, address and account."""
        self.off(host)
        self.lab("reinstall", host)

    def login(self) -> dict[str, str]:
        """The inventory's variables by which Ansible logs in."""
        return {
            "ansible_user": "server",
            "ansible_ssh_private_key_file": str(self.state / "id_ed25519"),
        }


@dataclass
class Watch:
    """What is done to a run (a function of its process) once a result matches what, a regular expression."""

    what: str
    action: Callable[[subprocess.Popen[bytes]], None]


def kill(process: subprocess.Popen[bytes]) -> None:
    """SIGKILL, which Ansible can neither catch nor tidy up after."""
    os.killpg(process.pid, signal.SIGKILL)


def titles(cluster: Cluster) -> list[str]:
    """Those of the steps of a new plan."""
    return re.findall(r"^\d\. (.+)", well(cluster.run(*PLAN)), re.M)


def apply_until(cluster: Cluster, what: str, *options: str) -> None:
    """Start apply, and kill it once a result matches this regular expression."""
    ran = cluster.run(*APPLY, *options, watch=Watch(what, kill))
    assert ran.code in KILLED, ran.output[-5000:]


def command_to_go_on(output: str) -> list[str]:
    """The command that the end of a run prints."""
    match = re.search(r"^TO GO ON.*\n  (.+)\n", output, re.M)
    assert match, output[-3000:]
    return shlex.split(match[1])


def well(ran: Ran) -> str:
    """The output of a run that has ended well."""
    assert ran.code == 0, ran.output[-5000:]
    return ran.output


ETCDCTL = (
    "sudo /usr/local/bin/etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/ssl/etcd/ssl/ca.pem "
    "--cert /etc/ssl/etcd/ssl/admin-$(hostname).pem --key /etc/ssl/etcd/ssl/admin-$(hostname)-key.pem"
)


def assert_etcd_healthy(cluster: Cluster, members: Sequence[str]) -> None:
    """These hosts, no more and no fewer, are etcd's members, and each is healthy over TLS."""
    first = members[0]
    listed = json.loads(cluster.said(first, f"{ETCDCTL} member list -w json"))["members"]
    wanted = sorted(f"https://{cluster.hosts[member]}:2379" for member in members)
    assert sorted(url for each in listed for url in each["clientURLs"]) == wanted
    health = json.loads(cluster.said(first, f"{ETCDCTL} endpoint health --cluster -w json"))
    assert sorted(each["endpoint"] for each in health if each["health"]) == wanted
    plain = cluster.on_host(first, f"curl -s -m 5 http://{cluster.hosts[first]}:2379/health")
    assert "true" not in plain.stdout


def assert_hosts(cluster: Cluster) -> None:
    """What was promised of every host: its name, its line, a quick sudo, and containerd; etcd where it was placed."""
    groups = cluster.groups()
    for host, address in cluster.hosts.items():
        assert cluster.said(host, "hostname") == host
        assert cluster.said(host, f"getent hosts {host}").split()[0] == address
        # The timeout ends a sudo that waits 20 s for a name server.
        assert cluster.said(host, "timeout 10 sudo -k -n id -u") == "0"
        assert cluster.said(host, "systemctl is-active containerd") == "active"
        version = cluster.said(host, "sudo /usr/local/bin/ctr version")
        assert "Server:" in version
        active = cluster.on_host(host, "systemctl is-active etcd").stdout.strip()
        assert (active == "active") == (host in groups["etcd"]), (host, active)
    assert_etcd_healthy(cluster, groups["etcd"])

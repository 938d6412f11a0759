# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Drive a cluster as a user does: a list of addresses, a directory created by init, and playbook runs."""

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
# The directory of the callback plugin that records task results. tests/integration/test_gates.py uses it too.
RECORDER = ROOT / "tests" / "integration" / "gates"
DEPLOY = ("ansible-playbook", "site.yml", "-b")
# With these arguments, DEPLOY runs all of Kubespray on a recorded cluster too.
UNPROTECTED = ("-e", "k8n_unprotected=true")
# Unlike DEPLOY, this command creates the cluster directory if it is missing, and needs no -b.
UP = ("ansible-playbook", "k8n.cluster.up")
VERIFY = ("ansible-playbook", "k8n.cluster.verify", "-b")
PLAN = ("ansible-playbook", "k8n.cluster.plan", "-b")
APPLY = ("ansible-playbook", "k8n.cluster.apply", "-b")
SNAPSHOT = ("ansible-playbook", "k8n.cluster.snapshot", "-b")
KUBESPRAY = ("ansible-playbook", "k8n.cluster.kubespray", "-b")
ADOPT = ("ansible-playbook", "k8n.cluster.adopt", "-b")
# A value for the inventory option `vars` that turns off Kubespray's image downloads, for tests that are not about them.
# The kubelet then pulls the images itself, which skips 26 tasks per image and saves 15 to 50 s per run of cluster.yml.
NO_DOWNLOADS = {"all": {"download_container": False}}
# The timeout for one playbook run, in seconds. The longest run takes ten minutes on two idle cores.
RUN_AT_MOST = 3600
# The exit statuses of a killed playbook run: -SIGKILL if it ran locally, and 255 if it ran over SSH.
KILLED = (-signal.SIGKILL, 255)


@dataclass(frozen=True)
class Result:
    """The result of one task on one host.

    `state` is "passes", "not_run", "fails" or "unreachable". `at` is the Unix time of the result.
    """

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
    """A finished run: its exit status (negative for a signal), its output, and all task results in order."""

    code: int
    output: str
    results: Sequence[Result]
    seconds: float

    def stopped_at(self) -> set[tuple[str, str]]:
        """Return a (host, task name) pair for each host on which the run's last failing task failed."""
        failed = [result for result in self.results if result.state == "fails"]
        return {(each.host, each.task) for each in failed if each.place == failed[-1].place}

    def kubespray_began(self) -> bool:
        return any(not result.ours for result in self.results)


def _named(addresses: Sequence[str]) -> dict[str, str]:
    """Map the host names that ip_list generates to their addresses."""
    return {f"node-{address.replace('.', '-')}": address for address in addresses}


class Cluster:
    """A set of hosts and the cluster directory in which commands run."""

    def __init__(self, folder: Path, addresses: Sequence[str], ssh: Sequence[str]) -> None:
        """`ssh` holds the ssh options for logging in to the hosts."""
        self.folder, self.ssh = folder, ssh
        self.hosts = _named(addresses)
        # Unlike self.hosts, this mapping keeps the hosts that a test removes from the inventory.
        self._known = _named(addresses)
        self.directory = folder / "cluster"
        self._runs = 0
        self.outputs: list[str] = []
        self._groups: dict[str, list[str]] = {}
        self._groups_of: list[str] = []

    def on_host(self, host: str, command: str) -> subprocess.CompletedProcess[str]:
        """Run a shell command on a host as the SSH user, without checking its exit status."""
        return subprocess.run(
            ["ssh", *self.ssh, "-o", "ConnectTimeout=10", self._known[host], command],
            capture_output=True, text=True, check=False, timeout=120,
        )  # fmt: skip

    def said(self, host: str, command: str) -> str:
        """Run a command on a host, assert that it succeeds, and return its stdout."""
        done = self.on_host(host, command)
        assert done.returncode == 0, f"{command} on {host}: {done.stdout}{done.stderr}"
        return done.stdout.strip()

    def init(
        self, given: Mapping[str, object], files: Mapping[str, str], inventory: Mapping[str, object]
    ) -> None:
        """Create the cluster directory with k8n.cluster.init.

        `given` holds extra variables for init. `files` maps file names in group_vars/k8s_cluster to their content.
        `inventory` holds extra options for the ip_list inventory file.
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
        """Install this Kubespray version with k8n.cluster.controller. All later commands use it."""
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
        """Replace the inventory's node list with these addresses."""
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
        """Set an ip_list option in the inventory file, or remove it if `value` is None."""
        source = self.directory / "cluster.k8n.yml"
        lines = source.read_text(encoding="utf-8").splitlines(keepends=True)
        kept = [line for line in lines if not line.startswith(f"{option}:")]
        if value is not None:
            kept.append(f"{option}: {json.dumps(value)}\n")
        source.write_text("".join(kept), encoding="utf-8")

    @property
    def called(self):
        """The name that confirms a reset or a restore."""
        return self.directory.name.lstrip(".")

    @property
    def is_deployed(self) -> bool:
        """True if the cluster's state file exists. A successful deployment writes that file."""
        return self._record.is_file()

    def recorded(self) -> dict[str, Any]:
        """Return the content of the state file, .k8n/deployed.json."""
        found: dict[str, Any] = json.loads(self._record.read_text(encoding="utf-8"))
        return found

    @property
    def _record(self) -> Path:
        return self.directory / ".k8n" / "deployed.json"

    def groups(self) -> dict[str, list[str]]:
        """The hosts of each group, as Ansible sees the inventory."""
        sources = (self.directory / "cluster.k8n.yml", self._record)
        written = [path.read_text(encoding="utf-8") for path in sources if path.is_file()]
        # Cached, because every kubectl() call needs the groups and ansible-inventory takes seconds.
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
        """Run a command as a user would, and record its Ansible task results.

        If `watch` is given, `watch.action` is called once, at the first task result that matches `watch.what`.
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
        """Return the process that leads ansible-playbook's process group. For a local run, that is `process` itself."""
        return process

    def state_file(self, name):
        return json.loads((self.directory / ".k8n" / name).read_text(encoding="utf-8"))

    def set_variables(self, **variables):
        """Write each variable to its own group_vars file. A value of None removes the file."""
        for name, value in variables.items():
            path = self.directory / f"group_vars/k8s_cluster/zz-{name}.yml"
            path.unlink(missing_ok=True)
            if value is not None:
                path.write_text(yaml.safe_dump({name: value}), encoding="utf-8")

    def paste(self, line: str) -> Ran:
        """Run a command line that a playbook printed, as if the user had pasted it into a shell."""
        return self.run("sh", "-c", line)

    def _environment(self, record: Path) -> dict[str, str]:
        # SSH control sockets need a short path. Each cluster gets its own socket directory, because a later cluster may
        # reuse the same addresses.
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
    """A cluster whose hosts are containers that tests/lab/lab.py manages."""

    def __init__(self, folder: Path, name: str, addresses: Sequence[str]) -> None:
        self.name, self.spec = name, folder / "lab.yml"
        # The container image for test pods, and the version of each component. Both are set when the download mirror
        # is started.
        self.image = ""
        self.versions: dict[str, str] = {}
        self.power_losses = 0
        self.state = ROOT / ".lab" / name
        super().__init__(folder, addresses, ["-F", str(self.state / "ssh_config")])

    def run(self, *argv: str, cwd: Path | None = None, watch: Watch | None = None) -> Ran:
        """Run a command, and record the duration of each successful deployment for .cache/e2e.md."""
        ran = super().run(*argv, cwd=cwd, watch=watch)
        if argv[:2] in (DEPLOY[:2], UP) and ran.code == 0:
            _measured.keep(self.name, f"run {self._runs}", ran, len(self.hosts), self.versions)
        return ran

    @property
    def gateway(self) -> str:
        """The IP address of the machine that runs the tests, in the subnet of the cluster's first host."""
        return next(iter(self._known.values())).rsplit(".", 1)[0] + ".1"

    def lab(self, *arguments: str) -> None:
        subprocess.run([*LAB, arguments[0], str(self.spec), *arguments[1:]], check=True)

    def up(self, **options: object) -> None:
        """Boot new hosts. `options` are added to the lab spec."""
        self.write_spec(**options)
        self.lab("up")

    def write_spec(self, **options):
        hosts = [{"name": name, "address": address} for name, address in self._known.items()]
        spec = {"name": self.name, "kubernetes": True, "hosts": hosts, **options}
        self.spec.write_text(yaml.safe_dump(spec), encoding="utf-8")

    def off(self, host: str) -> None:
        """Cut a host's power, and close the test machine's TCP connections to the host.

        Otherwise ssh would keep using the dead connections for a minute.
        """
        self.power_losses += 1
        self.lab("off", host)
        # Ignore a failure of `ss -K`: if the kernel cannot destroy sockets, ssh just waits for its timeout.
        subprocess.run(["ss", "-K", "dst", self._known[host]], capture_output=True, check=False)

    def on(self, host):
        self.lab("on", host)

    def reinstall(self, host: str) -> None:
        """Reinstall the host's operating system, keeping its name, address and SSH user."""
        self.off(host)
        self.lab("reinstall", host)

    def login(self) -> dict[str, str]:
        """Return the inventory variables for the SSH login."""
        return {
            "ansible_user": "server",
            "ansible_ssh_private_key_file": str(self.state / "id_ed25519"),
        }


@dataclass
class Watch:
    """Call `action` with the running process as soon as a task result matches the regular expression `what`."""

    what: str
    action: Callable[[subprocess.Popen[bytes]], None]


def kill(process: subprocess.Popen[bytes]) -> None:
    """Kill the run's process group with SIGKILL, so that Ansible cannot clean up."""
    os.killpg(process.pid, signal.SIGKILL)


def titles(cluster: Cluster) -> list[str]:
    """Run plan and return the titles of its steps."""
    return re.findall(r"^\d\. (.+)", well(cluster.run(*PLAN)), re.M)


def apply_until(cluster: Cluster, what: str, *options: str) -> None:
    """Start the apply playbook, and kill it once a task result matches the regular expression `what`."""
    ran = cluster.run(*APPLY, *options, watch=Watch(what, kill))
    assert ran.code in KILLED, ran.output[-5000:]


def command_to_go_on(output: str) -> list[str]:
    """Return the resume command that a failed run prints at the end."""
    match = re.search(r"^To (?:retry|resume), .*\n  (.+)\n", output, re.M)
    assert match, output[-3000:]
    return shlex.split(match[1])


def well(ran: Ran) -> str:
    """Assert that the run succeeded, and return its output."""
    assert ran.code == 0, ran.output[-5000:]
    return ran.output


ETCDCTL = (
    "sudo /usr/local/bin/etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/ssl/etcd/ssl/ca.pem "
    "--cert /etc/ssl/etcd/ssl/admin-$(hostname).pem --key /etc/ssl/etcd/ssl/admin-$(hostname)-key.pem"
)


def assert_etcd_healthy(cluster: Cluster, members: Sequence[str]) -> None:
    """Assert that exactly these hosts are the etcd members, and that all are healthy and require TLS."""
    first = members[0]
    listed = json.loads(cluster.said(first, f"{ETCDCTL} member list -w json"))["members"]
    wanted = sorted(f"https://{cluster.hosts[member]}:2379" for member in members)
    assert sorted(url for each in listed for url in each["clientURLs"]) == wanted
    health = json.loads(cluster.said(first, f"{ETCDCTL} endpoint health --cluster -w json"))
    assert sorted(each["endpoint"] for each in health if each["health"]) == wanted
    plain = cluster.on_host(first, f"curl -s -m 5 http://{cluster.hosts[first]}:2379/health")
    assert "true" not in plain.stdout


def assert_hosts(cluster: Cluster) -> None:
    """Check every host's hostname, /etc/hosts entry, sudo speed and containerd, and where etcd runs."""
    groups = cluster.groups()
    for host, address in cluster.hosts.items():
        assert cluster.said(host, "hostname") == host
        assert cluster.said(host, f"getent hosts {host}").split()[0] == address
        # The timeout makes this fail if sudo is slow, as it is when it waits 20 s for a name server.
        assert cluster.said(host, "timeout 10 sudo -k -n id -u") == "0"
        assert cluster.said(host, "systemctl is-active containerd") == "active"
        version = cluster.said(host, "sudo /usr/local/bin/ctr version")
        assert "Server:" in version
        active = cluster.on_host(host, "systemctl is-active etcd").stdout.strip()
        assert (active == "active") == (host in groups["etcd"]), (host, active)
    assert_etcd_healthy(cluster, groups["etcd"])

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The "default cluster", which is set up with the README's commands.

A user with a sudo password runs those commands on the cluster's only control plane host.
"""

from __future__ import annotations

import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
import uuid
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from types import SimpleNamespace

import _hardened
import _internet
import _kernel_modules
import _lab
import _place
import _resolved
import _supplied
import _ubuntu_like
import yaml
from _cluster import LAB, RECORDER, ROOT, LabCluster, well
from _release import DEFAULT, REPOSITORY, WORKING_TREE, collection, moved_on

ADDRESSES = [f"10.107.70.{number}" for number in range(11, 15)]
FIRST, SECOND, THIRD, SPARE = (f"node-{each.replace('.', '-')}" for each in ADDRESSES)
# The hosts that differ from plain Debian, in a cluster with mixed hosts.
UBUNTU_LIKE, HARDENED = SECOND, THIRD
PASSWORD = "sudo-password-of-the-operator"
HOME = "/home/server"
# Maps a Kubespray variable to the component that its default value needs. The tests override the variable only because
# they cannot build that component.
NEEDS = {
    "kube_network_plugin": "calico/node",
    "image_command_tool": "containerd/nerdctl",
    "enable_dns_autoscaler": "cpa/cluster-proportional-autoscaler",
    "enable_nodelocaldns": "dns/k8s-dns-node-cache",
}
NOT_FORCED = ("force_etcd_cert_refresh", "upstream_dns_servers", "kube_proxy_mode")
# Extra arguments for the README's `up` command, needed because the test hosts have no internet access and no terminal.
OFFLINE = (
    f"-e k8n_kubespray_source={HOME}/kubespray.git -e controller_wheelhouse={HOME}/wheels "
    "-e k8n_trust_host_keys=true"
)


class DefaultCluster(LabCluster):
    """A cluster with three etcd members and a spare host. Ansible runs on the cluster's host FIRST."""

    def __init__(self, folder, place, newest_place, has_mixed_hosts):
        super().__init__(folder, folder.name, ADDRESSES)
        self.has_mixed_hosts = has_mixed_hosts
        self.newest_place = newest_place
        self.place, self.image, self.versions = place, place.tools(self.gateway), place.versions()
        self.network_plugin = "calico" if _supplied.read().has("calico/node") else "flannel"
        self.has_nodelocaldns = _supplied.read().has(NEEDS["enable_nodelocaldns"])

    def attach(self):
        """Set self.home and self.directory to the control node's files, as seen through /proc/PID/root.

        Call this after every boot of the control node's container, because its PID changes.
        """
        pid = _lab.podman("inspect", "-f", "{{.State.Pid}}", f"k8n-{self.name}-{FIRST}")
        self.home = Path(f"/proc/{pid}/root{HOME}")
        self.directory = self.home / "prod"

    def on_host(self, host, command):
        """Run a command as root and without SSH, so that the tests need no sudo password."""
        return subprocess.run(
            [*LAB, "exec", str(self.spec), host, "sh", "-c", command],
            capture_output=True, text=True, check=False, timeout=120,
        )  # fmt: skip

    def run_printed(self, host, *lines):
        """Run printed commands on a host in one root shell from sudo, which sets the host's PATH and umask."""
        return self.said(host, shlex.join(["sudo", "sh", "-ec", "\n".join(lines)]))

    def provision(self, host, lines):
        """Run printed commands on a host, now and after each reinstallation, as a user's provisioning would."""
        self.run_printed(host, *lines)
        self._provisioning(host).write_text(json.dumps(lines))

    def _provisioning(self, host):
        # Every checkpoint includes the lab's state directory.
        return self.state / f"provisioning-{host}.json"

    def set_up_host(self, host):
        self.said(host, _kernel_modules.NF_TABLES)
        if self.has_nodelocaldns:
            self.said(host, _kernel_modules.DUMMY)
        if self.has_mixed_hosts and host == UBUNTU_LIKE:
            _ubuntu_like.install(self, host)
        if self.has_mixed_hosts and host == HARDENED:
            self.said(host, _hardened.INSTALL)
        if self._provisioning(host).exists():
            self.run_printed(host, *json.loads(self._provisioning(host).read_text()))
        if self.place.is_public:
            certificate = shlex.quote(_internet.authority(_place.cache() / "tls").read_text())
            self.said(
                host,
                f"echo {certificate} > /usr/local/share/ca-certificates/lab.crt && update-ca-certificates",
            )
            if host == UBUNTU_LIKE:
                _resolved.enable(self, host)
        # Use a SHA-512 password hash. The default hash costs more CPU time in every task's sudo, and all hosts share
        # the same CPUs.
        self.said(
            host, f"echo server:{PASSWORD} | chpasswd -c SHA512 && rm /etc/sudoers.d/90-server"
        )

    def shell(self, line, watch=None):
        """Run a shell command line in the SSH user's home directory on the control node.

        There is no terminal, so `ansible-playbook -K` reads the sudo password from standard input.
        """
        record = self.home / f".recorder/{uuid.uuid4().hex}.jsonl"
        record.parent.mkdir(exist_ok=True)
        shutil.copy(RECORDER / "record.py", record.parent)
        record.touch()
        record.chmod(0o666)
        recorder = (
            f"ANSIBLE_CALLBACK_PLUGINS={HOME}/.recorder K8N_RECORD={HOME}/.recorder/{record.name}"
        )
        argv = ["ssh", *self.ssh, FIRST, f"export LANG=C.UTF-8 COLUMNS=1000 {recorder}; {line}"]
        ran = self._watched(argv, record, watch, f"{PASSWORD}\n")
        with suppress(OSError):
            shutil.move(record, self.folder / f"run-{self._runs}.jsonl")
        assert PASSWORD not in ran.output
        return ran

    def _ansible(self, _process, record):
        """Find the ansible-playbook process that writes the file `record`, so that a test can signal it.

        The control node is a container, so its processes are visible in the test machine's /proc.
        """
        found = []
        for path in Path("/proc").glob("[0-9]*/environ"):
            with suppress(OSError):
                if record.name.encode() in path.read_bytes():
                    started = path.with_name("stat").read_text().rpartition(")")[2].split()[19]
                    found.append((int(started), os.getpgid(int(path.parent.name))))
        return SimpleNamespace(pid=min(found)[1], send_signal=partial(os.kill, min(found)[1]))

    def paste(self, line, watch=None):
        """Run a shell command line in the cluster directory, after sourcing the directory's `activate` script."""
        return self.shell(f"cd prod && . ./activate && {line}", watch)

    def run(self, *argv, watch=None):
        asks = argv[0] == "ansible-playbook" and "-K" not in argv
        return self.paste(shlex.join(["exec", *argv, *(["-K"] if asks else [])]), watch)

    def unpack(self, command, directory):
        """Run `command` locally, and extract the tar archive that it prints into `directory` on the control node."""
        archive = subprocess.check_output(command, cwd=ROOT)
        remote = f"mkdir -p {directory} && tar -x -C {directory}"
        subprocess.run(["ssh", *self.ssh, FIRST, remote], input=archive, check=True)

    def install_collection(self):
        """Install this collection from the git working tree on the control node.

        If the cluster directory has its own copy of the collection, update that copy too.
        """
        well(self.shell("rm -rf k8n-cluster"))
        self.unpack(WORKING_TREE, "k8n-cluster")
        install = "ansible-galaxy collection install --force"
        well(self.shell(f". start/bin/activate && {install} ./k8n-cluster"))
        if (self.directory / "activate").exists():
            well(self.paste(f"{install} ../k8n-cluster"))

    def _supply(self):
        """Put a mirror of Kubespray's repository and the wheels of the default release on the control node."""
        with tempfile.TemporaryDirectory() as scratch:
            self.unpack(["tar", "-c", "-C", moved_on(Path(scratch)), "."], "kubespray.git")
        commit = collection.revision(DEFAULT)
        self.unpack(["git", "-C", REPOSITORY, "archive", commit, "requirements.txt"], ".")
        python = self.said(FIRST, "python3 -V").split()[1]
        wheels = _place.cache() / f"wheels-{commit}-{python}"
        download = [
            sys.executable,
            "-m",
            "pip",
            "download",
            "-q",
            "--only-binary=:all:",
            "-d",
            wheels,
        ]
        requirements = ["-r", self.home / "requirements.txt", "distlib"]
        subprocess.run([*download, "--python-version", python, *requirements], check=True)
        self.unpack(["tar", "-c", "-C", wheels, "."], "wheels")

    def set_up_control_node(self):
        """Install Ansible and this collection on the control node as the README describes, but from local files."""
        self.attach()
        self._supply()
        self.unpack(["tar", "-c", "-C", self.state, "id_ed25519"], ".ssh")
        install = "start/bin/pip install -q --no-index --find-links wheels ansible-core"
        well(self.shell(f"python3 -m venv start && {install}"))
        self.install_collection()

    def configure(self, place, extra=""):
        """Write group_vars for the download mirror `place` and the lab kernel, plus the YAML text `extra`."""
        variables = self.folder / "variables"
        variables.mkdir(exist_ok=True)
        for name, text in {**place.group_vars(self.gateway), "z-test.yml": extra}.items():
            (variables / name).write_text(text, encoding="utf-8")
        well(self.shell("mkdir -p -m 700 prod"))
        self.unpack(["tar", "-c", "-C", variables, "."], "prod/group_vars/k8s_cluster")

    def deploy(self, extra=""):
        """Run `up` as the README describes. A cluster with mixed hosts starts unencrypted, like an older one."""
        unencrypted = "kube_encrypt_secret_data: false\n" if self.has_mixed_hosts else ""
        self.configure(self.place, unencrypted + extra)
        return self.shell(
            ". start/bin/activate && ansible-playbook k8n.cluster.up -K -e k8n_dir=prod "
            f"-e k8n_nodes={','.join(self.hosts.values())} -e k8n_user=server {OFFLINE}"
        )

    def create(self):
        """Boot new hosts, and install this collection on the host FIRST, which is the control node."""
        self.lab("up")
        for host in (FIRST, SECOND, THIRD, SPARE):
            self.set_up_host(host)
        self.set_up_control_node()
        self.hosts = dict(zip((FIRST, SECOND, THIRD), ADDRESSES))

    def resume(self):
        """Take over hosts that are already deployed, and update the collection on them from the git working tree."""
        self.attach()
        self.install_collection()
        self.hosts = {each["name"]: each["address"] for each in self.recorded()["hosts"]}

    def on(self, host):
        """Power on the host, and close the control node's stale SSH connections to it.

        A real host would reset those connections after its boot.
        """
        super().on(host)
        self.attach()
        self.on_host(FIRST, f"ss -K dst {self._known[host]} dport 22")

    def reinstall(self, host):
        super().reinstall(host)
        # Kill the control node's ssh processes, which would otherwise take a minute to notice that their host is gone.
        self.on_host(FIRST, "pkill -x ssh")
        self.set_up_host(host)


def described(say, kubernetes="", upgraded="", has_mixed_hosts=False):
    """Return a DefaultCluster without booting its hosts.

    If `kubernetes` is set, the cluster starts on that older Kubernetes version, and can be upgraded to `upgraded`. With
    `has_mixed_hosts`, one host is hardened and one is like Ubuntu; the stage `up` then follows preflight's advice.
    """
    supplied = _supplied.read()
    available = [variable for variable, name in NEEDS.items() if supplied.has(name)]
    # An older Kubernetes version needs the mirror settings: its files are in a separate directory, which only the
    # mirror's URL can select. Otherwise keep Kubespray's default, and use the mock public servers.
    mirror = [] if kubernetes else ["containerd_registries_mirrors"]
    later = "kube_vip_enabled: true" if supplied.has("kube-vip/kube-vip") else ""
    place = replace(
        _place.make(
            say, settings=later, defaults=[*NOT_FORCED, *available, *mirror], kubernetes=upgraded
        ),
        is_public=not kubernetes,
    )
    overrides = yaml.safe_load(place.settings["z-hosts.yml"])
    for variable in sorted(NEEDS.keys() & overrides.keys()):
        say(
            f"{_supplied.VARIABLE} supplies no {NEEDS[variable]}: using {variable}={overrides[variable]}"
        )
    folder = ROOT / ".cache" / ("e2e-older" if kubernetes else "e2e-default")
    folder.mkdir(exist_ok=True)
    first = (
        _place.make(say, defaults=[*NOT_FORCED, *available], kubernetes=kubernetes)
        if kubernetes
        else place
    )
    cluster = DefaultCluster(folder, first, place, has_mixed_hosts)
    cluster.write_spec(name_server=_place.name_server(cluster.gateway))
    return cluster


@contextmanager
def running(say):
    """Deploy a new default cluster, and shut it down after the block."""
    cluster = described(say)
    try:
        cluster.create()
        with cluster.place.serve(cluster.gateway):
            well(cluster.deploy())
            yield cluster
    finally:
        cluster.lab("down")

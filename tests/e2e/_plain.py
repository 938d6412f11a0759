# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A cluster that a non-root user manages from a Kubespray checkout, with the sample INI inventory."""

from __future__ import annotations

import pwd
import shutil
import subprocess
import tempfile
from contextlib import contextmanager
from pathlib import Path

import yaml
from _cluster import LAB, ROOT, LabCluster, well
from _release import REPOSITORY

USER = "k8n-e2e-operator"
PASSWORD = "sudo-password-in-the-vault"
INVENTORY = "inventory/mycluster"
SPEED_CALLBACKS = ("compiled_templates", "compiled_modules", "loaded_filters", "cleaned_facts")


@contextmanager
def operator_home():
    """Create a temporary user on this machine and yield its home directory, which is kept for its logs."""
    home = Path(tempfile.mkdtemp(prefix="k8n-plain-"))
    left_over = any(entry.pw_name == USER for entry in pwd.getpwall())
    subprocess.run(["usermod" if left_over else "useradd", "-d", home, USER], check=True)
    try:
        yield home
    finally:
        # Stop the user's SSH control masters.
        subprocess.run(["pkill", "-KILL", "-u", USER], check=False)
        subprocess.run(["chown", "-R", "root:", home], check=True)
        subprocess.run(["userdel", "--force", USER], check=True)


class PlainCluster(LabCluster):
    """A cluster in which node1 is the control plane host and the others are workers."""

    def __init__(self, folder, name, addresses):
        super().__init__(folder, name, addresses)
        self.hosts = {f"node{number}": address for number, address in enumerate(addresses, 1)}
        self._known = dict(self.hosts)
        self.directory = folder / "kubespray"
        self.inventory = self.directory / INVENTORY

    def set_up(self, release, group_vars):
        """Follow Kubespray's quick start, for hosts whose sudo asks for a password."""
        for host, address in self.hosts.items():
            self.said(
                host,
                f"echo {address} {host} >>/etc/hosts && echo server:{PASSWORD} | chpasswd && "
                "echo 'server ALL=(ALL) PASSWD: ALL' >/etc/sudoers.d/zz-password",
            )
        archive = self.folder / "kubespray.tar"
        subprocess.run(["git", "-C", REPOSITORY, "archive", "-o", archive, release], check=True)
        shutil.unpack_archive(archive, self.directory)
        shutil.copytree(self.directory / "inventory/sample", self.inventory)
        for name, text in group_vars.items():
            (self.inventory / "group_vars/k8s_cluster" / name).write_text(text)
        key = shutil.copy(self.state / "id_ed25519", self.folder)
        login = {
            **self.login(),
            "ansible_ssh_private_key_file": str(key),
            "ansible_become_password": "{{ vault_sudo_password }}",
        }
        (self.inventory / "group_vars/all/login.yml").write_text(yaml.safe_dump(login))
        vault = self.inventory / "group_vars/all/vault.yml"
        vault.write_text(f"vault_sudo_password: {PASSWORD}\n")
        (self.folder / "vault-password").write_text("password-of-the-vault\n")
        subprocess.run(["chown", "-R", f"{USER}:", self.folder], check=True)
        assert self.run("test", "-r", str(ROOT / "galaxy.yml")).code == 0, (
            f"{USER} cannot read {ROOT}. Move the checkout to a directory that all users can read."
        )
        well(self.run("ansible-vault", "encrypt", *self._vault, str(vault)))

    def listed(self, addresses):
        self.hosts = {host: each for host, each in self._known.items() if each in addresses}
        first, *workers = (f"{host} ansible_host={each}\n" for host, each in self.hosts.items())
        text = (self.directory / "inventory/sample/inventory.ini").read_text()
        text = text.replace("[kube_control_plane]\n", f"[kube_control_plane]\n{first}")
        text = text.replace("[kube_node]\n", f"[kube_node]\n{''.join(workers)}")
        (self.inventory / "inventory.ini").write_text(text)

    def groups(self):
        first, *workers = self.hosts
        return {"kube_control_plane": [first], "etcd": [first], "kube_node": workers}

    def playbook(self, name, *options):
        inventory = f"{INVENTORY}/inventory.ini"
        return self.run("ansible-playbook", "-i", inventory, "-b", *self._vault, name, *options)

    def run(self, *argv, **options):
        return super().run(
            "setpriv", f"--reuid={USER}", f"--regid={USER}", "--clear-groups", *argv, **options
        )

    def on_host(self, host, command):
        """Run a command as root and without SSH, so that the tests need no sudo password."""
        return subprocess.run(
            [*LAB, "exec", str(self.spec), host, "sh", "-c", command],
            capture_output=True, text=True, check=False, timeout=120,
        )  # fmt: skip

    @property
    def _vault(self):
        return "--vault-password-file", str(self.folder / "vault-password")

    @property
    def _record(self):
        return self.inventory / ".k8n/deployed.json"

    def _environment(self, record):
        environment = super()._environment(record)
        for path in (record, environment["ANSIBLE_SSH_CONTROL_PATH_DIR"]):
            shutil.chown(path, USER)
        # Enable this collection's speed-up callbacks only once the cluster has a state file, so that the installation
        # and the adoption run with plain Kubespray's settings.
        if self.is_deployed:
            environment["ANSIBLE_CALLBACKS_ENABLED"] = ",".join(
                f"k8n.cluster.{name}" for name in SPEED_CALLBACKS
            )
        return {
            **environment,
            "HOME": str(self.folder),
            "USER": USER,
            "LOGNAME": USER,
            "ANSIBLE_HOME": str(self.folder / ".ansible"),
            # Give each test run its own fact cache. Kubespray's ansible.cfg uses /tmp, where the next run would find
            # stale facts.
            "ANSIBLE_CACHE_PLUGIN_CONNECTION": str(self.folder / "facts"),
        }

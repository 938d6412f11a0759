# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A cluster of three control plane hosts that are also etcd members and workers, plus two spare hosts.

Ansible runs on the test machine, not on a cluster host.
"""

from __future__ import annotations

import shutil
import subprocess

import _place
import yaml
from _cluster import ROOT, LabCluster
from _release import REPOSITORY, activated

ADDRESSES = ["10.107.65.11", "10.107.65.12", "10.107.66.13", "10.107.66.14", "10.107.66.15"]
FIRST, SECOND, THIRD, WORKER, SPARE = (f"node-{each.replace('.', '-')}" for each in ADDRESSES)
CONTROL_PLANE = [FIRST, SECOND, THIRD]


class StackedCluster(LabCluster):
    """The cluster with three control plane hosts.

    Its cluster directory is inside the lab's state directory, so that checkpoints save it together with the hosts.
    """

    def __init__(self, place, say, name="e2e-stacked", addresses=ADDRESSES):
        super().__init__(ROOT / ".cache" / name, name, addresses)
        self.place, self.image, self._say = place, place.tools(self.gateway), say
        self.directory = self.state / "cluster"
        self.folder.mkdir(exist_ok=True)
        self.write_spec()

    def create(self):
        self._disconnect()
        self.lab("up")
        self.hosts = dict(zip(CONTROL_PLANE, ADDRESSES))

    def resume(self):
        """Take over hosts that are already deployed, and update the installed collection from the git working tree."""
        self._disconnect()
        copy = (
            self.directory / ".k8n/controller/current/collections/ansible_collections/k8n/cluster"
        )
        subprocess.run(
            ["rsync", "-a", "--delete", "meta", "playbooks", "plugins", "roles", copy],
            cwd=ROOT,
            check=True,
        )
        self.hosts = {each["name"]: each["address"] for each in self.recorded()["hosts"]}

    def use(self, release):
        self.install(release)
        self.update()

    def update(self):
        """Run init for the installed Kubespray release, and set the checksums of that release's downloads."""
        place = _place.make(self._say, activated(self.directory))
        self.versions = place.versions()
        given = {
            "k8n_known_hosts": str(self.state / "known_hosts"),
            "k8n_kubespray_source": str(REPOSITORY),
        }
        self.init(
            given,
            {**place.group_vars(self.gateway), "z-login.yml": yaml.safe_dump(self.login())},
            {},
        )

    def layout(self, hosts, **roles):
        """Put these hosts in the inventory. `roles` sets ip_list's `control_plane` and `etcd`, given as host names."""
        self.listed([self._known[host] for host in hosts])
        for option, names in roles.items():
            self.sets(option, [self._known[host] for host in names])

    def reinstall(self, host):
        super().reinstall(host)
        shutil.copyfile(self.state / "known_hosts", self.directory / "known_hosts")

    def _disconnect(self):
        for socket in self.folder.glob("cp/*"):
            subprocess.run(
                ["ssh", "-S", socket, "-O", "exit", FIRST], capture_output=True, check=False
            )

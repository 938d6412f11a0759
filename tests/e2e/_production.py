# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cluster of docs/production.md: three dedicated control plane hosts, two workers and a spare host.

The hosts use systemd-resolved. Ansible runs on the test machine. Without kube-vip's image in the supplied bundle,
HAProxy serves the API address.
"""

from __future__ import annotations

import re
import subprocess
from contextlib import contextmanager
from dataclasses import dataclass

import _place
import _resolved
import _supplied
from _cluster import ROOT
from _stacked import StackedCluster

ADDRESSES = [f"10.107.71.{number}" for number in range(11, 17)]
NAMES = FIRST, SECOND, THIRD, WORKER, OTHER_WORKER, SPARE = [
    f"node-{each.replace('.', '-')}" for each in ADDRESSES
]
VIRTUAL_IP = "10.107.71.100"
PAGE = (ROOT / "docs/production.md").read_text(encoding="utf-8")


def documented(text):
    """Return the page's first command that contains `text`."""
    commands = re.findall(r"^\$ (.*)", PAGE.replace("\\\n", ""), re.M)
    return next(each for each in commands if text in each)


@dataclass(frozen=True)
class _WithHaproxy(_place.Place):
    @contextmanager
    def serve(self, gateway):
        config = _place.cache() / "haproxy.cfg"
        config.write_text(
            "defaults\n mode tcp\n timeout connect 2s\n timeout client 1h\n timeout server 1h\n"
            f"listen api\n bind {gateway}:6443\n"
            + "".join(f" server {each} {each}:6443 check inter 2s fall 2\n" for each in ADDRESSES)
        )
        with super().serve(gateway), subprocess.Popen(["haproxy", "-q", "-f", config]) as haproxy:
            try:
                yield
            finally:
                haproxy.terminate()


class ProductionCluster(StackedCluster):
    """The cluster directory is `prod` in a git repository. `age_key` opens its snapshots."""

    def __init__(self, say):
        self.has_kube_vip = _supplied.read().has("kube-vip/kube-vip")
        if self.has_kube_vip:
            place = _place.make(say, settings="kube_vip_enabled: true")
        else:
            say(f"{_supplied.VARIABLE} supplies no kube-vip/kube-vip: using HAProxy")
            place = _WithHaproxy(**vars(_place.make(say)))
        # The sample application's volume is on the second host, which must be a worker.
        order = [ADDRESSES[0], *ADDRESSES[3:], *ADDRESSES[1:3]]
        super().__init__(place, say, "e2e-production", order)
        self.write_spec(name_server=_place.name_server(self.gateway))
        self.directory = self.state / "repository/prod"
        self.age_key, self.offsite = self.state / "backup.key", self.state / "offsite"

    @property
    def api_address(self):
        return VIRTUAL_IP if self.has_kube_vip else self.gateway

    def create(self):
        super().create()
        for host in NAMES:
            _resolved.enable(self, host)
        self.hosts = dict(zip(NAMES[:5], ADDRESSES))

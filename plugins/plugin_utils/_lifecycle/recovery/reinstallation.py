# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The playbook runs that reinstall lost hosts while etcd keeps its data. Shared by apply and restore.

Kubespray reuses the keys that it finds, so the hosts keep their names and their positions in the inventory. Their Node
objects are kept too, with labels and taints. Every run can be repeated.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from ..._checks.deployed.situation import RECOVERING
from ..._inventory.deployed import Deployed
from ..._inventory.quorum import majority
from ..._kubespray.contract.declared import Tag
from ..._live.installed import Hosts
from ..._text.fixes import Caution
from ..._text.words import some
from ..messages import Refusal
from ..playbooks import (
    FACTS,
    IN_UPGRADE,
    KUBESPRAY,
    PREFLIGHT,
    PREPARE,
    SKIP_CERT_MANAGER,
    Command,
    extra_vars,
    limit,
    on_hosts,
)
from .mid_upgrade import Remaining

# The tags of the roles that precede etcd in cluster.yml.
BASE = f"{Tag.BOOTSTRAP},{Tag.PREINSTALL},{Tag.ENGINE},{Tag.DOWNLOAD}"
_ETCD = f"{Tag.DOWNLOAD},{Tag.FACTS},{Tag.ETCD}"
# Keeps Kubespray from waiting for control plane nodes to be Ready, which they may become only once the network plugin
# is installed.
NO_WAIT = extra_vars(control_plane_node_become_ready_tries=0)
IN_RECOVERY = extra_vars(**{RECOVERING: True})
# The value for download_container: use Kubespray's download role for images only if they are distributed as files.
# Otherwise the container runtime pulls them, which is far faster.
_IMAGES = "{{ download_run_once | bool or download_force_cache | bool }}"
# The arguments for every Kubespray run of a reinstallation. Keep the etcd certificates, because new ones would restart
# the remaining members. Retry longer, because a new member may start only after systemd restarts it.
_NARROW = [
    *NO_WAIT,
    *extra_vars(force_etcd_cert_refresh=False, etcd_retries=20, download_container=_IMAGES),
    *SKIP_CERT_MANAGER,
]


class Reinstallation(NamedTuple):
    """The reinstallation of lost hosts. The fields are plain values, so that plan.json can store them."""

    hosts: Sequence[str]
    # The lost hosts that have not passed preflight yet.
    unchecked: Sequence[str]
    control_plane: Sequence[str]
    # etcd members: `survivors` have data, `joining` have none, and `stale` are joining hosts with an etcd
    # configuration.
    survivors: Sequence[str]
    joining: Sequence[str]
    stale: Sequence[str]
    has_quorum: bool
    # True if the lost member can be re-added to etcd's member list beforehand, so that Kubespray need not run on the
    # surviving members.
    readmit: bool
    by_kubeadm: bool
    # During an upgrade, kube_version and etcd_version to install, chosen to be compatible with the remaining hosts.
    pins: Mapping[str, str] = {}

    @classmethod
    def of(cls, found: Hosts, lost: Sequence[str], members: Sequence[str]) -> Reinstallation:
        """Plan the reinstallation. `members` are the deployed etcd members, even if no longer in the inventory."""
        survivors = found.survivors
        joining = [host for host in found.members if host not in survivors]
        has_quorum = bool(found.having("etcd_leader", survivors)) or len(survivors) >= majority(
            len(members)
        )
        return cls(
            [*lost],
            [
                host
                for host in lost
                if not found.having("fingerprints", [host])
                and not found.having("recovering", [host])
            ],
            [*found.control_plane],
            survivors,
            joining,
            # `stale` stays empty with kubeadm-managed etcd, because the next plan has a step that rejoins those
            # members.
            [] if found.by_kubeadm else found.having("etcd", joining),
            has_quorum,
            len(joining) == 1 < len(survivors)
            and [*members] == [*found.members]
            and not found.by_kubeadm,
            found.by_kubeadm,
        )

    def during_upgrade(self, remaining: Remaining) -> Reinstallation:
        return self._replace(
            pins=remaining.pins(self.servers != [*self.control_plane], self._runs_on_survivors)
        )

    @property
    def _runs_on_survivors(self) -> bool:
        return bool(self.joining) and not self.readmit and not self.by_kubeadm

    @property
    def servers(self) -> list[str]:
        """The control plane hosts that still have the keys."""
        return [host for host in self.control_plane if host not in self.hosts]

    @property
    def new_baseline(self) -> list[str]:
        """The arguments of verify that make it record these hosts anew: they may differ from the lost ones."""
        return extra_vars(_k8n_reinstalled=self.hosts)

    def effects(self) -> Iterator[str]:
        yield Caution(
            f"Kubespray installs {some(self.hosts)}. Node objects are kept; local volumes are not restored."
        )
        if self.pins:
            named = " and ".join(f"{name} {version}" for name, version in self.pins.items())
            yield f"The upgrade waits: to match the remaining hosts, this step uses {named}."
        if not self.has_quorum:
            yield Caution(
                f"etcd has lost quorum, and is rebuilt from the newest data on {some(self.survivors)}. Writes that had "
                "not reached that member are lost."
            )
        elif self.joining:
            yield f"etcd keeps its data on {some(self.survivors)}, and replicates it to {some(self.joining)}."

    def prepare(self) -> Iterator[Command]:
        if self.unchecked:
            yield [PREPARE, *limit(*self.unchecked)]
            upgrade = [*IN_UPGRADE, *extra_vars(**self.pins)] if self.pins else []
            yield [PREFLIGHT, *limit(*self.unchecked), *IN_RECOVERY, *upgrade]

    def keys_and_members(self, **plays: object) -> Iterator[Command]:
        """Yield the runs that copy the keys to the lost hosts and repair the etcd membership.

        `plays` selects additional plays of restore_hosts.yml.
        """
        keys = {
            "begin": self.hosts,
            "receive": self.hosts,
            "keys_from": next(iter(self.servers), ""),
            "etcd_from": "" if self.by_kubeadm else self.survivors[0],
            "start": [] if self.by_kubeadm else self.survivors,
            **plays,
        }
        members = {
            "leave": self.stale,
            "survivors": self.survivors if self.joining else [],
            "readmit": self.readmit,
        }
        if self.has_quorum:
            yield on_hosts(**keys, **members)
            return
        yield on_hosts(**keys)
        given = {
            "snapshot": "",
            "sources": self.survivors,
            "members": self.survivors,
            "heads": self.servers,
        }
        yield ["k8n.cluster.__internal.etcd_restore", *extra_vars(_k8n_restore=given)]
        yield on_hosts(**members)

    def install(self, *arguments: str) -> Iterator[Command]:
        def kubespray(*hosts: str) -> Command:
            return [
                KUBESPRAY,
                *limit(*dict.fromkeys(hosts)),
                *_NARROW,
                *extra_vars(**self.pins),
                *arguments,
            ]

        first = self.control_plane[0]
        others = [host for host in self.hosts if host != first]
        yield FACTS
        if self._runs_on_survivors:
            # Include the surviving members in the etcd run, because Kubespray adds a member only if it runs on all of
            # them.
            yield [*kubespray(*self.joining), "--tags", BASE]
            yield [*kubespray(*self.survivors, *self.joining), "--tags", _ETCD]
        elif rest := [host for host in self.stale if host not in self.hosts]:
            yield [*kubespray(*rest), "--tags", _ETCD]
        if first in self.hosts:
            yield kubespray(first)
        if others:
            yield on_hosts(wait=[first], joining=others)
            yield kubespray(*others)


def deployed_members(found: Hosts, record: Deployed | None) -> Sequence[str]:
    if record is None:
        return found.members
    return [each.name for each in (record.control_plane if found.by_kubeadm else record.etcd)]


def new_hosts(found: Hosts, record: Deployed | None) -> Refusal | None:
    """Return a refusal if the inventory adds etcd or control plane hosts during a recovery."""
    if record is None:
        return None
    new = {*found.members} - {*deployed_members(found, record)}
    new |= {*found.control_plane} - {each.name for each in record.control_plane}
    if not new:
        return None
    return (
        f"{some(sorted(new))} cannot join etcd or the control plane while lost hosts are installed again.",
        "Take the new hosts out of those groups until the recovery has finished.",
    )

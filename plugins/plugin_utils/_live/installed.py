# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The cluster components installed on each host. Determined without a running API server or etcd."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from types import MappingProxyType
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._host.x509 import same_ca

from .._inventory import groups, roles
from .shape import Added, fits


class Installed(NamedTuple):
    """One host's restore_probe result; see that module for the fields. The defaults describe a blank host."""

    control_plane: bool = False
    api_stopped: bool = False
    etcd: bool = False
    etcd_data: bool = False
    etcd_leader: bool = False
    etcd_damaged: bool = False
    initialized: bool = False
    kubeadm_ran: bool = False
    joined: bool = False
    network: bool = False
    recovering: bool = False
    fingerprints: Mapping[str, str] = MappingProxyType({})
    key_files: Sequence[str] = ()
    encryption_keys: Sequence[str] | None = None
    missing_files: Sequence[Mapping[str, str]] = ()
    ca_keys: Mapping[str, Sequence[str]] = MappingProxyType({})
    service_account_key: str = ""
    # The restore_probe module returns the remaining fields only if its option read_data is set.
    encrypted_sample: Mapping[str, str] | None = None
    data_version: str = ""
    kubelet_version: str = ""
    etcd_version: str = ""

    @property
    def has_data(self) -> bool:
        return self.etcd_data and not self.etcd_damaged

    def has_other_ca(self, kind: str, other: Installed) -> bool:
        """Return whether this host and `other` have different CAs of `kind` ("etcd" or "kubernetes").

        False if either host has none. The CAs' keys are compared if both results have them. Results stored by release
        0.3.0 do not, so the digests of the CA files are compared instead.
        """
        if self.ca_keys.get(kind) and other.ca_keys.get(kind):
            return not same_ca(self.ca_keys[kind], other.ca_keys[kind])
        return len({each.fingerprints.get(kind) for each in (self, other)} - {None}) > 1


_SHAPE = {
    **{name: Added(bool) for name in Installed._fields},
    "control_plane": bool,
    "fingerprints": {"etcd": Added(str), "kubernetes": Added(str)},
    "ca_keys": Added({"etcd": Added([str]), "kubernetes": Added([str])}),
    "service_account_key": Added(str),
    "encrypted_sample": Added({"provider": str, "name": str, "start": str}),
    "data_version": Added(str),
    "kubelet_version": Added(str),
    "etcd_version": Added(str),
    "key_files": Added([str]),
    "encryption_keys": Added([str]),
    "missing_files": Added([{"path": str, "component": str}]),
}


def parse(result: Any) -> Installed | None:
    """Parse a restore_probe result. Return None if the host could not be inspected."""
    if not fits(result, _SHAPE):
        return None
    return Installed(**{key: result[key] for key in _SHAPE if result.get(key) is not None})


@dataclass(frozen=True)
class Hosts:
    """The hosts of a cluster and their installed components.

    `found` has an entry for each probed host, which is None if the probe failed. The groups are in inventory order.
    """

    found: Mapping[str, Installed | None]
    control_plane: Sequence[str]
    members: Sequence[str]
    kubelets: Sequence[str]
    by_kubeadm: bool = False

    @classmethod
    def of(
        cls,
        inventory: Mapping[str, Sequence[str]],
        hostvars: Mapping[str, Any],
        results: Mapping[str, Any],
    ) -> Hosts:
        control_plane = [*inventory.get(roles.CONTROL_PLANE, ())]
        return cls(
            {host: parse(results[host]) for host in groups.hosts(inventory) if host in results},
            control_plane,
            roles.etcd_members(inventory, hostvars),
            groups.hosts(inventory, (roles.CONTROL_PLANE, "kube_node", "calico_rr")),
            any(roles.etcd_by_kubeadm(hostvars[host]) for host in control_plane[:1]),
        )

    @property
    def core(self) -> list[str]:
        return [*dict.fromkeys([*self.control_plane, *self.members])]

    def having(self, part: str, hosts: Iterable[str] | None = None) -> list[str]:
        """Return the hosts, of `hosts` or else of all probed ones, whose Installed attribute named `part` is true."""
        among = self.found if hosts is None else hosts
        return [host for host in among if (each := self.found.get(host)) and getattr(each, part)]

    @property
    def survivors(self) -> list[str]:
        """The configured etcd members with usable data."""
        return self.having("has_data", self.having("etcd", self.members))

    @property
    def established(self) -> list[str]:
        """The hosts whose state proves that kubeadm init has finished. If there are none, no cluster exists yet."""
        first = self.control_plane[:1]
        return [
            host
            for host, each in self.found.items()
            if each and (each.initialized or (each.joined and (each.network or host not in first)))
        ]

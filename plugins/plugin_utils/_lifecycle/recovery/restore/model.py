# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The input of k8n.cluster.restore, and its saved progress."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from enum import Enum, auto
from typing import Any, NamedTuple

from ...._files.state.store import DIRECTORY, StateFile
from ...._inventory.deployed import Deployed
from ...._live.installed import Hosts, Installed, parse
from ..identity import ETCD_DATA


class Mode(Enum):
    """The kinds of restore, by what is taken from the snapshot."""

    # Restore the etcd data onto installed hosts.
    IN_PLACE = auto()
    # Restore the data and keys onto a blank control plane.
    REBUILD = auto()
    # Restore the data and the etcd CA onto blank etcd hosts, while the control plane is still installed.
    NEW_ETCD = auto()
    # Restore only the keys onto a blank control plane, because etcd still has its data.
    KEEP_DATA = auto()
    # Restore missing key files onto installed hosts.
    KEYS = auto()


class Request(NamedTuple):
    """A snapshot and the cluster to restore it on."""

    # The result of snapshot_store.
    snapshot: Mapping[str, Any]
    # The result of restore_probe, for each host of the cluster. None if the host could not be probed.
    probes: Mapping[str, Any]
    control_plane: Sequence[str]
    members: Sequence[str]
    # The inventory's settings and Kubernetes version, named as in a snapshot's manifest.
    settings: Mapping[str, object]
    # kube_encryption_algorithm, or None if kube_encrypt_secret_data is off.
    encryption: str | None
    # The hosts that have no Kubernetes installation, or only part of one.
    lost: Sequence[str] = ()
    kubelets: Sequence[str] = ()
    record: Deployed | None = None
    # The values of k8n_restore_data and k8n_confirm.
    replaces_data: bool = True
    confirmed: Sequence[str] = ()
    # The encryption key in kube_encrypt_token or its credentials file, if any.
    token: str = ""
    # The version of the installed Kubespray.
    kubespray: str = ""

    @property
    def hosts(self) -> Hosts:
        found = {host: parse(probe) for host, probe in self.probes.items()}
        return Hosts(found, self.control_plane, self.members, self.kubelets, self.by_kubeadm)

    @property
    def servers(self) -> list[str]:
        """The control plane hosts that are completely installed."""
        unfinished = self.having("recovering", self.control_plane)
        return [
            host
            for host in self.having("control_plane", self.control_plane)
            if host not in unfinished
        ]

    def with_other_ca(self, kind: str) -> list[str]:
        own = Installed(
            fingerprints=self.snapshot["fingerprints"], ca_keys=self.snapshot.get("ca_keys", {})
        )
        return [
            host for host, each in self.hosts.found.items() if each and each.has_other_ca(kind, own)
        ]

    @property
    def lacks_keys(self) -> bool:
        return "kubernetes/sa.key" in self.snapshot["missing"]

    @property
    def without_encryption_key(self) -> list[str]:
        """The control plane hosts that lack an encryption key that the snapshot's data needs."""
        needed = {*self.snapshot.get("encryption_keys", ())}
        return [
            host
            for host in self.servers
            if needed - {*(self.probes[host].get("encryption_keys") or ())}
        ]

    @property
    def by_kubeadm(self) -> bool:
        return self.settings.get("etcd_deployment_type") == "kubeadm"

    def having(self, part: str, hosts: Sequence[str]) -> list[str]:
        return [host for host in hosts if self.probes[host] and self.probes[host].get(part)]

    @property
    def is_blank(self) -> bool:
        return not self.having("control_plane", self.control_plane)

    @property
    def has_comparable_ca(self) -> bool:
        kinds = self.snapshot["fingerprints"].keys()
        return any(each and kinds & each["fingerprints"].keys() for each in self.probes.values())


class Progress(NamedTuple):
    """An unfinished rebuild: the checksum of its snapshot, and the names of its finished phases."""

    snapshot: str
    done: tuple[str, ...]


STATE = StateFile(
    DIRECTORY / "restore.json",
    1,
    lambda data: Progress(str(data["snapshot"]), tuple(map(str, data["done"]))),
    "To start again, reinstall the control plane hosts and delete this file: rm {path}",
)


def _explains(saved: Progress, request: Request) -> bool:
    """Return whether the saved, unfinished rebuild could have installed the control plane hosts that exist now.

    If not, the saved progress is obsolete.
    """
    if request.servers == [*request.control_plane]:
        return False
    if request.having("control_plane", request.control_plane[1:]):
        return "nodes" in saved.done
    return ("keys" if request.by_kubeadm else "data") in saved.done


def rebuild_progress(request: Request, saved: Progress | None) -> Progress | None:
    """Return the progress that a rebuild starts from.

    Return None if no rebuild is needed: the control plane is installed, or etcd still has its own data.
    """
    progress = _progress(request, saved)
    discards = request.replaces_data and ETCD_DATA in request.confirmed
    if progress and request.hosts.survivors and not (request.by_kubeadm or discards):
        resumes = "etcd" in progress.done and progress.snapshot == request.snapshot["sha256"]
        # Resume only if every member has the k8n-recovering file that the rebuild writes. One without it is an old
        # member that has come back with its own data.
        marked = request.having("recovering", request.members) == [*request.members]
        return progress if resumes and marked else None
    return progress


def mode(request: Request, rebuild: Progress | None) -> Mode:
    if rebuild:
        return Mode.REBUILD
    if not request.by_kubeadm:
        survivors, members = request.hosts.survivors, request.members
        if survivors and not request.servers:
            return Mode.KEEP_DATA
        if not survivors and (
            request.servers != [*request.control_plane]
            or request.having("etcd", members) != [*members]
            or request.having("recovering", members)
        ):
            return Mode.NEW_ETCD
    return Mode.IN_PLACE if request.replaces_data else Mode.KEYS


def _progress(request: Request, saved: Progress | None) -> Progress | None:
    if not request.is_blank:
        return saved if saved and _explains(saved, request) else None
    fresh = Progress(request.snapshot["sha256"], ())
    # Start over if any host has no keys, because it must have been reinstalled after the progress was saved.
    hosts = [*request.control_plane, *request.members]
    valid = saved and saved.snapshot == fresh.snapshot and "first" not in saved.done
    return saved if valid and request.having("fingerprints", hosts) == hosts else fresh

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The input of k8n.cluster.restore, and its saved progress."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from ..._files.state.store import DIRECTORY, StateFile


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

    @property
    def by_kubeadm(self) -> bool:
        return self.settings.get("etcd_deployment_type") == "kubeadm"

    def having(self, part: str, hosts: Sequence[str]) -> list[str]:
        return [host for host in hosts if self.probes[host] and self.probes[host][part]]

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
    """Whether this rebuild can have installed the control plane. Otherwise the old hosts are back."""
    if request.having("control_plane", request.control_plane[1:]):
        return "nodes" in saved.done
    return ("keys" if request.by_kubeadm else "data") in saved.done


def rebuild_progress(request: Request, saved: Progress | None) -> Progress | None:
    """Where the rebuild starts. None if the hosts are installed and only the data is restored."""
    if not request.is_blank:
        return saved if saved and _explains(saved, request) else None
    fresh = Progress(request.snapshot["sha256"], ())
    # Without the keys, a host was reinstalled after the progress was saved.
    hosts = [*request.control_plane, *request.members]
    valid = saved and saved.snapshot == fresh.snapshot and "first" not in saved.done
    return saved if valid and request.having("fingerprints", hosts) == hosts else fresh

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Why a snapshot must not be restored on these hosts."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.archive import (
    ENCRYPTION,
    KUBERNETES,
)
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.recovery import WAL_BYTES
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from ..._files.snapshots.options import plain_str
from ..._kubespray import versions
from ..._text.outside import show
from ..._text.words import some
from ..messages import Refusal
from .model import Progress, Request

_OTHER = "Use a snapshot of this cluster."
_SAME = (
    "cluster_name", "etcd_deployment_type", "kube_network_plugin", "kube_pods_subnet", "kube_pods_subnet_ipv6",
    "kube_service_addresses", "kube_service_addresses_ipv6",
)  # fmt: skip


def find(request: Request, rebuild: Progress | None) -> Iterator[Refusal]:
    """rebuild is None for a restore on installed hosts."""
    needed = request.probes if rebuild else [*request.control_plane, *request.members]
    if silent := [host for host in request.probes if host in needed and not request.probes[host]]:
        yield (
            f"Cannot inspect {some(silent)}.",
            "Fix the error above. A reinstalled host has a new SSH host key, and may need k8n.cluster.prepare to "
            "install Python. Remove lost workers from the inventory.",
        )
        return
    yield from _foreign(request)
    yield from _version(request, rebuild is not None)
    yield from _rebuild(request, rebuild) if rebuild else _in_place(request)
    if not rebuild or "data" not in rebuild.done:
        yield from _space(request)


def _foreign(request: Request) -> Iterator[Refusal]:
    origin, theirs = request.snapshot["cluster"], request.snapshot["fingerprints"]
    differing = [
        host
        for host, probe in request.probes.items()
        if probe
        and any(probe["fingerprints"].get(kind, own) != own for kind, own in theirs.items())
    ]
    if differing:
        yield (
            f"The snapshot belongs to another cluster: its CA differs from that of {some(differing)}.",
            _OTHER,
        )
    hosts = origin.get("control_plane")
    if hosts and not request.has_comparable_ca and {*hosts.split(",")}.isdisjoint(request.probes):
        yield (
            f"The snapshot belongs to another cluster, with the control plane {show(hosts)}.",
            _OTHER,
        )
    for name in _SAME:
        if name in origin and origin[name] != request.settings.get(name, origin[name]):
            yield (
                f"{name} is {show(origin[name])} in the snapshot and {show(request.settings[name])} in the inventory.",
                "Use the inventory of the snapshot's cluster, or another snapshot.",
            )


def _version(request: Request, rebuilds: bool) -> Iterator[Refusal]:
    was, now = request.snapshot["cluster"].get("kubernetes"), request.settings.get("kubernetes")
    if not (was and now):
        return
    old, new = versions.minor(was), versions.minor(str(now))
    if old > new or (rebuilds and old != new):
        yield (
            f"The snapshot is from Kubernetes {show(was)}, and the inventory installs {now}.",
            "Use a snapshot of this minor release, "
            "or the inventory and Kubespray version that were in use when the snapshot was taken.",
        )


def _in_place(request: Request) -> Iterator[Refusal]:
    installed = request.having("control_plane", request.control_plane)
    blank = {*request.control_plane} - {*installed}
    blank |= {*request.members} - {*request.having("etcd", request.members)}
    if blank:
        yield (
            f"The control plane is installed on {some(installed)}, "
            f"but the control plane or etcd is missing on {some(sorted(blank))}.",
            Fix(
                "To rebuild from the snapshot, reinstall all control plane hosts first.",
                [
                    on_control_node(
                        "ansible-playbook k8n.cluster.plan -b",
                        purpose="To recover from the remaining hosts",
                    )
                ],
            ),
        )


def _rebuild(request: Request, progress: Progress) -> Iterator[Refusal]:
    if progress.snapshot != request.snapshot["sha256"]:
        yield (
            "A rebuild from another snapshot is unfinished.",
            "Finish it with that snapshot, or reinstall the control plane hosts.",
        )
    if missing := request.snapshot["missing"]:
        yield (
            f"The snapshot cannot rebuild blank hosts: it lacks {', '.join(missing)}.",
            "Use another snapshot. If this snapshot has a .pki directory, put it next to the snapshot file.",
        )
    for path in map(Path, map(plain_str, request.snapshot["files"][KUBERNETES])):
        if path.name == ENCRYPTION:
            yield from _encryption(path, request.encryption)


def _encryption(path: Path, algorithm: str | None) -> Iterator[Refusal]:
    """Kubespray rewrites the file with one provider and one key, named "key"."""
    try:
        keys = {
            (provider, key["name"])
            for resource in yaml.safe_load(path.read_bytes())["resources"]
            for entry in resource["providers"]
            for provider, settings in entry.items()
            if provider != "identity"
            for key in settings["keys"]
        }
    except (AttributeError, KeyError, TypeError, yaml.YAMLError):
        keys = set()
    provider, name = keys.pop() if len(keys) == 1 else (None, None)
    if name != "key":
        yield (
            f"The snapshot's {ENCRYPTION} was edited. Kubespray would replace it, leaving Secrets unreadable.",
            "Rebuild the control plane manually with the files in the archive.",
        )
    elif provider != algorithm:
        yield (
            f"The snapshot encrypts Secrets with {show(provider)}. The inventory would leave them unreadable.",
            f"Set kube_encrypt_secret_data: true and kube_encryption_algorithm: {show(provider)}.",
        )


def _space(request: Request) -> Iterator[Refusal]:
    database = request.snapshot["database_bytes"]
    for host in request.members:
        unpacking = database + request.snapshot["bytes"] if host == request.members[0] else 0
        required, free = database + unpacking + WAL_BYTES, request.probes[host]["free_bytes"]
        if free < required:
            yield (
                f"etcd_data_dir on {host} has {free >> 20} MiB free, but the restore needs {required >> 20} MiB.",
                "Free disk space there.",
            )

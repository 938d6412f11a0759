# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Reasons to refuse restoring a snapshot on these hosts."""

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

from ...._checks.commands import playbook
from ...._files.snapshots.options import plain_str
from ...._kubespray import versions
from ...._text.outside import show
from ...._text.words import some
from ...messages import Refusal
from ...options import CONFIRM
from .. import identity, reinstallation
from . import survivors
from .model import Mode, Progress, Request, mode

_OTHER = "Use a snapshot of this cluster."
_SAME = (
    "cluster_name", "etcd_deployment_type", "kube_network_plugin", "kube_pods_subnet", "kube_pods_subnet_ipv6",
    "kube_service_addresses", "kube_service_addresses_ipv6",
)  # fmt: skip


def find(request: Request, rebuild: Progress | None) -> Iterator[Refusal]:
    """Yield all reasons to refuse the restore. `rebuild` is None for a restore on installed hosts."""
    chosen = mode(request, rebuild)
    needed = request.hosts.core if chosen in (Mode.IN_PLACE, Mode.KEYS) else [*request.probes]
    if silent := [host for host in request.probes if host in needed and not request.probes[host]]:
        yield (
            f"Cannot inspect {some(silent)}.",
            "Fix the error above. A reinstalled host has a new SSH host key, and may need k8n.cluster.prepare to "
            "install Python. Remove lost workers from the inventory.",
        )
        return
    yield from _foreign(request, chosen)
    if chosen is Mode.KEEP_DATA:
        yield from _keep_data(request)
        yield from survivors.other_version(request)
        yield from survivors.unreadable(request)
        return
    if chosen in (Mode.IN_PLACE, Mode.KEYS):
        yield from _in_place(request)
    if chosen is Mode.KEYS:
        # If an API server's encryption configuration is among the missing files, check that the snapshot's key can
        # decrypt the data in etcd.
        if any(request.probes[host].get("encryption_keys") == [] for host in request.servers):
            yield from survivors.unreadable(request)
        return
    yield from _version(request, rebuild is not None)
    yield from _rebuild(request, rebuild) if rebuild else _decryption(request)
    if not rebuild or "data" not in rebuild.done:
        yield from _space(request)
    if not request.replaces_data and not (rebuild and "etcd" in rebuild.done):
        yield (
            "No etcd member has usable data, and k8n_restore_data is false.",
            Fix(
                "Only the snapshot's data is left.",
                [playbook("verify", purpose="To see the next step")],
            ),
        )


def _unconfirmed(request: Request, name: str, finding: str, purpose: str) -> Iterator[Refusal]:
    if name not in request.confirmed:
        yield finding, f"{purpose}, add: -e {CONFIRM}={','.join([*request.confirmed, name])}"


def _keep_data(request: Request) -> Iterator[Refusal]:
    if refused := reinstallation.new_hosts(request.hosts, request.record):
        yield refused
    certificates = {Path(plain_str(path)).name for path in request.snapshot["etcd_certificates"]}
    newer = [host for host in request.hosts.survivors if f"member-{host}.pem" not in certificates]
    if newer and request.with_other_ca("etcd"):
        yield (
            f"The snapshot has no etcd certificates for {some(newer)}.",
            "Use a snapshot from after those members joined, or power them off and remove them from the inventory.",
        )
    if not request.lacks_keys:
        yield from _keys(request)
    elif request.encryption and not request.token:
        yield (
            "Secrets are encrypted, and their key is neither in the snapshot nor on the control node.",
            "Put a copy of kube_encrypt_token.creds into credentials_dir, or use a complete snapshot. Without the "
            "key, the Secrets are lost: keep this snapshot, save the volumes, then reset and deploy the cluster.",
        )
    else:
        yield from _unconfirmed(
            request,
            identity.KUBERNETES_CA,
            "The snapshot has no Kubernetes keys. With new ones, all containers restart, and existing kubeconfig "
            "files and service account tokens stop working.",
            "Use a complete snapshot if you have one. To create new keys",
        )


def _decryption(request: Request) -> Iterator[Refusal]:
    hosts = request.without_encryption_key
    if off := [host for host in hosts if request.probes[host].get("encryption_keys") is None]:
        yield (
            f"The snapshot has encrypted Secrets, but encryption at rest is off on {some(off)}.",
            "Set kube_encrypt_secret_data: true, run plan and apply, then restore again.",
        )
    elif hosts:
        yield from _unconfirmed(
            request,
            identity.ENCRYPTION_KEY,
            f"The API server on {some(hosts)} lacks the encryption key of the snapshot, and could not read Secrets.",
            f"To install the snapshot's {ENCRYPTION} and keep a backup of the current one",
        )


def _foreign(request: Request, chosen: Mode) -> Iterator[Refusal]:
    origin, replaced = request.snapshot["cluster"], request.with_other_ca("etcd")
    differing = request.with_other_ca("kubernetes")
    if request.lacks_keys and chosen is Mode.KEEP_DATA:
        # An interrupted run may have created the new Kubernetes CA, so only the etcd CA identifies the cluster.
        differing = replaced
    if replaced and not differing and chosen in (Mode.KEEP_DATA, Mode.REBUILD):
        yield from _unconfirmed(
            request,
            identity.ETCD_CA,
            f"The etcd CA on {some(replaced)} differs from the snapshot's. Kubespray replaces it if it runs while the "
            "first etcd host is blank.",
            "If the snapshot is of this cluster, to install its etcd CA and certificates",
        )
    elif differing := differing or replaced:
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
                "Recover those hosts first. To return to the snapshot, restore it afterwards.",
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
    yield from _keys(request)


def _keys(request: Request) -> Iterator[Refusal]:
    if missing := request.snapshot["missing"]:
        yield (
            f"The snapshot cannot rebuild blank hosts: it lacks {', '.join(missing)}.",
            "Use another snapshot. If this snapshot has a .pki directory, put it next to the snapshot file.",
        )
    for path in map(Path, map(plain_str, request.snapshot["files"][KUBERNETES])):
        if path.name == ENCRYPTION:
            yield from _encryption(path, request.encryption)


def _encryption(path: Path, algorithm: str | None) -> Iterator[Refusal]:
    """Refuse an encryption configuration that Kubespray would not reproduce.

    Kubespray rewrites the file with one provider and one key, named "key".
    """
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

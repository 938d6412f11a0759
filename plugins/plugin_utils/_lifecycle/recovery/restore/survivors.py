# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that a snapshot's keys and the inventory's versions match the surviving etcd data that a restore keeps."""

from __future__ import annotations

import base64
import contextlib
import re
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.archive import KUBERNETES
from ansible_collections.k8n.cluster.plugins.module_utils._host.installed import (
    ENCRYPTION,
    encryption_secrets,
)
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix

from ...._checks.commands import playbook
from ...._files.snapshots.options import plain_str
from ...._files.state import operation
from ...._inventory import deployed
from ...._kubespray import versions
from ...._text.outside import word
from ...._text.words import some
from ...messages import Refusal
from ...options import CONFIRM
from .. import identity
from ..mid_upgrade import Remaining
from . import ciphers
from .model import Request

_NEWER = "Use a newer snapshot if you have one; copies are below /var/backups/k8n on the hosts of k8n_snapshot_hosts."


def version(request: Request) -> str:
    """Return the cluster's Kubernetes version: the newer of the versions in etcd's data and of the kubelets.

    The kubelets are needed because after a restore of older data, etcd shows an outdated version.
    """
    found = request.hosts.found

    def newest(part: str) -> str:
        seen = (re.match(r"\d+\.\d+\.\d+", getattr(each, part)) for each in found.values() if each)
        return max((each[0] for each in seen if each), key=versions.order, default="")

    return max(newest("data_version"), newest("kubelet_version"), key=versions.minor)


def upgrading(request: Request) -> Remaining | None:
    """Return the remaining hosts' versions if an upgrade is unfinished, or None.

    An upgrade is unfinished if the inventory's version is newer than the recorded one, and a host or the data still has
    the recorded one.
    """
    recorded = request.record.versions.get("kubernetes", "") if request.record else ""
    running, wanted = version(request), str(request.settings.get("kubernetes") or "")
    hosts = request.hosts
    found = {host: each for host, each in hosts.found.items() if each}
    is_behind = recorded in (running, *(each.kubelet_version for each in found.values()))
    if (
        recorded
        and versions.order(recorded) < versions.order(wanted)
        and is_behind
        and running in (recorded, wanted)
    ):
        return Remaining([running], [found[host].etcd_version for host in hosts.survivors])
    return None


def other_version(request: Request) -> Iterator[Refusal]:
    running, wanted = version(request), str(request.settings.get("kubernetes") or "")
    if (
        running
        and wanted
        and not upgrading(request)
        and (
            versions.minor(running) != versions.minor(wanted)
            or versions.order(wanted) < versions.order(running)
        )
    ):
        yield (
            f"The remaining hosts and their data are at Kubernetes {running}, and the inventory installs {wanted}.",
            f"{_NEWER} Unpack its directory too. Otherwise set kube_version: {running} in group_vars. "
            "If the cluster was upgraded to another Kubespray release, install that one with k8n.cluster.controller.",
        )


def update_record(request: Request, directory: Path) -> None:
    """Update the state files to the running Kubernetes version. Raises StateError.

    The inventory directory may be a copy from before an upgrade, and the checks would then require the old version.
    """
    record, running = request.record, version(request)
    if upgrading(request):
        # Mark the upgrade as unfinished in operation.json, in case the original file was lost with the control node.
        with operation.editing(directory) as operations:
            operations.upgrade = operations.upgrade or operation.Upgrade(
                waves=[[*request.control_plane]]
            )
    elif record and running and record.versions.get("kubernetes", running) != running:
        now = deployed.versions(running, request.kubespray, record, True)
        deployed.STATE.write(directory, record._replace(versions=now).text())


def unreadable(request: Request) -> Iterator[Refusal]:
    hosts = request.hosts
    samples = [
        each.encrypted_sample
        for host in hosts.survivors
        if (each := hosts.found[host]) and each.encrypted_sample
    ]
    # Skip values encrypted by a KMS, whose keys are outside the cluster and cannot be tested.
    samples = [each for each in samples if each["provider"] != "kms"]
    if not samples or identity.UNREADABLE_DATA in request.confirmed:
        return
    if any(
        (provider, name) == (each["provider"], each["name"])
        and ciphers.decrypts(provider, key, each["start"])
        for provider, name, key in _keys(request)
        for each in samples
    ):
        return
    provider = word(samples[0]["provider"])
    token = (
        " If you have the lost control node's kube_encrypt_token.creds, put it into credentials_dir, and set "
        f"kube_encrypt_secret_data: true and kube_encryption_algorithm: {provider}."
    )
    confirmed = ",".join([*request.confirmed, identity.ETCD_DATA])
    go_back = playbook(
        "restore", "-e", f"k8n_snapshot={_quoted(request.snapshot['source'])}", "-e", f"{CONFIRM}={confirmed}",
        purpose="To return to the snapshot's data, and lose all later changes",
    )  # fmt: skip
    yield (
        f"The etcd data on {some(hosts.survivors)} is encrypted with a {provider} key that this restore would not "
        "install. The API server could not read the Secrets.",
        Fix(
            f"{_NEWER}{'' if _configuration(request) else token} If the key comes from elsewhere, or you have "
            f"decrypted the data since, list {identity.UNREADABLE_DATA} in {CONFIRM}.",
            [] if request.snapshot["missing"] else [go_back],
        ),
    )


def _quoted(path: str) -> str:
    """Quote a path that contains a space, because Ansible splits -e NAME=VALUE at spaces."""
    return f'"{path}"' if " " in path else path


def _configuration(request: Request) -> str:
    paths = map(Path, map(plain_str, request.snapshot["files"][KUBERNETES]))
    return "".join(
        path.read_text(encoding="utf-8", errors="replace")
        for path in paths
        if path.name == ENCRYPTION
    )


def _keys(request: Request) -> Iterator[tuple[str, str, bytes]]:
    """Yield (provider, name, key) for each encryption key that the restore would install.

    Kubespray prefers the file on the host, which comes from the snapshot, to kube_encrypt_token.
    """
    if configuration := _configuration(request):
        for provider, name, secret in encryption_secrets(configuration):
            with contextlib.suppress(ValueError):
                yield provider, name, base64.b64decode(secret)
    elif request.encryption:
        yield request.encryption, "key", request.token.encode()

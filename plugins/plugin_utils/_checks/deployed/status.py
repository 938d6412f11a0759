# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The six values with which verify ends. Each has a line of text, and its data for verify.json."""

from __future__ import annotations

import time
from collections.abc import Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.certificates import (
    ROTATED,
    maker,
)

from ..._files.snapshots.options import Options, StoreError
from ..._live.addresses import shared_url
from . import api_address, backup
from .model import Cluster, listed

_TITLES = {
    "api_address": "API address",
    "versions": "Versions",
    "etcd": "etcd",
    "certificates": "Certificates",
    "last_snapshot": "Last snapshot",
    "pending_reboots": "Pending reboots",
}
# The year 9999, beyond which a host's number is no date.
_LATEST = 253402300799


def of(cluster: Cluster, options: Options) -> dict[str, dict[str, Any]]:
    etcd = cluster.etcd_state
    return {
        "api_address": _api_address(cluster),
        "versions": _versions(cluster),
        "etcd": {
            "text": etcd.quorum_summary,
            "members": None if etcd.members is None else len(etcd.members),
            "responding": len(etcd.answering),
        },
        "certificates": _certificates(cluster),
        "last_snapshot": _last_snapshot(cluster, options),
        "pending_reboots": _reboots(cluster),
    }


def lines(status: Mapping[str, Mapping[str, Any]]) -> list[str]:
    return [
        f"{f'{_TITLES[key]}:':17}{each['text']}" for key in _TITLES if (each := status.get(key))
    ]


def _api_address(cluster: Cluster) -> dict[str, Any]:
    url, holders = shared_url(api_address.variables(cluster)), api_address.holders(cluster)
    responds = api_address.responds(cluster)
    text = f"{url}, held by {listed(holders)}" if holders else url
    if not url:
        text = f"none is shared; API servers respond on {listed(cluster.api_versions) or 'no host'}"
    elif not responds:
        text += ", not responding"
    return {"text": text, "url": url or None, "holders": holders, "responds": responds}


def _versions(cluster: Cluster) -> dict[str, Any]:
    servers = sorted({*cluster.api_versions.values()})
    kubelets = sorted({node.version for node in cluster.nodes or ()})
    text = f"API servers {listed(servers) or 'unknown'}, kubelets {listed(kubelets) or 'unknown'}"
    return {"text": text, "api_servers": servers, "kubelets": kubelets}


def _certificates(cluster: Cluster) -> dict[str, Any]:
    """Describe the earliest expiry, except of certificates that the kubelet rotates."""
    found = [
        (each["not_after"], host, each["path"])
        for host in cluster.hosts
        for each in (cluster.part(host, "certificates") or {"first": ()})["first"]
        if maker(each["path"]) != ROTATED
    ]
    if not found:
        return {"text": "unknown", "expires": None}
    end, host, path = min(found)
    days, name = (end - cluster.now) // 86400, path.rpartition("/")[2]
    when = "has expired" if days < 0 else f"expires in {days:.0f} days"
    return {"text": f"{name} on {host} {when}", "expires": _iso(end)}


def _last_snapshot(cluster: Cluster, options: Options) -> dict[str, Any]:
    try:
        found, text = backup.last(options, cluster), "none before this run"
    except (StoreError, OSError):
        found, text = None, "unknown"
    if not found:
        return {"text": text, "taken": None, "sha256": None}
    text = f"{_iso(found.taken)}, {max(cluster.now - found.taken, 0) / 3600:.0f} h ago"
    return {
        "text": f"{text}, SHA-256 {found.sha256[:12]}" if found.sha256 else text,
        "taken": _iso(found.taken),
        "sha256": found.sha256 or None,
    }


def _reboots(cluster: Cluster) -> dict[str, Any]:
    found = {host: cluster.part(host, "reboot_required") for host in cluster.hosts}
    hosts = [host for host in found if found[host]]
    unknown = [host for host in found if found[host] is None]
    parts = [listed(hosts), f"unknown for {listed(unknown, 2)}" if unknown else ""]
    return {"text": "; ".join(filter(None, parts)) or "none", "hosts": hosts, "unknown": unknown}


def _iso(seconds: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(min(seconds, _LATEST)))

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Infer Kubespray's storage variables from the configuration of each installed component."""

from __future__ import annotations

import re
from contextlib import suppress
from pathlib import Path
from typing import Any, Mapping

from .files import text
from .installed import contains, etcd_member

_CONTAINERD = "etc/containerd/config.toml"
_IN_FILES = {
    "containerd_storage_dir": (_CONTAINERD, r"""^root *= *["'](.+)["']"""),
    # Match only the global setting, since each runtime can have its own snapshotter.
    "containerd_snapshotter": (
        _CONTAINERD,
        r"""(?:images["']|\.containerd)\][^[]*?^ *snapshotter *= *["'](.+)["']""",
    ),
    "crio_root": ("etc/crio/crio.conf", r'^root *= *"(.+)"'),
    "docker_daemon_graph": (
        "etc/systemd/system/docker.service.d/docker-options.conf",
        r'--data-root=([^\s"]+)',
    ),
    "etcd_events_data_dir": ("etc/etcd-events.env", r"^ETCD_DATA_DIR=(\S+)"),
}
_PEER = re.compile(rb'"peerURLs":\["(https?://[\w.:\[\]-]{1,260})"')
# A larger database file is assumed to have Kubernetes objects, and is not searched. etcd preallocates 16 MiB even for
# an empty one.
_MAX_BYTES = 2**26


def collect(wants: Mapping[str, Any], root: Path = Path("/")) -> dict[str, str]:
    """Return the variables by name. Those that cannot be determined are omitted."""
    found = {
        name: match[1]
        for name, (file, pattern) in _IN_FILES.items()
        if (match := re.search(pattern, text(root / file) or "", re.MULTILINE))
    }
    service, pod, _database = etcd_member(wants, root)
    if directory := pod.get("data-dir") or service.get("ETCD_DATA_DIR"):
        in_docker = "Wants=docker.socket" in (text(root / "etc/systemd/system/etcd.service") or "")
        found.update(
            etcd_data_dir=directory,
            etcd_deployment_type="kubeadm" if pod else "docker" if in_docker else "host",
        )
    if calico := text(root / "etc/cni/net.d/10-calico.conflist"):
        found["calico_datastore"] = "etcd" if '"etcd_endpoints"' in calico else "kdd"
    return found


def unused_etcd_peers(wants: Mapping[str, Any], root: Path = Path("/")) -> list[str]:
    """Return the peer URLs stored in a leftover etcd database that has no Kubernetes objects.

    They matter because etcd would use them instead of the peers in its configuration.
    """
    database = etcd_member(wants, root)[2]
    with suppress(OSError):
        if database.stat().st_size < _MAX_BYTES and not contains(database, b"/registry/"):
            return sorted({each.decode() for each in _PEER.findall(database.read_bytes())})
    return []

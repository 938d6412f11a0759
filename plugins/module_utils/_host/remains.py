# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find leftover files and running services from an earlier or a different cluster."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any, Mapping

from . import owned
from .files import merged, names, text, there
from .processes import running

# Paths that prove a cluster was installed. Their parent directories do not: Kubespray's first tasks create those.
_PATHS = (
    "/etc/kubernetes/kubelet.conf",
    "/etc/kubernetes/kubelet.env",
    "/etc/kubernetes/admin.conf",
    "/etc/kubernetes/ssl/ca.crt",
    "/etc/kubernetes/pki/ca.crt",
    "/var/lib/kubelet/pki",
    "/var/lib/rancher/k3s",
    "/etc/rancher/k3s",
    "/var/lib/rancher/rke2",
    "/etc/rancher/rke2",
    "/var/snap/microk8s",
    "/var/lib/k0s",
    "/etc/k0s",
)
_NETWORKS = "/etc/cni/net.d"
# Ignore the CNI configuration that Podman and CRI-O install, which does not indicate a cluster.
_OF_CLUSTERS = re.compile(r"(?!.*(?:podman|crio|loopback)).*\.(?:conf|conflist|json)$")
_MAX_NETWORKS = 5
_UNITS = frozenset(
    f"{name}.service"
    for name in (
        *("kubelet", "etcd", "k3s", "k3s-agent", "rke2-server", "rke2-agent"),
        *("snap.microk8s.daemon-kubelite", "k0scontroller", "k0sworker"),
        *("docker", "crio", "containerd"),
    )
)
_NODE_NAME = re.compile(r"--hostname-override=([^\s\"']+)")
_COMMAND = re.compile(r"^ *ExecStart *= *[-@:+!]*(\S+)", re.MULTILINE)
_ETCD = "/var/lib/etcd"


def collect(wants: Mapping[str, Any], root: Path = Path("/")) -> dict[str, Any]:
    """Return the leftover cluster "paths", and the running "units" of Kubernetes distributions and runtimes.

    "units" is None if the host has no systemd. "node_name" is the kubelet's --hostname-override, or None. "own", if
    present, lists the services that Kubespray installed. `root` is the file system root.
    """
    etcd = wants.get("etcd_data_dir") or _ETCD
    paths = [path for path in (*_PATHS, f"{etcd}/member") if there(root / path[1:])]
    networks = [name for name in names(root / _NETWORKS[1:]) if _OF_CLUSTERS.match(name)]
    env = text(root / "etc/kubernetes/kubelet.env") or ""
    name = _NODE_NAME.search(env)
    return {
        "paths": paths + [f"{_NETWORKS}/{network}" for network in networks[:_MAX_NETWORKS]],
        "units": running(_UNITS, root),
        "node_name": name and name.group(1)[:253],
        **({"own": own} if (own := owned.services(wants, root)) else {}),
        **({"commands": commands} if (commands := _commands(root)) else {}),
    }


def _commands(root: Path) -> list[dict[str, str]]:
    """Return the systemd drop-ins that override ExecStart of the kubelet, containerd or etcd service."""
    found = {}
    for unit in ("kubelet", "containerd", "etcd"):
        for path in merged(root, f"systemd/system/{unit}.service.d").values():
            for program in _COMMAND.findall(text(root / path) or ""):
                found[unit] = {"unit": unit, "file": f"/{path}", "program": program[:200]}
    return [*found.values()]

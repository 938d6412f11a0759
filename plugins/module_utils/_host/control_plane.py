# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read this host's control plane settings from the static pod manifests, which define what actually runs."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

from .files import text

API_SERVER = "manifests/kube-apiserver.yaml"
# etcd's environment file. It exists only if Kubespray runs etcd as a systemd service.
ETCD_ENV = "/etc/etcd.env"
_IMAGE = re.compile(r"^\s*(?:- )?image: \S*:v?([0-9]+\.[0-9]+\.[0-9]+)\b", re.MULTILINE)
# Matches a flag in a static pod manifest, with optional quotes: kubeadm quotes a flag that ends with a colon.
_OPTION = re.compile(r"""^\s*- (["']?)--([a-z-]+)=(\S+)\1\s*$""", re.MULTILINE)
_ENDPOINT = re.compile(r"^containerRuntimeEndpoint *: *[\"']?(\S+?)[\"']?\s*$", re.MULTILINE)


def collect(config: Path) -> dict[str, Any] | None:
    """Return the control plane settings, or None without an API server manifest. `config` is kube_config_dir.

    "version" is the API server's. "cluster_name" is None for the Kubernetes default. "services" and "pods" are the
    CIDRs. "etcd" has the member URLs in inventory order. "runtime" is the kubelet's CRI socket.
    """
    server = text(config / API_SERVER)
    if server is None:
        return None
    manager = text(config / "manifests" / "kube-controller-manager.yaml") or ""
    options = flags(f"{manager}\n{server}")
    version, endpoint = (
        pattern.search(found)
        for pattern, found in (
            (_IMAGE, server),
            (_ENDPOINT, text(config / "kubelet-config.yaml") or ""),
        )
    )

    def listed(name: str) -> list[str]:
        return [each for each in options.get(name, "").split(",") if each]

    return {
        "version": version.group(1) if version else None,
        "cluster_name": options.get("cluster-name"),
        "services": listed("service-cluster-ip-range"),
        "pods": listed("cluster-cidr"),
        "etcd": listed("etcd-servers"),
        "runtime": endpoint.group(1) if endpoint else None,
    }


def api_server(manifest: str) -> str:
    """Return the URL of this host's API server from its manifest. A kubeconfig may point to another server."""
    options = flags(manifest)
    address = options.get("advertise-address", "127.0.0.1")
    host = f"[{address}]" if ":" in address else address
    return f"https://{host}:{options.get('secure-port', '6443')}"


def flags(manifest: str) -> dict[str, str]:
    """Return the command-line flags in a static pod manifest."""
    return {name: value for _quote, name, value in _OPTION.findall(manifest)}

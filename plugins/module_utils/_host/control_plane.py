# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""With what the control plane on this host was made: what kubelet reads is what runs."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

from .files import text

API_SERVER = "manifests/kube-apiserver.yaml"
# Only where Kubespray runs etcd as a service.
ETCD_ENV = "/etc/etcd.env"
_IMAGE = re.compile(r"^\s*(?:- )?image: \S*:v?([0-9]+\.[0-9]+\.[0-9]+)\b", re.MULTILINE)
# kubeadm quotes a flag that ends with a colon.
_OPTION = re.compile(r"""^\s*- (["']?)--([a-z-]+)=(\S+)\1\s*$""", re.MULTILINE)
_ENDPOINT = re.compile(r"^containerRuntimeEndpoint *: *[\"']?(\S+?)[\"']?\s*$", re.MULTILINE)


def collect(config: Path) -> dict[str, Any] | None:
    """None where no API server is to run; config is Kubespray's kube_config_dir.

    version is that of the API server, cluster_name None where it is Kubernetes' own default; services and pods are
    their networks, etcd the URLs of its members in the order of the inventory, runtime kubelet's socket.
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
    """Where the API server of this host answers, by its manifest: a kubeconfig may lead to another one."""
    options = flags(manifest)
    address = options.get("advertise-address", "127.0.0.1")
    host = f"[{address}]" if ":" in address else address
    return f"https://{host}:{options.get('secure-port', '6443')}"


def flags(manifest: str) -> dict[str, str]:
    """The flags of a program, by the file that tells kubelet to run it."""
    return {name: value for _quote, name, value in _OPTION.findall(manifest)}

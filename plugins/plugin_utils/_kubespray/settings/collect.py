# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Compute the result of the kubespray_settings action: what Kubespray's configuration implies for the hosts."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ..._text.versions import version
from ..collection import Kubespray
from ..contract.declared import File
from . import (
    api_endpoint,
    dns,
    downloads,
    files,
    kernel,
    network,
    ports,
    prerequisites,
    proxy,
    releases,
)
from .values import Values

KEYS = (
    "kubespray", "kube_version", "cluster_name", "os", "architectures", "network", "kernel", "cgroup", "kubeadm", "ntp",
    "swap", "memory", "selinux_state", "directories", "container_manager", "etcd", "ports", "downloads", "no_proxy",
    "api_endpoint", "dns", "prerequisites", "containerd_selinux", "containerd_snapshotter",
)  # fmt: skip
# The result of kubespray_settings if Kubespray is missing or unreadable: every key is None.
NOTHING: dict[str, Any] = dict.fromkeys(KEYS)

# The kubelet's data directory, for which Kubespray has no variable:
# https://kubernetes.io/docs/reference/node/kubelet-files/
_KUBELET = "/var/lib/kubelet"
_STORAGE = {
    "containerd": "containerd_storage_dir",
    "docker": "docker_daemon_graph",
    "crio": "crio_root",
}
# From this Kubernetes version on, the kubelet rejects cgroup v1 by default.
_REFUSES_CGROUP_V1 = (1, 35)


class Cluster(NamedTuple):
    """The variables of one control plane host and one etcd member, Ansible's hostvars, and the names given with -e."""

    control_plane: Values
    etcd: Values
    hostvars: Mapping[str, Any]
    extra_vars: Collection[str] = ()


def settings(kubespray: Kubespray, cluster: Cluster) -> dict[str, Any]:
    """Return the result of kubespray_settings. A value that is undefined or cannot be evaluated is None."""
    values, etcd = cluster.control_plane, cluster.etcd
    net = network.read(values)
    version = values.text("kube_version")
    architectures = _architectures(values, version)
    return {
        "kubespray": {"version": kubespray.version, "path": str(kubespray.path)},
        "kube_version": version,
        "cluster_name": values.text("cluster_name"),
        "os": {
            "distributions": values.get("supported_os_distributions"),
            "releases": releases.read(kubespray.path),
            "any": bool(values.flag("allow_unsupported_distribution_setup")),
            "amazon_linux_extras": _runs_amazon_linux_extras(kubespray.path),
        },
        "architectures": architectures,
        "network": net,
        "kernel": kernel.read(kubespray.path, values, net["encapsulation"], net["plugin"]),
        "cgroup": {"fail_v1": _fails_cgroup_v1(values, version)},
        "kubeadm": {
            "refuses_v1": _at_least(version, _REFUSES_CGROUP_V1),
            "ignored": _ignored(values),
            "cert_dir": values.text("kube_cert_dir"),
        },
        "ntp": values.flag("ntp_enabled"),
        "swap": {"fail": values.flag("kubelet_fail_swap_on")},
        "memory": {
            "control_plane_mb": values.number("minimal_master_memory_mb"),
            "node_mb": values.number("minimal_node_memory_mb"),
        },
        "selinux_state": values.text("preinstall_selinux_state"),
        "directories": _directories(values, etcd),
        "container_manager": values.text("container_manager"),
        "etcd": {
            "deployment": etcd.text("etcd_deployment_type"),
            "version": etcd.text("etcd_version"),
            "heartbeat_ms": etcd.number("etcd_heartbeat_interval"),
            "election_ms": etcd.number("etcd_election_timeout"),
        },
        "ports": ports.read(kubespray.path, values, etcd),
        "downloads": downloads.read(values, architectures, kubespray.path),
        "no_proxy": proxy.no_proxy(kubespray.path, values, cluster.hostvars),
        "api_endpoint": api_endpoint.read(kubespray.path, values),
        "dns": dns.read(kubespray.path, values, cluster.extra_vars),
        "prerequisites": prerequisites.read(values),
        "containerd_selinux": values.flag("containerd_enable_selinux"),
        "containerd_snapshotter": values.text("containerd_snapshotter"),
    }


def _runs_amazon_linux_extras(root: Path) -> bool:
    """Return whether Kubespray runs amazon-linux-extras unconditionally on Amazon Linux."""
    return any(
        "amazon-linux-extras" in str(task) and "when" not in task
        for path in root.glob(File.AMAZON_TASKS)
        for task in files.tasks(path)
    )


def _architectures(values: Values, version: str | None) -> list[str] | None:
    """Return the CPU architectures (`uname -m` names) for which Kubespray has a kubelet of this version."""
    checksums, names = values.raw("kubelet_checksums"), values.raw("_host_architecture_groups")
    if not isinstance(checksums, Mapping) or version is None:
        return None
    machines = (
        {own: machine for machine, own in names.items()} if isinstance(names, Mapping) else {}
    )
    return [
        str(machines.get(own, own))
        for own, versions in checksums.items()
        if isinstance(versions, Mapping) and versions.get(version)
    ]


def _at_least(given: str | None, wanted: tuple[int, int]) -> bool | None:
    return found >= wanted if (found := version(given)) else None


def _fails_cgroup_v1(values: Values, version: str | None) -> bool | None:
    # A kubelet older than _REFUSES_CGROUP_V1 always accepts cgroup v1, because Kubespray does not pass it
    # kubelet_fail_cgroup_v1.
    refuses = _at_least(version, _REFUSES_CGROUP_V1)
    if not refuses:
        return refuses
    # kubelet_config_extra_args takes precedence: it is written last in the kubelet configuration, and the last
    # duplicate key wins.
    extra = values.get("kubelet_config_extra_args")
    if isinstance(extra, Mapping) and "failCgroupV1" in extra:
        return values.truth(extra["failCgroupV1"]) is not False
    return values.flag("kubelet_fail_cgroup_v1") is not False


def _ignored(values: Values) -> list[str]:
    """Return the ignored kubeadm preflight checks, in lower case, as kubeadm compares them."""
    listed = values.get("kubeadm_ignore_preflight_errors")
    return [str(name).strip().lower() for name in listed] if isinstance(listed, list) else []


def _directories(values: Values, etcd: Values) -> dict[str, str | None]:
    engine = values.text("container_manager")
    return {
        "etcd": etcd.text("etcd_data_dir"),
        "etcd_ssl": etcd.text("etcd_cert_dir"),
        "containerd": values.text(_STORAGE.get(engine or "", "")),
        "kubelet": _KUBELET,
        "releases": values.text("local_release_dir"),
        "bin": values.text("bin_dir"),
        "config": values.text("kube_config_dir"),
    }

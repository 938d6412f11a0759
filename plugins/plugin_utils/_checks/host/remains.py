# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Detect another Kubernetes installation, or leftovers of an earlier one, on the host."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, on_host, warn

from ..._text.outside import word
from ..commands import playbook
from ..isolation import isolated
from ..model import Check, Finding, Host, Skipped, Stage, Unknown

CHECKS: tuple[Check, ...] = (
    Check(
        "remains_of_cluster",
        "nothing is left over from another cluster",
        "warn",
        Stage.REMAINS,
        escalates=True,
    ),
    Check(
        "container_engine_replaced",
        "only the configured container runtime is running",
        "warn",
        Stage.REMAINS,
    ),
)


class _Product(NamedTuple):
    """Another Kubernetes distribution: its systemd units, its directories and its uninstall command."""

    name: str
    units: tuple[str, ...]
    paths: tuple[str, ...]
    remove: str


_PRODUCTS = (
    _Product(
        "k3s",
        ("k3s.service", "k3s-agent.service"),
        ("/var/lib/rancher/k3s", "/etc/rancher/k3s"),
        "k3s-uninstall.sh || k3s-agent-uninstall.sh",
    ),
    _Product(
        "RKE2",
        ("rke2-server.service", "rke2-agent.service"),
        ("/var/lib/rancher/rke2", "/etc/rancher/rke2"),
        "rke2-uninstall.sh",
    ),
    _Product(
        "MicroK8s",
        ("snap.microk8s.daemon-kubelite.service",),
        ("/var/snap/microk8s",),
        "snap remove --purge microk8s",
    ),
    _Product(
        "k0s",
        ("k0scontroller.service", "k0sworker.service"),
        ("/var/lib/k0s", "/etc/k0s"),
        "k0s stop && k0s reset",
    ),
)
_OTHERS = frozenset(path for product in _PRODUCTS for path in product.paths)
_KUBELET, _ETCD = "kubelet.service", "etcd.service"
# Files that Kubespray writes and plain kubeadm does not.
_OF_KUBESPRAY = ("/etc/kubernetes/kubelet.env", "/etc/kubernetes/ssl/ca.crt")
_JOINED = "/etc/kubernetes/kubelet.conf"
_ENGINES = {"docker.service": "docker", "crio.service": "crio", "containerd.service": "containerd"}


def wants(host: Host) -> dict[str, Any]:
    """Return the etcd data directory to inspect. Every host is inspected, because any may be a former etcd member."""
    return {"etcd_data_dir": (host.settings.get("directories") or {}).get("etcd")}


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Report leftovers of other clusters and container runtimes. `found` comes from module_utils/_host/remains.py."""
    units = found["units"]
    yield from isolated("remains_of_cluster", _drop_ins, found, host)
    if units is None:
        for check in CHECKS:
            yield Unknown(check.id, "Cannot list the running services without systemd.")
        return
    yield from isolated("remains_of_cluster", _clusters, found, host)
    yield from isolated(
        "container_engine_replaced", _engine, units, host.settings.get("container_manager")
    )


def _clusters(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    others = list(_products(found["units"], found["paths"]))
    findings = [*others, *_kubernetes(found, host, bool(others))]
    yield from findings
    if not findings and not found["root"]:
        yield Unknown(
            "remains_of_cluster",
            "No leftovers were found, but some directories are readable only by root.",
        )


def _drop_ins(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    programs = (host.settings.get("directories") or {}).get("bin") or "/usr/local/bin"
    is_node = host.is_control_plane or host.is_node
    used = {
        "kubelet": is_node,
        "etcd": host.is_etcd_member,
        "containerd": is_node and host.settings.get("container_manager") == "containerd",
    }
    for each in found.get("commands", ()):
        unit, file = each["unit"], word(each["file"])
        if used.get(unit) and each["program"] != f"{programs}/{unit}":
            # Block only if the drop-in starts another kubelet binary on a host that has not joined yet. Any other
            # program may be a wrapper around Kubespray's binary, and on a joined node the override evidently works.
            is_other = each["program"].endswith("/kubelet") and _JOINED not in found["paths"]
            yield (block if is_other else warn)(
                "remains_of_cluster",
                f"{file} starts {word(each['program'])} instead of Kubespray's {unit}.",
                "Remove the package that owns this file, or disable the file.",
                [on_host(f"mv -n -- {file} {file}.disabled && systemctl daemon-reload")],
            )


def _products(units: Sequence[str], paths: Sequence[str]) -> Iterator[Finding]:
    for product in _PRODUCTS:
        active = [unit for unit in product.units if unit in units]
        there = [path for path in product.paths if path in paths]
        if active:
            yield block(
                "remains_of_cluster",
                f"{product.name} runs on this host ({', '.join(active)}); two Kubernetes installations on one host "
                "conflict over ports and networking.",
                f"Uninstall {product.name}, which deletes its workloads, or use another host.",
                [on_host(product.remove)],
            )
        elif there:
            yield warn(
                "remains_of_cluster",
                f"{product.name} is not running, but an earlier installation left {', '.join(there)}.",
                f"If {product.name} is no longer needed, uninstall it.",
                [on_host(product.remove)],
            )


def _kubernetes(found: Mapping[str, Any], host: Host, others: bool) -> Iterator[Finding]:
    """Report the files and services of a kubeadm or Kubespray cluster.

    `others` is true if a distribution such as k3s was found. Files that it also creates are then not reported, because
    uninstalling it removes them.
    """
    active = [unit for unit in (_KUBELET, _ETCD) if unit in found["units"]]
    paths = [path for path in found["paths"] if path not in _OTHERS]
    if not paths or (others and not _is_kubernetes(paths)):
        return
    if not active:
        data = shlex.quote(f"{wants(host)['etcd_data_dir'] or '/var/lib/etcd'}/member")
        yield warn(
            "remains_of_cluster",
            f"Neither kubelet nor etcd runs here, but a previous cluster left {', '.join(paths)}: its certificates "
            "and data would conflict with a new cluster.",
            # Suggest deleting the files on this one host. A reset with --limit would not work, because Kubespray needs
            # the facts of all other hosts.
            "If that cluster is no longer needed, delete its files.",
            [
                on_host(
                    f"rm -rf --one-file-system /etc/kubernetes /etc/cni/net.d /var/lib/kubelet {data}"
                ),
                playbook(
                    "reset",
                    purpose="To remove the old cluster from all hosts in the inventory instead",
                ),
            ],
        )
    elif _KUBELET in active and _JOINED in paths and not set(paths).intersection(_OF_KUBESPRAY):
        yield block(
            "remains_of_cluster",
            "kubelet runs on this host as a node of a cluster that Kubespray did not deploy.",
            "Drain the node and delete it from that cluster.",
            # This kubeadm is not Kubespray's, so it is not in bin_dir.
            [on_host('PATH="$PATH":/usr/local/bin kubeadm reset', purpose="Then")],
        )
    elif found["node_name"] not in (None, host.name):
        yield warn(
            "remains_of_cluster",
            f"kubelet runs on this host as the node {found['node_name']}, not as {host.name}: it is a node of "
            "another cluster, or it was renamed in the inventory.",
            f"Give the host its old name in the inventory, or first remove the node {word(found['node_name'])}.",
        )
    elif foreign := _foreign(active, found):
        yield warn(
            "remains_of_cluster",
            f"This host runs {' and '.join(foreign)}, which Kubespray did not install, and has {', '.join(paths)}.",
            "If that installation is no longer needed, stop it. Otherwise use another host.",
            [on_host(["systemctl", "disable", "--now", *foreign])],
        )
    else:
        yield Skipped(
            "remains_of_cluster",
            f"A cluster deployed by Kubespray is already running on this host ({', '.join(active)}).",
        )


def _foreign(active: Sequence[str], found: Mapping[str, Any]) -> list[str]:
    """Return the running units, unless there is proof that Kubespray has installed this host."""
    return [] if found.get("own") or set(found["paths"]).intersection(_OF_KUBESPRAY) else [*active]


def _is_kubernetes(paths: Sequence[str]) -> bool:
    return any(path.startswith("/etc/kubernetes/") for path in paths)


def _engine(units: Sequence[str], chosen: str | None) -> Iterator[Finding]:
    if chosen is None:
        yield Skipped(
            "container_engine_replaced",
            "Cannot determine which container runtime Kubespray will install.",
        )
        return
    for unit, engine in _ENGINES.items():
        # Do not report containerd separately if Docker runs, because it is part of Docker.
        of_docker = engine == "containerd" and "docker.service" in units
        if unit in units and engine != chosen and not of_docker:
            yield warn(
                "container_engine_replaced",
                f"{engine} runs on this host, but container_manager is {chosen}: Kubespray uninstalls {engine} and "
                "deletes its containers, images and volumes. If it has any, the run stops before Kubespray.",
                f"Move that data elsewhere and stop {engine}, or set container_manager: {engine}.",
            )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Detect an interrupted kubeadm init or join, and conditions that kubeadm's own preflight would reject."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, on_host, warn

from ..._progress.kubeadm import ENABLE_CONTROLLERS, KEEP_ETCD, REINSTALL
from ..isolation import isolated, timed_out
from ..model import Check, Finding, Host, Skipped, Stage, Unknown
from ..reasons import NO_SETTINGS, NOT_READ
from . import refusals

_INIT, _JOIN = "kubeadm_init_unfinished", "kubeadm_join_unfinished"
_NETWORK = "network_plugin_unfinished"
_FORWARDING, _PROGRAM = "kernel_forwarding_off", "kubeadm_program_missing"
_CONTROLLER = "cgroup_controller_missing"
CHECKS = (
    Check(_INIT, "no earlier run stopped during kubeadm init", "block", Stage.REMAINS),
    Check(_JOIN, "no earlier run stopped during kubeadm join", "block", Stage.REMAINS),
    Check(
        _NETWORK,
        "no earlier run stopped between kubeadm and the network plugin",
        "warn",
        Stage.REMAINS,
    ),
    Check(
        _FORWARDING,
        "IP forwarding is on or can be enabled",
        "block",
        Stage.SOFTWARE,
    ),
    Check(
        _PROGRAM, "the system binaries that kubeadm needs are installed", "block", Stage.SOFTWARE
    ),
    Check(
        _CONTROLLER,
        "the required cgroup controllers are enabled",
        "block",
        Stage.SYSTEM,
    ),
)
_NO_CONTROL_PLANE = "The host is not a control plane node."
_NEEDS_ROOT = "Reading the required directories needs root."
_SYSTEM = "SystemVerification"
_ETCD_DATA = "/var/lib/etcd"
_SETTINGS = {"ipv4": "net.ipv4.ip_forward", "ipv6": "net.ipv6.conf.all.forwarding"}
_FILES = {
    "ipv4": "/proc/sys/net/ipv4/ip_forward",
    "ipv6": "/proc/sys/net/ipv6/conf/default/forwarding",
}
# The cgroup controllers that kubeadm's SystemVerification requires, from
# https://github.com/kubernetes/system-validators/blob/v1.12.1/validators/types_unix.go
_CONTROLLERS = ("cpu", "cpuset", "devices", "freezer", "memory", "pids")
# The controllers that a node needs even if kubeadm does not check them, by cgroup version. Without them, the kubelet
# does not start on v1 (validateSystemRequirements), and on v2 the runtime cannot apply the requests and limits of the
# system pods.
_ESSENTIAL = {1: ("cpu", "cpuacct", "cpuset", "memory"), 2: ("cpu", "memory")}


def wants(host: Host) -> dict[str, Any]:
    """Return the Kubespray directories in which to look for kubeadm's files on the host."""
    directories = host.settings.get("directories") or {}
    return {
        "kube_config_dir": directories.get("config"),
        "kube_cert_dir": (host.settings.get("kubeadm") or {}).get("cert_dir"),
        "bin_dir": directories.get("bin"),
        "etcd_cert_dir": directories.get("etcd_ssl"),
    }


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Report an interrupted kubeadm run, and unmet kubeadm requirements.

    `found` is the data from module_utils/_host/kubeadm.py.
    """
    if not (host.is_control_plane or host.is_node):
        for check in CHECKS:
            yield Skipped(check.id, refusals.NEITHER)
        return
    yield from isolated((_INIT, _JOIN, _NETWORK), _broken_off, found, host)
    if not refusals.runs(found, host):
        for name in (_FORWARDING, _PROGRAM):
            yield Skipped(name, refusals.RUN_ALREADY)
    elif host.settings.get("kubeadm") is None:
        for name in (_FORWARDING, _PROGRAM):
            yield Unknown(name, NO_SETTINGS)
    else:
        yield from isolated(_FORWARDING, _forwarding, found, host)
        yield from isolated(_PROGRAM, _programs, found, host)
    yield from isolated(_CONTROLLER, _controllers, found, host)


def _broken_off(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    reset = _reset(host)
    if not found["root"] and not found["ran"] and not found["joined"]:
        for name in (_INIT, _JOIN, _NETWORK):
            yield Unknown(name, _NEEDS_ROOT)
        return
    if not host.is_control_plane:
        yield Skipped(_INIT, _NO_CONTROL_PLANE)
        yield Skipped(_NETWORK, _NO_CONTROL_PLANE)
    elif timeout := found.get("timeouts", {}).get("initialized"):
        yield from timed_out((_INIT, _NETWORK), timeout)
    elif found["without_network"] and found["initialized"] is False:
        yield block(
            _INIT,
            "An earlier run stopped during kubeadm init, so no host can join (the cluster-info ConfigMap is "
            "missing). Kubespray does not repeat kubeadm init, because /var/lib/kubelet/config.yaml already exists.",
            "Reset the host with kubeadm, then run the playbook again.",
            [on_host(reset)],
        )
        yield Skipped(_NETWORK, "kubeadm init has not finished yet.")
    elif found["without_network"] and not found.get("half_joined"):
        yield warn(
            _NETWORK,
            "An earlier run stopped after kubeadm and before the network plugin was installed: /etc/cni/net.d is "
            "empty. Running Kubespray directly would time out, "
            "because it waits for Ready nodes before it installs the plugin.",
            "Nothing to do: k8n.cluster.deploy and k8n.cluster.kubespray skip that wait.",
        )
    if not host.is_control_plane:
        yield from _join(found, host, reset)
    elif found.get("half_joined"):
        yield block(
            _JOIN,
            "An earlier run stopped during kubeadm join, so this host is not a control plane node yet. Kubespray does "
            "not repeat the join, because /var/lib/kubelet/config.yaml already exists.",
            "Reset the host with kubeadm, then run the playbook again.",
            [on_host(reset)],
        )
    elif found["control_plane"] and not found["ran"] and _loses_etcd(host):
        yield block(
            _JOIN,
            "An earlier run stopped during kubeadm join. Kubespray's own reset of this host is skipped, because it "
            f"would empty {_ETCD_DATA} while the etcd member on this host uses it.",
            "Reset the host with kubeadm, then run the playbook again.",
            [on_host(reset)],
        )
    else:
        yield Skipped(
            _JOIN, "Kubespray resets a control plane host automatically before rejoining it."
        )


def _join(found: Mapping[str, Any], host: Host, reset: str) -> Iterator[Finding]:
    config = (host.settings.get("directories") or {}).get("config") or "/etc/kubernetes"
    certificates = (host.settings.get("kubeadm") or {}).get("cert_dir") or f"{config}/ssl"
    left = []
    if found["joining"]:
        left.append(f"{config}/bootstrap-kubelet.conf")
    if found["ca"]:
        left.append(f"{certificates}/ca.crt")
    refused = [
        path
        for path in left
        if refusals.count(found, host, f"FileAvailable-{path.replace('/', '-')}")
    ]
    if refused:
        yield block(
            _JOIN,
            f"An earlier run stopped during kubeadm join and left {' and '.join(refused)}: kubeadm would refuse to "
            "join the host again (FileAvailable).",
            "Check again in a minute: a running kubelet may still join. If it does not, reset the host with kubeadm "
            "and run the playbook again.",
            [on_host(reset)],
        )


def _loses_etcd(host: Host) -> bool:
    """Return whether a plain `kubeadm reset` would delete the data of an etcd member that kubeadm does not manage.

    kubeadm empties /var/lib/etcd unless the cluster configuration names another directory (removeetcdmember.go in
    v1.35.4).
    """
    folder = (host.settings.get("directories") or {}).get("etcd") or _ETCD_DATA
    return host.is_etcd_member and folder == _ETCD_DATA and not _etcd_by_kubeadm(host)


def _etcd_by_kubeadm(host: Host) -> bool:
    return (host.settings.get("etcd") or {}).get("deployment") == "kubeadm"


def _reset(host: Host) -> str:
    told = {name: value for name, value in wants(host).items() if value}
    program = shlex.quote(f"{told.get('bin_dir', '/usr/local/bin')}/kubeadm")
    config = told.get("kube_config_dir", "/etc/kubernetes")
    certificates = shlex.quote(told.get("kube_cert_dir", f"{config}/ssl"))
    # Keep etcd's data only if kubeadm does not manage etcd. If it does, the next kubeadm run requires an empty data
    # directory.
    keep = "" if _etcd_by_kubeadm(host) else f"{KEEP_ETCD} "
    return f"{program} reset -f {keep}--cert-dir {certificates}"


def _forwarding(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    network = host.settings.get("network") or {}
    for family, setting in _SETTINGS.items():
        own = found["forwarding"][family]
        name = f"FileContent-{_FILES[family].replace('/', '-')}"
        if not network.get(family) or refusals.ignored(host, name) or own["value"] == "1":
            continue
        if own["value"] is None:
            yield block(
                _FORWARDING,
                f"The kernel has no {_FILES[family]}, which kubeadm requires to be 1 (FileContent): IP{family[2:]} "
                "is disabled on this host.",
                f"Enable IP{family[2:]} (look for {family}.disable=1 on the kernel's command line), or set "
                f"{family}_stack: false.",
            )
        elif own["read_only"]:
            yield block(
                _FORWARDING,
                f"{_FILES[family]} is {own['value']}, but kubeadm requires 1 (FileContent). The value cannot be "
                "changed on this host: /proc/sys is read-only.",
                "Set the sysctl outside the container, or start the container with --privileged or --sysctl "
                f"{setting}=1.",
                [on_host(f"sysctl -w {setting}=1", "the underlying machine")],
            )


def _programs(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    missing = [
        name for name in found["missing"] if not refusals.ignored(host, f"FileExisting-{name}")
    ]
    if missing:
        yield block(
            _PROGRAM,
            f"The host has no {', '.join(missing)}, so kubeadm rejects the host (FileExisting).",
            REINSTALL,
        )


def _controllers(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    if found["controllers"] is None:
        yield Unknown(_CONTROLLER, NOT_READ)
        return
    essential = set(_ESSENTIAL[found.get("cgroup_version", 2)])
    required = essential.union(_CONTROLLERS if refusals.count(found, host, _SYSTEM) else ())
    if missing := required.difference(found["controllers"]):
        effect = (
            "The kubelet cannot run pods"
            if missing & essential
            else f"kubeadm rejects the host ({_SYSTEM})"
        )
        yield block(
            _CONTROLLER,
            f"Required cgroup controllers are disabled or not mounted: {', '.join(sorted(missing))}. "
            f"{effect} without them.",
            ENABLE_CONTROLLERS,
        )
    elif host.settings.get("kubeadm") is None and refusals.runs(found, host):
        yield Unknown(_CONTROLLER, NO_SETTINGS)

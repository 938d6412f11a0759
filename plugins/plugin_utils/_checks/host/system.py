# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the host's hardware and operating system suit this Kubespray and Kubernetes version."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, on_host, warn

from ..isolation import isolated
from ..model import Check, Finding, Host, Skipped, Stage, Unknown
from ..reasons import NO_SETTINGS, NOT_READ
from . import distributions, locales, refusals

CHECKS = (
    Check(
        "os_unsupported",
        "Kubespray supports the operating system",
        "block",
        Stage.SYSTEM,
        kubespray=("stop_if_the_os_does_not_support",),
    ),
    Check("os_release_unlisted", "Kubespray lists the OS release", "warn", Stage.SYSTEM),
    Check(
        "architecture_unsupported",
        "Kubernetes is available for the CPU architecture",
        "block",
        Stage.SYSTEM,
    ),
    Check(
        "kernel_old",
        "the kernel is new enough for the network plugin and kube-proxy",
        "block",
        Stage.SYSTEM,
        kubespray=(
            "stop_if_kernel_version_is_too_low_for_cilium",
            "stop_if_kernel_version_is_too_low_for_nftables",
        ),
    ),
    Check(
        "systemd_missing",
        "the init system is systemd",
        "block",
        Stage.SYSTEM,
        kubespray=("stop_if_non_systemd_os_type",),
    ),
    Check("host_not_ready", "the host is not booting or shutting down", "warn", Stage.REACH),
    Check("cgroup_v1", "the kubelet supports the host's cgroup version", "block", Stage.SYSTEM),
    Check(
        "memory_low",
        "there is enough memory for the host's roles",
        "block",
        Stage.SYSTEM,
        kubespray=(
            "stop_if_memory_is_too_small_for_control_plane_nodes",
            "stop_if_memory_is_too_small_for_nodes",
        ),
    ),
    Check("cpu_low", "there are enough CPUs for the host's roles", "block", Stage.SYSTEM),
    Check("swap_on", "swap is off, or can be switched off", "block", Stage.SOFTWARE),
    Check(
        "locale_missing",
        "there is a UTF-8 locale, and the default one exists",
        "warn",
        Stage.SOFTWARE,
    ),
)
# kubeadm's minimum CPU count and memory for a control plane host.
_KUBEADM_CPUS, _KUBEADM_MB = 2, 1700
THRESHOLDS: dict[str, float] = {"control_plane_cpus": _KUBEADM_CPUS, "node_cpus": 1}
_VERSION = re.compile(r"\d+(\.\d+)*")


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Check the OS, kernel, memory, CPUs and swap. `found` is the data from module_utils/_host/system.py."""
    yield from isolated("os_unsupported", _os, found, host)
    yield from isolated("os_release_unlisted", distributions.judge_release, found, host)
    yield from isolated("architecture_unsupported", _architecture, found, host)
    yield from isolated("kernel_old", _kernel, found, host)
    yield from isolated(("systemd_missing", "host_not_ready"), _systemd, found, host)
    yield from isolated("cgroup_v1", _cgroup, found, host)
    yield from isolated("memory_low", _memory, found, host)
    yield from isolated("cpu_low", _cpus, found, host)
    yield from isolated("swap_on", _swap, found, host)
    yield from isolated("locale_missing", locales.judge, found, host)


def _os(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    wanted = host.settings.get("os") or {}
    known, system = wanted.get("distributions"), found["os"]
    if (
        wanted.get("amazon_linux_extras")
        and system["id"] == "amzn"
        and system["version"] not in ("2", None)
    ):
        yield block(
            "os_unsupported",
            f"This host runs Amazon Linux {system['version']}, which lacks amazon-linux-extras. Kubespray runs that "
            "command on every Amazon Linux host and would fail.",
            "Install another operating system on the host, such as Rocky Linux or AlmaLinux.",
        )
    elif wanted.get("any"):
        yield Skipped(
            "os_unsupported", "allow_unsupported_distribution_setup allows any distribution."
        )
    elif not known:
        yield Unknown("os_unsupported", NO_SETTINGS)
    elif not system["id"]:
        yield Unknown("os_unsupported", NOT_READ)
    elif not (names := distributions.ansible_names(system["id"])):
        yield Unknown(
            "os_unsupported",
            f"Cannot determine Ansible's distribution name for {system['name'] or system['id']!r}.",
        )
    elif not set(names) & set(known):
        yield block(
            "os_unsupported",
            f"This host runs {system['name'] or system['id']} {system['version'] or ''}".rstrip()
            + f", which this Kubespray does not support (supported: {', '.join(known)}).",
            "Install one of these distributions on the host, or set allow_unsupported_distribution_setup: true.",
        )


def _architecture(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    known, machine = host.settings.get("architectures"), found["machine"]
    if known is None:
        yield Unknown("architecture_unsupported", NO_SETTINGS)
    elif not known:
        yield Skipped(
            "architecture_unsupported",
            f"This Kubespray has no Kubernetes {host.settings.get('kube_version')} for any CPU architecture.",
        )
    elif machine not in known:
        yield block(
            "architecture_unsupported",
            f"This host's CPU architecture is {machine}, but this Kubespray has no Kubernetes "
            f"{host.settings.get('kube_version')} for it (only for {', '.join(known)}).",
            "Remove the host from the inventory, or choose a kube_version that is available for its architecture.",
        )


def _kernel(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    if not host.settings.get("kernel"):
        yield Unknown("kernel_old", NO_SETTINGS)
        return
    wanted = host.settings["kernel"].get("minimum")
    if not wanted:
        yield Skipped(
            "kernel_old", "This network plugin and kube-proxy mode have no minimum kernel version."
        )
        return
    version = _VERSION.match(str(found["kernel"]))
    if version is None:
        yield Unknown("kernel_old", NOT_READ)
    elif _numbers(version[0]) < _numbers(wanted):
        yield block(
            "kernel_old",
            f"The kernel is {found['kernel']}, but the network plugin or kube-proxy mode requires {wanted} or later.",
            "Upgrade the host's kernel and reboot it, or choose another kube_network_plugin or kube_proxy_mode.",
        )


def _numbers(version: str) -> list[int]:
    return [int(part) for part in version.split(".")]


def _systemd(found: Mapping[str, Any], _host: Host) -> Iterator[Finding]:
    init = found["init"]
    if found["systemd"]:
        if found["nologin"]:
            yield warn(
                "host_not_ready",
                f"/run/nologin exists ({found['nologin']!r}), so the host is still starting or about to shut down.",
                "Wait until the host has booted.",
                [on_host("shutdown -c", purpose="To cancel a scheduled shutdown")],
            )
    elif init is None:
        yield Unknown("systemd_missing", NOT_READ)
        yield Unknown("host_not_ready", NOT_READ)
    else:
        yield block(
            "systemd_missing",
            f"PID 1 on this host is {init}, not systemd. Kubespray needs systemd to run etcd, containerd and kubelet.",
            "Install an operating system with systemd on the host.",
        )
        yield Skipped("host_not_ready", "The host does not run systemd.")


def _cgroup(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    kubelet = (host.settings.get("cgroup") or {}).get("fail_v1")
    kubeadm = (host.settings.get("kubeadm") or {}).get("refuses_v1") and refusals.count(
        found["kubeadm"], host, "SystemVerification"
    )
    version, kubernetes = found["cgroup"], host.settings.get("kube_version")
    # cgroup v2 always passes. A host that is a container needs no special case: it sees the cgroup version of the
    # underlying machine.
    if version == 2:
        return
    if not (host.is_control_plane or host.is_node):
        yield Skipped("cgroup_v1", refusals.NEITHER)
    elif version is None:
        yield Unknown("cgroup_v1", "Nothing is mounted on /sys/fs/cgroup.")
    elif kubelet is None:
        yield Unknown("cgroup_v1", NO_SETTINGS)
    elif kubelet or kubeadm:
        whats, settings = [], []
        if kubelet:
            whats.append(f"kubelet {kubernetes} will not start")
            settings.append("kubelet_fail_cgroup_v1: false")
        if kubeadm:
            whats.append(f"kubeadm {kubernetes} will fail its SystemVerification check")
            settings.append(refusals.accept("SystemVerification"))
        yield block(
            "cgroup_v1",
            f"The host uses cgroup v1: {' and '.join(whats)}.",
            "Boot the host with systemd.unified_cgroup_hierarchy=1 on the kernel's command line, or set "
            f"{' and '.join(settings)}.",
        )


def _memory(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    limits = host.settings.get("memory") or {}
    wanted = {}
    if host.is_control_plane:
        wanted["minimal_master_memory_mb"] = limits.get("control_plane_mb")
    if host.is_node:
        wanted["minimal_node_memory_mb"] = limits.get("node_mb")
    total = found["memory_mb"]["total"]
    if not wanted:
        yield Skipped(
            "memory_low",
            "Kubespray has no memory requirement for a host that is neither a control plane node nor a worker.",
        )
    elif total is None:
        yield Unknown("memory_low", NOT_READ)
    elif None in wanted.values():
        yield Unknown("memory_low", NO_SETTINGS)
    else:
        cures = {name: f"a lower {name}" for name in wanted}
        if host.is_control_plane and refusals.count(found["kubeadm"], host, "Mem"):
            wanted["kubeadm"] = _KUBEADM_MB
            cures["kubeadm"] = refusals.accept("Mem")
        short = {name: least for name, least in wanted.items() if total < (least or 0)}
        if short:
            name = max(short, key=lambda each: short[each] or 0)
            yield block(
                "memory_low",
                f"The host has {total} MiB of memory ({name} requires at least {short[name]} MiB).",
                f"Give the host more memory, or set {' and '.join(cures[each] for each in short)} at your own risk.",
            )


def _cpus(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    role = "control_plane" if host.is_control_plane else "node"
    own, cpus = host.thresholds[f"{role}_cpus"], found["cpus"]
    # Our default CPU threshold for a control plane host is kubeadm's minimum. If the user makes kubeadm ignore its
    # NumCPU check, lower ours to that of a worker too.
    same = host.is_control_plane and own == _KUBEADM_CPUS
    ignored = host.is_control_plane and refusals.ignored(host, "NumCPU")
    if same and ignored:
        own = host.thresholds["node_cpus"]
    counts = host.is_control_plane and refusals.count(found["kubeadm"], host, "NumCPU")
    wanted = max(own, _KUBEADM_CPUS) if counts else own
    if not (host.is_control_plane or host.is_node):
        yield Skipped("cpu_low", refusals.NEITHER)
    elif cpus is None:
        yield Unknown("cpu_low", NOT_READ)
    elif cpus < wanted:
        cures = []
        if (counts or same) and not ignored and cpus < _KUBEADM_CPUS:
            cures.append(refusals.accept("NumCPU"))
        if cpus < own and not (same and cures):
            cures.append(f"a lower {role}_cpus in k8n_thresholds")
        yield block(
            "cpu_low",
            f"The host has {cpus} CPU{'' if cpus == 1 else 's'} (expected: at least {wanted:g} for a "
            f"{role.replace('_', ' ')} host).",
            f"Give the host more CPUs, or set {' and '.join(cures)}.",
        )


def _swap(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    swap, available = found["swap"], found["memory_mb"]["available"]
    fails = (host.settings.get("swap") or {}).get("fail")
    if fails is False:
        yield Skipped(
            "swap_on", "kubelet_fail_swap_on is false: the kubelet can start with swap enabled."
        )
    elif swap is None:
        yield Unknown("swap_on", NOT_READ)
    elif swap and fails is None:
        yield Unknown("swap_on", NO_SETTINGS)
    elif swap and available is None:
        yield Unknown("swap_on", NOT_READ)
    elif (used := sum(each["used_mb"] for each in swap)) > (available or 0):
        # Kubespray disables swap itself, so block only if the swapped-out pages do not fit into the available memory.
        yield block(
            "swap_on",
            f"{used} MiB of swap are in use ({', '.join(each['name'] for each in swap)}) and only {available} MiB "
            "of memory are available, so Kubespray cannot switch swap off. The kubelet does not start with swap on.",
            "Free or add memory, or set kubelet_fail_swap_on: false.",
        )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Collect kubeadm's progress on this host, and the inputs of its preflight checks other than files and ports."""

from __future__ import annotations

import os
import re
import time
from pathlib import Path
from typing import Any, Mapping

from .._commands import CommandTimeoutError, run_read_only, timed_out
from . import control_plane, storage_settings
from .files import line, names, text, there
from .processes import commands
from .versions import version_output

# The file by which Kubespray decides that kubeadm has already run on a control plane host.
_RAN = "var/lib/kubelet/config.yaml"
_CONFIG = "/etc/kubernetes"
_BIN = "/usr/local/bin"
# kubeadm init creates this ConfigMap near its end. No node can join without it.
_CLUSTER_INFO = "/api/v1/namespaces/kube-public/configmaps/cluster-info"
# Kubespray writes the first file before it joins a control plane host, and the second when its role has finished.
_JOIN_CONFIG, _ROLE_FINISHED = "kubeadm-controlplane.yaml", "k8s-certs-renew.sh"
_NODE_NAME = re.compile(r"^nodeRegistration:\n +name: ([a-z0-9.-]+)$", re.MULTILINE)
# kubeadm join sets this label last.
_LABEL = '"node-role.kubernetes.io/control-plane"'
_COMMAND_SECONDS = 4.0
_VERSION = re.compile(r"[0-9]+\.[0-9]+\.[0-9]+")
# How long to wait for a running kubeadm process to exit. kubeadm keeps running after Ansible is interrupted, and an
# immediate rerun would otherwise mistake its unfinished work for a failure.
_KUBEADM_WAIT_SECONDS = 14.0
_PAUSE_SECONDS = 1.0
_NETWORKS = "etc/cni/net.d"
# The CNI configuration files that a container runtime reads. Without one, the node is not Ready.
_OF_NETWORKS = (".conf", ".conflist", ".json")
_MOST_NETWORKS = 5
_PROGRAMS = ("losetup", "mount", "cp")
_FOLDERS = ("usr/sbin", "usr/bin", "sbin", "bin", "usr/local/sbin", "usr/local/bin")
_FORWARDING = {
    "ipv4": "proc/sys/net/ipv4/ip_forward",
    "ipv6": "proc/sys/net/ipv6/conf/default/forwarding",
}
_UNIFIED = "sys/fs/cgroup/cgroup.controllers"


def collect(wants: Mapping[str, Any], root: Path = Path("/")) -> dict[str, Any]:
    """Return state() plus the inputs of kubeadm's preflight checks.

    "forwarding" has the value (None if missing) and read-only state of the IPv4 and IPv6 sysctls. "missing" lists the
    required binaries that are not installed. "controllers" lists the cgroup controllers, or is None if unreadable.

    `wants` may set Kubespray's kube_config_dir, kube_cert_dir and bin_dir. `root` is the file system root.
    """
    return {
        **state(wants, root),
        "forwarding": {
            name: {"value": line(root / path), "read_only": _read_only(root / path)}
            for name, path in _FORWARDING.items()
        },
        "missing": [
            name
            for name in _PROGRAMS
            if not any(os.access(str(root / folder / name), os.X_OK) for folder in _FOLDERS)
        ],
        "controllers": _controllers(root),
        "cgroup_version": 2 if there(root / _UNIFIED) else 1,
    }


def state(wants: Mapping[str, Any], root: Path = Path("/")) -> dict[str, Any]:
    """Return kubeadm's progress, after waiting about 15 s at most for a running kubeadm. Arguments as for collect().

    "ran" is true if Kubespray considers kubeadm to have run. "joined" and "joining" are true if the kubelet has its
    kubeconfig or its bootstrap kubeconfig, and "ca" if the CA certificate exists. "networks" lists the CNI
    configuration files. "without_network" is true if kubeadm has run and there is none. In that case "initialized" is
    whether kubeadm init completed, or None if unknown. "half_joined", present only if true, means that the join of a
    control plane host stopped after it had configured the kubelet.

    For "control_plane", see control_plane.py. "versions" has the versions of a control plane host's kubelet and a
    member's etcd, None if unknown. "timeouts", present only after a timeout, names the command under "initialized" or
    "versions".
    """
    deadline = time.monotonic() + _KUBEADM_WAIT_SECONDS
    timeouts: dict[str, str] = {}
    versions = _versions(wants, root, timeouts)
    while True:
        # Check for the process before reading the state, so that the state includes all work of a kubeadm that has
        # exited.
        at_work = _runs("kubeadm", root)
        found = _state(wants, root, timeouts)
        # Also wait for a running kubelet that has only a bootstrap kubeconfig, because it completes the join by itself.
        joins = found["joining"] and not found["joined"] and _runs("kubelet", root)
        if not (at_work or joins) or time.monotonic() > deadline:
            optional = {
                "half_joined": found["ran"] and _is_half_joined(wants, root, found["joined"]),
                "timeouts": timeouts,
                "storage": storage_settings.collect(wants, root),
                "unused_etcd_peers": storage_settings.unused_etcd_peers(wants, root),
            }
            return {
                **found,
                "versions": versions,
                **{name: each for name, each in optional.items() if each},
            }
        time.sleep(_PAUSE_SECONDS)


def _runs(program: str, root: Path) -> bool:
    return any(True for _process in commands(program, root / "proc"))


def _state(wants: Mapping[str, Any], root: Path, timeouts: dict[str, str]) -> dict[str, Any]:
    config = wants.get("kube_config_dir") or _CONFIG
    certificates = wants.get("kube_cert_dir") or f"{config}/ssl"
    folder = root / config.lstrip("/")
    ran = there(root / _RAN)
    networks = [name[:100] for name in names(root / _NETWORKS) if name.endswith(_OF_NETWORKS)]
    without = ran and not networks
    admin = folder / "admin.conf"
    asked = without and there(admin)
    return {
        "ran": ran,
        "joined": there(folder / "kubelet.conf"),
        "joining": there(folder / "bootstrap-kubelet.conf"),
        "ca": there(root / certificates.lstrip("/") / "ca.crt"),
        "networks": networks[:_MOST_NETWORKS],
        "without_network": without,
        "initialized": _initialized(_programs(wants, root), admin, timeouts) if asked else None,
        "control_plane": control_plane.collect(folder),
    }


def _programs(wants: Mapping[str, Any], root: Path) -> Path:
    return root / str(wants.get("bin_dir") or _BIN).lstrip("/")


def _versions(
    wants: Mapping[str, Any], root: Path, timeouts: dict[str, str]
) -> dict[str, str | None]:
    """Return the versions of the etcd and kubelet binaries.

    They reveal an interrupted upgrade, which replaces them before it upgrades the first API server.
    """
    config = wants.get("kube_config_dir") or _CONFIG
    used_with = {"etcd": control_plane.ETCD_ENV, "kubelet": f"{config}/{control_plane.API_SERVER}"}
    found = {}
    for name, file in used_with.items():
        program = _programs(wants, root) / name
        if there(root / file.lstrip("/")) and there(program):
            try:
                version = _VERSION.search(version_output(program, _COMMAND_SECONDS, retry=True))
            except CommandTimeoutError as exc:
                version, timeouts["versions"] = None, str(exc)
            found[name] = version.group() if version else None
    return found


def _get(programs: Path, admin: Path, path: str) -> Mapping[str, Any]:
    # Clear the environment to bypass proxies. With --raw, kubectl writes no cache.
    argv = ["/usr/bin/env", "-i", "PATH=/usr/sbin:/usr/bin:/sbin:/bin"]
    argv += [str(programs / "kubectl"), f"--kubeconfig={admin}", "get", "--raw", path]
    return run_read_only({"kind": "command", "argv": argv}, _COMMAND_SECONDS)


def _is_half_joined(wants: Mapping[str, Any], root: Path, has_kubeconfig: bool) -> bool:
    folder = root / str(wants.get("kube_config_dir") or _CONFIG).lstrip("/")
    programs = _programs(wants, root)
    node = _NODE_NAME.search(text(folder / _JOIN_CONFIG) or "")
    if not node or there(programs / _ROLE_FINISHED):
        return False
    if not has_kubeconfig:
        return True
    done = _get(programs, folder / "admin.conf", f"/api/v1/nodes/{node[1]}")
    return _LABEL not in done["stdout"] if done["rc"] == 0 else "(NotFound)" in done["stderr"]


def _initialized(programs: Path, admin: Path, timeouts: dict[str, str]) -> bool | None:
    done = _get(programs, admin, _CLUSTER_INFO)
    if timed_out(done):
        timeouts["initialized"] = str(CommandTimeoutError("kubectl get", _COMMAND_SECONDS))
    if done["rc"] == 0:
        return True
    # Only NotFound from the server is conclusive. No response, or a denied request, proves nothing.
    return False if "(NotFound)" in done["stderr"] else None


def _read_only(path: Path) -> bool:
    """Return whether root cannot write a sysctl. Opening it changes nothing, and also reveals a denial by an LSM."""
    try:
        if os.statvfs(str(path)).f_flag & os.ST_RDONLY:
            return True
        if os.geteuid() == 0:
            os.close(os.open(str(path), os.O_WRONLY))
    except OSError as exc:
        return isinstance(exc, PermissionError)
    return False


def _controllers(root: Path) -> list[str] | None:
    unified = text(root / _UNIFIED)
    if unified is not None:
        # Add "devices" and "freezer", which cgroup v2 always provides but does not list as controllers.
        return sorted({*unified.split(), "devices", "freezer"})
    listed = text(root / "proc/cgroups")
    if listed is None:
        return None
    words = [each.split() for each in listed.splitlines() if not each.startswith("#")]
    # The columns are name, hierarchy (0 if not mounted as v1), number of cgroups and enabled.
    return sorted(each[0] for each in words if len(each) > 3 and "0" not in (each[1], each[3]))

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the cluster's directories have enough disk space, are writable and allow execution."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    DIAGNOSE,
    Problem,
    block,
    on_host,
    warn,
)

from ..._text.outside import word
from ..isolation import isolated
from ..model import Check, Finding, Host, Stage, Unknown
from ..reasons import NOT_READ

_SPACE, _INODES = "disk_space_low", "inodes_low"
_READ_ONLY, _NOEXEC = "mount_read_only", "mount_noexec"
_REMOTE_TMP = "login_tmp_not_writable"
CHECKS = (
    Check(
        _SPACE,
        "the cluster's directories have enough disk space",
        "warn",
        Stage.STORAGE,
        escalates=True,
    ),
    Check(_INODES, "the cluster's directories have free inodes", "warn", Stage.STORAGE),
    Check(
        _READ_ONLY,
        "the directories that Kubespray writes to are not mounted read-only",
        "block",
        Stage.STORAGE,
    ),
    Check(
        _NOEXEC,
        "the directories of the cluster's binaries are not mounted noexec",
        "block",
        Stage.STORAGE,
    ),
    Check(
        _REMOTE_TMP, "the SSH user can write to Ansible's temporary directory", "block", Stage.REACH
    ),
)
# The required free disk space. etcd needs room for two databases at the 2 GiB quota, containerd for the images of one
# node, and "releases" for Kubespray's downloads.
THRESHOLDS: dict[str, float] = {
    "etcd_free_gib": 4.0,
    "containerd_free_gib": 10.0,
    "kubelet_free_gib": 2.0,
    "releases_free_gib": 0.75,
    "root_free_gib": 1.0,
    # For Ansible's temporary files, which are in the SSH user's home directory by default.
    "remote_tmp_free_gib": 0.1,
    # Block instead of warning if the free space is below this percentage of the required amount.
    "free_block_percent": 25.0,
    # Just above the kubelet's eviction threshold of 5 % free inodes.
    "inodes_free_percent": 6.0,
}
_MB_IN_GIB = 1024

# The directories that are checked on every host, in addition to those in Kubespray's settings.
_ALWAYS = {"root": "/", "etc": "/etc", "var": "/var", "tmp": "/tmp"}
_CNI = "/opt/cni/bin"
_EXECUTED = ("bin", "cni", "containerd", "kubelet")
# The directories that may be read-only on an immutable OS, because Kubespray uses other locations there. They are then
# not checked at all, since the root file system of Fedora CoreOS (composefs) also always appears full.
_ELSEWHERE = ("bin", "root")


def wants(host: Host) -> dict[str, Any]:
    """Return the directories whose space and mount options are to be measured on the host, by name."""
    listed = host.settings.get("directories") or {}
    named = {name: path for name, path in listed.items() if isinstance(path, str)}
    if not host.is_etcd_member:
        named = {name: path for name, path in named.items() if not name.startswith("etcd")}
    if not (host.is_control_plane or host.is_node):
        # A host that is only an etcd member runs no pods.
        named.pop("kubelet", None)
        named.pop("containerd", None)
    elif listed:
        named["cni"] = _CNI
    return {"directories": {**_ALWAYS, **named}}


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Check disk space, inodes and mount options. `found` is the data from module_utils/_host/storage.py."""
    mounts = found["mounts"]
    places = {name: {**place, **mounts[place["mount"]]} for name, place in found["places"].items()}
    if found["immutable"]:
        places = {
            name: place
            for name, place in places.items()
            if name not in _ELSEWHERE or not place["read_only"]
        }
    yield from isolated(_SPACE, _free_space, places, host)
    yield from isolated(_INODES, _inodes, places, host.thresholds["inodes_free_percent"])
    yield from isolated((_READ_ONLY, _NOEXEC), _mounts, places)
    yield from isolated(_REMOTE_TMP, _of_login, found["remote_tmp"], places.get("remote_tmp") or {})


def _free_space(places: Mapping[str, Mapping[str, Any]], host: Host) -> Iterator[Finding]:
    space = {
        name: place
        for name, place in places.items()
        if f"{name}_free_gib" in host.thresholds and place["free_mb"] is not None
    }
    if space:
        if (problem := _space(space, host.thresholds)) is not None:
            yield problem
    else:
        yield Unknown(_SPACE, NOT_READ)


def _of_login(own: Mapping[str, Any] | None, place: Mapping[str, Any]) -> Iterator[Finding]:
    if own is None:
        yield Unknown(_REMOTE_TMP, NOT_READ)
    elif not own["writable"] and not place.get("read_only"):
        above, login = shlex.quote(str(own["above"])), shlex.quote(str(own["login"]))
        yield block(
            _REMOTE_TMP,
            f"The SSH user {own['login']} cannot write to {own['above']}, where Ansible stores temporary files "
            f"({own['path']}): each task that copies a file fails.",
            "Make the user the owner of that directory, or set ansible_remote_tmp to a writable directory.",
            [on_host(f"chown {login} {above}")],
        )


def _space(
    places: Mapping[str, Mapping[str, Any]], thresholds: Mapping[str, float]
) -> Problem | None:
    """Return a single problem for all directories that are low on space, with one entry per file system."""
    short: dict[str, tuple[float, float, str]] = {}
    for name, place in places.items():
        free, wanted = place["free_mb"] / _MB_IN_GIB, thresholds[f"{name}_free_gib"]
        mount = str(place["mount"])
        if free < wanted and wanted > short.get(mount, (0.0, 0.0, ""))[1]:
            short[mount] = free, wanted, str(place["path"])
    if not short:
        return None
    texts = [
        f"{free:.1f} GiB is free on {mount} for {path} (expected: at least {wanted:g} GiB)"
        for mount, (free, wanted, path) in short.items()
    ]
    part = thresholds["free_block_percent"] / 100
    severe = any(free < wanted * part for free, wanted, _path in short.values())
    return (block if severe else warn)(
        _SPACE,
        f"Only {'; '.join(texts)}.",
        f"Free disk space in {', '.join(map(word, short))} or add a larger disk, or lower the threshold in "
        "k8n_thresholds if this cluster needs less.",
    )


def _inodes(places: Mapping[str, Mapping[str, Any]], wanted: float) -> Iterator[Finding]:
    known = [place for place in places.values() if place["free_mb"] is not None]
    if not known:
        yield Unknown(_INODES, NOT_READ)
        return
    short = {}
    for place in known:
        # Skip file systems that report a total of 0 inodes: they allocate inodes dynamically.
        if place["inodes"]:
            percent = 100 * place["inodes_free"] / place["inodes"]
            if percent < wanted:
                short[str(place["mount"])] = percent
    if short:
        texts = [f"{percent:.1f} % of the inodes of {mount}" for mount, percent in short.items()]
        yield warn(
            _INODES,
            f"Only {' and '.join(texts)} are free (expected: at least {wanted:g} %). Without free inodes no file can "
            "be created.",
            "Find the directories with the most files, and delete what is not needed.",
            [on_host(f"du --inodes -x -d 2 {shlex.join(sorted(short))}", purpose=DIAGNOSE)],
        )


def _mounts(places: Mapping[str, Mapping[str, Any]]) -> Iterator[Finding]:
    if any(place["read_only"] is None for place in places.values()):
        yield Unknown(_READ_ONLY, NOT_READ)
        yield Unknown(_NOEXEC, NOT_READ)
        return
    read_only: dict[str, list[str]] = {}
    noexec: dict[str, list[str]] = {}
    for name, place in places.items():
        if place["read_only"]:
            read_only.setdefault(str(place["mount"]), []).append(str(place["path"]))
        if place["noexec"] and name in _EXECUTED:
            noexec.setdefault(str(place["mount"]), []).append(str(place["path"]))
    if read_only:
        yield block(
            _READ_ONLY,
            f"{_listed(read_only)} read-only, but Kubespray needs write access.",
            "Check the kernel log for disk errors, then remount read-write.",
            [
                on_host("dmesg", purpose=DIAGNOSE),
                on_host(_remount("rw", read_only), purpose="Then"),
            ],
        )
    if noexec:
        yield block(
            _NOEXEC,
            f"{_listed(noexec)} noexec, so the cluster's binaries cannot run.",
            "Remove noexec from the entry in /etc/fstab.",
            [on_host(_remount("exec", noexec), purpose="Then")],
        )


def _remount(option: str, mounts: Iterable[str]) -> str:
    """Return one command line that remounts all the mount points, parents before children."""
    return " && ".join(
        f"mount -o remount,{option} {shlex.quote(mount)}" for mount in sorted(mounts)
    )


def _listed(mounts: Mapping[str, list[str]]) -> str:
    """Return a phrase such as "/ (with /etc, /var) is mounted"."""
    texts = []
    for mount, paths in mounts.items():
        below = [path for path in dict.fromkeys(paths) if path != mount]
        texts.append(f"{mount} (with {', '.join(below)})" if below else mount)
    return f"{' and '.join(texts)} {'is' if len(texts) == 1 else 'are'} mounted"

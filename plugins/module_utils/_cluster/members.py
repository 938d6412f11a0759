# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Remove an etcd member, and update the etcd endpoints of this host's API server.

Kubespray's playbooks remove a member only by resetting the whole host, and update the endpoints only in an upgrade. Its
docs/operations/nodes.md describes both as manual steps.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path
from typing import Sequence

from .._host.control_plane import API_SERVER, flags
from .._host.files import assignments, text
from . import etcd
from .ask import AskError, ask, do, output
from .restarts import replace
from .waiting import api_server_error, wait_until_ok

_ASK_SECONDS = 10.0
_COMMAND_SECONDS = 120.0
_FLAG = re.compile(r"(--etcd-servers=)[^\s\"']+")
# The etcd endpoints in kubeadm-config.yaml, one per line.
_ENDPOINTS = re.compile(r"^ *endpoints:\n((?: *- \S+\n)+)", re.MULTILINE)


class MembersError(Exception):
    """The etcd membership could not be read or changed."""


@dataclass(frozen=True)
class Places:
    """Kubespray's installation directories."""

    bin_dir: str = "/usr/local/bin"
    kube_config_dir: str = "/etc/kubernetes"


def find(member: str, bin_dir: str) -> bool:
    """Whether etcd has a member with this id. Raises MembersError."""
    return member in _others(_etcdctl(bin_dir), "")


def remove(member: str, bin_dir: str, timeout: float) -> bool:
    """Remove the etcd member with this ID, through this host's member. Return False if there is no such member.

    All other members must be healthy beforehand, and have `timeout` seconds to be healthy again afterwards. Raises
    MembersError.
    """
    etcdctl = _etcdctl(bin_dir)
    if member not in _others(etcdctl, ""):
        return False
    if why := _unhealthy_member(etcdctl, member):
        raise MembersError(
            f"{why}, and all remaining members must be healthy before one is removed"
        )
    output([*etcdctl, "member", "remove", member], _COMMAND_SECONDS, "etcdctl", MembersError)
    # Wait until the remaining members are healthy: if the removed member was the leader, they must elect a new one.
    wait_until_ok(lambda: _unhealthy_member(etcdctl, member), timeout, MembersError)
    return True


def update_etcd_servers(places: Places, is_first: bool, timeout: float) -> bool:
    """Set this host's API server to the etcd endpoints in kubeadm-config.yaml. Return whether they changed.

    The first control plane host also uploads the configuration to the cluster, where joining hosts read it. `timeout`
    is the seconds to wait for the restart. Raises MembersError and OSError.
    """
    manifest = Path(places.kube_config_dir, API_SERVER)
    before = text(manifest)
    config = f"{places.kube_config_dir}/kubeadm-config.yaml"
    listed = _ENDPOINTS.search(text(config) or "")
    if before is None or not listed:
        raise MembersError(f"{config if before else manifest} lists no etcd endpoints")
    members = ",".join(line.strip("- \"'") for line in listed.group(1).splitlines())
    changed = flags(before).get("etcd-servers") != members
    if changed:
        pods = _servers(places)
        replace(manifest, _FLAG.sub(lambda found: found.group(1) + members, before))
        wait_until_ok(lambda: _not_restarted(places, pods), timeout, MembersError)
    # Wait for this API server even if nothing changed: an earlier run may have timed out while it was restarting, and
    # the playbook restarts the next host's API server as soon as this returns.
    wait_until_ok(
        lambda: api_server_error(places.bin_dir, places.kube_config_dir, before),
        timeout,
        MembersError,
    )
    if is_first:
        login = f"--kubeconfig={places.kube_config_dir}/admin.conf"
        argv = ["init", "phase", "upload-config", "kubeadm", f"--config={config}", login]
        do([f"{places.bin_dir}/kubeadm", *argv], MembersError)
    return changed


def _etcdctl(bin_dir: str) -> list[str]:
    places = etcd.Places(etcdctl=f"{bin_dir}/etcdctl")
    tls = etcd.login(assignments(text(places.env) or ""), places.certificates)
    if tls is None:
        raise MembersError(
            f"Kubespray has not installed etcd on this host: {places.env} is missing"
        )
    return [places.etcdctl, *tls]


def _others(etcdctl: Sequence[str], but: str) -> dict[str, list[str]]:
    """Return the URLs of all members by ID, except the member `but`."""
    try:
        said = etcd.members(ask([*etcdctl, "--write-out=json", "member", "list"], _ASK_SECONDS))
    except (AskError, AttributeError, KeyError, TypeError, ValueError) as exc:
        raise MembersError(f"etcdctl cannot list the members: {exc}") from exc
    return {each["id"]: each["urls"] for each in said if each["id"] != but}


def _unhealthy_member(etcdctl: Sequence[str], but: str) -> str | None:
    """Describe the first unhealthy member other than `but`, or return None if all are healthy."""
    argv = [*etcdctl, "--write-out=json", "endpoint", "health", "--cluster"]
    try:
        others = _others(etcdctl, but)
        health = {each["url"]: each["error"] for each in etcd.health(ask(argv, _ASK_SECONDS))}
    except (MembersError, AskError, AttributeError, KeyError, TypeError, ValueError) as exc:
        return f"etcd does not respond: {exc}"
    for urls in others.values():
        # A member that has never started has no client URL.
        said = [health[url] for url in urls if url in health] or ["it has never started"]
        if said[0] is not None:
            return f"the member {urls[0]} is unhealthy ({said[0]})"
    return None


def _servers(places: Places) -> list[str]:
    argv = ["pods", "--namespace=kube-system", "--name=^kube-apiserver-", "--state=ready", "-q"]
    return do([f"{places.bin_dir}/crictl", *argv], MembersError).split()


def _not_restarted(places: Places, pods: Sequence[str]) -> str | None:
    """Return an error message while the API server still runs in one of the old `pods`, otherwise None.

    The replacement can take a while, because the kubelet rereads manifests only every 20 s.
    """
    try:
        now = _servers(places)
    except MembersError as exc:
        return str(exc)
    return None if now and not {*now} & {*pods} else "the kubelet has not restarted the API server"

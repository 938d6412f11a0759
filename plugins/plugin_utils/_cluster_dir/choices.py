# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The settings that every first installation chooses from the blank hosts, and the files that record them."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from ansible.module_utils.parsing.convert_bool import boolean

from .._ansible.refused import RefusedError
from . import proxy_mode, upstream_dns

# Returns a host's variable, or None if the user has not set it.
Reader = Callable[[str], object]
_SERVERS = "upstream_dns_servers"
_NO_HOST_CHANGED = "No host was changed."


class Blank(NamedTuple):
    """A host with the output of the command in __internal/choices.yml."""

    name: str
    output: str
    is_node: bool
    get: Reader


class Choice(NamedTuple):
    """A variable and its value, the file that records it with its content, and a sentence for the user."""

    name: str
    value: object
    file: Path
    text: str
    sentence: str


_ENCRYPTION = Choice(
    "kube_encrypt_secret_data",
    True,
    Path("group_vars/all/00-encryption.yml"),
    "---\n"
    "# Chosen by the first installation. The key is on the control plane hosts and in every snapshot.\n"
    "kube_encrypt_secret_data: true\n",
    "Secrets will be encrypted in etcd",
)
_RESOLVED = "/run/systemd/resolve/resolv.conf"
_RESOLV_CONF = Choice(
    "kube_resolv_conf",
    _RESOLVED,
    Path("group_vars/all/00-resolv-conf.yml"),
    "---\n"
    "# The nodes' /etc/resolv.conf lists the stub of systemd-resolved, which pods cannot reach. For a node without\n"
    "# systemd-resolved, set /etc/resolv.conf in its host_vars.\n"
    f"kube_resolv_conf: {_RESOLVED}\n",
    "Pods with dnsPolicy Default will use the DNS servers of systemd-resolved",
)
# The distributions on which Kubespray sets that value itself.
_SET_BY_KUBESPRAY = re.compile(r'^ID="?(ubuntu|fedora)"?\s*$', re.MULTILINE)


def make(hosts: Sequence[Blank], kubernetes: str) -> tuple[list[Choice], str]:
    """Return the choices that the variables leave open, and the reason if one of them cannot be made.

    The files of an earlier run are variables too, so a retry chooses nothing.
    """
    if any("k8n-has-kubelet" in host.output for host in hosts):
        return [], ""
    others = [*_proxy_mode(hosts, kubernetes), *_encryption(hosts)]
    if any(_configures_dns(host.get) for host in hosts):
        return [*others, *_resolv_conf(hosts)], ""
    own = [str(hosts[0].get(name) or "") for name in ("nodelocaldns_ip", "kube_service_addresses")]
    if not (servers := upstream_dns.shared([host.output for host in hosts], own)):
        return others, (
            "The hosts have no DNS server in common, so a restarted DNS pod would forward to itself. In group_vars, "
            f"set {_SERVERS} to servers that all hosts reach, or to [] if there are none. {_NO_HOST_CHANGED}"
        )
    sentence = f"The cluster's DNS will forward to {', '.join(servers)}"
    dns = Choice(_SERVERS, servers, upstream_dns.FILE, upstream_dns.text(servers), sentence)
    # A retry leaves the DNS servers to a user who has set kube_resolv_conf, so that file is written after theirs.
    return [dns, *others, *_resolv_conf(hosts)], ""


def _resolv_conf(hosts: Sequence[Blank]) -> list[Choice]:
    nodes = [host.output for host in hosts if host.is_node]
    if (
        any(host.get(_RESOLV_CONF.name) is not None for host in hosts)
        or not all("k8n-has-resolved-stub" in each for each in nodes)
        or all(map(_SET_BY_KUBESPRAY.search, nodes))
    ):
        return []
    return [_RESOLV_CONF]


def _encryption(hosts: Sequence[Blank]) -> list[Choice]:
    if any(host.get(_ENCRYPTION.name) is not None for host in hosts):
        return []
    return [_ENCRYPTION]


def _configures_dns(get: Reader) -> bool:
    return (
        any(get(name) is not None for name in (_SERVERS, "nameservers", "kube_resolv_conf"))
        or boolean(get("disable_host_nameservers") or False, strict=False)
        or not str(get("dns_mode") or "coredns").startswith("coredns")
        or get("resolvconf_mode") not in (None, "host_resolvconf")
    )


def _proxy_mode(hosts: Sequence[Blank], kubernetes: str) -> list[Choice]:
    def variables(get: Reader) -> Mapping[str, str]:
        return {name: str(get(name)) for name in proxy_mode.VARIABLES if get(name) is not None}

    found = proxy_mode.choose(
        [proxy_mode.Host(*host[:3], variables(host.get)) for host in hosts], kubernetes
    )
    sentence = f"kube-proxy will use {found.mode} mode, because {found.reason}"
    choice = Choice(proxy_mode.MODE, found.mode, proxy_mode.FILE, found.text(), sentence)
    return [choice] if found.mode else []


def require_writable(directory: Path | None, chosen: Sequence[Choice]) -> None:
    """Raise RefusedError with the lines to add, unless the files of all choices can be created in `directory`."""
    if why := next(filter(None, (_obstacle(directory, each.file) for each in chosen)), ""):
        lines = [each.text.splitlines()[-1] for each in chosen]
        raise RefusedError(
            "\n".join(["A new cluster needs these variables for all its hosts:", *lines]),
            f"Cannot record the variables above: {why}. Add them yourself, then run the same command again. "
            f"{_NO_HOST_CHANGED}",
        )


def _obstacle(directory: Path | None, file: Path) -> str:
    if directory is None:
        return "the inventory is not a file"
    path = directory / file
    if path.resolve() != directory.resolve() / file:
        return f"{path.parent} is behind a symbolic link, so other clusters may share it"
    if path.exists():
        return f"{path} exists, but does not set its variable"
    if not path.parent.is_dir():
        single = (path.parent.with_suffix(each) for each in ("", ".yml", ".yaml", ".json"))
        if hidden := next(filter(Path.exists, single), None):
            return f"a directory {path.parent} would hide {hidden}"
    above = next(filter(Path.exists, path.parents))
    return "" if os.access(above, os.W_OK) else f"{above} is not writable"

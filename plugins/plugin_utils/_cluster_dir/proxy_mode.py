# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Choose kube_proxy_mode for a new cluster. Kubespray defaults to ipvs, which Kubernetes 1.35 deprecates.

The choice is written to a file with the lowest precedence, so that every setting of the user overrides it.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from .._text.versions import version

FILE = Path("group_vars/all/00-kube-proxy.yml")
MODE = "kube_proxy_mode"
# Settings for ipvs mode. kube-vip's load balancer needs the kernel modules that Kubespray loads only in that mode.
_IPVS_VALUES = (
    "kube_proxy_scheduler", "kube_proxy_exclude_cidrs", "kube_proxy_tcp_timeout", "kube_proxy_tcp_fin_timeout",
    "kube_proxy_udp_timeout", "kube_proxy_ipvs_modules",
)  # fmt: skip
_IPVS_FLAGS = ("kube_proxy_strict_arp", "kube_vip_lb_enable")
# The flags with which Kubespray installs no kube-proxy.
_REPLACEMENTS = (
    "kube_proxy_remove", "calico_bpf_enabled", "cilium_kube_proxy_replacement", "kube_router_run_service_proxy",
)  # fmt: skip
# Kubespray writes these into the iptables section of kube-proxy's configuration, which nftables mode does not read.
_NOT_IN_NFTABLES = (
    "kube_proxy_masquerade_all", "kube_proxy_masquerade_bit", "kube_proxy_sync_period", "kube_proxy_min_sync_period",
)  # fmt: skip
# The variables that the choice depends on.
VARIABLES = (
    MODE, "kube_network_plugin", "calico_nftable_mode",
    *_IPVS_VALUES, *_IPVS_FLAGS, *_REPLACEMENTS, *_NOT_IN_NFTABLES,
)  # fmt: skip

# kube-proxy's requirements for nftables mode, each with the pattern of the version in the login output. An older nft
# on the host crashes on kube-proxy's rules.
_ON_HOSTS = (("Linux", r"^Linux (\S+)", "5.13"), ("nft", r"^nftables v(\S+)", "1.0.1"))
# The first suitable Kubernetes. An older kube-proxy keeps the existing
# endpoint chains when it starts, even one that its predecessor has emptied (epChainSkipUpdate). Kubespray replaces
# kube-proxy just after it restarts the API server, so pods can then lose the API for up to an hour.
_KUBERNETES = "1.36"


class Host(NamedTuple):
    """A blank host. `output` has the versions of its kernel and nft; `variables` has the VARIABLES that are set."""

    name: str
    output: str
    # False for a dedicated etcd host.
    is_node: bool
    variables: Mapping[str, str]


class Choice(NamedTuple):
    """A mode and its reason. If `mode` is empty, the inventory's mode stays."""

    mode: str
    reason: str

    def text(self) -> str:
        node_ports = "# In nftables mode, NodePorts listen only on a node's primary address.\n"
        return (
            "---\n"
            f"# The first installation chose {self.mode} mode, because {self.reason}.\n"
            "# Kubespray's default is ipvs, which Kubernetes 1.35 deprecates. Your own settings override this file.\n"
            f"{node_ports if self.mode == 'nftables' else ''}"
            f"{MODE}: {self.mode}\n"
        )


def choose(hosts: Sequence[Host], kubernetes: str) -> Choice:
    """Choose the mode for blank hosts that get this version of Kubernetes."""
    nodes = [each.variables for each in hosts if each.is_node]
    for given in nodes:
        if MODE in given:
            return Choice("", f"your variables set {MODE}")
        for name in (*_IPVS_VALUES, *_IPVS_FLAGS):
            if name in given and (name in _IPVS_VALUES or _is_on(given, name)):
                return Choice("", f"{name} is a setting of ipvs mode")
        for name in _REPLACEMENTS:
            if _is_on(given, name):
                return Choice("", f"{name} turns kube-proxy off")
    reasons = [
        reason for given in nodes for reason in _settings_against_nftables(given, kubernetes)
    ]
    # Kubespray also asserts the kernel version on dedicated etcd hosts.
    reasons += [reason for each in hosts for reason in _host_against_nftables(each)]
    if reasons:
        return Choice("iptables", reasons[0])
    return Choice("nftables", "the hosts and the network plugin support it")


def _is_on(given: Mapping[str, str], name: str) -> bool:
    return given.get(name, "").lower() not in ("", "false", "no", "off", "0", "none", "disabled")


def _settings_against_nftables(given: Mapping[str, str], kubernetes: str) -> Iterator[str]:
    plugin = given.get("kube_network_plugin", "calico")
    if plugin == "calico":
        # Calico's data plane must match kube-proxy's mode, and Kubespray turns its nftables data plane off by default.
        if not _is_on(given, "calico_nftable_mode"):
            yield "Calico uses iptables unless calico_nftable_mode is Enabled"
    elif plugin not in ("flannel", "kube-router"):
        yield "the network plugin has not been tested with nftables mode"
    for name in _NOT_IN_NFTABLES:
        if name in given:
            yield f"{name} has no effect in nftables mode"
    # Calico's nftables data plane leaves no alternative.
    if plugin == "calico":
        return
    if version(kubernetes, 3) < version(_KUBERNETES, 3):
        yield f"nftables mode is chosen only from Kubernetes {_KUBERNETES} on"


def _host_against_nftables(host: Host) -> Iterator[str]:
    for name, pattern, oldest in _ON_HOSTS:
        found = re.search(pattern, host.output, re.MULTILINE)
        if not found or version(found[1], 3) < version(oldest, 3):
            yield f"nftables mode needs {name} {oldest} or later, which {' '.join(host.name.split())} lacks"

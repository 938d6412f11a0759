# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Choose kube_proxy_mode for a new cluster. Kubespray defaults to ipvs, which Kubernetes 1.35 deprecates.

The choice is written to a file with the lowest precedence, so that every setting of the user overrides it. Kubespray's
sample inventory would override it too, so `up` copies the sample with that line commented out.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from .._inventory import deployed
from .._kubespray import variable_names
from . import record
from .login import Answer
from .plan import Step, plan

FILE = Path("group_vars/all/00-kube-proxy.yml")
MODE = "kube_proxy_mode"
_SAMPLE = "group_vars/k8s_cluster/k8s-cluster.yml"
_NOTE = f"# k8n.cluster.up chooses the mode, in {FILE}. A value here overrides it.\n"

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
# The variables that the login playbook reports if they are set.
VARIABLES = (
    MODE, "kube_network_plugin", "calico_nftable_mode", "kube_version",
    *_IPVS_VALUES, *_IPVS_FLAGS, *_REPLACEMENTS, *_NOT_IN_NFTABLES,
)  # fmt: skip

# kube-proxy's requirements for nftables mode, each with the pattern of the version in the login output. An older nft
# on the host crashes on kube-proxy's rules.
_ON_HOSTS = (("Linux", r"^Linux (\S+)", "5.13"), ("nft", r"^nftables v(\S+)", "1.0.1"))
# The first suitable Kubernetes, and the first Kubespray that defaults to it. An older kube-proxy keeps the existing
# endpoint chains when it starts, even one that its predecessor has emptied (epChainSkipUpdate). Kubespray replaces
# kube-proxy just after it restarts the API server, so pods can then lose the API for up to an hour.
_KUBERNETES, _KUBESPRAY = "1.36", "2.32"


class Choice(NamedTuple):
    """A mode and its reason. If `mode` is empty, the inventory's mode stays."""

    mode: str
    reason: str

    def text(self) -> str:
        node_ports = "# In nftables mode, NodePorts listen only on a node's primary address.\n"
        return (
            "---\n"
            f"# k8n.cluster.up chose {self.mode} mode, because {self.reason}.\n"
            "# Kubespray's default is ipvs, which Kubernetes 1.35 deprecates. Your own settings override this file.\n"
            f"{node_ports if self.mode == 'nftables' else ''}"
            f"{MODE}: {self.mode}\n"
        )


def generated(text: str) -> str:
    """Return the mode in `text` if that is the unedited content of FILE, and otherwise ""."""
    found = re.search(r"chose (\w+) mode, because (.+)\.\n", text)
    return found[1] if found and text == Choice(found[1], found[2]).text() else ""


def choose(answers: Sequence[Answer], earlier: str = "", kubespray: str = "") -> Choice:
    """Choose the mode for blank hosts.

    `earlier` is the mode that an earlier run wrote. `kubespray` is the version of Kubespray, if it is known.
    """
    nodes = [each.variables for each in answers if each.is_node]
    for given in nodes:
        if given.get(MODE, earlier) != earlier:
            return Choice("", f"your variables set {MODE}")
        for name in (*_IPVS_VALUES, *_IPVS_FLAGS):
            if name in given and (name in _IPVS_VALUES or _is_on(given, name)):
                return Choice("", f"{name} is a setting of ipvs mode")
        for name in _REPLACEMENTS:
            if _is_on(given, name):
                return Choice("", f"{name} turns kube-proxy off")
    reasons = [reason for given in nodes for reason in _settings_against_nftables(given, kubespray)]
    # Kubespray also asserts the kernel version on dedicated etcd hosts.
    reasons += [reason for each in answers for reason in _host_against_nftables(each)]
    if reasons:
        return Choice("iptables", reasons[0])
    # Only Calico's nftables data plane, which the user has turned on since, makes a retry leave iptables mode.
    if earlier == "iptables" and not any(_is_on(given, "calico_nftable_mode") for given in nodes):
        return Choice("iptables", "an earlier run chose it")
    return Choice("nftables", "the hosts and the network plugin support it")


def _is_on(given: Mapping[str, str], name: str) -> bool:
    return given.get(name, "").lower() not in ("", "false", "no", "off", "0", "none", "disabled")


def _settings_against_nftables(given: Mapping[str, str], kubespray: str) -> Iterator[str]:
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
    is_given = "kube_version" in given
    found = _version(given["kube_version"] if is_given else kubespray)
    if not found:
        yield f"nftables mode needs Kubernetes {_KUBERNETES}, and the version is not known yet"
    elif found < _version(_KUBERNETES if is_given else _KUBESPRAY):
        yield f"nftables mode is chosen only from Kubernetes {_KUBERNETES} on"


def _host_against_nftables(answer: Answer) -> Iterator[str]:
    for name, pattern, oldest in _ON_HOSTS:
        found = re.search(pattern, answer.output, re.MULTILINE)
        if not found or _version(found[1]) < _version(oldest):
            address = " ".join(answer.address.split())
            yield f"nftables mode needs {name} {oldest} or later, which {address} lacks"


def _version(text: str) -> tuple[int, ...]:
    found = re.match(r"v?(\d{1,9}(?:\.\d{1,9})+)", text)
    return tuple(map(int, found[1].split("."))) if found else ()


def adapted_sample(
    sample: Mapping[str, bytes], directory: Path, written: Mapping[str, str], is_up: bool
) -> dict[str, bytes]:
    """Return Kubespray's sample files, with kube_proxy_mode commented out if `up` chooses or has chosen the mode.

    `written` has the checksums of the files that init last wrote.
    """
    if _SAMPLE not in sample or not _leaves_mode_open(directory, written, is_up):
        return dict(sample)
    return {**sample, _SAMPLE: _commented(sample[_SAMPLE])}


def adapted_copy(directory: Path, written: Mapping[str, str], is_up: bool) -> list[Step]:
    """Return the step that does the same to the unedited copy in `directory`, for a run without a Kubespray."""
    path = directory / _SAMPLE
    if not is_up or not path.is_file() or not _leaves_mode_open(directory, written, is_up):
        return []
    steps = plan(directory, {_SAMPLE: _commented(path.read_bytes())}, None, written, ())
    return [step for step in steps if step.writes]


def _commented(content: bytes) -> bytes:
    return re.sub(f"(?m)^(?={MODE}:)".encode(), f"{_NOTE}# ".encode(), content)


def _leaves_mode_open(directory: Path, written: Mapping[str, str], is_up: bool) -> bool:
    path = directory / _SAMPLE
    current = path.read_bytes() if path.is_file() else None
    if (directory / FILE).exists() or _NOTE.encode() in (current or b""):
        return True
    if not is_up or (directory / deployed.FILE).exists():
        return False
    if current is None:
        return True
    # The hosts may already run a cluster, so do not let a value take effect that the sample has overridden so far.
    uses, _encrypted = variable_names.uses(variable_names.texts(directory), [MODE])
    is_unedited = record.checksum(current) == written.get(_SAMPLE)
    return is_unedited and all(each.file == _SAMPLE for each in uses)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the sysctl settings that Kubespray wrote are applied in the running kernel.

Kubespray can miss this: it writes a setting to the file before loading it, so if loading fails, its next run sees no
change and succeeds.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._host.sysctl import dotted
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, on_host, warn

from ..._text.outside import word
from ..model import Finding, Skipped, Stage, Unknown
from .model import Cluster, deployed, listed

HOST_CHECKS = (
    deployed(
        "sysctl_not_loaded",
        "the configured sysctl settings are applied",
        "block",
        Stage.SOFTWARE,
    ),
)
CLUSTER_CHECKS = ()
CHECKS = HOST_CHECKS

_ID = HOST_CHECKS[0].id
# The sysctl keys for which a wrong value blocks instead of only warning. Pod traffic between hosts needs the net/*
# keys, and the kubelet needs the others to start (protectKernelDefaults).
_NEEDED = frozenset(
    {
        "net/ipv4/ip_forward",
        "net/ipv6/conf/all/forwarding",
        "net/bridge/bridge-nf-call-iptables",
        "net/bridge/bridge-nf-call-ip6tables",
        "kernel/keys/root_maxbytes",
        "kernel/keys/root_maxkeys",
        "kernel/panic",
        "kernel/panic_on_oops",
        "vm/overcommit_memory",
        "vm/panic_on_oom",
    }
)
# kube-proxy overwrites this key at each start, with a value that depends on the number of CPUs. Kubespray 2.32 also
# writes it to the file.
_OF_KUBE_PROXY = "net/netfilter/nf_conntrack_max"


def judge(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Yield (host, finding) for each host whose running kernel differs from Kubespray's sysctl file."""
    for host in cluster.hosts:
        part = cluster.part(host, "sysctl")
        if part is not None:
            if differ := [each for each in part["differ"] if each["key"] != _OF_KUBE_PROXY]:
                yield host, _differ({**part, "differ": differ})
        elif host in cluster.found:
            yield host, Skipped(_ID, "Kubespray's sysctl file does not exist.")
        else:
            yield host, Unknown(_ID, cluster.why_unseen(host))


def _differ(part: Mapping[str, Any]) -> Finding:
    each = [
        f"{dotted(setting['key'])} is {_running(setting)} instead of {setting['written']}"
        for setting in part["differ"]
    ]
    make = block if any(setting["key"] in _NEEDED for setting in part["differ"]) else warn
    return make(
        _ID,
        f"Kernel settings in {part['path']} are not applied: {listed(each)}.",
        "Load the settings. If a key is unknown, first load the kernel module that provides it.",
        [on_host(["sysctl", "-p", word(part["path"])])],
    )


def _running(setting: Mapping[str, Any]) -> str:
    return "unknown to the kernel" if setting["running"] is None else str(setting["running"])

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Assign new IP addresses to pods whose IPAM records were lost in an etcd restore."""

from __future__ import annotations

import calendar
import time
from pathlib import Path

from .._host.files import names
from .ask import AskError, ask, output
from .etcd_process import RecoveryError

# The network plugins that keep their IP address allocations in etcd. Other plugins keep them on the node, where a
# restore does not change them.
_PLUGINS = ("calico", "kube-ovn")


def renew(
    bin_dir: str, taken: str, timeout: float, networks: Path = Path("/etc/cni/net.d")
) -> bool:
    """Stop the pod sandboxes that are newer than the snapshot, so that the kubelet recreates them with new IPs.

    `taken` is the snapshot's time. If it is empty, the sandboxes are stopped regardless of their age.
    """
    if not any(plugin in name for name in names(networks) for plugin in _PLUGINS):
        return False
    crictl = f"{bin_dir}/crictl"
    try:
        since = calendar.timegm(time.strptime(taken, "%Y-%m-%dT%H-%M-%SZ")) if taken else 0
        newer = [
            pod["id"]
            for pod in ask([crictl, "pods", "--state=ready", "-o", "json"], timeout)["items"]
            if int(pod["createdAt"]) >= since * 10**9
            and _has_own_address(crictl, pod["id"], timeout)
        ]
    except (AskError, KeyError, TypeError, ValueError) as exc:
        raise RecoveryError(f"cannot list the pod sandboxes: {exc}") from exc
    if newer:
        output(
            [crictl, f"--timeout={timeout:.0f}s", "stopp", *newer], timeout, "crictl", RecoveryError
        )
    return bool(newer)


def _has_own_address(crictl: str, pod: str, timeout: float) -> bool:
    status = ask([crictl, "inspectp", pod], timeout)["status"]
    return bool(status["linux"]["namespaces"]["options"].get("network") != "NODE")

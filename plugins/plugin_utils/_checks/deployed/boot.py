# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The services of the cluster start again after a reboot."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_host, warn

from ..._text.outside import word
from ..model import Finding, Unknown
from .model import Cluster, deployed

HOST_CHECKS = (
    deployed(
        "service_not_enabled", "kubelet, etcd and the container runtime start at boot", "warn"
    ),
)
CLUSTER_CHECKS = ()
CHECKS = HOST_CHECKS
_ID = HOST_CHECKS[0].id


def evaluate(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Each finding with its host."""
    for host in cluster.hosts:
        units = cluster.part(host, "not_enabled")
        if units is None:
            yield host, Unknown(_ID, cluster.why_unseen(host))
        elif units:
            names = " ".join(word(each["unit"]) for each in units)
            found = ", ".join(f"{each['unit']} is {each['state']}" for each in units)
            unmask = (
                f"systemctl unmask {names} && "
                if any(each["state"] == "masked" for each in units)
                else ""
            )
            fix = Fix("Enable the services.", [on_host(f"{unmask}systemctl enable {names}")])
            yield host, warn(_ID, f"Not every service will start after a reboot: {found}.", fix)

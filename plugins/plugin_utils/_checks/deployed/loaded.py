# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that every component has loaded its current configuration."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.k8n.cluster.plugins.module_utils._evidence import logs
from ansible_collections.k8n.cluster.plugins.module_utils._problems import warn

from ..._text.mask import Mask
from ..._text.outside import printable, word
from ..._text.words import some
from ..commands import playbook
from ..model import Finding, Unknown
from .model import Cluster, deployed

HOST_CHECKS = (
    deployed(
        "configuration_not_loaded", "every component has loaded its current configuration", "warn"
    ),
)
CLUSTER_CHECKS = ()
CHECKS = HOST_CHECKS
ID = HOST_CHECKS[0].id


def stale(cluster: Cluster, host: str) -> list[str]:
    """Return "component (source)" for each component whose configuration changed after it started.

    DaemonSets are reported on the first control plane host.
    """
    found = [
        f"{word(each['component'])} ({word(each['source'])})"
        for each in cluster.part(host, "not_loaded") or ()
    ]
    in_api = cluster.part(host, "config_maps") if host in cluster.control_plane[:1] else None
    return [
        *found,
        *(f"{word(each['component'])} (ConfigMap {word(each['source'])})" for each in in_api or ()),
    ]


def rejected(cluster: Cluster, host: str) -> dict[str, str]:
    """Map each component that could not start with its changed configuration to its error."""
    listed = cluster.part(host, "not_loaded") or ()
    return {word(each["component"]): each["error"] for each in listed if each.get("error")}


def evaluate(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Yield (host, finding) for components that were started before their configuration last changed."""
    for host in cluster.hosts:
        if errors := rejected(cluster, host):
            name, error = min(errors.items())
            message = (
                f"{name} runs with its old configuration, and rejects the current one, so a restart or reboot would "
                f"stop it: {printable(Mask()(logs.plain(error)))}"
            )
            fix = "Do not restart it. Correct the file, or let Kubespray rewrite it."
            repair = playbook("plan", "-e", "k8n_repair=true", purpose="To rewrite it")
            yield host, warn(ID, message, fix, [repair])
        elif found := stale(cluster, host):
            message = f"The configuration changed after these components started: {some(found)}."
            fix = "Restart them. The plan has a step for that, unless a host has drifted."
            yield host, warn(ID, message, fix, [playbook("plan")])
        elif cluster.part(host, "not_loaded") is None:
            yield host, Unknown(ID, cluster.why_unseen(host))
        elif host in cluster.control_plane[:1] and cluster.part(host, "config_maps") is None:
            yield host, Unknown(ID, "could not list the ConfigMaps.")

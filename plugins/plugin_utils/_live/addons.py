# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The components that Kubespray installs as workloads, and how to find them in a cluster."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ansible.module_utils.parsing.convert_bool import boolean

SYSTEM = "kube-system"
Reader = Callable[[str], Any]


class Addon(NamedTuple):
    """`workload` starts the name of its main Deployment or DaemonSet. `version` is the variable for its image."""

    switch: str
    workload: str
    version: str = ""
    namespace_variable: str = ""
    default_namespace: str = SYSTEM

    def namespace(self, read: Reader) -> str:
        return str(
            (self.namespace_variable and read(self.namespace_variable)) or self.default_namespace
        )

    def among(
        self, workloads: Sequence[Mapping[str, Any]], read: Reader
    ) -> Mapping[str, Any] | None:
        """Return the add-on's workload, from the list that cluster_probe returns."""
        namespace = self.namespace(read)
        found = (
            each
            for each in workloads
            if each["namespace"] == namespace and each["name"].startswith(self.workload)
        )
        return min(found, key=lambda each: len(each["name"]), default=None)


# The add-ons that are off unless the inventory enables them.
OPTIONAL = (
    Addon("argocd_enabled", "argocd-server", "argocd_version", "argocd_namespace", "argocd"),
    Addon("cert_manager_enabled", "cert-manager", "cert_manager_version", "cert_manager_namespace", "cert-manager"),
    Addon("kube_network_plugin_multus", "kube-multus", "multus_version"),
    Addon(
        "local_path_provisioner_enabled", "local-path-provisioner", "local_path_provisioner_version",
        "local_path_provisioner_namespace", "local-path-storage",
    ),
    Addon(
        "local_volume_provisioner_enabled", "local-volume-provisioner", "local_volume_provisioner_version",
        "local_volume_provisioner_namespace",
    ),
    Addon("metallb_enabled", "controller", "metallb_version", "metallb_namespace", "metallb-system"),
    Addon("metrics_server_enabled", "metrics-server", "metrics_server_version"),
    Addon(
        "node_feature_discovery_enabled", "node-feature-discovery-master", "node_feature_discovery_version",
        "node_feature_discovery_namespace", "node-feature-discovery",
    ),
    Addon(
        "scheduler_plugins_enabled", "scheduler-plugins-controller", "scheduler_plugins_version",
        "scheduler_plugins_namespace", "scheduler-plugins",
    ),
)  # fmt: skip
VARIABLES = tuple(
    name for each in OPTIONAL for name in (each.switch, each.namespace_variable) if name
)


def enabled(read: Reader) -> Iterator[Addon]:
    return (each for each in OPTIONAL if boolean(str(read(each.switch)), strict=False))


def namespaces(read: Reader) -> list[str]:
    """Return the namespaces of the enabled add-ons, except kube-system."""
    return sorted({each.namespace(read) for each in enabled(read)} - {SYSTEM})

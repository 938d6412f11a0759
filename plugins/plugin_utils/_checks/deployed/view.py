# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Helpers that build the commands and text of the fixes for a deployed cluster."""

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Command,
    on_control_plane,
    on_host,
)

from ..._text.outside import word
from .model import Cluster


def on_admin(cluster: Cluster, command: str, purpose: str = "") -> Command:
    """Return `command` as a step of a fix, to be run on a control plane host whose API server responds.

    Without a load balancer, root's kubeconfig on every host points to the first control plane host, which may be the
    broken one. If any API server is down, kubectl is therefore told to use localhost.
    """
    hosts = [*cluster.api_versions]
    if not hosts:
        return on_control_plane(command, purpose=purpose)
    if len(hosts) < len(cluster.control_plane):
        port = word(str(cluster.hosts[hosts[0]].variables.get("kube_apiserver_port") or 6443))
        command = command.replace("kubectl ", f"kubectl -s https://localhost:{port} ")
    return on_host(command, hosts[0], purpose=purpose)


def capital(text: str) -> str:
    """Capitalize the first letter and leave the rest unchanged."""
    return text[:1].upper() + text[1:]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Wording for fixes that run kubectl."""

from __future__ import annotations

from ..._text.outside import word
from .model import Cluster


def on_admin(cluster: Cluster, command: str) -> str:
    """An instruction to run kubectl where it works.

    Without a load balancer root's kubeconfig leads to the first control plane host, also on the others.
    """
    hosts = [*cluster.api_versions]
    if not hosts:
        return f"on a control plane host run as root '{command}'"
    if len(hosts) < len(cluster.control_plane):
        port = word(str(cluster.hosts[hosts[0]].variables.get("kube_apiserver_port") or 6443))
        command = command.replace("kubectl ", f"kubectl -s https://localhost:{port} ")
    return f"on {hosts[0]} run as root '{command}'"


def capital(text: str) -> str:
    """The same as the beginning of a sentence."""
    return text[:1].upper() + text[1:]

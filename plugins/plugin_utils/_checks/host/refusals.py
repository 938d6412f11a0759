# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Determine which of kubeadm's own preflight checks apply to a host.

They are defined in Kubernetes' cmd/kubeadm/app/preflight/checks.go. This collection does not replicate the ones that
only warn, or that test something Kubespray installs or configures first.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..model import Host

NEITHER = "The host is neither a control plane node nor a worker."
RUN_ALREADY = "kubeadm has already run on this host and does not repeat its preflight checks."


def runs(state: Mapping[str, Any] | None, host: Host) -> bool:
    """Return whether Kubespray will run kubeadm init or join on the host.

    `state` is the data from module_utils/_host/kubeadm.py.
    """
    if not (host.is_control_plane or host.is_node):
        return False
    # "ran" and "joined" reflect the same files that Kubespray tests to decide whether to run kubeadm.
    done = (state or {}).get("ran" if host.is_control_plane else "joined")
    return done is not True


def ignored(host: Host, name: str) -> bool:
    """Return whether kubeadm_ignore_preflight_errors includes the kubeadm check `name`."""
    listed = (host.settings.get("kubeadm") or {}).get("ignored") or ()
    return "all" in listed or name.lower() in listed


def count(state: Mapping[str, Any] | None, host: Host, name: str) -> bool:
    """Return whether kubeadm will enforce its check `name` on the host. False if the settings are unknown."""
    known = host.settings.get("kubeadm") is not None
    return known and runs(state, host) and not ignored(host, name)


def accept(*names: str) -> str:
    """Return the setting that makes kubeadm ignore these preflight errors."""
    return f"kubeadm_ignore_preflight_errors: [{', '.join(names)}]"

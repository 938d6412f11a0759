# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Make the rollout of a DaemonSet stop at its first node if the new pod exits. Functions raise AskError.

A pod without a readiness probe is available as soon as it starts, so a rollout would replace every pod with one that
exits a moment later. minReadySeconds prevents that. It restarts no pod, and `kubectl apply` keeps it.
"""

from __future__ import annotations

import json
from typing import Any, Collection

from .._cluster import activation
from .._cluster.ask import AskError, do
from .._cluster.observation import Host
from . import listing

MARK = "k8n.cluster/paced"
_SECONDS = 15
# Under any other name, a plan would take the DaemonSet for another tool's.
_MANAGER = "--field-manager=kubectl-rollout"


def start(host: Host, targets: Collection[str]) -> None:
    """Pace the DaemonSets of kube-system that are among `targets` and have no minReadySeconds of their own."""
    for target, each in _daemon_sets(host).items():
        if target in targets and not each["spec"].get("minReadySeconds"):
            _patch(host, each, _SECONDS)


def end(host: Host, waits: bool) -> None:
    """Undo start(), after the rollouts have finished if `waits` is true."""
    for target, each in _daemon_sets(host).items():
        if MARK in each["metadata"].get("annotations", ()):
            if waits:
                activation.wait_for_rollout(host, target)
            _patch(host, each, None)


def _daemon_sets(host: Host) -> dict[str, Any]:
    found = listing.items(host, "daemonsets", "-n", listing.SYSTEM)
    return {f"DaemonSet.apps/{listing.SYSTEM}/{each['metadata']['name']}": each for each in found}


def _patch(host: Host, found: Any, seconds: int | None) -> None:
    patch = {
        "metadata": {"annotations": {MARK: seconds and "true"}},
        "spec": {"minReadySeconds": seconds},
    }
    options = ("-n", listing.SYSTEM, _MANAGER, "--type=merge", f"--patch={json.dumps(patch)}")
    do(host.kubectl("patch", *options, "--", "daemonset", found["metadata"]["name"]), AskError)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Drain and uncordon a node with kubectl."""

from __future__ import annotations

import time
from typing import Any, Callable, Mapping, Sequence, Tuple

# A function that runs kubectl with the arguments, and returns its exit status, stdout and stderr.
Kubectl = Callable[[Sequence[str]], Tuple[int, str, str]]
# Many retries, because the cluster's only API server may still be starting.
_UNCORDON_RETRIES = 60
_CORDON_RETRIES = 3
_DELAY_SECONDS = 5
_MAX_ERROR = 1500


class KubectlError(Exception):
    """kubectl failed on its last attempt."""


def drain(
    kubectl: Kubectl,
    node: str,
    selector: str,
    attempts: Sequence[Mapping[str, Any]],
    force: bool = True,
) -> bool:
    """Cordon and drain a node, trying each of `attempts` in turn. Return whether anything changed.

    Raises KubectlError.
    """
    changed = _set_schedulable(kubectl, "cordon", node, _CORDON_RETRIES)
    for number, each in enumerate(attempts, 1):
        argv = [
            "drain", node, *(["--force"] if force else []), "--ignore-daemonsets", "--delete-emptydir-data",
            f"--grace-period={each['grace_period']}", f"--timeout={each['timeout']}",
        ]  # fmt: skip
        argv += [f"--pod-selector={selector}"] if selector else []
        argv += ["--disable-eviction"] if each["disable_eviction"] else []
        try:
            printed = _retried(kubectl, argv, each["retries"], each["delay"])
        except KubectlError:
            if number == len(attempts):
                raise
        else:
            return changed or "pod/" in printed or "evicting pod" in printed
    return changed


def uncordon(kubectl: Kubectl, node: str) -> bool:
    """Uncordon a node, and return whether it was cordoned. Raises KubectlError."""
    return _set_schedulable(kubectl, "uncordon", node, _UNCORDON_RETRIES)


def _set_schedulable(kubectl: Kubectl, verb: str, node: str, retries: int) -> bool:
    def confirmed(argv: Sequence[str]) -> tuple[int, str, str]:
        # Also check stderr, because kubectl can exit with 0 after it failed to patch the node.
        status, printed, error = kubectl(argv)
        return status or int(f"unable to {verb}" in error), printed, error

    argv = [verb, node, "--request-timeout=10s"]
    return " already " not in _retried(confirmed, argv, retries, _DELAY_SECONDS)


def _retried(kubectl: Kubectl, argv: Sequence[str], retries: int, delay: int) -> str:
    while True:
        status, printed, error = kubectl(argv)
        if not status:
            return printed
        if retries <= 0:
            distinct = " ".join(dict.fromkeys(error.splitlines()))
            raise KubectlError(f"kubectl {argv[0]} {argv[1]} failed: {distinct[-_MAX_ERROR:]}")
        retries -= 1
        time.sleep(delay)

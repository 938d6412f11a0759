# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Wait for control plane leader election, and inspect the health check Job of `kubeadm upgrade apply`.

A new kubelet restarts the control plane pods, and Kubespray starts kubeadm without waiting for their leader election.
"""

from __future__ import annotations

import calendar
import re
import time
from contextlib import suppress
from typing import Any

from .ask import AskError
from .evicted import Lister

# The Job's name ends with this host's Unix time in milliseconds.
_NAME = re.compile(r"upgrade-health-check-(\d{10})\d{3}")
# kubeadm waits 15 s for the Job, polling once a second, so a Job that took _LATE_SECONDS or more was too slow for it.
# Jobs older than _RECENT_SECONDS are ignored.
_LATE_SECONDS, _RECENT_SECONDS = 14, 180
_WAIT_SECONDS, _POLL_SECONDS = 90, 2
_LEADERS = ("kube-controller-manager", "kube-scheduler")
_LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
_JOBS = "/apis/batch/v1/namespaces/kube-system/jobs"
_COMPLETED = "/api/v1/namespaces/kube-system/events?fieldSelector=involvedObject.kind%3DJob,reason%3DCompleted"


def was_late(listed: Lister) -> bool:
    """Return whether the newest health check Job completed after kubeadm had stopped waiting for it.

    This reads the Job's Events, because the Job itself may already be deleted.
    """
    since, deadline = time.time() - _RECENT_SECONDS, time.monotonic() + _WAIT_SECONDS
    while time.monotonic() < deadline:
        with suppress(AskError):
            jobs = listed(_JOBS, lambda job: _created(job["metadata"]))
            completed = dict(
                listed(_COMPLETED, lambda event: (_created(event["involvedObject"]), _time(event)))
            )
            newest = max([0, *jobs, *completed])
            if newest < since:
                return False
            if newest in completed:
                return bool(completed[newest] - newest >= _LATE_SECONDS)
        time.sleep(_POLL_SECONDS)
    return False


def wait_for_leaders(listed: Lister, seconds: float) -> None:
    """Wait until the controller manager and the scheduler have renewed their leases.

    A timeout is not an error, because leader election can be disabled.
    """
    deadline = time.monotonic() + seconds
    first: set[Any] = set()
    while time.monotonic() < deadline:
        with suppress(AskError):
            leases = listed(
                _LEASES, lambda each: (each["metadata"]["name"], each["spec"].get("renewTime"))
            )
            now = {each for each in leases if each[0] in _LEADERS}
            first = first or now
            if first.isdisjoint(now):
                return
        time.sleep(_POLL_SECONDS)


def _created(reference: Any) -> int:
    found = _NAME.fullmatch(reference["name"])
    return int(found[1]) if found else 0


def _time(event: Any) -> int:
    return calendar.timegm(
        time.strptime(event["metadata"]["creationTimestamp"], "%Y-%m-%dT%H:%M:%SZ")
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""What only this host knows about its system pods: the errors in their logs, and its static pods."""

from __future__ import annotations

import time

from .._evidence import logs
from .ask import AskError, ask

# A deployment, a reboot or a change of the leader causes errors for a shorter time.
_LASTING_SECONDS, _LEAST_TIMES, _RECENT_SECONDS = 180, 4, 60
# The kubelet creates a mirror pod within this time.
_MIRROR_SECONDS = 120


def lasting_errors() -> list[dict[str, str]]:
    """Return one error of each container that has kept logging it for minutes."""
    now, found = time.time(), []
    for pod, _container, entries in logs.of_system_pods(now):
        lasting = [
            each
            for each in logs.current_errors(entries, now)
            if not each.is_warning
            and each.times >= _LEAST_TIMES
            and each.last > now - _RECENT_SECONDS
            and _has_lasted(each, entries)
        ]
        found += [{"pod": pod, "line": each.line} for each in lasting[:1]]
    return found


def _has_lasted(error: logs.Error, entries: list[logs.Entry]) -> bool:
    """Return whether the error has occurred in every minute of late. Two separate outages are not one long one."""
    kind = logs.pattern(error.line)
    recent = (each for each in entries if each.at >= error.last - _LASTING_SECONDS)
    minutes = {
        (error.last - each.at) // 60
        for each in recent
        if logs.pattern(logs.plain(each.text)) == kind
    }
    return error.last - error.first >= _LASTING_SECONDS and minutes >= {
        *range(_LASTING_SECONDS // 60)
    }


def static(crictl: str, timeout: float) -> list[str] | None:
    """Return the static pods of kube-system that should have a mirror pod by now, or None without a runtime."""
    try:
        listed = ask([crictl, "pods", "--state=ready", "-o", "json"], timeout)
    except AskError:
        return None
    return [
        each["metadata"]["name"]
        for each in listed.get("items", ())
        if each["metadata"]["namespace"] == "kube-system"
        and each["annotations"].get("kubernetes.io/config.source") == "file"
        and int(each["createdAt"]) / 1e9 < time.time() - _MIRROR_SECONDS
    ]

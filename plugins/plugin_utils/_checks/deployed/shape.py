# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The schema of cluster_probe's result, which is validated because a host can return arbitrary data."""

from __future__ import annotations

from ..._live.shape import SETTINGS, Added, Maybe, fits

__all__ = ["DRAIN", "PROBE", "SETTINGS", "Added", "Maybe", "fits"]

_TEXTS = [str]
_STATUS = {
    "cluster": str, "member": str, "leader": str, "term": int, "size_bytes": int, "used_bytes": int, "errors": _TEXTS,
}  # fmt: skip
_MEMBER = {"id": str, "name": str, "urls": _TEXTS, "started": bool, "learner": bool}
_NODE = {
    "name": str, "addresses": _TEXTS, "ready": str, "why": str, "roles": _TEXTS, "taints": _TEXTS, "version": str,
    "cordoned": bool, "cordoned_since": Maybe(str), "pod_ranges": _TEXTS, "in_flannel": bool,
    "os_image": Added(str),
    "pressure": [{"type": str, "why": str}],
}  # fmt: skip
_PODS = {
    "not_well": [
        {
            "name": str,
            "node": str,
            "state": str,
            "why": str,
            "image": str,
            "container": Added(str),
            "previous": Added(bool),
            "starting": Added(bool),
            "namespace": Added(str),
        }
    ],
    "mirrors": Added(_TEXTS),
    "more": int,
    "dns": {"count": int, "ready": int},
}
_DAEMONSET = {
    "name": str, "critical": bool, "missing": [{"node": str, "excluded": bool}], "more": int,
}  # fmt: skip
_BUDGETS = {
    "found": [{"namespace": str, "name": str, "pods": int, "needed": int}],
    "more": int,
}
_WEBHOOKS = {
    "found": [{"kind": str, "configuration": str, "target": str, "error": str, "rules": _TEXTS}],
    "more": int,
}
# The schema of drain_forecast's result for one node.
DRAIN = {
    "pods": int, "single": _TEXTS, "lost": _TEXTS, "data": _TEXTS, "bound": _TEXTS, "forbidden": _TEXTS
}  # fmt: skip
# The schema of the whole cluster_probe result. [x] matches a list of any number of x, and a dictionary allows
# additional keys.
PROBE = {
    "etcd": Maybe(
        {
            "configured": bool,
            "urls": _TEXTS,
            "quota_bytes": Maybe(int),
            "service": Maybe(str),
            "status": Maybe(_STATUS),
            "members": Maybe([_MEMBER]),
            "health": Maybe([{"url": str, "error": Maybe(str)}]),
            "errors": {},
        }
    ),
    "kubernetes": Maybe(
        {
            "missing": _TEXTS,
            "version": Maybe(str),
            "nodes": Maybe([_NODE]),
            "pods": Maybe(_PODS),
            "daemonsets": Maybe([_DAEMONSET]),
            "dns_replicas": Maybe([{"name": str, "replicas": int}]),
            "budgets": Maybe(_BUDGETS),
            "dns_policies": Maybe(_TEXTS),
            "webhooks": Maybe(_WEBHOOKS),
            "workloads": Added(
                [dict.fromkeys(("name", "namespace", "tag", "owner", "error"), str)]
            ),
            "last_words": Maybe(str),
            "errors": {},
        }
    ),
    "kubelet": Maybe(
        {
            "service": Maybe(str),
            "health": Maybe(str),
            "said": Maybe(str),
            "engine": [{"unit": str, "state": str}],
            "login": Maybe(
                {"server": str, "status": Maybe(int), "known": bool, "error": Maybe(str)}
            ),
            "ranges": [{"name": str, "address": str}],
        }
    ),
    "registries": Maybe([{"registry": str, "servers": [{"url": str, "error": Maybe(str)}]}]),
    "dns": Maybe({"name": str, "answers": [{"server": str, "error": Maybe(str)}]}),
    "certificates": Maybe(
        {
            "count": int,
            "first": [{"path": str, "not_after": int}],
            "unreadable": _TEXTS,
        }
    ),
    "sysctl": Maybe({"path": str, "differ": [{"key": str, "written": str, "running": Maybe(str)}]}),
    "clock": int,
    "control_plane": Added(
        {
            "readyz": str,
            "api_server_seconds": Added(int),
            "components": [{"name": str, "manifest": bool, "error": Maybe(str), "log": Maybe(str)}],
            "api_services": Maybe([{"name": str, "why": str}]),
        }
    ),
    "not_enabled": Added([{"unit": str, "state": str}]),
    # Any dictionary is accepted here, because _live/installed.py validates the content.
    "installed": Added({}),
    "pause_image": Added(str),
    "not_loaded": Added([{"component": str, "source": str, "error": Added(str)}]),
    "config_maps": Added([{"component": str, "source": str}]),
    "stored_versions": Added(_TEXTS),
    "objects": Added([{"name": str, "creator": str}]),
    "log_errors": Added([{"pod": str, "line": str}]),
    "static_pods": Added(_TEXTS),
    "api_address": Added({"error": Maybe(str), "holds": bool, "has_kube_vip": bool}),
    "anonymous_status": Added(int),
    "last_snapshot": Added({"taken": int, "sha256": str}),
    "reboot_required": Added(bool),
    "failures": Added([{"part": str, "reason": str}]),
}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Report only root causes: if one finding explains another, the second is downgraded to "unknown".

The cause must be at least as severe as the finding that it hides, so hiding a finding never unblocks a run.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping

from ..isolation import level
from ..model import Judged, Unknown
from .model import CLUSTER

# A function that returns the user's k8n_checks levels for a host name, or for CLUSTER.
LevelsAt = Callable[[str], Mapping[str, str]]

_HERE, _ANYWHERE, _EVERYWHERE = "here", "anywhere", "on all of its nodes"

_ETCD_DOWN = ("etcd_no_leader", "etcd_alarm")
_NODE_DOWN = (
    "container_engine_not_running", "kubelet_not_running", "kubelet_without_api_server", "kubelet_refused",
    "node_not_ready", "node_missing", "unreachable", "probe_failed",
)  # fmt: skip
_API_DOWN = ("control_plane_missing", "api_server_silent", "api_server_not_ready", *_ETCD_DOWN)
_COMPONENT_DOWN = ("control_plane_component_missing", "control_plane_component_unhealthy")
# Findings which show that the CNI plugin or kube-proxy is not working.
_NETWORK_DOWN = (
    "daemonset_incomplete", "system_pod_not_running", "system_image_not_pulled", "pod_range_differs",
    "node_not_in_flannel", "sysctl_not_loaded",
)  # fmt: skip
_ON_POD_NETWORK = (
    "pod_mtu_wrong", "host_to_pod_blocked", "service_unreachable", "pod_to_api_blocked", "pod_dns_failed",
    "node_port_unreachable",
)  # fmt: skip
# Each row: (a check id, the ids of checks whose failure can explain it, where those must have failed). The last is
# _HERE (on the same host), _ANYWHERE (on any host) or _EVERYWHERE (they passed on no host).
_CAUSES = (
    # An API server that cannot write to etcd does not start.
    ("api_server_silent", ("etcd_no_leader", "etcd_alarm"), _ANYWHERE),
    ("api_server_silent", ("etcd_member_unhealthy",), _EVERYWHERE),
    ("kubelet_refused", ("certificate_expires",), _HERE),
    # A kubelet that the API server rejects does not start.
    (
        "kubelet_not_running",
        ("container_engine_not_running", "kubelet_refused", "kubelet_without_api_server"),
        _HERE,
    ),
    ("kubelet_without_api_server", ("api_server_silent",), _HERE),
    ("kubelet_without_api_server", ("api_server_silent",), _EVERYWHERE),
    ("kubelet_without_api_server", ("etcd_no_leader", "etcd_alarm"), _ANYWHERE),
    ("kubelet_without_api_server", ("container_engine_not_running",), _HERE),
    (
        "node_not_ready",
        (
            "container_engine_not_running", "kubelet_not_running", "kubelet_without_api_server", "kubelet_refused",
            "daemonset_incomplete", "unreachable",
        ),
        _HERE,
    ),
    (
        "system_pod_not_running",
        (
            "container_engine_not_running", "kubelet_not_running", "kubelet_without_api_server", "kubelet_refused",
            "node_not_ready", "api_server_silent", "pod_range_differs", "node_pressure", "unreachable",
        ),
        _HERE,
    ),
    # flannel annotates its node when it starts. Fixing any of these causes restarts flannel, and so also restores the
    # missing annotations.
    (
        "node_not_in_flannel",
        ("pod_range_differs", "container_engine_not_running", "daemonset_incomplete", "system_pod_not_running"),
        _HERE,
    ),
    ("system_image_not_pulled", ("image_registry_silent",), _HERE),
    ("system_pod_not_placed", ("node_pressure", "node_not_ready", "node_missing", "kubelet_not_running"), _ANYWHERE),
    ("daemonset_incomplete", ("webhook_silent",), _ANYWHERE),
    ("cluster_dns_down", ("webhook_silent", "etcd_alarm"), _ANYWHERE),
    (
        "cluster_dns_silent",
        (
            "cluster_dns_down", "system_pod_not_placed", "system_pod_not_running", "system_image_not_pulled",
            "pod_range_differs", "node_not_in_flannel", "node_missing", "node_not_ready",
        ),
        _ANYWHERE,
    ),
    ("cluster_dns_silent", ("daemonset_incomplete", "sysctl_not_loaded", "container_engine_not_running"), _HERE),
    # A failing pod, or one that cannot reach its peers, logs that too.
    ("system_pod_logs_errors", (*_NODE_DOWN, *_NETWORK_DOWN, *_API_DOWN, "etcd_member_unhealthy"), _ANYWHERE),
    ("static_pod_not_listed", ("webhook_silent", "etcd_alarm", *_NODE_DOWN), _ANYWHERE),
    ("addon_incomplete", ("webhook_silent",), _ANYWHERE),
    ("etcd_database_large", ("etcd_alarm",), _ANYWHERE),
    ("etcd_unreadable", ("etcd_member_missing", "etcd_member_unhealthy", *_ETCD_DOWN), _ANYWHERE),
    ("cluster_unreadable", _API_DOWN, _ANYWHERE),
    ("api_server_not_ready", ("api_server_silent",), _HERE),
    ("api_server_not_ready", _ETCD_DOWN, _ANYWHERE),
    ("api_server_not_ready", ("etcd_member_unhealthy",), _EVERYWHERE),
    ("control_plane_component_unhealthy", (*_API_DOWN, *_NODE_DOWN, "system_pod_not_running"), _HERE),
    ("control_plane_component_unhealthy", _ETCD_DOWN, _ANYWHERE),
    ("system_pod_not_placed", _COMPONENT_DOWN, _EVERYWHERE),
    ("service_not_enabled", ("kubelet_not_running", "container_engine_not_running", "etcd_member_unhealthy"), _HERE),
    ("check_timed_out", ("container_engine_not_running",), _HERE),
    # The remaining rows are for the workload test, ordered from basic steps (creating pods) to those that build on them
    # (Services, DNS).
    ("workload_not_tested", (*_API_DOWN, "unreachable", "probe_failed"), _ANYWHERE),
    (
        "workload_not_created",
        (*_API_DOWN, *_COMPONENT_DOWN, "cluster_unreadable", "webhook_silent", "system_pod_not_running"),
        _ANYWHERE,
    ),
    ("node_not_tested", (*_NODE_DOWN, "node_pressure", "image_registry_silent"), _HERE),
    ("pod_not_started", (*_NODE_DOWN, *_NETWORK_DOWN, "node_pressure"), _HERE),
    ("kubelet_unreachable", _NODE_DOWN, _HERE),
    # A failing admission webhook can make the kubelet's API unusable, because the kubelet creates a SubjectAccessReview
    # to authorize each request.
    ("kubelet_unreachable", ("webhook_silent",), _ANYWHERE),
    ("pod_network_broken", _NETWORK_DOWN, _HERE),
    *((check, ("pod_network_broken",), _ANYWHERE) for check in (*_ON_POD_NETWORK, "cluster_dns_silent")),
    *((check, _NETWORK_DOWN, _HERE) for check in _ON_POD_NETWORK),
    ("service_unreachable", ("host_to_pod_blocked", "node_not_tested"), _ANYWHERE),
    ("node_port_unreachable", ("service_unreachable", "host_to_pod_blocked"), _ANYWHERE),
    ("pod_to_api_blocked", (*_API_DOWN, "service_unreachable", "pod_mtu_wrong", "unreachable"), _ANYWHERE),
    ("cluster_dns_silent", ("service_unreachable", "host_to_pod_blocked"), _ANYWHERE),
    (
        "pod_dns_failed",
        (
            *_NODE_DOWN, *_NETWORK_DOWN, "cluster_dns_down", "cluster_dns_silent", "dns_policy_refuses",
            "service_unreachable", "pod_to_api_blocked",
        ),
        _ANYWHERE,
    ),
    ("api_service_unavailable", ("pod_network_broken", "host_to_pod_blocked"), _ANYWHERE),
)  # fmt: skip


def explain(places: Mapping[str, Judged], levels_at: LevelsAt = lambda _place: {}) -> None:
    """Replace each problem that another problem explains with an Unknown, in place.

    `places` holds the results of every host and of the cluster.
    """
    # Index all problems before removing any: a cause may itself be explained by another one.
    found: dict[str, dict[str, str]] = {}
    for place, judged in places.items():
        for each in judged.problems:
            # Use the severity after the user's k8n_checks overrides, so that a check that is switched off cannot hide a
            # blocking finding.
            found.setdefault(each["id"], {})[place] = level(each, levels_at(place))
    for place, judged in places.items():
        for problem in list(judged.problems):
            cause = next(
                (
                    cause
                    for cause, severity in _causes(problem["id"], place, found, places)
                    if severity in ("block", level(problem, levels_at(place)))
                ),
                None,
            )
            if cause is not None:
                judged.problems.remove(problem)
                judged.unknown.append(
                    Unknown(problem["id"], f"{cause} may be the cause; fix that first.")
                )


def _causes(
    check: str,
    place: str,
    found: Mapping[str, Mapping[str, str]],
    places: Mapping[str, Judged],
) -> Iterator[tuple[str, str]]:
    """Yield (description, severity) for each finding that can explain a failure of `check` at `place`."""
    for effect, causes, where in _CAUSES:
        if effect != check:
            continue
        for cause in causes:
            at: Collection[str] = found.get(cause, {})
            # For a finding about the whole cluster, "the same host" has no meaning, so a cause on any host counts.
            if where == _HERE and place != CLUSTER:
                at = [place] if place in at else []
            elif where == _EVERYWHERE and any(cause in judged.passed for judged in places.values()):
                at = []
            for each in at:
                there = "" if each == place else f" on {each}"
                yield f"{cause}{there}", found[cause][each]

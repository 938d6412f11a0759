# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check what a pod's state does not show: missing add-ons, lasting errors, and static pods that the API lacks."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.k8n.cluster.plugins.module_utils._problems import DIAGNOSE, warn

from ..._live import addons
from ..._text.mask import Mask
from ..._text.outside import printable, word
from ..commands import journal, playbook
from ..model import Finding, Unknown
from . import view
from .model import CLUSTER, Cluster, deployed, listed

HOST_CHECKS = (
    deployed("system_pod_logs_errors", "no system pod keeps logging an error", "warn"),
    deployed("static_pod_not_listed", "the API server lists the node's static pods", "warn"),
)
CLUSTER_CHECKS = (
    deployed(
        "addon_incomplete", "every enabled add-on is installed and can create its pods", "warn"
    ),
)
CHECKS = (*HOST_CHECKS, *CLUSTER_CHECKS)
_LOGS, _MIRRORS, _INCOMPLETE = (check.id for check in CHECKS)


def evaluate(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    for host in cluster.kubelets:
        yield from ((host, each) for each in (*_logs(cluster, host), *_mirrors(cluster, host)))
    yield from ((CLUSTER, each) for each in _incomplete(cluster))


def _logs(cluster: Cluster, host: str) -> Iterator[Finding]:
    found = cluster.part(host, "log_errors")
    if found is None:
        yield Unknown(_LOGS, cluster.why_unseen(host))
    elif found:
        pod, others = word(found[0]["pod"]), listed(word(each["pod"]) for each in found[1:])
        yield warn(
            _LOGS,
            f"The pod {pod} has kept logging this for minutes: {printable(Mask()(found[0]['line']), 400)}"
            + (f" (also with lasting errors: {others})" if others else ""),
            "Correct the cause that the line names.",
            [
                view.on_admin(
                    cluster, f"kubectl -n kube-system logs --all-containers {pod}", DIAGNOSE
                )
            ],
        )


def _mirrors(cluster: Cluster, host: str) -> Iterator[Finding]:
    running, mirrors = (
        cluster.part(host, "static_pods"),
        (cluster.from_api("pods") or {}).get("mirrors"),
    )
    node = cluster.node_of.get(host)
    if running is None or mirrors is None or node is None or node.ready != "True":
        yield Unknown(
            _MIRRORS, "could not compare the node's static pods with those of the API server."
        )
    elif missing := sorted({*running} - {*mirrors}):
        yield warn(
            _MIRRORS,
            f"These static pods run, but kubectl and monitoring do not see them: {listed(map(word, missing))}.",
            "The kubelet's log has the reason for which the API server rejects their mirror pods.",
            [journal("kubelet")],
        )


def _incomplete(cluster: Cluster) -> Iterator[Finding]:
    workloads = cluster.from_api("workloads")
    if workloads is None:
        yield Unknown(_INCOMPLETE, "could not list the Deployments and DaemonSets.")
        return
    read = cluster.hosts[cluster.control_plane[0]].variables.get
    if failing := next((each for each in workloads if each["error"]), None):
        name, namespace = word(failing["name"]), word(failing["namespace"])
        yield warn(
            _INCOMPLETE,
            f"The Deployment {name} in {namespace} cannot create its pods: {printable(failing['error'])}",
            "Correct that error.",
            [
                view.on_admin(
                    cluster, f"kubectl -n {namespace} describe deployment {name}", DIAGNOSE
                )
            ],
        )
    elif missing := [each for each in addons.enabled(read) if not each.among(workloads, read)]:
        yield warn(
            _INCOMPLETE,
            f"These add-ons are enabled, but not installed: {listed(each.switch for each in missing)}.",
            "Apply the setting, or restore what was deleted.",
            [playbook("plan")],
        )

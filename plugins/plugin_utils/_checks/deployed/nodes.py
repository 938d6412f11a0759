# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the nodes match the inventory, and that each is Ready, schedulable and has the right role."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    DIAGNOSE,
    Fix,
    block,
    on_control_plane,
    on_host,
    warn,
)

from ..._live.nodes import Node
from ..._text.outside import word
from ..commands import journal, redeploy, restart
from ..isolation import isolated, isolated_by_place
from ..model import Finding, Unknown
from . import control_plane, view
from .model import CLUSTER, PULL, Cluster, deployed, listed

HOST_CHECKS = (
    deployed("node_missing", "the host is a node of the cluster", "block"),
    deployed("node_not_ready", "the node is Ready", "block"),
    deployed("node_role_wrong", "the node's role matches the inventory", "block"),
    deployed("version_skew", "the kubelet version is compatible with the API servers", "block"),
    deployed("node_pressure", "the node reports no resource pressure or network failure", "block"),
    deployed("node_cordoned", "the node is not cordoned", "warn"),
    deployed("node_tainted", "the node has no unexpected taints", "warn"),
    deployed("node_uninitialized", "the cloud provider has initialized the node", "warn"),
)
CLUSTER_CHECKS = (deployed("node_foreign", "every node is in the inventory", "warn"),)
CHECKS = (*HOST_CHECKS, *CLUSTER_CHECKS)

_ROLE = "control-plane"
_TAINT = "node-role.kubernetes.io/control-plane:NoSchedule"
# How many minor releases a kubelet may lag behind the API server (kubernetes.io/releases/version-skew-policy).
_OLDER_MINORS = 3
# Taints that Kubernetes and CNI plugins add and remove automatically.
_AUTOMATIC_TAINTS = (
    "node.kubernetes.io/",
    "node.cloudprovider.kubernetes.io/",
    "node.cilium.io/",
    _TAINT,
)
# Kubespray's node-taint role sets this taint on nvidia_gpu_nodes.
_OF_KUBESPRAY = ("nvidia.com/gpu:NoSchedule",)
_UNINITIALIZED = "node.cloudprovider.kubernetes.io/uninitialized:NoSchedule"
_KEEPS_AWAY = ("NoSchedule", "NoExecute")
# Node conditions that indicate a problem when True, and the fix for each.
_PRESSURE = {
    "DiskPressure": Fix(
        "Free disk space in /var/lib/kubelet, /var/log and the container runtime's directory, or lower "
        "kubelet_eviction_hard. The condition clears within minutes.",
        [
            on_host("df -h", purpose=DIAGNOSE),
            on_host("crictl rmi --prune", purpose="To remove unused images"),
        ],
    ),
    "MemoryPressure": Fix(
        "Stop the processes that use too much memory, or add memory to the host.",
        [on_host("ps aux --sort=-rss | head", purpose=DIAGNOSE)],
    ),
    "PIDPressure": Fix(
        "Stop the workload that starts too many processes, or raise kernel.pid_max.",
        [on_host("systemd-cgls", purpose=DIAGNOSE)],
    ),
    "NetworkUnavailable": Fix(
        "Check the state and the log of the CNI pod on this node.",
        [on_host("crictl ps -a", purpose=DIAGNOSE)],
    ),
}
_REGISTER = Fix(
    "Restart the kubelet: it registers its node only at startup. Then verify again, because the node gets a new pod "
    "CIDR.",
    [restart("kubelet")],
)
_FINISH_UPGRADE = "Finish the upgrade with Kubespray's playbook upgrade_cluster."
_RUN_AGAIN = Fix(
    "Deploy again, and check the output of Kubespray's role kubernetes/kubeadm for this host.",
    [redeploy()],
)


def judge(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Yield (host or CLUSTER, finding) for nodes that are missing, unhealthy or at odds with the inventory."""
    nodes = cluster.nodes
    if nodes is None:
        why = control_plane.why_no_nodes(cluster)
        for host in cluster.kubelets:
            yield from ((host, Unknown(check.id, why)) for check in HOST_CHECKS)
        yield CLUSTER, Unknown("node_foreign", why)
        return
    node_of = cluster.node_of
    for host in cluster.kubelets:
        for finding in _host(cluster, host, node_of.get(host), nodes):
            yield host, finding
    yield from isolated_by_place({CLUSTER: CLUSTER_CHECKS}, _foreign, nodes, node_of)


def _host(cluster: Cluster, host: str, node: Node | None, nodes: list[Node]) -> Iterator[Finding]:
    if node is None:
        yield block(
            "node_missing",
            f"This host is in the inventory, but is not registered as a node. Registered nodes ({len(nodes)}): "
            f"{listed(each.name for each in nodes)}.",
            _REGISTER if (cluster.part(host, "kubelet") or {}).get("login") else _RUN_AGAIN,
        )
        yield from (Unknown(check.id, "the host is not a node.") for check in HOST_CHECKS[1:])
        return
    if node.ready != "True":
        why = f": {node.why}" if node.why else ""
        yield block(
            "node_not_ready",
            f"The node is not Ready (its state is {node.ready}){why}",
            "Correct the error in the kubelet log.",
            [journal("kubelet")],
        )
    yield from isolated("node_role_wrong", _role, cluster, host, node)
    yield from isolated("version_skew", _skew, cluster, node)
    for each in node.pressure:
        if each.type in _PRESSURE:
            why = f": {each.why}" if each.why else ""
            yield block("node_pressure", f"The node reports {each.type}{why}", _PRESSURE[each.type])
    yield from isolated(("node_cordoned", "node_tainted"), _closed, cluster, host, node)
    if _UNINITIALIZED in node.taints:
        yield warn(
            "node_uninitialized",
            f"No cloud controller manager has initialized this node: it still has the taint {_UNINITIALIZED}, so "
            "ordinary pods are not scheduled to it.",
            "Install the cloud controller manager of your provider, or fix the error in its log. If the cluster has "
            "none, remove cloud_provider: external from the inventory, and remove the taint.",
        )


def _closed(cluster: Cluster, host: str, node: Node) -> Iterator[Finding]:
    name = word(node.name)
    if node.cordoned:
        since = f" since {node.cordoned_since}" if node.cordoned_since else ""
        yield warn(
            "node_cordoned",
            f"The node is cordoned{since}: no new pods are scheduled on it. It was cordoned manually or by an "
            "interrupted upgrade. Kubespray uncordons only the nodes it cordoned in the same run.",
            "Uncordon the node.",
            [view.on_admin(cluster, f"kubectl uncordon {name}")],
        )
    known = {*_OF_KUBESPRAY, *_wanted_taints(cluster.hosts[host].variables.get("node_taints"))}
    strange = [
        taint
        for taint in node.taints
        if taint.rpartition(":")[2] in _KEEPS_AWAY
        and not taint.startswith(_AUTOMATIC_TAINTS)
        and taint not in known
    ]
    if strange:
        taints = " ".join(f"{word(taint)}-" for taint in strange)
        yield warn(
            "node_tainted",
            f"Taints that are not in the inventory keep pods off this node: {listed(strange)}.",
            "If the taints are intended, add them to node_taints.",
            [view.on_admin(cluster, f"kubectl taint nodes {name} {taints}", "Otherwise")],
        )


def _wanted_taints(variable: object) -> Iterator[str]:
    """Convert the entries of Kubespray's node_taints from key=value:effect to key:effect."""
    for taint in variable if isinstance(variable, (list, tuple)) else ():
        key, _colon, effect = str(taint).rpartition(":")
        yield f"{key.partition('=')[0]}:{effect}"


def _role(cluster: Cluster, host: str, node: Node) -> Iterator[Finding]:
    wanted, has = cluster.hosts[host].is_control_plane, _ROLE in node.roles
    worker, tainted = cluster.hosts[host].is_node, _TAINT in node.taints
    wished = _TAINT in _wanted_taints(cluster.hosts[host].variables.get("node_taints"))
    if wanted != has:
        yield block(
            "node_role_wrong",
            "This host is in the group kube_control_plane, but its node lacks the control-plane role."
            if wanted
            else "This node has the control-plane role, but the host is not in the group kube_control_plane.",
            _RUN_AGAIN
            if wanted
            else "Add the host to the group kube_control_plane, or remove the node as described in Kubespray's "
            "docs/operations/nodes.md.",
        )
    elif worker and tainted and not wished:
        yield warn(
            "node_role_wrong",
            f"This host should run workloads (group kube_node), but its taint {_TAINT} prevents them from being "
            "scheduled.",
            "Remove the taint, or remove the host from the group kube_node.",
            [
                view.on_admin(
                    cluster,
                    f"kubectl taint nodes {word(node.name)} {_TAINT}-",
                    "To remove the taint",
                )
            ],
        )
    elif wanted and not worker and not tainted:
        yield warn(
            "node_role_wrong",
            f"This host should run only the control plane, but it lacks the taint {_TAINT}, so other pods can be "
            "scheduled on it.",
            "Add the taint, or add the host to the group kube_node.",
            [
                view.on_admin(
                    cluster, f"kubectl taint nodes {word(node.name)} {_TAINT}", "To add the taint"
                )
            ],
        )


def _skew(cluster: Cluster, node: Node) -> Iterator[Finding]:
    servers = control_plane.versions(cluster)
    kubelet = control_plane.minor(node.version)
    if not servers or kubelet is None:
        yield Unknown("version_skew", "the kubelet version or the API server version is unknown.")
        return
    oldest, newest = min(servers.values()), max(servers.values())
    if kubelet > oldest or newest[1] - kubelet[1] > _OLDER_MINORS:
        yield block(
            "version_skew",
            f"The kubelet version is {node.version}, the oldest API server is {oldest[0]}.{oldest[1]} and the newest "
            f"is {newest[0]}.{newest[1]}: a kubelet must not be newer than any API server, and may be at most "
            f"{_OLDER_MINORS} minor releases older.",
            "Run Kubespray's playbook upgrade_cluster, control plane first.",
        )
    elif kubelet < oldest:
        yield warn(
            "version_skew",
            f"The kubelet version is {node.version}, but the oldest API server is {oldest[0]}.{oldest[1]}: this skew "
            "is supported, but the upgrade is incomplete.",
            _FINISH_UPGRADE,
        )
    elif node.version not in (whole := control_plane.releases(cluster)):
        yield warn(
            "version_skew",
            f"The kubelet version is {node.version}, but the control plane runs {listed(whole)}: an upgrade skipped "
            "this host, or its kubelet was replaced manually.",
            _FINISH_UPGRADE,
        )


def _foreign(nodes: list[Node], node_of: Mapping[str, Node]) -> Iterator[tuple[str, Finding]]:
    known = {node.name for node in node_of.values()}
    if strangers := [node for node in nodes if node.name not in known]:
        names = listed(node.name for node in strangers)
        message = f"The cluster has nodes that are not in the inventory: {names}."
        yield CLUSTER, warn("node_foreign", message, foreign_fix(strangers))


def foreign_fix(nodes: Sequence[Node]) -> Fix:
    """Return the advice for nodes that this directory does not know. Only those that are not Ready may be deleted."""
    lost = [word(node.name) for node in nodes if node.ready != "True"][:5]
    delete = on_control_plane(
        ["kubectl", "delete", "node", *lost], purpose="If they no longer exist"
    )
    return Fix(f"{PULL} Otherwise add the nodes to the inventory.", [delete] if lost else [])

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check each node's kubelet and container runtime, the kubelet's API access, and the pod CIDR in use."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.kubelet import FLANNEL
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    DIAGNOSE,
    Fix,
    block,
    on_host,
)

from ..._live.nodes import Node
from ..._text.mask import Mask
from ..._text.outside import word
from ..commands import journal, restart
from ..isolation import isolated
from ..model import Finding, Unknown
from . import view
from .model import Cluster, deployed, listed

HOST_CHECKS = (
    deployed("container_engine_not_running", "the container runtime is running", "block"),
    deployed("kubelet_not_running", "the kubelet is running", "block"),
    deployed("kubelet_without_api_server", "the kubelet can reach an API server", "block"),
    deployed("kubelet_refused", "the API server accepts the kubelet's credentials", "block"),
    deployed("pod_range_differs", "pods have addresses from the node's pod CIDR", "block"),
    deployed(
        "node_not_in_flannel",
        "with flannel, the other nodes have a route to this node's pods",
        "block",
    ),
)
CLUSTER_CHECKS = ()
CHECKS = HOST_CHECKS

_ENGINE, _KUBELET, _REACHES, _KNOWN, _RANGE, _IN_FLANNEL = (check.id for check in HOST_CHECKS)
_BALANCER = Fix(
    "Check the local API proxy or load balancer and the kubelet log, and allow traffic from this host to TCP port "
    "6443 of the control plane.",
    [
        on_host(
            "crictl ps -a --name 'nginx-proxy|haproxy|kube-vip|kube-apiserver'", purpose=DIAGNOSE
        ),
        journal("kubelet"),
    ],
)


def judge(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Yield (host, finding) for problems with the kubelet, the container runtime and the node's pod CIDR."""
    node_of = cluster.node_of
    # Detect flannel by its node annotations: its subnet file may be a leftover from before a change of CNI plugin.
    has_flannel = any(node.in_flannel for node in node_of.values())
    for host in cluster.kubelets:
        part = cluster.part(host, "kubelet")
        if part is None:
            why = cluster.why_unseen(host)
            findings: Iterator[Finding] = (Unknown(check.id, why) for check in HOST_CHECKS)
        else:
            findings = _host(cluster, part, host, node_of.get(host), has_flannel)
        for finding in findings:
            yield host, finding


def _host(
    cluster: Cluster,
    part: Mapping[str, Any],
    host: str,
    node: Node | None,
    has_flannel: bool,
) -> Iterator[Finding]:
    stopped = [each for each in part["engine"] if each["state"] != "active"]
    if stopped:
        units = [word(each["unit"]) for each in stopped]
        yield block(
            _ENGINE,
            f"This host cannot start or stop containers: {listed(map(_state, stopped))}.",
            "Start the container runtime. If it stops again, check its log.",
            [on_host(["systemctl", "start", *units]), journal(units[0])],
        )
    elif not part["engine"]:
        yield Unknown(_ENGINE, "no container runtime service was found on this host.")
    yield from isolated(_KUBELET, _kubelet, part)
    yield from isolated((_REACHES, _KNOWN), _login, cluster, part, host)
    yield from isolated(_RANGE, _range, part, node)
    if has_flannel:
        yield from isolated(_IN_FLANNEL, _flannel, part, node)


def _state(unit: Mapping[str, str]) -> str:
    return f"{unit['unit']} is {unit['state']}"


def _kubelet(part: Mapping[str, Any]) -> Iterator[Finding]:
    state, health = part["service"], part["health"]
    if state is None:
        yield Unknown(_KUBELET, "no kubelet.service is installed on this host.")
    elif state == "masked":
        yield block(
            _KUBELET,
            "kubelet.service is masked: it cannot start, so the pods on this node are not managed.",
            "Unmask and start the kubelet.",
            [on_host("systemctl unmask kubelet && systemctl start kubelet")],
        )
    elif state in ("inactive", "deactivating"):
        yield block(
            _KUBELET,
            f"kubelet.service is {state}: it was stopped, so the pods on this node are not managed.",
            "Start the kubelet.",
            [on_host("systemctl start kubelet")],
        )
    elif state != "active":
        said = f" Its last error: {Mask()(part['said'])}" if part["said"] else ""
        yield block(
            _KUBELET,
            f"kubelet.service keeps exiting (state: {state}).{said}",
            "Correct the error in the kubelet log, then restart the kubelet. Its configuration is in "
            "/etc/kubernetes/kubelet-config.yaml and /etc/kubernetes/kubelet.env.",
            [journal("kubelet"), restart("kubelet", "Then")],
        )
    elif health is not None:
        yield block(
            _KUBELET,
            f"kubelet.service is active, but its health check fails (/healthz): {health}.",
            "Restart the kubelet. If it stays unhealthy, check its log.",
            [restart("kubelet"), journal("kubelet")],
        )


def _login(cluster: Cluster, part: Mapping[str, Any], host: str) -> Iterator[Finding]:
    login = part["login"]
    if login is None:
        why = "there is no kubelet.conf on this host."
        yield Unknown(_REACHES, why)
        yield Unknown(_KNOWN, why)
    elif login["status"] is None:
        yield block(
            _REACHES,
            f"The kubelet cannot reach the API server at {login['server']}: {login['error']}.",
            _BALANCER,
        )
        yield Unknown(_KNOWN, "the kubelet cannot reach any API server.")
    elif not login["known"]:
        variables = cluster.hosts[host].variables
        node = word(str(variables.get("kube_override_hostname") or host).lower())
        # kubeadm writes the address of the control plane host that it runs on into the new kubeconfig. sed replaces it
        # with the API server address that this kubelet uses now.
        make = (
            f"kubeadm kubeconfig user --org system:nodes --client-name system:node:{node} | sed "
            f'"s,server: .*,server: {word(login["server"])},"'
        )
        yield block(
            _KNOWN,
            f"The API server at {login['server']} rejected the credentials in this host's kubelet.conf (HTTP "
            f"{login['status']}): the token or certificate is invalid, expired or revoked.",
            "Generate a new kubelet.conf and copy it to this host. Keep it secret: it contains a private key.",
            [
                view.on_admin(cluster, make),
                on_host(
                    "(umask 077; cat > /etc/kubernetes/kubelet.conf)",
                    purpose="To save that output (paste it, then press Ctrl-D)",
                ),
                restart("kubelet", "Then"),
            ],
        )


def _range(part: Mapping[str, Any], node: Node | None) -> Iterator[Finding]:
    if node is None:
        yield Unknown(_RANGE, "the node's pod CIDR is unknown.")
        return
    wanted = [found for text in node.pod_ranges if (found := _network(text)) is not None]
    other = [each for each in part["ranges"] if _is_outside(each["address"], wanted)]
    if other:
        # Remove flannel's subnet file too, or a new pod gets the old CIDR before flannel has restarted.
        remove = dict.fromkeys(
            f"rm -f {FLANNEL}"
            if each["name"] == FLANNEL
            else f"ip link delete {word(each['name'])}"
            for each in other
        )
        yield block(
            _RANGE,
            f"Pods on this host use addresses ({other[0]['name']} has {other[0]['address']}) outside the node's pod "
            f"CIDR, {listed(node.pod_ranges)}: the node was registered again. Pods here cannot be reached, and new "
            "ones do not start.",
            "Remove the old network state and all pods on this host. The pods are recreated with addresses from the "
            "node's pod CIDR.",
            map(on_host, [*remove, "crictl rmp -fa"]),
        )


def _flannel(part: Mapping[str, Any], node: Node | None) -> Iterator[Finding]:
    if node is None:
        yield Unknown(_IN_FLANNEL, "no Node object was found for this host.")
    elif not node.in_flannel and any(each["name"] == FLANNEL for each in part["ranges"]):
        yield block(
            _IN_FLANNEL,
            "Flannel has started on this host, but its node lacks the flannel annotations: the node was registered "
            "again. The other nodes have no route to the pods here.",
            "Restart flannel, so that it annotates the node again.",
            [on_host("crictl pods -q --label app=flannel | xargs -r crictl rmp -f")],
        )


def _is_outside(address: str, wanted: list[Any]) -> bool:
    """Return whether `address` is outside all `wanted` networks of the same IP version."""
    network = _network(address)
    same = [each for each in wanted if network is not None and each.version == network.version]
    return bool(same) and not any(network.subnet_of(each) for each in same)


def _network(text: str) -> Any:
    try:
        return ipaddress.ip_network(text, strict=False)
    except ValueError:
        return None

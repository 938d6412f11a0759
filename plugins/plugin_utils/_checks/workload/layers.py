# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The kinds of traffic ("layers") that the workload test sends, such as pod to pod, Service and DNS.

Each has its probes, its message and its fix.
"""

from __future__ import annotations

from typing import NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    DIAGNOSE,
    Fix,
    on_control_plane,
    on_host,
)
from ansible_collections.k8n.cluster.plugins.module_utils._workload import kinds

from ..deployed.model import deployed

CHECKS = (
    deployed("pod_network_broken", "pods reach pods on other nodes", "block"),
    deployed("pod_mtu_wrong", "full-size packets pass between pods", "block"),
    deployed("host_to_pod_blocked", "the kubelet and the API servers can reach pods", "block"),
    deployed("service_unreachable", "a new Service is reachable", "block"),
    deployed("pod_to_api_blocked", "pods reach the Kubernetes API", "block"),
    deployed("pod_dns_failed", "pods resolve a new Service over UDP and TCP", "block"),
    deployed("node_port_unreachable", "a new NodePort is reachable", "block"),
    deployed("kubelet_unreachable", "every API server reaches the kubelet", "block"),
)
NETWORK, _MTU, _HOST, _SERVICE, _API, _DNS, _NODE_PORT, KUBELET = (check.id for check in CHECKS)


class Layer(NamedTuple):
    """One kind of traffic in the workload test: the probes that test it, and the wording of a failure.

    `path` is a format string for the sources ({0}) and targets ({1}). If `any_backend` is true, a probe passes if any
    attempt succeeded. `everywhere` is the severity if all probes failed.
    """

    check: str
    kinds: tuple[str, ...]
    what: str
    path: str
    fix: str
    any_backend: bool = False
    severity: str = "block"
    everywhere: str = "block"


_PODS = "from pods on {0} to pods on {1}"
_KUBE_PROXY = (
    "If a new Service gets no EndpointSlice, check kube-controller-manager. If its ClusterIP is missing from the "
    "node's iptables, nftables or IPVS rules, check the log of kube-proxy or of its replacement. If it is there, "
    "check the node's firewall."
)
_NO_OFFLOAD = "ip -br link show type vxlan | cut -d ' ' -f 1 | xargs -I % ethtool -K % tx-checksum-ip-generic off"
_MTU_FIX = (
    "Set the MTU of the CNI plugin to the smallest MTU between the nodes minus the encapsulation overhead, or fix "
    "the device or rule that drops large packets. If the MTUs are right, check the segmentation offload of the "
    "network interfaces."
)
# The order matters: of the layers with the same check id, only the first that fails is reported, because it explains
# the later ones.
LAYERS = (
    Layer(
        NETWORK, (kinds.POD, kinds.LOSS), "Pod network: traffic fails", _PODS,
        Fix(
            "To tell the causes apart, ping a pod of another node from this one. If ping fails too, allow forwarding "
            "of pod traffic, and the traffic of the CNI plugin between the nodes (VXLAN, Geneve, IP-in-IP or BGP), in "
            "every firewall, then check the routes and the log of the CNI pod. If ping works over VXLAN, checksum "
            "offload may be broken. Install ethtool and switch it off. If that helps with Calico, set "
            "calico_feature_detect_override: ChecksumOffloadBroken=true.",
            [
                on_host("ip route", "the affected nodes", purpose=DIAGNOSE),
                on_host(_NO_OFFLOAD, "the affected nodes", purpose="To switch off checksum offload until the reboot"),
            ],
        ),
    ),
    Layer(_MTU, (kinds.MTU,), "MTU: small packets arrive, but full-size packets do not,", _PODS, _MTU_FIX),
    Layer(_MTU, (kinds.STREAM,), "MTU: small requests work, but a large TCP transfer fails", _PODS, _MTU_FIX),
    Layer(
        _HOST, (kinds.HOST_TO_POD,), "Host to pod (used by liveness probes and webhooks): connections fail",
        "from the host network of {0} to pods on {1}",
        "Check that the host's route to the pod subnet uses the interface of the CNI plugin. If it does not, read the "
        "log of the CNI pod. If it does, look for a host firewall rule or a cluster-wide network policy that drops "
        "this traffic.",
    ),
    Layer(
        _SERVICE, (kinds.SERVICE,), "Service: connections to a new ClusterIP fail", "from pods on {0}", _KUBE_PROXY,
        any_backend=True,
    ),
    Layer(
        _SERVICE, (kinds.HOST_TO_SERVICE,), "Service: connections to a new ClusterIP fail",
        "from the host network of {0}", _KUBE_PROXY, any_backend=True,
    ),
    # Only a warning: a pod may be unable to reach itself through a Service (hairpin traffic), which kube-router
    # disables by default.
    Layer(
        _SERVICE, (kinds.SERVICE, kinds.HAIRPIN), "Service: not every endpoint of a new ClusterIP is reachable",
        "from pods on {0}",
        "Check that pods can reach their own node's pods, and themselves, through a Service: enable hairpin mode in "
        "the CNI plugin and, with a bridge, net.bridge.bridge-nf-call-iptables.",
        severity="warn", everywhere="warn",
    ),
    Layer(
        _API, (kinds.API,), "Kubernetes API: connections to the Service default/kubernetes fail", "from pods on {0}",
        "Allow traffic from the pod subnet to the API server port of every control plane host, and check that the "
        "affected nodes masquerade pod traffic that leaves the pod subnet.",
    ),
    Layer(
        _DNS, (kinds.DNS_UDP, kinds.DNS_TCP), "DNS: lookups of a new Service fail", "from pods on {0}",
        "Allow UDP and TCP port 53 from pods to the cluster DNS. Then check the logs of every CoreDNS and nodelocaldns "
        "pod, and clusterDNS and clusterDomain in the kubelet configuration.",
    ),
    Layer(
        _NODE_PORT, (kinds.OWN_NODE_PORT,), "NodePort: connections fail", "from {0} to its own address",
        "Check nodePortAddresses and the log of kube-proxy, and the firewall on the affected nodes.", any_backend=True,
    ),
    # Only a warning if it fails between all nodes: NodePorts that work locally but from no other node are probably
    # firewalled on purpose.
    Layer(
        _NODE_PORT, (kinds.NODE_PORT,), "NodePort: connections fail", "from pods on {0} to the address of {1}",
        "Allow the NodePort range (kube_apiserver_node_port_range) between the nodes, and check that they masquerade "
        "pod traffic that leaves the pod subnet.",
        any_backend=True, everywhere="warn",
    ),
    Layer(
        KUBELET, (kinds.KUBELET,), "Kubelet API (used by kubectl logs and exec): requests fail",
        "from the API server on {0} to the kubelet on {1}",
        Fix(
            "Allow TCP port 10250 from every control plane host to the nodes. If the error is about TLS or "
            "authorization, check the kubelet's serving certificate and its client CA.",
            [on_control_plane("kubectl get csr", purpose="To list pending certificate requests")],
        ),
    ),
)  # fmt: skip

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Known failures of components that did not start or respond.

The task's output rarely shows why, so the fixes tell the user which logs to read.
"""

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    on_control_plane,
    on_host,
)

from .model import PREFLIGHT, VERIFY, Known, journal

# A pattern for the name of the Kubespray task that waits for the control plane nodes to be Ready. That task runs only
# if kubeadm has run before.
NODES_READY = r"wait for new control plane nodes to be ready"
_API_LOG = Fix(
    "Read the logs of the API server and the kubelet, and check that etcd is healthy.",
    [
        on_control_plane(
            'crictl logs --tail 50 "$(crictl ps -a -q --latest --name kube-apiserver)"'
        ),
        on_control_plane("journalctl -u kubelet -n 50 --no-pager"),
    ],
)
_JOIN = (
    "The host timed out while joining the cluster.",
    Fix(
        "Check that it can reach the API endpoint through any load balancer and firewall, and read the"
        " kubelet log.",
        [journal("kubelet"), PREFLIGHT],
    ),
)

TABLE = (
    Known(
        r"No such file or directory: b?'\S*/etcd'|\betcd: (command )?not found",
        "etcd is not installed yet.",
        "No action is needed on a first installation.",
        task=r"etcd.*version",
        normal=True,
    ),
    Known(
        "",
        "The etcd health check failed.",
        Fix(
            "Read the log on each member. Check that the members can reach each other on ports 2379 and 2380, and"
            " that their clocks agree.",
            [journal("'etcd*'")],
        ),
        task=r"etcd.*healthy|wait for etcd(-events)? up",
    ),
    Known(
        r"Job for etcd(-events)?\.service failed|Unable to (re)?start service etcd",
        "etcd did not start.",
        Fix(
            "Read the etcd log. A member also fails to start if it cannot reach a quorum on port 2380.",
            [journal("'etcd*'")],
        ),
    ),
    Known(
        r"(Job for|Unable to (re)?start service) (containerd|crio|docker|cri-dockerd)\b|(containerd"
        r"|crio)\.sock.*(connection refused|no such file|deadline exceeded)",
        "The container runtime is not running.",
        Fix(
            "Read the container runtime's log.",
            [on_host("journalctl -u containerd -u crio -u docker -u cri-dockerd -n 50 --no-pager")],
        ),
    ),
    Known(
        r"kubelet is not (running|healthy)|failed while waiting for the kubelet to start|(Unable to"
        r"|Failed to) (re)?start (service )?kubelet|Job for kubelet\.service failed",
        "The kubelet did not start or is unhealthy.",
        Fix(
            "Read the kubelet log. Common causes are enabled swap and a wrong cgroup driver.",
            [journal("kubelet")],
        ),
    ),
    Known(
        r"\bNode with name .* already exists in the cluster",
        "A Ready node with this name already exists: another host uses the name, or this host was just reset.",
        Fix(
            "Rename one of the hosts in the inventory. If the Node object belongs to this host, delete it and"
            " retry.",
            [on_control_plane("kubectl get nodes -o wide")],
        ),
    ),
    Known(
        r"token id \S+ is invalid|find a JWS signature in the cluster-info",
        "The bootstrap token is invalid, has expired or has not been signed.",
        "Run the same command again to create a new token. If that fails, check the clocks and"
        " kube-controller-manager, which signs tokens.",
    ),
    Known(
        r"cluster-info\S* is forbidden|cluster-info ConfigMap: Unauthorized",
        "The API server denies anonymous access to cluster-info, which token discovery needs.",
        "Set kubeadm_use_file_discovery: true, or check kube_api_anonymous_auth and remove_anonymous_access.",
    ),
    Known(
        r"validate the identity of the API Server|request the cluster-info ConfigMap|waiting for TLS bootstrap",
        *_JOIN,
    ),
    Known(r"^rc: 124$", *_JOIN, task=r"join to cluster|joining control plane"),
    Known(
        r"could not bootstrap the admin user.*(deadline|timeout|timed out|refused|no route|no such host|EOF)",
        "kubeadm got no response from the control plane endpoint.",
        Fix(
            "If you use a load balancer or kube-vip, check that apiserver_loadbalancer_domain_name resolves and"
            " that the address forwards to this host. Otherwise check whether the API server is restarting.",
            [on_host("grep server: /etc/kubernetes/admin.conf"), on_host("crictl ps -a")],
        ),
    ),
    Known(
        r"localhost:8080(/openapi|/api| was refused)",
        "kubectl found no kubeconfig for root and fell back to localhost:8080.",
        "Run the whole playbook. If you use --tags, add the tag client, which writes root's kubeconfig.",
        path=r"/kubespray/",
    ),
    Known(
        r"waiting for file \S*calico-kubeconfig",
        "The calico-node pod on this host has not written its CNI configuration.",
        Fix(
            "Check that the pod is scheduled and can pull its images, and read the log of its install-cni init"
            " container.",
            [
                on_control_plane("kubectl -n kube-system describe pods -l k8s-app=calico-node"),
                on_control_plane(
                    "kubectl -n kube-system logs -l k8s-app=calico-node --all-containers --prefix --ignore-errors"
                ),
            ],
        ),
    ),
    Known(
        r"waiting for file \S*flannel/subnet\.env",
        "The kube-flannel pod on this host has not written subnet.env.",
        Fix(
            "Read the pod's events and log.",
            [
                on_control_plane("kubectl -n kube-system describe pods -l app=flannel"),
                on_control_plane(
                    "kubectl -n kube-system logs -l app=flannel --all-containers --prefix --ignore-errors"
                ),
            ],
        ),
    ),
    Known(
        r"waiting for the control plane to start|couldn't initialize a Kubernetes cluster"
        r"|timed out waiting for the condition|^rc: 124$",
        "The Kubernetes API server did not become ready in time.",
        _API_LOG,
        task=r"initialize first|wait for.*api-?server|kubeadm \| upgrade",
    ),
    Known(
        "",
        "The Kubernetes API server did not become ready in time.",
        _API_LOG,
        task=r"wait for.*api-?server|check api is up",
    ),
    Known(
        r"connection to the server \S+ was refused|Unable to connect to the server: (dial|EOF|context"
        r"|net/http)|dial tcp \S+:(?!2379)\d+: (connect: (connection refused|no route)|i/o timeout)",
        "The Kubernetes API server is unreachable at the address above.",
        Fix(
            "Check the API server, the load balancer or the node's local proxy, and any firewall in between.",
            [VERIFY],
        ),
        path=r"/roles/(kubernetes|network_plugin|win_nodes|upgrade|remove)",
    ),
    Known(
        "",
        "Not all control plane nodes became Ready.",
        Fix(
            "Read the nodes' conditions. If an earlier run stopped before the network plugin was installed, use"
            " k8n.cluster.deploy or k8n.cluster.kubespray, which skip this wait.",
            [on_control_plane("kubectl describe nodes")],
        ),
        task=NODES_READY,
    ),
    Known(
        "",
        "The Cilium pods did not become ready.",
        Fix(
            "Read the pods' events and logs.",
            [
                on_control_plane("kubectl -n kube-system describe pods -l k8s-app=cilium"),
                on_control_plane(
                    "kubectl -n kube-system logs -l k8s-app=cilium --all-containers --prefix --ignore-errors"
                ),
            ],
        ),
        task=r"Cilium \| Wait for pods",
    ),
    Known(
        "",
        "The kube-router pods did not become ready.",
        Fix(
            "Read the pods' events and logs.",
            [
                on_control_plane("kubectl -n kube-system describe pods -l k8s-app=kube-router"),
                on_control_plane(
                    "kubectl -n kube-system logs -l k8s-app=kube-router --all-containers --prefix --ignore-errors"
                ),
            ],
        ),
        task=r"Wait for kube-router pods",
    ),
    Known(
        "",
        "The scheduler or the controller manager did not become healthy.",
        Fix(
            "Read the container's log, and check any extra arguments that you set for it.",
            [on_host("crictl ps -a --name 'kube-scheduler|kube-controller-manager'")],
        ),
        task=r"wait for kube-(scheduler|controller-manager)",
    ),
    Known(
        "",
        "Volumes are still attached to the node.",
        Fix(
            "Check the CSI driver of the remaining attachments.",
            [on_control_plane("kubectl get volumeattachments")],
        ),
        task=r"Wait until Volumes will be detached",
    ),
    Known(
        r"error execution phase",
        "kubeadm failed in the phase named above. The error does not match a known cause.",
        "Read kubeadm's error above.",
    ),
)

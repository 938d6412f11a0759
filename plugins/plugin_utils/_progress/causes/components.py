# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Known failures of components that did not start or respond.

A failure needs no entry if the evidence from the hosts explains it; see _execution/failed_run.py.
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
        "Volumes are still attached to the node.",
        Fix(
            "Check the CSI driver of the remaining attachments.",
            [on_control_plane("kubectl get volumeattachments")],
        ),
        task=r"Wait until Volumes will be detached",
    ),
)

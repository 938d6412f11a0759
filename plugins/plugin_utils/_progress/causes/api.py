# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Known errors from the API server, from etcd and from TLS handshakes, with their explanations and fixes."""

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    on_control_plane,
)

from .model import CLOCK, PREFLIGHT, VERIFY, Known, playbook

_ROLES = r"/roles/(kubernetes|network_plugin|win_nodes|upgrade|remove|recover|etcd)"

TABLE = (
    # This entry comes first, because a webhook failure quotes TLS and connection errors that would match later ones.
    Known(
        r"failed calling webhook",
        "The API server is running, but its call to an admission webhook failed.",
        Fix(
            "Check the pods, Service and certificate of the webhook named above.",
            [
                on_control_plane(
                    "kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations"
                )
            ],
        ),
        path=_ROLES,
    ),
    Known(
        r"admission webhook \S+ denied the request|ValidatingAdmissionPolicy .* denied request",
        "An admission policy rejected the request.",
        "Exempt the object or its namespace from the policy named above.",
        path=_ROLES,
    ),
    Known(
        r"not yet valid: current time \S+ is before",
        "A cluster certificate is not valid yet: this host's clock is behind the clock of the host that"
        " issued it.",
        Fix("Synchronize the clocks of all hosts.", [CLOCK]),
        path=_ROLES,
    ),
    Known(
        r"certificate has expired|tls: expired certificate",
        "A cluster certificate has expired, or the host's clock is wrong.",
        Fix(
            "Check the clock first.",
            [CLOCK, playbook("renew -b", purpose="If the clock is correct")],
        ),
        path=_ROLES,
    ),
    Known(
        r"x509: certificate is valid for|contain any IP SANs",
        "The server's certificate does not cover the address that the client used.",
        "Check whether ip or access_ip has changed. Add other API server addresses to"
        " supplementary_addresses_in_ssl_keys, and other etcd addresses to etcd_cert_alt_ips.",
        path=_ROLES,
    ),
    Known(
        r"signed by unknown authority|tls: (bad certificate|unknown certificate authority)",
        "The client and the server do not trust the same certificate authority.",
        Fix(
            "Look for a kubeconfig or certificates from an earlier cluster, and for a load balancer or proxy that"
            " terminates TLS.",
            [PREFLIGHT],
        ),
        path=_ROLES,
    ),
    Known(
        r"You must be logged in to the server|asked for the client to provide credentials",
        "The API server rejected the credentials in the kubeconfig.",
        Fix(
            "Check whether the client certificate has expired or belongs to an earlier cluster.",
            [
                on_control_plane("kubeadm certs check-expiration"),
                playbook("renew -b", purpose="If it has expired"),
            ],
        ),
        path=_ROLES,
    ),
    Known(
        r"proxyconnect|Unable to connect to the server: (Forbidden|Service Unavailable|Bad Gateway)"
        r"|Tunnel connection failed",
        "A request to the cluster went through the HTTP proxy and failed.",
        "Add the API endpoint and the node addresses to additional_no_proxy, or to no_proxy if you set that.",
        path=_ROLES,
    ),
    Known(
        r"violate the pod's disruption budget",
        "A PodDisruptionBudget blocks the drain.",
        Fix(
            "Find the budget that allows no disruptions. Add healthy replicas or relax the budget, then retry.",
            [on_control_plane("kubectl get pdb -A")],
        ),
        path=_ROLES,
    ),
    Known(
        r"drain did not complete|global timeout reached",
        "Pods did not terminate before the drain timed out.",
        Fix(
            "Check the pods named above for finalizers or an unresponsive kubelet. If they need more time, raise"
            " drain_timeout.",
            [on_control_plane("kubectl get pods -A -o wide")],
        ),
        path=_ROLES,
    ),
    Known(
        r"database space exceeded",
        "etcd has reached its storage quota and rejects writes.",
        Fix("Compact and defragment etcd, then disarm the NOSPACE alarm.", [VERIFY]),
        path=_ROLES,
    ),
    Known(
        r"etcdserver: (request timed out|no leader|leader changed|unhealthy cluster|re-configuration failed)",
        "etcd cannot process the request because members are down or slow.",
        Fix("Check the health of the members and their disk latency.", [VERIFY]),
        path=_ROLES,
    ),
    Known(
        r"invalid ownership metadata",
        "Helm found an existing object that does not belong to its release.",
        "Add the Helm label and annotations named above to that object, then retry.",
        path=_ROLES,
    ),
    Known(
        r"field is immutable",
        "The manifest changes an immutable field of an existing object.",
        "Restore the previous setting, or delete the object so that Kubespray recreates it. Deleting the"
        " object can interrupt service.",
        path=_ROLES,
    ),
)

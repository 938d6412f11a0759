# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the DNS servers configured for pods resolve cluster-internal names."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    DIAGNOSE,
    Fix,
    block,
    on_control_plane,
    warn,
)

from ..._text.outside import word
from ..commands import redeploy
from ..isolation import isolated, isolated_by_place
from ..model import Finding, Skipped, Unknown
from . import view
from .model import CLUSTER, Cluster, deployed

HOST_CHECKS = (deployed("cluster_dns_silent", "cluster DNS responds on the host", "block"),)
CLUSTER_CHECKS = (deployed("cluster_dns_down", "a cluster DNS pod exists", "block"),)
CHECKS = (*HOST_CHECKS, *CLUSTER_CHECKS)

_ID = HOST_CHECKS[0].id
_DOWN = CLUSTER_CHECKS[0].id
# Kubespray's default number of CoreDNS replicas.
_REPLICAS = 2
# With these dns_mode values, Kubespray does not install CoreDNS and scales kubeadm's CoreDNS to 0.
_NOT_MADE = ("manual", "none")


def judge(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Yield (host or CLUSTER, finding) if CoreDNS has no pods, or if the cluster DNS does not respond on a host."""
    yield from isolated_by_place({CLUSTER: _DOWN}, _down, cluster)
    for host in cluster.kubelets:
        part = cluster.part(host, "dns")
        if part is not None:
            for finding in isolated(_ID, _answers, part, _is_managed(cluster, host)):
                yield host, finding
        elif host in cluster.found:
            yield (
                host,
                Unknown(
                    _ID,
                    "this host has no kubelet configuration from which to read the cluster DNS address.",
                ),
            )
        else:
            yield host, Unknown(_ID, cluster.why_unseen(host))


def _is_managed(cluster: Cluster, host: str) -> bool:
    """Return whether Kubespray installs the cluster DNS, according to the host's dns_mode."""
    return cluster.hosts[host].variables.get("dns_mode") not in _NOT_MADE


def _down(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    pods, deployments = cluster.from_api("pods"), cluster.from_api("dns_replicas")
    if pods is None or deployments is None:
        yield (
            CLUSTER,
            Unknown(_DOWN, "could not list the CoreDNS pods and Deployments."),
        )
        return
    parts = [part for host in cluster.kubelets if (part := cluster.part(host, "dns")) is not None]
    if parts and not any(part["answers"] for part in parts):
        yield (
            CLUSTER,
            Skipped(_DOWN, "the kubelets are configured without cluster DNS (dns_mode)."),
        )
    elif not all(_is_managed(cluster, host) for host in cluster.control_plane):
        yield CLUSTER, Skipped(_DOWN, "with this dns_mode Kubespray does not install CoreDNS.")
    elif deployments and not any(each["replicas"] for each in deployments):
        name = word(deployments[0]["name"])
        scale = f"kubectl -n kube-system scale deployment {name} --replicas={_REPLICAS}"
        yield (
            CLUSTER,
            block(
                _DOWN,
                f"The Deployment {deployments[0]['name']} in kube-system is scaled to 0: pods cannot resolve names.",
                "Scale CoreDNS up.",
                [view.on_admin(cluster, scale)],
            ),
        )
    elif not pods["dns"]["count"]:
        yield (
            CLUSTER,
            block(
                _DOWN,
                "There is no CoreDNS pod in kube-system"
                + ("" if deployments else ", and no CoreDNS Deployment")
                + ": pods cannot resolve names.",
                Fix("Deploy again: Kubespray recreates CoreDNS.", [redeploy()])
                if not deployments
                else Fix(
                    "Correct the error in the events of the CoreDNS ReplicaSet.",
                    [
                        view.on_admin(
                            cluster,
                            "kubectl -n kube-system describe replicasets -l k8s-app=kube-dns",
                            DIAGNOSE,
                        )
                    ],
                ),
            ),
        )


def _answers(part: Mapping[str, Any], is_made: bool) -> Iterator[Finding]:
    if not part["answers"]:
        yield Skipped(_ID, "the kubelet is configured without cluster DNS (dns_mode).")
        return
    silent = [answer for answer in part["answers"] if answer["error"] is not None]
    if silent:
        each = ", ".join(f"{answer['server']} ({answer['error']})" for answer in silent)
        # Block only if no DNS server responds and Kubespray installs the cluster DNS. Resolvers fall back to a working
        # server after a few seconds, and a user's own DNS server can be installed only after Kubespray has run.
        make = block if is_made and len(silent) == len(part["answers"]) else warn
        yield make(
            _ID,
            f"The DNS servers for pods on this host cannot resolve {part['name']}: {each}.",
            Fix(
                "Check the coredns and nodelocaldns pods, then kube-proxy and the pod network on this host.",
                [on_control_plane("kubectl -n kube-system get pods -o wide", purpose=DIAGNOSE)],
            )
            if is_made
            else "Install a cluster DNS server at the address in manual_dns_server: Kubespray installs none with "
            "this dns_mode.",
        )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the host can reach the API load balancer, and that kube-vip's address is unused."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, on_host, warn

from ..._text.outside import address
from ..model import Check, Finding, Host, Skipped, Stage, Unknown
from ..reasons import NO_SETTINGS
from . import refusals

_ID = "api_endpoint_unreachable"
CHECKS = (Check(_ID, "the host can reach the API load balancer", "block", Stage.NETWORK),)


def wants(host: Host) -> dict[str, Any]:
    if _not_tested(host):
        return {}
    endpoint = host.settings["api_endpoint"]
    return {"api_endpoint": {**endpoint, "first": endpoint["first_host"] == host.name}}


def _not_tested(host: Host) -> Finding | None:
    endpoint = host.settings.get("api_endpoint")
    if not (host.is_control_plane or host.is_node):
        return Skipped(_ID, refusals.NEITHER)
    if not endpoint:
        return Unknown(_ID, NO_SETTINGS)
    if not endpoint["load_balancer"] and endpoint["host"] != (endpoint["virtual_ip"] or ""):
        return Skipped(_ID, "The nodes do not use an external load balancer.")
    if not (endpoint["host"] and endpoint["port"]):
        return Unknown(_ID, "loadbalancer_apiserver is invalid or depends on facts.")
    if endpoint["host"] == endpoint["virtual_ip"] and not address(endpoint["host"]):
        return Skipped(_ID, "kube-vip manages the DNS name of the API endpoint.")
    return None


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Yield a finding if the host cannot reach the API load balancer, or if kube-vip's address is taken.

    `found` is the data from module_utils/_host/api_endpoint.py.
    """
    if reason := _not_tested(host):
        yield reason
        return
    endpoint, state, error = host.settings["api_endpoint"], found["state"], found["error"]
    name = f"[{endpoint['host']}]" if ":" in endpoint["host"] else endpoint["host"]
    balancer = f"The API load balancer {name}:{endpoint['port']} (loadbalancer_apiserver)"
    if state == "unresolved":
        yield _unresolved(endpoint, error)
    elif found["virtual"]:
        if state in ("open", "http", "refused") and refusals.runs(found["kubeadm"], host):
            yield warn(
                _ID,
                f"kube_vip_address ({endpoint['virtual_ip']}) already answers, although the first control plane host "
                "is not installed yet. Another machine may be using it.",
                "If that machine is not part of this cluster, set kube_vip_address to an unused address.",
            )
        else:
            yield Skipped(_ID, "kube-vip brings up the address of the API endpoint.")
    elif state == "unreachable":
        yield block(
            _ID,
            f"{balancer} is unreachable: {error}. kubeadm and the kubelet need this endpoint.",
            "Start the load balancer, or correct its address, the routes and the firewall. Kubespray does not install "
            "it.",
        )
    elif state == "absent":
        # Only warn, because keepalived on another cluster host may bring the address up later.
        # between_hosts/first_install.py sees all hosts, and blocks if none will.
        yield warn(
            _ID,
            f"{balancer} is unreachable: {error}. Ignore this only if the address is assigned after an API "
            "server starts.",
            "Check the address in loadbalancer_apiserver and the load balancer's health check.",
        )
    elif state == "http":
        yield warn(
            _ID,
            f"{balancer} answers in plain HTTP. It must pass TLS through to the API servers.",
            "Switch the load balancer to TCP mode, or correct the port in loadbalancer_apiserver.",
        )
    elif state != "open":
        # Only warn, because some load balancers refuse or drop connections while they have no healthy backend.
        yield warn(
            _ID,
            f"{balancer} did not accept a connection: {error}. "
            "Ignore this only if the load balancer refuses connections until an API server is running.",
            "Check that the load balancer listens on that port and that no firewall blocks it.",
        )


def _unresolved(endpoint: Mapping[str, Any], error: str) -> Finding:
    name, known = endpoint["host"], address(endpoint["address"])
    variable = (
        "loadbalancer_apiserver"
        if name == endpoint["address"]
        else "apiserver_loadbalancer_domain_name"
    )
    line = shlex.quote(f"{known} {name}")
    return block(
        _ID,
        f"The API endpoint {name} ({variable}) does not resolve: {error}. Kubespray does not add it to /etc/hosts.",
        "Create a DNS record for the name, or add it to /etc/hosts.",
        [on_host(f"printf '\\n%s\\n' {line} >> /etc/hosts")] if known else [],
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Rules for the variables of the API endpoint: the load balancer, the local proxy and kube-vip.

They follow Kubespray's docs/operations/ha-mode.md and docs/ingress/kube-vip.md.
"""

from __future__ import annotations

from collections.abc import Mapping

from ..._kubespray.settings.addons import cilium_value
from .model import Rule, Variables

_ADDRESS, _NAME = "loadbalancer_apiserver.address", "apiserver_loadbalancer_domain_name"


def _other_port(v: Variables, name: str) -> bool:
    return v.text(name) not in ("", v.text("kube_apiserver_port"))


def _vip(v: Variables) -> bool:
    return v.on("kube_vip_enabled", "kube_vip_controlplane_enabled")


def _vip_is_endpoint(v: Variables) -> bool:
    return v.on("kube_vip_enabled") and "" != v.text("kube_vip_address") == v.text(_ADDRESS)


def _binds_all(v: Variables) -> bool:
    return v.text("kube_apiserver_bind_address") in ("", "::", "0.0.0.0")


def _endpoint_has_proxy_port(v: Variables) -> bool:
    """Return whether kube_apiserver_global_endpoint uses the local proxy's port.

    It does not in Kubespray 2.29 and earlier, or if the user overrides it. The template may need facts, so it is
    inspected without being evaluated.
    """
    template = v.values.raw("kube_apiserver_global_endpoint")
    return template is None or "localhost:{{ loadbalancer_apiserver_port" in str(template)


def _proxied_endpoint(v: Variables) -> str:
    """Return the API endpoint's host if a proxy is set and the user's no_proxy does not exempt it, else ""."""
    if not v.values.raw("https_proxy") or not v.values.text("no_proxy") or not v["https_proxy"]:
        return ""
    name = _NAME if v["loadbalancer_apiserver"] else "access_ip" if v["access_ip"] else "ip"
    host = v.text(name)
    entries = [each.strip() for each in v.text("no_proxy").split(",")]
    domains = tuple(f".{each.lstrip('*.').partition(':')[0]}" for each in entries)
    exempt = (
        host == "localhost"
        or "*" in entries
        or f".{host}".endswith(domains)
        or v.overlaps(name, "no_proxy")
    )
    return "" if exempt else host


RULES = (
    Rule(
        _proxied_endpoint,
        "no_proxy replaces the list that Kubespray generates and lacks the API endpoint <found>, so kubeadm connects "
        "to it through the proxy.",
        "Rename no_proxy to additional_no_proxy, which extends that list.",
        "warn",
    ),
    Rule(
        lambda v: (
            v["loadbalancer_apiserver"] is not None
            and not v.text(_ADDRESS)
            and not v.values.text(_NAME)
        ),
        "loadbalancer_apiserver has no address, so the cluster has no API endpoint.",
        "Set address and port under loadbalancer_apiserver, or remove the variable.",
    ),
    Rule(
        lambda v: (
            v["loadbalancer_apiserver"]
            and v.text(_NAME) == "localhost"
            and _other_port(v, "loadbalancer_apiserver.port")
            and v.text("kube_apiserver_bind_address") == "::"
            and v.on("loadbalancer_apiserver_localhost")
        ),
        "loadbalancer_apiserver and loadbalancer_apiserver_localhost are both set, so the API endpoint is "
        "localhost:<loadbalancer_apiserver.port>. Control plane hosts listen on port <kube_apiserver_port>.",
        "Set loadbalancer_apiserver_localhost: false.",
    ),
    Rule(
        lambda v: v.overlaps(_ADDRESS, "kube_pods_subnets", "kube_service_subnets"),
        f"The load balancer address <{_ADDRESS}> is inside the pod or Service subnet, so nodes lose their route to it.",
        "Use an address outside <kube_pods_subnets> and <kube_service_subnets>.",
    ),
    Rule(
        lambda v: (
            v.text("kube_apiserver_bind_address") == "0.0.0.0"
            and v.on("loadbalancer_apiserver_localhost")
            and not _other_port(v, "loadbalancer_apiserver_port")
        ),
        "With kube_apiserver_bind_address: 0.0.0.0, Kubespray also starts the local API proxy on control plane hosts, "
        "where it competes with the API server for port <kube_apiserver_port>.",
        "Remove kube_apiserver_bind_address. The default listens on all addresses.",
    ),
    Rule(
        lambda v: (
            (
                (v.uses("cilium") and not cilium_value(v.values, "k8sServiceHost"))
                or (v.uses("calico") and v.on("calico_bpf_enabled"))
            )
            and not v["loadbalancer_apiserver"]
            and v.on("loadbalancer_apiserver_localhost")
            and _other_port(v, "loadbalancer_apiserver_port")
            and _endpoint_has_proxy_port(v)
            and v.text("kube_apiserver_bind_address") == "::"
        ),
        "The network plugin connects to the API at localhost:<loadbalancer_apiserver_port> on every node, but control "
        "plane hosts listen on port <kube_apiserver_port>.",
        "Set loadbalancer_apiserver_port: <kube_apiserver_port>.",
    ),
    Rule(
        lambda v: (
            v.on("kube_vip_enabled")
            and not v.on("kube_vip_controlplane_enabled")
            and (_vip_is_endpoint(v) or not v.on("kube_vip_services_enabled"))
        ),
        "kube-vip is enabled without its control plane mode, so it does not bring up a virtual IP for the API.",
        "Set kube_vip_controlplane_enabled: true.",
    ),
    Rule(
        lambda v: v.on("kube_vip_controlplane_enabled") and not v.on("kube_vip_enabled"),
        "kube_vip_controlplane_enabled has no effect, because kube-vip is not enabled.",
        "Set kube_vip_enabled: true.",
        "warn",
    ),
    Rule(
        lambda v: _vip(v) and not v.text("kube_vip_address"),
        "kube-vip is enabled for the control plane, but kube_vip_address is not set.",
        "Set kube_vip_address to an unused address in the network of the control plane hosts.",
    ),
    Rule(
        lambda v: (
            v.on("kube_vip_enabled")
            and not (v.on("kube_vip_arp_enabled") or v.on("kube_vip_bgp_enabled"))
        ),
        "kube-vip has neither ARP nor BGP mode enabled, so it announces no address.",
        "Set kube_vip_arp_enabled: true. In a routed network, use kube_vip_bgp_enabled instead.",
    ),
    Rule(
        lambda v: (
            v.on("kube_vip_enabled", "kube_vip_bgp_enabled")
            and not (v["kube_vip_bgppeers"] or v["kube_vip_bgp_peeraddress"])
        ),
        "kube-vip is in BGP mode, but has no peer to announce its addresses to.",
        "List your routers in kube_vip_bgppeers.",
    ),
    Rule(
        lambda v: _vip_is_endpoint(v) and _other_port(v, "loadbalancer_apiserver.port"),
        "loadbalancer_apiserver.port is <loadbalancer_apiserver.port>, but kube-vip serves the API on port "
        "<kube_apiserver_port>.",
        "Use port <kube_apiserver_port> in loadbalancer_apiserver. If your own proxy serves the other port, waive this "
        "check.",
    ),
    Rule(
        lambda v: _vip(v) and not v.on("kube_vip_lb_enable") and not _binds_all(v),
        "The API server listens only on <kube_apiserver_bind_address>, so it refuses connections to the virtual IP "
        "<kube_vip_address>.",
        "Remove kube_apiserver_bind_address.",
    ),
)

MISSING = (
    Rule(
        lambda v: (
            isinstance(groups := v.values.raw("groups"), Mapping)
            and len(groups.get("kube_control_plane", ())) > 1
            and not _vip(v)
            and v.values.raw("loadbalancer_apiserver") is None
            and not v.values.raw("supplementary_addresses_in_ssl_keys")
        ),
        "The API servers have no shared address, so a kubeconfig stops working if the host that it names fails.",
        "Run k8n.cluster.init with -e k8n_api_address=IP, an unused address in their subnet. In a routed network, set "
        "loadbalancer_apiserver to an external load balancer.",
        "warn",
    ),
)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Rules for the DNS variables. They follow Kubespray's docs/advanced/dns-stack.md and its Corefile templates."""

from __future__ import annotations

from .model import Rule, Variables, network


def _looping(v: Variables) -> str:
    if not v.items("upstream_dns_servers") or not v.text("dns_mode").startswith("coredns"):
        return ""
    own = [v.text("skydns_server")]
    own += [v.text("nodelocaldns_ip")] if v.on("enable_nodelocaldns") else []
    servers = [str(each).removesuffix(":53") for each in v.items("upstream_dns_servers")]
    return ", ".join(
        each for each in servers if each in own or ((ip := network(each)) and ip.is_loopback)
    )


def _too_many_for_docker(v: Variables) -> bool:
    return (
        v.text("container_manager") == "docker"
        and v.text("resolvconf_mode") == "docker_dns"
        and v.text("dns_mode") != "none"
        and len({*map(str, v.items("docker_dns_search_domains") + v.items("searchdomains"))}) > 6
    )


def _service_address(name: str, *modes: str) -> Rule:
    return Rule(
        lambda v: (
            v.text("dns_mode") in modes
            and v.network(name)
            and v["kube_service_subnets"]
            and not v.overlaps(name, "kube_service_subnets")
        ),
        f"{name} (<{name}>) is outside the Service subnet <kube_service_subnets>, so the CoreDNS Service is rejected.",
        f"Remove {name}. Kubespray derives it from the Service subnet.",
    )


RULES = (
    Rule(
        lambda v: (
            v.text("dns_mode") == "manual"
            and not all(map(network, v.text("manual_dns_server").split(",")))
        ),
        "dns_mode is manual, but manual_dns_server is not set to an IP address, so pods have no DNS server.",
        "Set manual_dns_server to the address of your cluster DNS.",
    ),
    Rule(
        lambda v: v.text("dns_mode") == "none" and v.on("enable_nodelocaldns"),
        "dns_mode is none, so nodelocaldns has no cluster DNS to forward to and does not start.",
        "Set enable_nodelocaldns: false.",
        "warn",
    ),
    Rule(
        _looping,
        "upstream_dns_servers contains <found>, which leads back to the cluster DNS. CoreDNS exits when it detects "
        "the loop.",
        "List only DNS servers outside the cluster in upstream_dns_servers.",
    ),
    _service_address("skydns_server", "coredns", "coredns_dual"),
    _service_address("skydns_server_secondary", "coredns_dual"),
    Rule(
        lambda v: (
            v.on("enable_nodelocaldns")
            and v.overlaps("nodelocaldns_ip", "kube_pods_subnets", "skydns_server")
        ),
        "nodelocaldns_ip (<nodelocaldns_ip>) is added to every node, but it conflicts with the pod subnet or the "
        "CoreDNS address.",
        "Set nodelocaldns_ip: 169.254.25.10.",
    ),
    Rule(
        lambda v: (
            v.on("enable_nodelocaldns", "ipv6_stack")
            and not v.on("ipv4_stack")
            and "." in v.text("nodelocaldns_ip")
        ),
        "Pods of an IPv6-only cluster cannot reach their DNS server, nodelocaldns_ip (<nodelocaldns_ip>).",
        "Set enable_nodelocaldns: false. To keep the cache, use an IPv6 address in nodelocaldns_ip instead.",
    ),
    Rule(
        lambda v: (
            v.text("resolvconf_mode") == "docker_dns" and v.text("container_manager") != "docker"
        ),
        "resolvconf_mode: docker_dns has no effect with <container_manager>, so hosts cannot resolve Service names.",
        "Set resolvconf_mode: host_resolvconf.",
        "warn",
    ),
    Rule(
        _too_many_for_docker,
        "With the cluster's own domains, searchdomains exceeds 6 names, so Kubespray fails with resolvconf_mode: "
        "docker_dns.",
        "Shorten searchdomains, or use resolvconf_mode: host_resolvconf.",
    ),
    Rule(
        lambda v: (
            not _too_many_for_docker(v)
            and (
                len(v.items("searchdomains")) > (6 if v.on("remove_default_searchdomains") else 4)
                or len(" ".join(map(str, v.items("searchdomains")))) > 239
            )
        ),
        "With the cluster's own domains, searchdomains exceeds 6 names or 256 characters. Older resolvers ignore the "
        "rest.",
        "Shorten searchdomains.",
        "warn",
    ),
    Rule(
        lambda v: (
            v.text("resolvconf_mode") == "host_resolvconf" and len(v.items("nameservers")) > 2
        ),
        "nameservers has more than 2 entries. Resolvers use only 3 servers, and the cluster DNS is one of them.",
        "Move the other entries to upstream_dns_servers.",
        "warn",
    ),
    Rule(
        lambda v: v.text("resolvconf_mode") == "host_resolvconf" and v.values.text("nameservers"),
        "nameservers is a string instead of a list, so Kubespray fails on hosts that run systemd-resolved.",
        "Set nameservers: [<nameservers>].",
        "warn",
    ),
)

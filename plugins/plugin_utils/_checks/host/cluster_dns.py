# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check the DNS configuration that the kubelet, CoreDNS and nodelocaldns will have after Kubespray has run."""

from __future__ import annotations

import ipaddress
import json
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    block,
    on_host,
    problem_of,
    warn,
)

from ..._text.outside import address
from ..isolation import isolated
from ..model import Check, Finding, Host, Skipped, Stage, Unknown
from ..reasons import NO_SETTINGS
from . import distributions, refusals

_MISSING, _FORWARDING, _UNREACHABLE = (
    "kubelet_resolv_conf_missing",
    "dns_forwarding_broken",
    "dns_upstream_unreachable",
)
CHECKS = (
    Check(_MISSING, "the kubelet's resolv.conf exists", "block", Stage.NETWORK),
    Check(
        _FORWARDING,
        "CoreDNS and pods get a name server other than themselves",
        "block",
        Stage.NETWORK,
    ),
    Check(
        _UNREACHABLE, "the DNS servers in the inventory respond to the host", "warn", Stage.NETWORK
    ),
)
USES = ("system",)
_ETC, _RESOLVED = "/etc/resolv.conf", "/run/systemd/resolve/resolv.conf"
# The kubelet passes at most this many name servers to a pod.
_MAX_SERVERS = 3
_SET_UPSTREAM = "Set upstream_dns_servers to a list of DNS servers that pods can reach."


def wants(host: Host) -> dict[str, Any]:
    dns = host.settings.get("dns")
    if not dns or not (host.is_control_plane or host.is_node):
        return {}
    paths = [_ETC, _RESOLVED, dns["resolv_conf"], host.variables.get("kube_resolv_conf")]
    paths += dict(dns["resolv_conf_by_os"]).values()
    return {
        "resolv_confs": sorted({path for path in paths if path}),
        "dns_servers": list(_servers(host)),
    }


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Check the kubelet's resolv.conf and the upstream DNS servers.

    `found` is the data from module_utils/_host/cluster_dns.py.
    """
    if not (host.is_control_plane or host.is_node):
        yield from (Skipped(check.id, refusals.NEITHER) for check in CHECKS)
    elif not host.settings.get("dns"):
        yield from (Unknown(check.id, NO_SETTINGS) for check in CHECKS)
    else:
        yield from isolated((_MISSING, _FORWARDING), _resolv_conf, found, host)
        yield from isolated(_UNREACHABLE, _unreachable, found, host)


def _path(system: Mapping[str, Any] | None, host: Host) -> tuple[str | None, bool]:
    """Return the kubelet's resolvConf path, and whether it comes from Kubespray's OS-specific variables."""
    dns = host.settings["dns"]
    if dns["resolv_conf"] is not None:
        return dns["resolv_conf"], False
    if system is None:
        return None, False
    by_os, version = dict(dns["resolv_conf_by_os"]), str(system["os"]["version"])
    for name in map(str.lower, distributions.ansible_names(system["os"]["id"])):
        for key in (f"{name}-{version}", f"{name}-{version.partition('.')[0]}", name):
            if key in by_os:
                return by_os[key], True
    return host.variables.get("kube_resolv_conf", _ETC), False


def _resolv_conf(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    path, by_os = _path(found["system"], host)
    if path == "":
        yield Skipped(_MISSING, "kube_resolv_conf is empty.")
        yield from _forwarding(found, host, "The kubelet's configuration", [])
    elif path and path not in found["files"]:
        yield _missing(path, by_os)
        yield Unknown(_FORWARDING, f"{path} does not exist.")
    elif path is None or found["files"][path] is None:
        reason = (
            f"Cannot read {path}."
            if path
            else "The kubelet's resolv.conf is not known before the run."
        )
        yield from (Unknown(check, reason) for check in (_MISSING, _FORWARDING))
    else:
        yield from _forwarding(found, host, path, found["files"][path])


def _missing(path: str, by_os: bool) -> Finding:
    message = (
        f"{path} (kube_resolv_conf) does not exist. Without it, the kubelet cannot start pods."
    )
    if path != _RESOLVED:
        return block(_MISSING, message, "Create the file, or correct kube_resolv_conf.")
    other = (
        f"pass kube_resolv_conf={_ETC} as an extra variable in every run. On this operating system, Kubespray "
        "overrides the inventory's value"
        if by_os
        else f"set kube_resolv_conf: {_ETC} for this host"
    )
    start = on_host(["systemctl", "enable", "--now", "systemd-resolved"])
    return block(_MISSING, message, f"Start systemd-resolved, or {other}.", [start])


def _forwarding(
    found: Mapping[str, Any], host: Host, path: str, servers: list[str]
) -> Iterator[Finding]:
    dns, files = host.settings["dns"], found["files"]
    rewritten = dns["manages_host"] and _RESOLVED not in files
    if rewritten and not dns["keeps_host_servers"] and not dns["nameservers"]:
        yield warn(
            _FORWARDING,
            f"With disable_host_nameservers and no nameservers, Kubespray removes all servers from {_ETC} until "
            "CoreDNS runs, so downloads by name fail.",
            "Set nameservers to a list of DNS servers.",
        )
    configured = bool(servers)
    servers = _during_run(found, host, path, servers)[:_MAX_SERVERS]
    has_coredns = str(dns["mode"]).startswith("coredns")
    # upstream_dns_servers serves only the DNS pods. Other pods with dnsPolicy Default still get the kubelet's file,
    # which works with a loopback address only if Kubespray puts the cluster's DNS address before it.
    for_pods = ""
    if servers and all(map(_is_loopback, servers)) and not (path == _ETC and rewritten):
        for_pods = _other_file(files, dns, path)
        if not has_coredns or dns["upstream"] != []:
            yield warn(
                _FORWARDING,
                f"{path} (kube_resolv_conf) gives pods with dnsPolicy Default the loopback address "
                f"{', '.join(servers)} as their name server. Without hostNetwork, they cannot resolve any name.",
                for_pods,
            )
            return
    if not has_coredns:
        yield Skipped(_FORWARDING, "Kubespray does not install CoreDNS.")
        return
    if dns["upstream"] is None:
        yield Unknown(
            _FORWARDING,
            "upstream_dns_servers cannot be evaluated because it uses host facts or an undefined variable.",
        )
    if dns["upstream"] != []:
        return
    if path == _ETC and not configured and dns["keeps_host_servers"]:
        yield Skipped(_FORWARDING, "No name server is configured; see name_server_missing.")
        return
    outside = [each for each in servers if each not in _own(host)]
    local = [each for each in outside if _is_loopback(each)]
    # Block only before installation: on an installed node CoreDNS may be configured differently, which verify tests.
    certain = local == outside and refusals.runs(found["kubeadm"], host)
    if local or not outside:
        message = (
            f"{path} gives CoreDNS the loopback address {', '.join(local)} as its upstream server. Inside the pod "
            "that is CoreDNS itself, which exits when it detects the loop."
            if local
            else f"{path} gives CoreDNS no upstream server outside the cluster, so CoreDNS fails to start."
        )
        fix = f"{_SET_UPSTREAM} {for_pods}".strip()
        yield problem_of(_FORWARDING, "block" if certain else "warn", message, fix)
    # Kubespray's last play adds the cluster's DNS address to resolv.conf. The DNS pods read the file before that, so
    # they work for now and loop only after a restart.
    elif own := [each for each in servers if each in _own(host)]:
        yield warn(
            _FORWARDING,
            f"{path} lists the cluster's own DNS address {own[0]}. A DNS pod that restarts forwards to itself, and "
            "may exit with a loop error.",
            f"Set upstream_dns_servers: {json.dumps([*filter(None, map(address, outside))])}, then plan and apply.",
        )


def _during_run(found: Mapping[str, Any], host: Host, path: str, servers: list[str]) -> list[str]:
    """Return the servers that the kubelet's file lists when the first pods start. `servers` are the current ones."""
    dns, files = host.settings["dns"], found["files"]
    if path != _ETC or not dns["manages_host"]:
        return servers
    if _RESOLVED not in files:
        return [*dns["nameservers"], *(servers if dns["keeps_host_servers"] else [])]
    flatcar = found["system"] and found["system"]["os"]["id"] == "flatcar"
    if (dns["disables_stub"] or flatcar) and "127.0.0.53" in servers:
        # systemd-resolved's stub listener will be off, so /etc/resolv.conf will list the real servers.
        return files[_RESOLVED] or []
    return servers


def _other_file(files: Mapping[str, Any], dns: Mapping[str, Any], path: str) -> str:
    """Return the fix for a kubelet's resolv.conf that lists only loopback addresses."""
    if all(map(_is_loopback, files.get(_RESOLVED) or ())):
        return f"List a name server that pods can reach in {path}, or in the configuration that generates that file."
    if dns["resolv_conf"] is not None:
        return f"Replace {path} with {_RESOLVED} in kubelet_config_extra_args or the extra variable kube_resolv_conf."
    return f"Set kube_resolv_conf: {_RESOLVED} for the hosts that run systemd-resolved."


def _own(host: Host) -> list[str]:
    return (host.settings.get("network") or {}).get("dns") or []


def _is_loopback(text: str) -> bool:
    return address(text) is not None and ipaddress.ip_address(text).is_loopback


def _servers(host: Host) -> dict[str, str]:
    """Return {server address: the setting that lists it} for the external DNS servers on port 53.

    The cluster's own DNS addresses are left out, because they do not respond before the installation.
    """
    dns = host.settings["dns"]
    sources = {
        "an external zone": dns["zone_servers"],
        "nameservers": dns["nameservers"] if dns["manages_host"] else [],
        "upstream_dns_servers": dns["upstream"] or [],
    }
    return {
        known: source
        for source, servers in sources.items()
        for server in servers
        if dns["mode"] != "none"
        and (known := address(server) or address(server.removesuffix(":53")))
        and known not in _own(host)
    }


def _unreachable(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    sources = _servers(host)
    if not sources:
        yield Skipped(_UNREACHABLE, "The inventory lists no DNS server on port 53.")
    for server in found["servers"]:
        if server["ms"] is None and server["address"] in sources:
            yield warn(
                _UNREACHABLE,
                f"The DNS server {server['address']} in {sources[server['address']]} does not respond: "
                f"{server['error']}. Queries that the cluster forwards to it will fail.",
                "Correct the address, or allow port 53 from the nodes to that server.",
            )

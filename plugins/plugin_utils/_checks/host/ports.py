# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the ports that Kubernetes needs on the host are free."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    DIAGNOSE,
    Fix,
    block,
    on_host,
    warn,
)

from ..._text.outside import address, word
from ..model import Check, Finding, Host, Skipped, Stage, Unknown
from . import refusals

CHECKS: tuple[Check, ...] = (
    Check("port_taken", "the ports that Kubernetes needs are free", "block", Stage.REMAINS),
)
# The kernel truncates process names to this length.
_NAME_LENGTH = 15
_API_ADDRESS = "kube_apiserver_bind_address"
NO_PORTS = "No required Kubernetes ports are known for this host."


def needed(host: Host) -> dict[tuple[str, int], dict[str, Any]]:
    """Return the ports that must be free on this host, keyed by (protocol, number).

    Components that share a port, such as the API server and its local proxy, are merged into one entry.
    """
    found: dict[tuple[str, int], dict[str, Any]] = {}
    for port in _of_host(host):
        known = found.setdefault(
            (port["protocol"], port["port"]), {**port, "why": [], "process": [], "from": []}
        )
        known["why"] = [*known["why"], port["why"]]
        known["process"] = [*known["process"], *port["process"]]
        known["from"] = [*known["from"], *([port["from"]] if port["from"] else [])]
    return found


def _of_host(host: Host) -> Iterator[Mapping[str, Any]]:
    for port in host.settings.get("ports") or ():
        if port["on"] in host.groups and port.get("not_on") not in host.groups:
            yield port


def wants(host: Host) -> dict[str, Any]:
    """Return the ports to look up on the host, in its open sockets and its firewall rules."""
    return {
        "ports": [{"protocol": protocol, "port": port} for protocol, port in needed(host)],
    }


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Report required ports that another process uses. `found` is the data from module_utils/_host/ports.py."""
    wanted = needed(host)
    if not wanted:
        yield Skipped("port_taken", NO_PORTS)
    elif found["taken"] is None:
        yield Unknown("port_taken", "The host's /proc/net does not show which ports are in use.")
    else:
        conflicts = []
        for taken in found["taken"]:
            shared = _shares_address(taken, host)
            if shared or taken["process"] == "kube-apiserver":
                conflicts.append(taken)
                continue
            if shared is None:
                yield Unknown(
                    "port_taken",
                    f"Port {taken['port']} is in use, and {_API_ADDRESS} depends on facts.",
                )
            yield from _beside_api_server(taken, found.get("kubeadm"), host)
        yield from _occupied(conflicts, wanted, found["root"], found.get("kubeadm") or {})


def _bind_addresses(taken: Mapping[str, Any], host: Host) -> list[str]:
    """Return the addresses (or names of address variables) that this host's components bind the port to."""
    return [
        port.get("address") or "::"
        for port in _of_host(host)
        if (port["protocol"], port["port"]) == (taken["protocol"], taken["port"])
    ]


def _shares_address(taken: Mapping[str, Any], host: Host) -> bool | None:
    """Return whether the existing listener `taken` is bound to an address that a cluster component needs.

    Return None if the component's bind address depends on facts and is therefore unknown.
    """
    ours = [host.variables.get(each, each) for each in _bind_addresses(taken, host)]
    theirs = _specific(taken["address"])
    if theirs is None or any(
        _specific(each) in (None, theirs) for each in ours if each is not None
    ):
        return True
    return None if None in ours else False


def _specific(text: str) -> str | None:
    """Return the normalized address, or None for a wildcard address."""
    parsed = ipaddress.ip_address(address(text) or "::")
    return None if parsed.is_unspecified else str(getattr(parsed, "ipv4_mapped", None) or parsed)


def _beside_api_server(
    taken: Mapping[str, Any], kubeadm: Mapping[str, Any] | None, host: Host
) -> Iterator[Finding]:
    name = f"Port-{taken['port']}"
    if _API_ADDRESS in _bind_addresses(taken, host) and refusals.count(kubeadm, host, name):
        yield block(
            "port_taken",
            f"Port {taken['port']} is in use on {taken['address']}. The API server can use the same port on another "
            f"address, but kubeadm's own preflight tests all addresses and fails with {name}.",
            f"Add {name} to the list kubeadm_ignore_preflight_errors.",
        )


def _occupied(
    entries: Sequence[Mapping[str, Any]],
    wanted: Mapping[tuple[str, int], Mapping[str, Any]],
    root: bool,
    kubeadm: Mapping[str, Any],
) -> Iterator[Finding]:
    own, unseen, others = [], [], {}
    for taken in entries:
        port = wanted.get((taken["protocol"], taken["port"]))
        if port is None:
            continue
        where = f"{taken['port']}/{taken['protocol']}"
        if taken["process"] is None and not root:
            unseen.append(where)
        elif taken.get("own") and taken["process"] in _names(port):
            own.append(f"{taken['process']} ({where})")
        # A UDP socket without a process is a tunnel endpoint in the kernel. On a node, it is the network plugin's.
        elif taken["process"] is None and taken["protocol"] == "udp":
            if kubeadm.get("ran") or kubeadm.get("joined"):
                own.append(f"the kernel ({where})")
            else:
                others[None, where] = _tunnel(where, port)
        else:
            # Report a process that listens on both IPv4 and IPv6 only once.
            others[taken["pid"], where] = _taken(taken, port)
    yield from others.values()
    if others:
        return
    if unseen:
        yield Unknown(
            "port_taken",
            "Required ports are in use, possibly by Kubernetes itself; only root can see the process: "
            f"{_listed(unseen)}.",
        )
    elif own:
        yield Skipped(
            "port_taken", f"The existing cluster on this host uses these ports: {_listed(own)}."
        )


def _tunnel(where: str, port: Mapping[str, Any]) -> Finding:
    # Only a warning: VXLAN devices can share a port, and a network plugin reuses the device of an earlier cluster.
    return warn(
        "port_taken",
        f"A tunnel interface uses port {where}, although this host is not a node yet. The port is needed for "
        f"{' and '.join(port['why'])}.",
        "If the interface is left from an earlier cluster, delete it. Otherwise move it to another port.",
        [
            on_host(
                "ip -d link show type vxlan; ip -d link show type wireguard",
                purpose="To list the interfaces",
            )
        ],
    )


def _names(port: Mapping[str, Any]) -> list[str]:
    return [str(name)[:_NAME_LENGTH] for name in port["process"]]


def _listed(texts: Sequence[str]) -> str:
    return ", ".join(dict.fromkeys(texts))


def _taken(taken: Mapping[str, Any], port: Mapping[str, Any]) -> Finding:
    unit, pid = taken["unit"], taken["pid"]
    who = f"{taken['process']} (pid {pid}{f', {unit}' if unit else ''})"
    if pid is None:
        fix: str
        who, fix = (
            "a process that root cannot see, probably in another container",
            Fix(
                "Find the process on the host or in its containers, and stop it.",
                [on_host("ss -lntup", purpose=DIAGNOSE)],
            ),
        )
    elif unit and unit.endswith(".service"):
        fix = Fix(
            "Disable that service, or move it to another port.",
            [on_host(f"systemctl disable --now {word(unit)}")],
        )
    else:
        fix = f"Stop {word(taken['process'])} (pid {word(str(pid))}) on the host, or move it to another port."
    return block(
        "port_taken",
        f"Port {taken['port']}/{taken['protocol']} is in use on {taken['address']} by {who}; it must be free for "
        f"{' and '.join(port['why'])}.",
        fix,
    )

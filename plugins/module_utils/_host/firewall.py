# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Which node, pod and Service traffic the host's own firewall would drop."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Any, Iterator, Mapping, Sequence

from .files import text
from .output import output
from .packet import FORWARD, INPUT, Address, Interface, Packet
from .ruleset import Chain, Drop, Place, drops

_TIMEOUT_SECONDS = 3.0
_MAX_RULES = 4 << 20
_MAX_PORTS = 64
_TABLES_OF_IPTABLES = (("ip", "filter"), ("ip6", "filter"))
_IPTABLES = {4: "iptables", 6: "ip6tables"}
_ZONE = re.compile(r"(?:inet firewalld filter_)?IN_(?!policy_)(.+)_allow")
# Kubernetes' own chains and tables. Their drop rules do not target traffic from other nodes.
_OWN = tuple(f"chain {name}" for name in ("KUBE-", "cali-", "CILIUM_", "FLANNEL-"))
_OWN_TABLES = ("kube-proxy", "calico", "flannel-ipv4", "flannel-ipv6")
# Interfaces that lead to local containers or into tunnels, rather than to other hosts.
_INSIDE = re.compile(
    r"(lo$|docker|br-|cni|cali|flannel|vxlan|tunl|kube-|virbr|veth|lxc|cilium|podman|ovn|tun-|.*\.cali$)"
)


def collect(wants: Mapping[str, Any], root: Path = Path("/")) -> dict[str, Any]:
    """Return the cluster traffic that this host's firewall drops, in the format of closed().

    nft is run only if the kernel module nf_tables is already loaded, because running it would load that module.
    """
    if os.geteuid() != 0:
        return _unknown("reading the firewall rules requires root")
    modules = text(root / "proc/modules") or ""
    # If /proc/modules is empty, the kernel has everything built in, so nft is safe to run.
    nft = not modules or "\nnf_tables " in f"\n{modules}"
    legacy = any(text(root / f"proc/net/{each}_tables_names") for each in ("ip", "ip6"))
    if not nft and not legacy:
        return {"closed": [], "perhaps": [], "pods": [], "reason": None}
    wanted = wants.get("firewall", {})
    flows = wanted.get("flows", wants.get("ports", ()))
    rulesets = {_IPTABLES[each]: _printed([f"{_IPTABLES[each]}-save"]) for each in _versions(flows)}
    rulesets["nftables"] = _printed(["nft", "-j", "list", "ruleset"]) if nft else ""
    return closed(rulesets, flows, _interfaces(root, _versions(flows)), wanted.get("subnets", ()))


def _versions(flows: Sequence[Mapping[str, Any]]) -> list[int]:
    return sorted({flow.get("version", 4) for flow in flows}) or [4]


def _printed(argv: list[str]) -> str | None:
    """Return a command's output: an empty string if it is not installed, None if it fails."""
    folders = os.environ.get("PATH", "").split(":")
    if not any(os.access(f"{folder}/{argv[0]}", os.X_OK) for folder in folders):
        return ""
    return output(argv, _TIMEOUT_SECONDS, _MAX_RULES)


def closed(
    rulesets: Mapping[str, str | None],
    flows: Sequence[Mapping[str, Any]],
    interfaces: Sequence[str],
    subnets: Sequence[str] = (),
) -> dict[str, Any]:
    """Return the flows (protocol, port and direction) that the firewall drops.

    In the result, "closed" has the flows to the host that are certainly dropped, "perhaps" those that may be dropped,
    and "pods" the pod flows that are certainly dropped. Each entry describes the flow and the chain that drops it. If
    the rules are unknown, the lists are None and "reason" is set.

    `rulesets` has the rule listings of iptables, ip6tables and nftables: "" if the command is missing, None if it
    failed. For `flows`, see Flow in plugin_utils/_checks/firewall_flows.py; only protocol and port are required.
    `interfaces` are those that lead to other hosts. `subnets` are the pod and Service subnets, which contain no host.
    """
    if all(printed == "" for printed in rulesets.values()):
        return _unknown(
            "the rules cannot be listed because neither nft nor iptables-save is installed"
        )
    found: dict[bool, list[dict[str, Any]]] = {True: [], False: []}
    pods = []
    for version in _versions(flows):
        selected = [flow for flow in flows if flow.get("version", 4) == version][:_MAX_PORTS]
        of_iptables: dict[tuple[int, str], bool] = {}
        for name in (_IPTABLES[version], "nftables"):
            chains = _chains(name, rulesets[name], version)
            if chains is None:
                return _unknown(f"the {name} command failed or its output is invalid")
            for number, flow in enumerate(selected):
                for drop in _drops(_packets(flow, interfaces, subnets), chains):
                    key = (number, drop.place.chain)
                    if name != "nftables":
                        of_iptables[key] = drop.sure
                    elif drop.place[1:3] in _TABLES_OF_IPTABLES and of_iptables.get(key) in (
                        True,
                        drop.sure,
                    ):
                        # Skip a duplicate: with iptables-nft, the iptables rules also appear in nftables.
                        continue
                    entry = {**flow, **_entry(drop, chains)}
                    if not flow.get("source") and not flow.get("destination"):
                        found[drop.sure].append(entry)
                    elif drop.sure:
                        pods.append(entry)
    return {"closed": found[True], "perhaps": found[False], "pods": pods, "reason": None}


def _entry(drop: Drop, chains: Mapping[str, Chain]) -> dict[str, Any]:
    # firewalld checks source-based zones first, so the last zone visited is the interface's.
    zones = [match[1] for match in map(_ZONE.fullmatch, drop.visited) if match]
    tool = _tool(drop.place, chains)
    place = drop.place._replace(tool=tool, zone=zones[-1] if zones and tool == "firewalld" else "")
    return {**place._asdict(), "by": drop.by, "by_policy": drop.by_policy}


def _packets(
    flow: Mapping[str, Any], interfaces: Sequence[str], subnets: Sequence[str]
) -> Iterator[Packet]:
    """The flow's first packet, once for each interface that may lead to the other host."""
    source, destination = flow.get("source", ""), flow.get("destination", "")
    hook = flow.get("hook", INPUT)
    of_pods = Interface(None, tuple(interfaces))
    for uplink in map(Interface, interfaces):
        outgoing = of_pods if destination else uplink
        yield Packet(
            flow["protocol"],
            flow["port"],
            hook,
            Address(source, tuple(subnets)),
            Address(destination, tuple(subnets)),
            of_pods if source else uplink,
            outgoing if hook == FORWARD else Interface(""),
            flow.get("version", 4),
            flow.get("dnat", False),
        )


def _drops(packets: Iterator[Packet], chains: Mapping[str, Chain]) -> list[Drop]:
    """Return the drops that apply to the packets. A drop is `sure` only if every packet is dropped."""
    by_interface = [
        [
            drop
            for drop in drops(packet, chains)
            if not drop.by.startswith(_OWN) and drop.place.table not in _OWN_TABLES
        ]
        for packet in dict.fromkeys(packets)
    ]
    sure = all(any(drop.sure for drop in found) for found in by_interface)
    by_place: dict[Place, Drop] = {}
    for drop in (drop for found in by_interface for drop in found):
        if drop.sure or not sure:
            by_place.setdefault(drop.place, drop._replace(sure=sure))
    return list(by_place.values())


def _unknown(reason: str) -> dict[str, Any]:
    return {"closed": None, "perhaps": None, "pods": None, "reason": reason}


def _chains(tool: str, printed: str | None, version: int) -> dict[str, Chain] | None:
    if printed is None:
        return None
    if printed == "":
        return {}
    # The parsers are imported only if there are rules, because they are slow to load.
    if tool == "nftables":
        from . import nftables

        return nftables.parse(printed, version)
    from . import iptables

    return iptables.parse(printed, version)


def _tool(place: Place, chains: Mapping[str, Chain]) -> str:
    """Return the tool that manages the chain at `place`, so that the suggested fix can use it.

    ufw and firewalld would overwrite a change made directly with iptables or nft.
    """
    if place.table == "firewalld":
        return "firewalld"
    if place[1:3] in _TABLES_OF_IPTABLES:
        names = [key.rpartition(" ")[2] for key in chains]
        for beginning, tool in (("ufw-", "ufw"), ("ufw6-", "ufw"), ("IN_public", "firewalld")):
            if any(name.startswith(beginning) for name in names):
                return tool
    return place.tool


def _interfaces(root: Path, versions: Sequence[int]) -> list[str]:
    """Return the interfaces that have routes to other hosts, or [""] if there are none."""
    routes = (text(root / "proc/net/route") or "").splitlines()[1:]
    names = [words[0] for words in map(str.split, routes) if words]
    if 6 in versions:
        routes = (text(root / "proc/net/ipv6_route") or "").splitlines()
        # Skip link-local and multicast routes, because every interface has them.
        names += [
            words[-1]
            for words in map(str.split, routes)
            if words and not words[0].startswith(("fe80", "ff"))
        ]
    return [name for name in dict.fromkeys(names) if not _INSIDE.match(name)] or [""]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the host's firewall allows the cluster's node, pod and Service traffic."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._host.packet import FORWARD, IPIP
from ansible_collections.k8n.cluster.plugins.module_utils._host.ruleset import Place
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, block, on_host, warn

from .. import firewall_commands
from ..firewall_commands import FIREWALLD, IPTABLES, UFW
from ..firewall_flows import KERNEL_PLUGINS, NODE_DNS, Flow, flows, network_of, runs_pods, subnets
from ..model import Check, Finding, Host, Skipped, Stage, Unknown
from .ports import NO_PORTS

CHECKS: tuple[Check, ...] = (
    # This check reads only the input and forward rules. Packets dropped in other netfilter hooks, such as prerouting,
    # show up in the connection tests of peer_probe.
    Check(
        "firewall_active",
        "the host's input and forward rules allow node, pod and Service traffic",
        "block",
        Stage.NETWORK,
        fixed_by_prepare="firewall",
    ),
)


class _Dropped(NamedTuple):
    flow: Flow
    place: Place | None
    by: str
    by_policy: bool

    @property
    def in_iptables(self) -> bool:
        """Whether the dropping rule is in iptables, where the cluster's own ACCEPT rules can override it.

        They cannot override a rule in a separate nftables table.
        """
        return self.place is not None and self.place.tool in (UFW, IPTABLES)


def wants(host: Host) -> dict[str, Any]:
    """Return the required connections, which the code on the host traces through its firewall rules."""
    return {
        "firewall": {
            "flows": [flow._asdict() for flow in flows(host)],
            "subnets": [*subnets(host, "pods").values(), *subnets(host, "services").values()],
        }
    }


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Yield one finding per firewall tool, from the data of module_utils/_host/firewall.py."""
    wanted = flows(host)
    if not wanted:
        yield Skipped("firewall_active", NO_PORTS)
        return
    if found["closed"] is None:
        yield Unknown("firewall_active", f"The firewall's rules are not known: {found['reason']}.")
        return
    by_tool: dict[str, list[_Dropped]] = {}
    for each in _dropped([*found["closed"], *found["pods"]], wanted):
        # Ignore an iptables rule that drops IP-in-IP: Calico inserts a rule at the top of INPUT that accepts it from
        # its nodes.
        if each.flow.protocol != IPIP or not each.in_iptables:
            by_tool.setdefault(each.place.tool if each.place else "A firewall", []).append(each)
    for tool, dropped in by_tool.items():
        yield _finding(tool, dropped, host)
    if not by_tool and runs_pods(host) and network_of(host) and not subnets(host, "pods"):
        yield Unknown(
            "firewall_active", "Pod traffic was not checked: kube_pods_subnets has no valid subnet."
        )


def _dropped(entries: Sequence[Mapping[str, Any]], wanted: Sequence[Flow]) -> Iterator[_Dropped]:
    """Yield the connections in `wanted` that the host reports as dropped in `entries`.

    The yielded values come from `wanted` and not from the host, so a host cannot inject a port or subnet into a
    suggested command.
    """
    for flow in wanted:
        for entry in entries:
            if tuple(map(entry.get, Flow._fields)) == flow:
                place = firewall_commands.place(entry)
                yield _Dropped(flow, place, str(entry["by"]), entry.get("by_policy") is True)


def _finding(tool: str, dropped: Sequence[_Dropped], host: Host) -> Finding:
    versions: dict[str, set[int]] = {}
    for each in dropped:
        versions.setdefault(each.flow.name, set()).add(each.flow.version)
    listed = ", ".join(
        name if 4 in found else f"{name} over IPv6" for name, found in versions.items()
    )
    by = "; ".join(dict.fromkeys(each.by for each in dropped))
    if all(each.flow.last_port for each in dropped):
        return warn(
            "firewall_active",
            f"{tool} on this host drops {listed}. In IPVS mode, no NodePort of this host is reachable unless the "
            f"firewall allows it. Dropped by {by}.",
            _fix(tool, dropped),
        )
    message = (
        f"{tool} on this host drops traffic that the cluster needs: {listed}. Dropped by {by}."
    )
    # A closed NodePort range never blocks: the cluster works without it, and it may be closed on purpose.
    if any(_is_certain(each, network_of(host)) for each in dropped if not each.flow.last_port):
        return block("firewall_active", message, _fix(tool, dropped))
    return warn(
        "firewall_active",
        f"{message} The cluster's network components may override or bypass these rules.",
        _fix(tool, dropped),
    )


def _is_certain(dropped: _Dropped, network: Mapping[str, Any]) -> bool:
    """Return whether the flow would still be dropped after the cluster has added its own rules."""
    flow = dropped.flow
    if flow.between_hosts:
        return True
    # eBPF and Open vSwitch data planes bypass netfilter for some traffic, so the firewall may never see this flow.
    if network.get("plugin") not in KERNEL_PLUGINS or network.get("kube_proxy") is False:
        return False
    if not dropped.in_iptables:
        return True
    if flow.hook == FORWARD:
        # Calico and Flannel append their ACCEPT rules, so they win over the chain's default policy but not over an
        # explicit drop rule. kube-router inserts its rules at the top, so it wins over both.
        return not dropped.by_policy and network["plugin"] != "kube-router"
    # nodelocaldns inserts its own ACCEPT rules, so only the flow to it gets through.
    return flow.name != NODE_DNS


def _fix(tool: str, dropped: Sequence[_Dropped]) -> Fix:
    by_place: dict[Place, list[Flow]] = {}
    for each in dropped:
        if each.place:
            by_place.setdefault(each.place, []).append(each.flow)
    lines: list[str] = []
    for place, found in by_place.items():
        ports = [(flow.protocol, flow.port) for flow in found if flow.between_hosts]
        lines += firewall_commands.commands(place, ports)
        for flow in found:
            if flow.last_port:
                lines += firewall_commands.for_range(place, flow)
            elif (flow.protocol, flow.port) not in ports or flow.hook == FORWARD:
                lines += firewall_commands.for_pods(place, flow)
    text = "Allow this traffic in the host's firewall."
    if any(each.flow.last_port for each in dropped):
        text += (
            " The rules for the NodePort range allow any source. In IPVS mode, the ports of LoadBalancer Services and "
            "external IPs need rules too."
        )
    if tool in (UFW, FIREWALLD):
        text += f" To add these rules automatically in prepare and deploy, set prepare_firewall to {tool}."
    fix = firewall_commands.fix(text, by_place, lines)
    if tool == UFW and any("-user-" in each.by for each in dropped):
        listing = "ufw status numbered"
    elif tool == FIREWALLD and any("_deny " in each.by for each in dropped):
        listing = "firewall-cmd --list-all-zones"
    else:
        return fix
    return Fix(
        f"{fix.text} Also delete the deny rule, which takes precedence.",
        [*fix.commands, on_host(listing, purpose="To find the deny rule")],
    )

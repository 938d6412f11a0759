# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lab's network: one bridge per /24 on this machine, isolated from everything outside the lab.

Podman's own networks are not used. They masquerade between subnets, which makes etcd's TLS reject its peers, and each
of netavark's firewall drivers does so in a different place.
"""

from __future__ import annotations

import ipaddress
import json

from _run import run
from _spec import Guest, Lab, LabError

# sysctl settings that enlarge the kernel's neighbour (ARP) table. All guests share it; with dozens of them the default
# size overflows, and packets are silently lost.
NEIGHBOURS = [
    f"net.ipv4.neigh.default.gc_thresh{step}={size}"
    for step, size in enumerate((8192, 32768, 65536), 1)
]

# The last octet of the address on which tests/e2e serves DNS to Kubernetes hosts.
DNS_HOST = 253
# An iptables rule that accepts traffic between the lab's bridges, even if Docker or another container engine has
# changed the default FORWARD policy.
FORWARD_RULE = ("FORWARD", "-i", "k8n+", "-o", "k8n+", "-j", "ACCEPT")


def bridge(subnet: ipaddress.IPv4Network) -> str:
    return "k8n" + "-".join(str(subnet.network_address).split(".")[:3])


def _mac(address: ipaddress.IPv4Address) -> str:
    return f"02:00:{address.packed.hex(':')}"


def _alias(lab: Lab) -> str:
    return f"k8n-lab:{lab.name}"


def _bridges() -> dict[str, str]:
    """Map the name of every bridge on this machine to its alias."""
    links = json.loads(run("ip", "-json", "link", "show", "type", "bridge").stdout or "[]")
    return {link["ifname"]: link.get("ifalias", "") for link in links if link}


def _table(lab: Lab) -> str:
    return "k8n_lab_" + lab.name.replace("-", "_")


def up(lab: Lab) -> None:
    """Create the bridges, enable routing between them, and block traffic to the outside."""
    present = _bridges()
    for subnet in lab.subnets:
        name = bridge(subnet)
        if name in present:
            raise LabError(
                f"{subnet} is in use by the lab {present[name].removeprefix('k8n-lab:')}: take that down first, "
                f"or give this lab another subnet."
            )
        # Give the bridge a fixed MAC address. By default it takes that of an attached guest, and changes when that
        # guest is powered off.
        run("ip", "link", "add", name, "address", _mac(subnet[1]), "type", "bridge")
        run("ip", "link", "set", name, "alias", _alias(lab), "up")
        run("ip", "addr", "add", f"{subnet[1]}/24", "dev", name)
        if any(guest.kubernetes for guest in lab.guests):
            run("ip", "addr", "add", f"{subnet[DNS_HOST]}/24", "dev", name)
    run("sysctl", "-qw", "net.ipv4.ip_forward=1", *NEIGHBOURS)
    if run("iptables", "-C", *FORWARD_RULE, check=False).returncode:
        run("iptables", "-I", *FORWARD_RULE)
    mine = ", ".join(f'"{bridge(subnet)}"' for subnet in lab.subnets)
    answering = ", ".join(str(subnet[DNS_HOST]) for subnet in lab.subnets)
    # The gateway simulates an unresponsive name server by dropping packets to port 53.
    rules = f"""
    table inet {_table(lab)} {{
      chain input {{
        type filter hook input priority -10;
        ip daddr {{ {answering} }} accept
        iifname {{ {mine} }} meta l4proto {{ tcp, udp }} th dport 53 drop
      }}
      chain forward {{
        type filter hook forward priority -10;
        iifname {{ {mine} }} oifname != {{ {mine} }} reject
      }}
    }}
    """
    run("nft", "-f", "-", stdin=rules)


def _veth(guest: Guest) -> str:
    return f"k8nv{int(guest.address):08x}"


def plug(guest: Guest, pid: int) -> None:
    """Create eth0 in the guest whose init process has this `pid`."""
    outside = _veth(guest)
    inside = ("nsenter", "-t", pid, "-n", "ip")
    run("ip", "link", "add", outside, "type", "veth", "peer", "name", "eth0", "netns", pid)
    run("ip", "link", "set", outside, "master", bridge(guest.subnet), "up")
    run(*inside, "addr", "add", f"{guest.address}/24", "dev", "eth0")
    # Keep the MAC address across boots; otherwise neighbours could not reach the guest until their ARP entries expire.
    run(*inside, "link", "set", "eth0", "address", _mac(guest.address), "up")
    run(*inside, "route", "add", "default", "via", guest.gateway)


def unplug(guest: Guest) -> None:
    """Remove the guest's eth0."""
    run("ip", "link", "del", _veth(guest))


def down(lab: Lab) -> None:
    """Remove what up() created, without affecting other labs."""
    for name, alias in _bridges().items():
        if alias == _alias(lab):
            # Delete each guest's veth pair explicitly, because lingering sockets can keep it alive after the guest is
            # gone.
            for guest in lab.guests:
                run("ip", "link", "del", _veth(guest), check=False)
            run("ip", "link", "del", name)
    run("nft", "delete", "table", "inet", _table(lab), check=False)
    if not any(alias.startswith("k8n-lab:") for alias in _bridges().values()):
        run("iptables", "-D", *FORWARD_RULE, check=False)

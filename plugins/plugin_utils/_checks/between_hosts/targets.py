# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Describe each host for the network test: its addresses, and the command that starts the test agent on it."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.k8n.cluster.plugins.module_utils._host.ruleset import Place

from ..._inventory import groups as _groups
from .. import firewall_commands
from ..probed import found
from . import plan
from .agents import remote_command
from .answers import host_address
from .plan import Peer, Port

_LONGEST_PATH = 4096


class AgentUnavailableError(Exception):
    """No agent can be started on a host. The message gives the reason and is shown after "HOST: "."""


# A function of (host name, shell command) that returns the local command line which runs the shell command on that
# host. It raises AgentUnavailableError if it cannot.
Connect = Callable[[str, str], Sequence[bytes]]


def peer(
    name: str,
    probe: object,
    groups: frozenset[str],
    addresses: Mapping[str, Any],
    ports: Sequence[Port],
    connect: Connect,
) -> Peer:
    """Return the Peer for a host. `addresses` holds its address variables and ipv4_stack.

    Raises AgentUnavailableError.
    """
    python = found(probe, "python", "path")
    if not isinstance(python, str) or not python.startswith("/") or len(python) > _LONGEST_PATH:
        raise AgentUnavailableError("node_probe found no Python on the host")
    # The agent needs root only to listen on privileged ports.
    sudo = found(probe, "sudo", "status") == "passwordless" and any(
        port.is_privileged for port in plan.offered(groups, ports)
    )
    # Choose the addresses in Kubespray's order of precedence: access_ip, ip, then the default route's address. Unlike
    # Kubespray, fall back to ansible_host.
    stack = addresses.get("ipv4_stack")
    version = "" if stack is None or boolean(stack, strict=False) else "6"
    default = found(probe, "host", "network", "sources", f"ipv{version or 4}")
    ip = host_address(addresses.get(f"ip{version}")) or host_address(default)
    return Peer(
        name=name,
        groups=groups,
        bind=ip,
        address=host_address(addresses.get(f"access_ip{version}")) or ip,
        fallback=host_address(addresses.get("ansible_host")),
        command=tuple(connect(name, remote_command(python, sudo))),
        drops=tuple(_drops(probe)),
    )


def _drops(probe: object) -> Iterator[tuple[tuple[str, int], Place]]:
    """Yield (port, rule location) for each port that the host's firewall blocks, or may block for some sources."""
    for kind in ("closed", "perhaps"):
        entries = found(probe, "host", "firewall", kind)
        for entry in entries if isinstance(entries, list) else ():
            port = entry.get("port") if isinstance(entry, Mapping) else None
            if isinstance(port, int) and (place := firewall_commands.place(entry)):
                yield (str(entry.get("protocol")), port), place


def memberships(groups: Mapping[str, Sequence[str]]) -> dict[str, frozenset[str]]:
    """Map each inventory host to its groups."""
    by_host: dict[str, set[str]] = {}
    for group, hosts in groups.items():
        for host in hosts:
            by_host.setdefault(host, set()).add(group)
    return {host: _groups.with_k8s_cluster(names) for host, names in by_host.items()}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The data types of host_firewall, and the interface of its ufw and firewalld backends."""

from __future__ import annotations

import ipaddress
import re
from typing import Callable, Iterable, NamedTuple, Protocol, Sequence, Tuple

# A function that runs a command and returns its exit status (127 if missing), stdout and stderr.
Run = Callable[[Sequence[str]], Tuple[int, str, str]]
_PORT = re.compile(r"([0-9]{1,5})(?:-([0-9]{1,5}))?/(tcp|udp)")


class FirewallError(Exception):
    """The firewall cannot be configured. The text has the cause and the fix."""


class Ports(NamedTuple):
    """A port range, or one port."""

    protocol: str
    first: int
    last: int

    def text(self, separator: str) -> str:
        return str(self.first) if self.first == self.last else f"{self.first}{separator}{self.last}"


class Rules(NamedTuple):
    """The traffic to allow.

    `public_ports` are open to everyone. The addresses in `sources` ("" means any) may reach `ports`, the pod subnets in
    `pods`, and IP-in-IP if `ipip` is true.
    """

    ports: Sequence[Ports]
    public_ports: Sequence[Ports]
    sources: Sequence[str]
    pods: Sequence[str]
    ipip: bool


class Ssh(NamedTuple):
    """The SSH ports that must stay open, and this session's $SSH_CONNECTION (empty if unknown)."""

    ports: Sequence[int]
    connection: str


class Backend(Protocol):
    """The interface to ufw or firewalld. Rules are lines of text, so that they can be compared and diffed."""

    # The command that turns the firewall off, also for the next boot.
    disable: Sequence[str]

    def installed(self) -> bool:
        """Return whether the firewall's package is installed."""

    def active(self) -> bool:
        """Return whether the firewall is currently filtering traffic."""

    def current(self) -> list[str]:
        """Return the rules that this module added in earlier runs."""

    def desired(self, rules: Rules, ssh: Ssh, current: list[str], active: bool) -> list[str]:
        """Return the rules that current() should return after write()."""

    def write(self, current: list[str], desired: list[str], active: bool) -> None:
        """Store the rules, and load them if the firewall is active."""

    def start(self) -> None:
        """Start the firewall."""


def checked(run: Run, *argv: str) -> str:
    """Run a command and return its output. Raises FirewallError if it fails."""
    status, stdout, stderr = run(argv)
    if status:
        detail = " ".join((stderr or stdout).split())[-500:].rstrip(".")
        raise FirewallError(
            f"'{' '.join(argv)}' exited with status {status}: {detail}. Correct this on the host, "
            "then run the playbook again."
        )
    return stdout


def parse_ports(values: Iterable[str], where: str, errors: list[str]) -> list[Ports]:
    """Return the valid ports, sorted. Append a message to `errors` for each invalid value."""
    found = set()
    for value in values:
        match = _PORT.fullmatch(str(value))
        ports = Ports(match[3], int(match[1]), int(match[2] or match[1])) if match else None
        if ports and 0 < ports.first <= ports.last < 65536:
            found.add(ports)
        else:
            errors.append(
                f"{where} contains {value!r}; expected a port or range from 1 to 65535 with its protocol, such as "
                "443/tcp or 8000-8100/udp."
            )
    return sorted(found)


def parse_subnets(values: Iterable[str], where: str, errors: list[str]) -> list[str]:
    """Like parse_ports(), for addresses and subnets."""
    found = set()
    for value in values:
        try:
            # Make "%" invalid, because ipaddress accepts any text after it as an IPv6 scope.
            found.add(str(ipaddress.ip_network(str(value).replace("%", "?"), strict=False)))
        except ValueError:
            errors.append(
                f"{where} contains {value!r}; expected an IP address or a subnet, such as 10.10.0.0/16."
            )
    return sorted(found)


def routes_to_pods(rules: Rules) -> list[tuple[str, str]]:
    """Pair each source with the pod subnets of the same IP version."""
    return [
        (source, pods)
        for source in rules.sources
        for pods in rules.pods
        if not source or (":" in source) == (":" in pods)
    ]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Manage the cluster's rules in ufw.

ufw lists a rule in a different form than it was added in, so each rule's comment stores the original text for
comparison.
"""

from __future__ import annotations

import re
from typing import Iterator, Sequence

from .model import Ports, Rules, Run, Ssh, checked, routes_to_pods

_OURS = re.compile(r" comment 'k8n: ((?:route )?allow [\w.:/, ]+)'$", re.MULTILINE)
# The number of ports or ranges in one rule. ufw allows 15 ports and counts a range as two, so 7 always fit.
_PER_RULE = 7


class Ufw:
    """The Backend for ufw. It adds no IP-in-IP rule: ufw cannot express one, and Calico allows that traffic itself."""

    disable: Sequence[str] = ("ufw", "disable")

    def __init__(self, run: Run) -> None:
        self._run = run
        self._status = run(["ufw", "status"])

    def installed(self) -> bool:
        return self._status[0] != 127

    def active(self) -> bool:
        return "Status: active" in self._status[1]

    def current(self) -> list[str]:
        return _OURS.findall(checked(self._run, "ufw", "show", "added")) if self.installed() else []

    def desired(self, rules: Rules, ssh: Ssh, current: list[str], active: bool) -> list[str]:
        # Add SSH rules only if ufw is off. An active ufw already admits SSH, perhaps deliberately from a few addresses
        # only.
        lines = [] if active else list(_allow([Ports("tcp", port, port) for port in ssh.ports], ""))
        lines += [line for line in current if _admits(line, ssh.ports)]
        lines += _allow(rules.public_ports, "")
        for source in rules.sources:
            lines += _allow(rules.ports, source)
        for pods in rules.pods:
            lines += [f"allow from {pods}", f"route allow from {pods}"]
        lines += [
            f"route allow from {source or 'any'} to {pods}"
            for source, pods in routes_to_pods(rules)
        ]
        return list(dict.fromkeys(lines))

    def write(self, current: list[str], desired: list[str], active: bool) -> None:
        for line in desired:
            if line not in current:
                checked(self._run, "ufw", *line.split(), "comment", f"k8n: {line}")
        # List the rules again before deleting the obsolete ones: ufw may already have replaced one with an equivalent
        # new rule.
        for line in self.current() if set(current) - set(desired) else ():
            if line not in desired:
                checked(self._run, "ufw", *line.replace("allow", "delete allow", 1).split())

    def start(self) -> None:
        checked(self._run, "ufw", "--force", "enable")


def _allow(ports: Sequence[Ports], source: str) -> Iterator[str]:
    for protocol in ("tcp", "udp"):
        texts = [each.text(":") for each in ports if each.protocol == protocol]
        for at in range(0, len(texts), _PER_RULE):
            yield f"allow proto {protocol} from {source or 'any'} to any port {','.join(texts[at : at + _PER_RULE])}"


def _admits(line: str, ports: Sequence[int]) -> bool:
    ranges = re.findall(r"(\d+)(?::(\d+))?", line.partition(" port ")[2])
    return " proto tcp " in line and any(
        int(first) <= port <= int(last or first) for first, last in ranges for port in ports
    )

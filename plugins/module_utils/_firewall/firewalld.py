# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Manage the cluster's rules in firewalld.

The rules are firewalld policies, because those apply in every zone and can be written before firewalld starts.
firewalld 2 applies a forwarding policy only if its source or destination is bound to a zone, so the pod subnets get
their own zone.
"""

from __future__ import annotations

import re
import time
from pathlib import Path
from typing import Sequence

from .model import FirewallError, Ports, Rules, Run, Ssh, checked, routes_to_pods

# The firewalld policies that this module writes, each with its egress zone.
_POLICIES = {"k8n-ssh": "HOST", "k8n-input": "HOST", "k8n-forward": "ANY"}
_ZONE = "k8n-pods"
_SOURCE = re.compile(r'<source address="[^"]*"/>')
_PENDING = "(not loaded yet)"
_START_ATTEMPTS = 10
_FILE = """\
<?xml version="1.0" encoding="utf-8"?>
<policy target="CONTINUE">
  <description>Written by k8n.cluster.prepare, which overwrites changes.</description>
  <ingress-zone name="ANY"/>
  <egress-zone name="{egress}"/>
{rules}</policy>
"""
_ZONE_FILE = """\
<?xml version="1.0" encoding="utf-8"?>
<zone target="ACCEPT">
  <description>Written by k8n.cluster.prepare, which overwrites changes.</description>
{rules}</zone>
"""


class Firewalld:
    """The Backend for firewalld. Each rule is a line with the policy or zone name, followed by the XML."""

    disable: Sequence[str] = ("systemctl", "disable", "--now", "firewalld.service")

    def __init__(self, run: Run, root: Path) -> None:
        self._run = run
        self._library = root / "usr/lib/firewalld"
        self._directory = root / "etc/firewalld/policies"
        self._zone = root / f"etc/firewalld/zones/{_ZONE}.xml"
        # A marker file that exists from the first write until the reload, so that a rerun completes an interrupted run.
        self._pending = root / "run/k8n-firewalld-pending"

    def installed(self) -> bool:
        return (self._library / "zones/public.xml").exists()

    def active(self) -> bool:
        return self._run(["systemctl", "is-active", "firewalld.service"])[0] == 0

    def current(self) -> list[str]:
        lines = [_PENDING] if self._pending.exists() else []
        for name in _POLICIES:
            path = self._directory / f"{name}.xml"
            if path.exists():
                # Join the lines, because firewall-cmd may have reformatted the file with one XML element per line.
                text = "".join(map(str.strip, path.read_text(encoding="utf-8").splitlines()))
                lines += [
                    f"{name} <rule{each.partition('</rule>')[0]}</rule>"
                    for each in text.split("<rule")[1:]
                ]
        return lines + [f"{_ZONE} {each}" for each in _sources(self._zone)]

    def desired(self, rules: Rules, ssh: Ssh, current: list[str], active: bool) -> list[str]:
        if self.installed() and not (self._library / "policies").is_dir():
            raise FirewallError(
                "This firewalld does not support policies; expected version 0.9 or later. Upgrade it, or set "
                "prepare_firewall to none and apply the fix that preflight prints."
            )
        lines = [line for line in current if line.startswith("k8n-ssh ")]
        lines += [_rule("k8n-input", match=_port(each)) for each in rules.public_ports]
        matches = [*map(_port, rules.ports), *(['<protocol value="4"/>'] if rules.ipip else [])]
        lines += [
            _rule("k8n-input", source, match=each) for source in rules.sources for each in matches
        ]
        lines += [_rule(name, pods) for name in ("k8n-input", "k8n-forward") for pods in rules.pods]
        lines += [_rule("k8n-forward", source, pods) for source, pods in routes_to_pods(rules)]
        # Do not add a pod subnet to our zone if it is already in another one. A source can be in only one zone, and the
        # forwarding policy works with any.
        others = set(self._zone.parent.glob("*.xml")) - {self._zone}
        bound = {each for path in others for each in _sources(path)}
        sources = (f'<source address="{pods}"/>' for pods in rules.pods)
        lines += [f"{_ZONE} {each}" for each in sources if each not in bound]
        if not active or set(lines) != set(current):
            # Keep SSH open. If firewalld is active, the reload discards runtime-only rules, which may be what admits
            # this session, so add a permanent rule for this client's address only. Otherwise allow any address.
            client = ssh.connection.partition(" ")[0].partition("%")[0] if active else ""
            for match in (_port(Ports("tcp", port, port)) for port in ssh.ports):
                if _rule("k8n-ssh", match=match) not in lines:
                    lines.append(_rule("k8n-ssh", client, match=match))
        return list(dict.fromkeys(lines))

    def write(self, current: list[str], desired: list[str], active: bool) -> None:
        self._pending.touch()
        for name, egress in _POLICIES.items():
            _write(self._directory / f"{name}.xml", _FILE, desired, egress)
        _write(self._zone, _ZONE_FILE, desired)
        # Validate before loading: if any configuration file is invalid, firewalld falls back to its defaults, which
        # admit only port 22.
        checked(self._run, "firewall-offline-cmd", "--check-config")
        if active:
            checked(self._run, "firewall-cmd", "--reload")
        self._pending.unlink()

    def start(self) -> None:
        checked(self._run, "systemctl", "start", "firewalld.service")
        # Wait until firewalld has loaded its rules, which can be after the unit is active. Before that, a successful
        # SSH login would not prove that the rules admit it.
        for _attempt in range(_START_ATTEMPTS):
            if self._run(["firewall-cmd", "--state"])[0] == 0:
                return
            time.sleep(1)
        checked(self._run, "firewall-cmd", "--state")


def _sources(zone: Path) -> list[str]:
    text = zone.read_text(encoding="utf-8") if zone.exists() else ""
    return _SOURCE.findall(re.sub(r"(?s)<rule.*?</rule>", "", text))


def _write(path: Path, template: str, lines: list[str], egress: str = "") -> None:
    rules = "".join(
        f"  {line.partition(' ')[2]}\n" for line in lines if line.startswith(f"{path.stem} ")
    )
    path.parent.mkdir(mode=0o750, parents=True, exist_ok=True)
    partial = path.with_suffix(".tmp")
    partial.write_text(template.format(egress=egress, rules=rules), encoding="utf-8")
    partial.replace(path)


def _port(ports: Ports) -> str:
    return f'<port port="{ports.text("-")}" protocol="{ports.protocol}"/>'


def _rule(policy: str, source: str = "", destination: str = "", match: str = "") -> str:
    ends = (("source", source), ("destination", destination))
    addresses = "".join(f'<{end} address="{cidr}"/>' for end, cidr in ends if cidr)
    family = f' family="ipv{6 if ":" in addresses else 4}"' if addresses else ""
    return f"{policy} <rule{family}>{addresses}{match}<accept/></rule>"

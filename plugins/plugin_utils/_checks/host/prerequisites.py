# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the host meets the prerequisites that _kubespray/settings/prerequisites.py derives from the settings."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import problem_of

from ..._kubespray.settings.prerequisites import address_range
from ..._text.outside import address
from ..._text.versions import version
from ..._text.words import some
from ..isolation import isolated
from ..model import Check, Finding, Host, Skipped, Stage, Unknown
from ..reasons import NO_SETTINGS

_INTERFACE, _ADDRESS, _SYSTEM = "interface_missing", "node_address_conflict", "prerequisite_missing"
CHECKS = (
    Check(
        _INTERFACE,
        "the interfaces and bind addresses in the settings exist",
        "block",
        Stage.NETWORK,
    ),
    Check(
        _ADDRESS,
        "the node's addresses are consistent with virtual IPs, pools and allow lists",
        "block",
        Stage.NETWORK,
    ),
    Check(
        _SYSTEM,
        "the system meets the requirements of the runtime, network plugin and add-ons",
        "block",
        Stage.SOFTWARE,
    ),
)
USES = ("network", "system")


class _NotKnownError(Exception):
    """A prerequisite cannot be evaluated. The message gives the reason."""


class _Facts(NamedTuple):
    found: Mapping[str, Any]
    host: Host

    def get(self, *keys: str) -> Any:
        value: Any = self.found
        for key in keys:
            value = value.get(key)
            if value is None:
                raise _NotKnownError(f"The host's probe result has no value for {'.'.join(keys)}.")
        return value

    def names(self) -> list[str]:
        return [each["name"] for each in self.get("network", "interfaces")]

    def networks(self, interface: str | None = None) -> list[str]:
        """Return the addresses of `interface`, or of all interfaces, in CIDR notation."""
        listed = self.get("network", "interfaces")
        return [
            net for each in listed if interface in (None, each["name"]) for net in each["addresses"]
        ]

    def addresses(self, interface: str | None = None) -> list[str]:
        return [each.partition("/")[0] for each in self.networks(interface)]

    def node_addresses(self) -> list[str]:
        """Return the node's primary addresses only, because a running node may also hold the virtual IP."""
        given = [
            known for name in ("ip", "ip6") if (known := address(self.host.variables.get(name)))
        ]
        return given or self.addresses(self.get("network", "default", "dev"))[:1]

    def lacks(self, match: object) -> str:
        """Return "" if `match` is true, or else a description of the host's interfaces and addresses."""
        if match:
            return ""
        return some((f"{name} ({some(self.networks(name))})" for name in self.names()), 5) or "none"


def _within(addresses: list[str], ranges: list[str]) -> str:
    """Return the first address that is in one of the ranges, or "" if there is none."""
    bounds = [found for each in ranges if (found := address_range(each))]
    for each in addresses:
        own = address_range(each)
        if own and any(first <= own[0] <= last for first, last in bounds):
            return each
    return ""


def _matches(patterns: list[str], texts: list[str]) -> bool:
    # The patterns are Go regular expressions. Report unknown for those that Python would misread: POSIX classes
    # ([:alpha:]) and references to the pod's environment ($(NAME)).
    try:
        if not any("[:" in each or "$(" in each for each in patterns):
            return any(re.search(each, text) for each in patterns for text in texts)
    except re.error:
        pass
    raise _NotKnownError(f"Cannot evaluate the pattern {','.join(patterns)}.")


def _interface(value: str, facts: _Facts) -> str:
    if "$(" in value:
        raise _NotKnownError(
            f"{value} cannot be checked because it is expanded only inside the pod."
        )
    return facts.lacks(facts.get("interfaces", value) or value in facts.addresses())


def _interface_pattern(value: str, facts: _Facts) -> str:
    # Unescape backslashes: Kubespray puts the value into a double-quoted YAML string.
    return facts.lacks(_matches([value.replace("\\\\", "\\")], facts.names() + facts.addresses()))


def _interface_list(value: str, facts: _Facts) -> str:
    return facts.lacks(_matches(value.replace("\\\\", "\\").split(","), facts.names()))


def _autodetection(value: str, facts: _Facts) -> str:
    method, _equals, argument = value.partition("=")
    if method == "interface":
        return _interface_list(argument, facts)
    return facts.lacks(method != "cidr" or _within(facts.addresses(), argument.split(",")))


def _local_address(value: str, facts: _Facts) -> str:
    if not address(value):
        return ""
    parsed = ipaddress.ip_address(value)
    return facts.lacks(
        parsed.is_unspecified or parsed.is_loopback or str(parsed) in facts.addresses()
    )


def _on_link(value: str, facts: _Facts, interface: str | None = None) -> str:
    if not address(value):
        raise _NotKnownError(f"{value} is not an IP address.")
    return facts.lacks(_within([value], facts.networks(interface) or facts.networks()))


def _reserved(value: str, facts: _Facts) -> str:
    return _within(facts.node_addresses(), [value])


def _not_allowed(value: str, facts: _Facts) -> str:
    return facts.lacks("any" in value.split() or _within(facts.addresses(), value.split()))


def _old_glibc(static: str, facts: _Facts) -> object:
    return (
        static.lower() in ("false", "no")
        and version(facts.get("glibc")) < (2, 34)
        and facts.get("glibc")
    )


def _no_ntp(package: str, facts: _Facts) -> bool:
    since = {"ubuntu": (24,), "debian": (13,)}.get(facts.get("system", "os", "id"))
    return (
        package == "ntp"
        and since is not None
        and version(facts.get("system", "os", "version")) >= since
    )


class _Kind(NamedTuple):
    """A kind of prerequisite, such as "this interface exists".

    `violated(value, facts)` returns something true if the host does not meet it. `message` and `fix` are format strings
    with the fields variable, value and found (the result of `violated`).
    """

    check: str
    violated: Callable[[str, _Facts], object]
    message: str
    fix: str
    severity: str = "block"


_NO_MATCH = (
    "{variable} is {value}, which matches no interface of this host. The host has {found}.",
    "Correct {variable}, or configure that interface on the host.",
)
_TAKEN = (
    "{variable} ({value}) conflicts with this node's own address, {found}.",
    "Use addresses in {variable} that are not assigned to any host.",
)
KINDS = {
    "interface": _Kind(_INTERFACE, _interface, *_NO_MATCH),
    "interface_pattern": _Kind(_INTERFACE, _interface_pattern, *_NO_MATCH),
    "interface_list": _Kind(_INTERFACE, _interface_list, *_NO_MATCH),
    "autodetection": _Kind(_INTERFACE, _autodetection, *_NO_MATCH),
    "local_address": _Kind(
        _INTERFACE, _local_address, _NO_MATCH[0], "Set {variable} to each host's own address."
    ),
    "reserved": _Kind(_ADDRESS, _reserved, *_TAKEN),
    "pool": _Kind(_ADDRESS, _reserved, *_TAKEN, "warn"),
    "on_link": _Kind(
        _ADDRESS,
        _on_link,
        "{variable}: host-gw requires one layer 2 network for all nodes, "
        "but the node at {value} is outside this host's subnets ({found}).",
        "Change {variable}, unless both subnets are on the same link.",
        "warn",
    ),
    "announced": _Kind(
        _ADDRESS,
        lambda value, facts: _on_link(value, facts, facts.host.variables.get("kube_vip_interface")),
        "{variable} ({value}) is outside the subnet of the interface on which kube-vip announces it with ARP, so other "
        "hosts may have no route to it. This host has {found}.",
        "Choose an unused address in that subnet, or correct kube_vip_interface.",
        "warn",
    ),
    "allowed": _Kind(
        _ADDRESS,
        _not_allowed,
        "{variable} includes no address of this control plane host, so the kubelets cannot exchange traffic with its "
        "API server. The host has {found}.",
        "Add the address of each control plane host to {variable}.",
    ),
    "file": _Kind(
        _SYSTEM,
        lambda value, facts: not facts.get("files", value),
        "{value} ({variable}) does not exist on this host, and Kubespray does not create it.",
        "Copy the file to the host, or correct {variable}.",
    ),
    "device": _Kind(
        _SYSTEM,
        lambda value, facts: not facts.get("files", value),
        "{variable} requires {value}, which this host lacks, so sandboxed pods cannot start on it.",
        "Enable hardware virtualization, or nested virtualization if the host is a VM.",
        "warn",
    ),
    "kernel": _Kind(
        _SYSTEM,
        lambda value, facts: (
            version(kernel := facts.get("system", "kernel")) < version(value) and kernel
        ),
        "The kernel is {found}, but the release in {variable} requires {value} or later, or equivalent backports.",
        "Upgrade the kernel and reboot the host.",
        "warn",
    ),
    "generic_kernel": _Kind(
        _SYSTEM,
        lambda _value, facts: facts.get("system", "kernel").endswith("-kvm"),
        "{variable} requires {value}, which Ubuntu's kvm kernel lacks.",
        "Install the generic kernel and reboot the host.",
        "warn",
    ),
    "cpu": _Kind(
        _SYSTEM,
        lambda _value, facts: some(facts.get("cpu_lacks"), 7),
        "The release in {variable} requires an {value} CPU, but this host's lacks {found}.",
        "Choose a newer CPU model in the hypervisor, or set {variable} to a 3.30 release.",
    ),
    "dnf_python": _Kind(
        _SYSTEM,
        lambda value, facts: version(found := facts.get("dnf_python")) < version(value) and found,
        "dnf runs on Python {found}, but Ansible's dnf module requires {value}, whatever ansible_python_interpreter "
        "is. Kubespray could not install packages.",
        "Install release 9 or later of this distribution.",
    ),
    "glibc": _Kind(
        _SYSTEM,
        _old_glibc,
        "This host has {found}, but the default containerd binary requires glibc 2.34 or later.",
        "Set {variable}: true.",
    ),
    # Only a warning, because the audit decides with the waivers of access_ip_ping.
    "ping": _Kind(
        _SYSTEM,
        lambda _value, facts: not facts.get("ping"),
        "This host has no ping, which Kubespray runs but does not install on a new host. The deployment will stop at "
        "the check access_ip_ping.",
        "Install iputils-ping (Debian, Ubuntu) or iputils, or set {variable}: false.",
        "warn",
    ),
    "ntp_package": _Kind(
        _SYSTEM,
        _no_ntp,
        "{variable} is {value}, which this operating system has replaced with ntpsec.",
        "Set {variable}: ntpsec.",
        "warn",
    ),
    "resolved_list": _Kind(
        _SYSTEM,
        lambda value, facts: not value.startswith("[") and facts.get("resolved"),
        "This host runs systemd-resolved, and Kubespray fails to configure it, because {variable} is not a list.",
        "Set {variable}: [{value}].",
    ),
    "not_flatcar": _Kind(
        _SYSTEM,
        lambda _value, facts: facts.get("system", "os", "id") == "flatcar",
        "{variable}: {value} does not work on Flatcar.",
        "Remove {variable} to use the default.",
        "warn",
    ),
}


def _entries(host: Host) -> Iterator[tuple[str, str, str | None]]:
    """Yield (kind, variable, value) for each prerequisite of this host."""
    for entry in host.settings.get("prerequisites") or ():
        value = host.variables.get(entry["variable"], entry["value"])
        if entry["on"] in ("all", *host.groups) and value != "":
            yield entry["kind"], entry["variable"], value


def wants(host: Host) -> dict[str, Any]:
    return {
        key: [value for kind, _variable, value in _entries(host) if kind in kinds and value]
        for key, kinds in (
            ("required_interfaces", ["interface"]),
            ("required_files", ["file", "device"]),
        )
    }


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Report each prerequisite that the host does not meet. `found` comes from module_utils/_host/prerequisites.py."""
    if host.settings.get("prerequisites") is None:
        yield from (Unknown(check.id, NO_SETTINGS) for check in CHECKS)
        return
    used = set()
    for name, variable, value in _entries(host):
        kind = KINDS[name]
        used.add(kind.check)
        yield from isolated(kind.check, _apply, kind, variable, value, _Facts(found, host))
    yield from (
        Skipped(check.id, "This check does not apply to the host's settings.")
        for check in CHECKS
        if check.id not in used
    )


def _apply(kind: _Kind, variable: str, value: str | None, facts: _Facts) -> Iterator[Finding]:
    if value is None:
        yield Unknown(
            kind.check,
            f"{variable} cannot be evaluated because it uses host facts or an undefined variable.",
        )
        return
    try:
        if found := kind.violated(value, facts):
            words = {"variable": variable, "value": value, "found": found}
            yield problem_of(
                kind.check, kind.severity, kind.message.format(**words), kind.fix.format(**words)
            )
    except _NotKnownError as exc:
        yield Unknown(kind.check, str(exc))

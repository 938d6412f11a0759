# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Detect identifiers that should be unique but are shared, typically because hosts were cloned."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._hostname import prepare
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    Problem,
    on_host,
    problem_of,
)

from ..._ssh.reasons import REPLACE_KEY, filled
from ..isolation import isolated_by_place
from ..model import BETWEEN, Check, Finding, Skipped, Stage, Unknown
from .names import listed, texts


@dataclass(frozen=True)
class _Kind:
    """A kind of identifier that should be unique per host, such as the machine-id.

    `key` is its key in the "identity" data that node_probe collects on a host.
    """

    check: Check
    key: str
    what: str
    matters: str
    fix: str


_BUT_ONE = "all of these hosts but one"
_KINDS = (
    _Kind(
        Check(
            "hostname_duplicate",
            "the hostname is unique",
            "warn",
            Stage.NAMES,
            BETWEEN,
            fixed_by_prepare="hostname",
        ),
        "hostname",
        "the hostname",
        "their logs and reports cannot be told apart",
        Fix("Set each hostname to the inventory name.", [prepare()]),
    ),
    _Kind(
        Check(
            "machine_id_duplicate",
            "the machine-id is unique",
            "block",
            Stage.NAMES,
            BETWEEN,
        ),
        "machine_id",
        "the machine-id",
        "systemd derives tunnel MAC addresses (flannel.1, vxlan.calico) from the machine-id, and DHCP may lease the "
        "same address to these hosts, so pods on different hosts cannot reach each other",
        Fix(
            "Generate a new machine-id and reboot.",
            [
                on_host("rm -f /etc/machine-id /var/lib/dbus/machine-id", _BUT_ONE),
                on_host("systemd-machine-id-setup", _BUT_ONE),
                on_host("reboot", _BUT_ONE),
            ],
        ),
    ),
    _Kind(
        Check(
            "product_uuid_duplicate",
            "the product UUID is unique",
            "warn",
            Stage.NAMES,
            BETWEEN,
        ),
        "product_uuid",
        "the product UUID",
        "kubeadm requires a unique UUID on every node",
        "Give each of these virtual machines a unique UUID in the hypervisor (libvirt: delete the <uuid> line from "
        "the clone's domain XML).",
    ),
    _Kind(
        Check(
            "mac_duplicate",
            "the MAC addresses are unique",
            "warn",
            Stage.NAMES,
            BETWEEN,
        ),
        "macs",
        "the MAC address",
        "on a shared network, packets can reach the wrong host",
        "Give each of these virtual machines unique MAC addresses in the hypervisor; duplicates in separate networks "
        "are harmless.",
    ),
    _Kind(
        Check(
            "host_key_duplicate",
            "the SSH host keys are unique",
            "warn",
            Stage.REACH,
            BETWEEN,
        ),
        "host_keys",
        "the SSH host key",
        "anyone who controls one of these hosts can impersonate the others",
        filled(
            Fix(
                "Generate new SSH host keys. Then replace them in known_hosts, substituting each host's address for "
                "ADDRESS.",
                [
                    on_host("rm /etc/ssh/ssh_host_*_key*; ssh-keygen -A", _BUT_ONE),
                    on_host("systemctl restart ssh || systemctl restart sshd", _BUT_ONE),
                    *REPLACE_KEY,
                ],
            ),
            "ADDRESS",
        ),
    ),
)
CHECKS = tuple(kind.check for kind in _KINDS)

# Placeholder UUIDs that firmware reports if the vendor did not set one.
_NO_UUID = frozenset({
    "00000000-0000-0000-0000-000000000000", "ffffffff-ffff-ffff-ffff-ffffffffffff",
    "03000200-0400-0500-0006-000700080009", "not settable", "not present",
})  # fmt: skip
# MAC addresses that are shared by design: that of all Calico interfaces, and VRRP's virtual ones.
_SHARED_MAC = re.compile(r"ee:ee:ee:ee:ee:ee|00:00:5e:00:0[12]:[0-9a-f]{2}", re.IGNORECASE)


def judge(
    identities: Mapping[str, Mapping[str, Any] | None],
) -> Iterator[tuple[str, Finding]]:
    """Yield (host, finding) for identifiers that several hosts share.

    `identities` maps each host to the "identity" data from node_probe, or to None if that is missing.
    """
    if len(identities) < 2:
        for host in identities:
            for check in CHECKS:
                yield host, Skipped(check.id, "There is no other host to compare with.")
        return
    for kind in _KINDS:
        yield from isolated_by_place(
            dict.fromkeys(identities, kind.check.id), _duplicates, kind, identities
        )


def _duplicates(
    kind: _Kind, identities: Mapping[str, Mapping[str, Any] | None]
) -> Iterator[tuple[str, Finding]]:
    copies: set[str] = set()
    values = {host: _values(kind, identity) for host, identity in identities.items()}
    for hosts, shared in _shared(values):
        # Containers share the product UUID of the underlying machine without being clones.
        if kind.key == "product_uuid" and _one_kernel([identities[host] for host in hosts]):
            continue
        problem = _problem(kind, hosts, shared)
        copies.update(hosts)
        yield from ((host, problem) for host in hosts)
    for host, own in values.items():
        if not own and host not in copies:
            yield host, _not_known(kind, identities[host])


def _values(kind: _Kind, identity: Mapping[str, Any] | None) -> list[str]:
    given = identity.get(kind.key) if isinstance(identity, Mapping) else None
    values = texts(given if isinstance(given, list) else [given])
    if kind.key == "macs":
        values = [value for value in values if not _SHARED_MAC.fullmatch(value)]
    if kind.key == "product_uuid":
        values = [value.lower() for value in values if value.lower() not in _NO_UUID]
    return values


def _shared(values: Mapping[str, list[str]]) -> Iterator[tuple[tuple[str, ...], list[str]]]:
    """Yield (hosts, values) for each set of hosts that share one or more values."""
    owners: dict[str, list[str]] = {}
    for host, own in values.items():
        for value in own:
            owners.setdefault(value, []).append(host)
    sets: dict[tuple[str, ...], list[str]] = {}
    for value, hosts in owners.items():
        if len(hosts) > 1:
            sets.setdefault(tuple(hosts), []).append(value)
    yield from sets.items()


def _one_kernel(identities: list[Mapping[str, Any] | None]) -> bool:
    """Return whether all the hosts run on the same kernel, judging by its boot ID."""
    boots = {identity.get("boot_id") for identity in identities if isinstance(identity, Mapping)}
    return len(boots) == 1 and None not in boots


def _problem(kind: _Kind, hosts: tuple[str, ...], shared: list[str]) -> Problem:
    what = kind.what
    if len(shared) > 1:
        what += "es" if what.endswith("s") else "s"
    return problem_of(
        kind.check.id,
        kind.check.severity,
        f"{len(hosts)} hosts have {what} {', '.join(shared)}: {listed(hosts)}. Each should have its own: "
        f"{kind.matters}.",
        kind.fix,
    )


def _not_known(kind: _Kind, identity: Mapping[str, Any] | None) -> Unknown:
    if not isinstance(identity, Mapping):
        return Unknown(kind.check.id, "The host did not report its identifiers.")
    reason = f"The host did not report {kind.what}"
    if kind.key == "product_uuid":
        reason += ": it is not set, or is readable only by root"
    return Unknown(kind.check.id, f"{reason}.")

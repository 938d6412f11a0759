# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for detecting cloned hosts, which share identifiers that should be unique."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import clones
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Skipped,
    Unknown,
    by_place,
)


def judged(hosts: Any, *more: Any) -> dict[str, list[Any]]:
    """Return the findings for each host."""
    return {**{host: [] for host in hosts}, **by_place(clones.judge(hosts, *more))}


def identity(number: int, **other: Any) -> dict[str, Any]:
    return {
        "hostname": f"n{number}",
        "machine_id": f"{number:032x}",
        "product_uuid": f"{number:08x}-1111-2222-3333-444455556666",
        "boot_id": f"boot-{number}",
        "macs": [f"52:54:00:00:00:{number:02x}"],
        "host_keys": [f"SHA256:{number}"],
        **other,
    }


def test_hosts_with_unique_identifiers_pass() -> None:
    assert judged({f"n{number}": identity(number) for number in range(3)}) == {
        "n0": [],
        "n1": [],
        "n2": [],
    }


@pytest.mark.parametrize(
    ("key", "value", "check", "severity", "message"),
    [
        (
            "hostname", "debian", "hostname_duplicate", "warn",
            "2 hosts have the hostname debian: n1, n2. Each should have its own: their logs and reports cannot be "
            "told apart.",
        ),
        (
            "machine_id", "abc", "machine_id_duplicate", "block",
            "2 hosts have the machine-id abc: n1, n2. Each should have its own: systemd derives tunnel MAC addresses "
            "(flannel.1, vxlan.calico) from the machine-id, and DHCP may lease the same address to these hosts, so "
            "pods on different hosts cannot reach each other.",
        ),
        (
            "product_uuid", "AB-CD", "product_uuid_duplicate", "warn",
            "2 hosts have the product UUID ab-cd: n1, n2. Each should have its own: kubeadm requires a unique UUID "
            "on every node.",
        ),
        (
            "macs", ["52:54:00:ff:ff:01", "52:54:00:ff:ff:02"], "mac_duplicate", "warn",
            "2 hosts have the MAC addresses 52:54:00:ff:ff:01, 52:54:00:ff:ff:02: n1, n2. Each should have its own: "
            "on a shared network, packets can reach the wrong host.",
        ),
        (
            "host_keys", ["SHA256:x"], "host_key_duplicate", "warn",
            "2 hosts have the SSH host key SHA256:x: n1, n2. Each should have its own: anyone who controls one of "
            "these hosts can impersonate the others.",
        ),
    ],
)  # fmt: skip
def test_duplicate_identifier_is_reported_only_on_the_hosts_that_share_it(
    key: str, value: object, check: str, severity: str, message: str
) -> None:
    found = judged(
        {"n0": identity(0), "n1": identity(1, **{key: value}), "n2": identity(2, **{key: value})}
    )
    assert found["n0"] == []
    assert found["n1"] == found["n2"]
    [problem] = found["n1"]
    assert isinstance(problem, dict)
    assert (problem["id"], problem["severity"], problem["message"]) == (check, severity, message)


def test_duplicate_machine_id_finding_lists_the_commands_that_regenerate_it() -> None:
    found = judged({f"n{number}": identity(number, machine_id="abc") for number in (1, 2)})
    [problem] = found["n1"]
    assert isinstance(problem, dict)
    assert problem["fix"] == (
        "Generate a new machine-id and reboot.\n"
        "Run on all of these hosts but one as root:\n"
        "  rm -f /etc/machine-id /var/lib/dbus/machine-id\n"
        "  systemd-machine-id-setup\n"
        "  reboot"
    )


def test_fix_for_duplicate_ssh_host_keys_restarts_sshd_and_removes_the_known_hosts_entry() -> None:
    found = judged({f"n{number}": identity(number, host_keys=["SHA256:x"]) for number in (1, 2)})
    [problem] = found["n1"]
    assert isinstance(problem, dict)
    assert [(each["where"], each["line"]) for each in problem["commands"][1:3]] == [
        ("all of these hosts but one", "systemctl restart ssh || systemctl restart sshd"),
        ("the control node", "ssh-keygen -R ADDRESS -f known_hosts"),
    ]


def test_two_groups_of_clones_are_reported_separately() -> None:
    ids = {"a": "x", "b": "x", "c": "y", "d": "y", "e": "z"}
    found = judged(
        {host: identity(number, machine_id=ids[host]) for number, host in enumerate(ids)}
    )
    said = {
        host: [each["message"].partition(". ")[0] for each in own if isinstance(each, dict)]
        for host, own in found.items()
    }
    assert said == {
        "a": ["2 hosts have the machine-id x: a, b"],
        "b": ["2 hosts have the machine-id x: a, b"],
        "c": ["2 hosts have the machine-id y: c, d"],
        "d": ["2 hosts have the machine-id y: c, d"],
        "e": [],
    }


def test_containers_on_one_machine_may_share_its_product_uuid() -> None:
    shared = {"product_uuid": "ab-cd", "boot_id": "one"}
    assert judged({f"n{number}": identity(number, **shared) for number in (1, 2)}) == {
        "n1": [],
        "n2": [],
    }
    assert judged({"n1": identity(1, **shared), "n2": identity(2, product_uuid="ab-cd")})["n1"]
    unknown = {**shared, "boot_id": None}
    assert judged({f"n{number}": identity(number, **unknown) for number in (1, 2)})["n1"]


@pytest.mark.parametrize("uuid", ["03000200-0400-0500-0006-000700080009", "Not Settable", None])
def test_placeholder_product_uuid_makes_the_duplicate_check_unknown(uuid: str | None) -> None:
    found = judged({f"n{number}": identity(number, product_uuid=uuid) for number in (1, 2)})
    reason = "The host did not report the product UUID: it is not set, or is readable only by root."
    assert found["n1"] == [Unknown("product_uuid_duplicate", reason)]


@pytest.mark.parametrize("mac", ["ee:ee:ee:ee:ee:ee", "00:00:5E:00:01:33", "00:00:5e:00:02:0a"])
def test_shared_calico_or_vrrp_mac_address_is_not_reported_as_a_duplicate(mac: str) -> None:
    hosts = {f"n{number}": identity(number) for number in (1, 2)}
    for host in hosts.values():
        host["macs"].append(mac)
    assert judged(hosts) == {"n1": [], "n2": []}


def test_duplicate_checks_are_unknown_for_a_host_that_reports_no_identifiers() -> None:
    found = judged({"n1": None, "n2": identity(2), "n3": {}})
    assert found["n1"] == [
        Unknown(check.id, "The host did not report its identifiers.") for check in clones.CHECKS
    ]
    assert found["n2"] == []
    assert Unknown("machine_id_duplicate", "The host did not report the machine-id.") in found["n3"]


def test_duplicate_identifier_checks_are_skipped_for_a_single_host() -> None:
    reason = "There is no other host to compare with."
    assert judged({"n1": identity(1)}) == {
        "n1": [Skipped(check.id, reason) for check in clones.CHECKS]
    }


def test_untrusted_identifiers_are_sanitised_and_truncated() -> None:
    evil = "\x1b[31m" + "x" * 5000
    found = judged({"n1": identity(1, hostname=evil), "n2": identity(2, hostname=evil)})
    [problem] = found["n1"]
    assert isinstance(problem, dict)
    assert problem["message"].startswith("2 hosts have the hostname ?[31mxxx")
    assert len(problem["message"]) < 300
    strange: dict[str, Any] = {
        "macs": 5,
        "host_keys": [None, 7],
        "hostname": ["n"],
        "machine_id": {},
    }
    assert len(judged({"n1": identity(1, **strange), "n2": identity(2)})["n1"]) == 3


def test_duplicate_identifier_finding_names_100_hosts_and_counts_the_rest() -> None:
    found = judged({f"n{number}": identity(number, machine_id="a") for number in range(250)})
    [problem] = found["n7"]
    assert isinstance(problem, dict)
    assert "n98, n99 and 150 more. Each should" in problem["message"]

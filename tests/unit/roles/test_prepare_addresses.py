# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test which addresses prepare writes for a host in that host's /etc/hosts."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.templates import (
    trusted,
)

VARIABLES = yaml.safe_load(
    (Path(__file__).parents[3] / "roles/prepare/vars/main.yml").read_text(encoding="utf-8")
)


@pytest.mark.parametrize(
    ("given", "addresses"),
    [
        ({"ip": "10.1.1.1", "ansible_host": "192.0.2.1"}, ["10.1.1.1"]),
        ({"ansible_host": "192.0.2.1"}, ["192.0.2.1"]),
        ({"ip": "10.1.1.1", "ip6": "fd00::1"}, ["10.1.1.1", "fd00::1"]),
        ({"ip6": "fd00::1", "ansible_host": "192.0.2.1"}, ["192.0.2.1", "fd00::1"]),
        # An IPv6-only host that is reached by its DNS name.
        ({"ip6": "fd00::1", "ansible_host": "n1.example.org", "ipv4_stack": False}, ["fd00::1"]),
        ({"ansible_host": "fd00::1", "ipv4_stack": False}, ["fd00::1"]),
        ({}, []),
    ],
)
def test_etc_hosts_entry_uses_ip_and_ip6_and_falls_back_to_ansible_host(
    given: dict[str, object], addresses: list[str]
) -> None:
    names = ("_prepare_addresses", "_prepare_address6")
    variables = {name: trusted(VARIABLES[name]) for name in names}
    templar = Templar(DataLoader(), variables={**variables, **given})
    assert templar.template(variables["_prepare_addresses"]) == addresses

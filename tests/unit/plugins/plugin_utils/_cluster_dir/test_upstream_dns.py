# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for choosing a new cluster's upstream DNS servers from the hosts' name servers."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.upstream_dns import shared


@pytest.mark.parametrize(
    ("hosts", "expected"),
    [
        (
            ["127.0.0.53 192.0.2.2 192.0.2.1", "192.0.2.1 192.0.2.2 192.0.2.3"],
            "192.0.2.2 192.0.2.1",
        ),
        (["169.254.25.10 10.233.0.3 10.96.0.10 192.0.2.1"], "192.0.2.1"),
        (["2001:db8::1 192.0.2.1"], "192.0.2.1"),
        (["::1 fe80::1%eth0 2001:db8::1"], "2001:db8::1"),
        (["192.0.2.1", "192.0.2.2"], ""),
        (["{{secret}} 2001:db8::1%{{secret}}"], ""),
    ],
)
def test_upstream_dns_uses_only_external_name_servers_that_all_hosts_share(hosts, expected):
    files = ["".join(f"nameserver {each}\r\n" for each in host.split()) for host in hosts]
    assert shared(files, ["", "10.96.0.0/12"]) == expected.split()

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Choose upstream_dns_servers for a new cluster.

Without that variable, the DNS pods forward queries to the servers in the host's resolv.conf. Kubespray's last play adds
the cluster DNS to that file, so a restarted DNS pod would forward to itself.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Sequence
from contextlib import suppress
from ipaddress import ip_address, ip_network
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._host.names import name_servers

from .._text.outside import address

# The generated file that sets upstream_dns_servers. Its name sorts first, so the user's files override it.
FILE = Path("group_vars/all/00-upstream-dns.yml")
# Kubespray's default cluster DNS addresses, which an earlier cluster may have left in resolv.conf.
_CLUSTER_DNS = ("169.254.25.10", "10.233.0.0/18", "fd85:ee78:d8a6:8607::1000/116")
_MAX_SERVERS = 3


def shared(resolv_confs: Sequence[str], cluster_dns: Iterable[str]) -> list[str]:
    """Return the non-cluster name servers that every resolv.conf lists. IPv6 is used only if there is no IPv4."""
    excluded = []
    for each in {*_CLUSTER_DNS, "127.0.0.0/8", "0.0.0.0", "::/127", "fe80::/10", *cluster_dns}:
        with suppress(ValueError):
            excluded.append(ip_network(each, strict=False))
    first, *others = ([*filter(None, map(address, name_servers(each)))] for each in resolv_confs)
    found = [
        server
        for server in dict.fromkeys(first)
        if all(server in each for each in others)
        and not any(ip_address(server) in each for each in excluded)
    ]
    return ([server for server in found if ":" not in server] or found)[:_MAX_SERVERS]


def text(servers: Sequence[str]) -> str:
    return (
        "---\n"
        "# The hosts' DNS servers before the first deployment. Without this setting, a restarted DNS pod forwards\n"
        "# to itself. If the servers change, edit this file, then plan and apply.\n"
        f"upstream_dns_servers: {json.dumps(servers)}\n"
    )

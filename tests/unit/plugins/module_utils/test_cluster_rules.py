# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that a reset deletes the cluster's packet filter rules, and only those."""

from __future__ import annotations

import shutil
import subprocess

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._firewall import cluster_rules

OWN = [
    "-P INPUT DROP",
    "-P FORWARD ACCEPT",
    "-P OUTPUT ACCEPT",
    "-N DOCKER-USER",
    "-A INPUT -p tcp -m tcp --dport 22 -j ACCEPT",
    '-A INPUT -p tcp -m tcp --dport 6443 -m comment --comment "to KUBE-API" -j ACCEPT',
]
CLUSTER = [
    "-N KUBE-FIREWALL",
    "-N cali-INPUT",
    '-I INPUT -m comment --comment "kubernetes service portals" -j KUBE-FIREWALL',
    "-A KUBE-FIREWALL -j cali-INPUT",
    '-A FORWARD -m comment --comment "cali:S93hcgKJrXEqnTfs" -j ACCEPT',
]


@pytest.mark.parametrize("program", ["iptables-nft", "iptables-legacy"])
def test_only_the_hosts_own_rules_and_policies_remain(program):
    def in_new_network(script, given=""):
        return subprocess.run(
            ["unshare", "--net", "sh", "-ec", script],
            input=given,
            capture_output=True,
            text=True,
            check=False,
        )

    setup = "; ".join(f"{program} {rule}" for rule in (*OWN, *CLUSTER))
    saved = shutil.which("unshare") and in_new_network(f"{setup}; {program}-save")
    if not saved or saved.returncode:
        pytest.skip(f"It needs root, unshare and {program}.")
    script = cluster_rules.restore_script(saved.stdout)
    left = in_new_network(f"{setup}; {program}-restore --noflush; {program} -S", f"{script}\n")
    assert left.stdout.splitlines() == OWN, left.stderr


def test_only_the_clusters_nftables_tables_are_deleted():
    tables = (
        "table inet filter\ntable ip kube-proxy\ntable ip6 kube-proxy\ntable ip my-kube-proxy\n"
    )
    assert [*cluster_rules.deletions(lambda argv: tables if argv[0] == "nft" else "")] == [
        (["nft", "-f", "-"], "delete table ip kube-proxy\ndelete table ip6 kube-proxy")
    ]

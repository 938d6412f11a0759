# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the choice of kube_proxy_mode for a new cluster."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import (
    proxy_mode,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.proxy_mode import Choice

DEBIAN_13 = "Linux 6.12.48+deb13-amd64\r\nnftables v1.1.3 (Commodore Bullmoose #4)\r\n"
FLANNEL = {"kube_network_plugin": "flannel"}


def host(variables, output=DEBIAN_13, is_node=True, address="192.0.2.1"):
    assert {*variables} <= {*proxy_mode.VARIABLES}
    return proxy_mode.Host(address, output, is_node, variables)


@pytest.mark.parametrize(
    ("variables", "mode", "reason"),
    [
        ({}, "iptables", "Calico"),
        ({"calico_nftable_mode": "Disabled"}, "iptables", "Calico"),
        ({"calico_nftable_mode": "Enabled"}, "nftables", "support it"),
        (FLANNEL, "nftables", "support it"),
        ({**FLANNEL, "kube_network_plugin": "kube-router"}, "nftables", "support it"),
        ({"kube_network_plugin": "cilium"}, "iptables", "not been tested"),
        ({**FLANNEL, "kube_proxy_masquerade_all": "True"}, "iptables", "masquerade_all"),
        ({**FLANNEL, "kube_proxy_strict_arp": "False"}, "nftables", "support it"),
        ({"kube_proxy_mode": "ipvs"}, "", "your variables"),
        ({"kube_proxy_strict_arp": "True"}, "", "kube_proxy_strict_arp"),
        ({"kube_proxy_scheduler": "lc"}, "", "kube_proxy_scheduler"),
        ({"kube_vip_lb_enable": "yes"}, "", "kube_vip_lb_enable"),
        ({"cilium_kube_proxy_replacement": "strict"}, "", "turns kube-proxy off"),
    ],
)
def test_mode_suits_the_settings(variables, mode, reason):
    choice = proxy_mode.choose([host(variables)], "1.36.0")
    assert choice.mode == mode
    assert reason in choice.reason


@pytest.mark.parametrize(
    ("output", "needs"),
    [
        ("Linux 4.18.0-553.el8_10.x86_64\nnftables v1.0.4 (Lester Gooch #3)\n", "Linux 5.13"),
        ("Linux 5.4.0-216-generic\nnftables v1.0.2\n", "Linux 5.13"),
        ("Linux 5.15.0-139-generic\nnftables v0.9.3 (Topsy)\n", "nft 1.0.1"),
        ("Linux 6.8.0\nenv: 'nft': No such file or directory\n", "nft 1.0.1"),
        ("", "Linux 5.13"),
    ],
)
@pytest.mark.parametrize("is_node", [True, False])
def test_one_old_host_selects_iptables(output, needs, is_node):
    old = host(FLANNEL, output, is_node, "192.0.2.2")
    assert proxy_mode.choose([host(FLANNEL), old], "1.36.0") == Choice(
        "iptables", f"nftables mode needs {needs} or later, which 192.0.2.2 lacks"
    )


def test_dedicated_etcd_host_does_not_count_as_a_calico_node():
    assert proxy_mode.choose([host(FLANNEL), host({}, is_node=False)], "1.36.0").mode == "nftables"


@pytest.mark.parametrize("kubernetes", ["1.35.8", ""])
def test_older_or_unknown_kubernetes_selects_iptables(kubernetes):
    assert proxy_mode.choose([host(FLANNEL)], kubernetes).mode == "iptables"

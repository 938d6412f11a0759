# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the choice of kube_proxy_mode for a new cluster, and the sample file that must not override it."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import (
    make,
    proxy_mode,
    record,
    write,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.login import Answer
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.proxy_mode import Choice

DEBIAN_13 = "Linux 6.12.48+deb13-amd64\r\nnftables v1.1.3 (Commodore Bullmoose #4)\r\n"
FLANNEL = {"kube_network_plugin": "flannel"}
SAMPLE = "group_vars/k8s_cluster/k8s-cluster.yml"
UPSTREAM = "kube_proxy_mode: ipvs\nkube_proxy_strict_arp: false\n"


def host(variables, output=DEBIAN_13, is_node=True, address="192.0.2.1"):
    assert {*variables} <= {*proxy_mode.VARIABLES}
    return Answer(address, "", "", "", output, True, False, (), is_node, variables)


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
        ({**FLANNEL, "kube_version": "1.35.8"}, "iptables", "1.36"),
        ({**FLANNEL, "kube_version": "unknown"}, "iptables", "1.36"),
        ({**FLANNEL, "kube_version": "1.36.0"}, "nftables", "support it"),
        ({**FLANNEL, "kube_proxy_strict_arp": "False"}, "nftables", "support it"),
        ({"kube_proxy_mode": "ipvs"}, "", "your variables"),
        ({"kube_proxy_strict_arp": "True"}, "", "kube_proxy_strict_arp"),
        ({"kube_proxy_scheduler": "lc"}, "", "kube_proxy_scheduler"),
        ({"kube_vip_lb_enable": "yes"}, "", "kube_vip_lb_enable"),
        ({"cilium_kube_proxy_replacement": "strict"}, "", "turns kube-proxy off"),
    ],
)
def test_mode_suits_the_settings(variables, mode, reason):
    choice = proxy_mode.choose([host(variables)], kubespray="2.32.1")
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
    assert proxy_mode.choose([host(FLANNEL), old], kubespray="2.32.1") == Choice(
        "iptables", f"nftables mode needs {needs} or later, which 192.0.2.2 lacks"
    )


def test_dedicated_etcd_host_does_not_count_as_a_calico_node():
    assert (
        proxy_mode.choose([host(FLANNEL), host({}, is_node=False)], "", "2.32").mode == "nftables"
    )


def test_sample_of_an_older_kubespray_selects_iptables():
    assert proxy_mode.choose([host(FLANNEL)], kubespray="2.31.0").mode == "iptables"


def test_unknown_release_is_not_called_old():
    assert proxy_mode.choose([host(FLANNEL)]) == Choice(
        "iptables", "nftables mode needs Kubernetes 1.36, and the version is not known yet"
    )


def test_retry_leaves_iptables_mode_only_for_the_nftables_data_plane_of_calico():
    assert proxy_mode.choose([host(FLANNEL)], "iptables", "2.32.1").mode == "iptables"
    calico = host({"calico_nftable_mode": "Enabled"})
    assert proxy_mode.choose([calico], "iptables", "2.32.1").mode == "nftables"


def test_earlier_choice_is_revised_unless_the_user_overrides_it():
    assert proxy_mode.choose([host({"kube_proxy_mode": "nftables"})], "nftables").mode == "iptables"
    assert not proxy_mode.choose([host({"kube_proxy_mode": "ipvs"})], "nftables").mode


def test_only_the_unedited_file_counts_as_generated():
    text = Choice("nftables", "it is so").text()
    assert yaml.safe_load(text) == {"kube_proxy_mode": "nftables"}
    assert proxy_mode.generated(text) == "nftables"
    assert not proxy_mode.generated(text.replace(": nftables", ": iptables"))
    assert not proxy_mode.generated(f"{text}# mine\n")


@pytest.fixture
def source(kubespray):
    root = kubespray()
    (root / "inventory/sample" / SAMPLE).write_text(UPSTREAM)
    return root


def init(directory, source, is_up=False):
    """Run init, and return the mode that the copy of the sample sets."""
    made = make.prepare(directory, source, {}, b"", (), is_up)
    write.apply(directory, [], made.steps, made.more, "now")
    return yaml.safe_load((directory / SAMPLE).read_text()).get("kube_proxy_mode")


def test_later_init_keeps_the_line_that_up_commented_out(tmp_path, source):
    prod = tmp_path / "prod"
    assert init(prod, source, is_up=True) is None
    assert (prod / SAMPLE).read_text().endswith(f"\n# {UPSTREAM}")
    (prod / ".k8n/deployed.json").write_text("{}")
    assert not make.prepare(prod, source, {}, b"", ()).changed


@pytest.mark.parametrize("has_kubespray", [True, False])
def test_up_comments_the_line_out_in_the_unedited_sample_of_init(tmp_path, source, has_kubespray):
    prod = tmp_path / "prod"
    assert init(prod, source) == "ipvs"
    files = {*record.read(prod).files}
    assert init(prod, source if has_kubespray else None, is_up=True) is None
    assert {*record.read(prod).files} == files
    assert not make.prepare(prod, source, {}, b"", ()).changed


@pytest.mark.parametrize("has_kubespray", [True, False])
@pytest.mark.parametrize(
    ("path", "text"),
    [
        (".k8n/deployed.json", "{}"),
        (SAMPLE, f"{UPSTREAM}# mine\n"),
        ("group_vars/all/z-mine.yml", "kube_proxy_mode: iptables\n"),
    ],
)
def test_up_keeps_the_line_if_a_cluster_or_the_user_may_rely_on_it(
    tmp_path, source, has_kubespray, path, text
):
    prod = tmp_path / "prod"
    init(prod, source)
    (prod / path).write_text(text)
    assert init(prod, source if has_kubespray else None, is_up=True) == "ipvs"

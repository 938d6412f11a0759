# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.even import explain_even


def test_error_for_four_etcd_members_suggests_three_or_five() -> None:
    assert explain_even(4, 8, False) == (
        "4 etcd members are an even number: quorum is 3, so they survive the loss of 1;"
        " 3 with a quorum of 2 survive the loss of 1 just as well. The extra member adds no fault tolerance, "
        "and a network partition into two halves of 2 stops etcd; write etcd: 3 or etcd: 5,"
        " or allow_even_etcd: true (or a waiver of even_etcd in k8n_waivers) to keep an even count"
    )


def test_error_for_two_etcd_members_in_a_two_host_cluster_suggests_one() -> None:
    assert explain_even(2, 2, True) == (
        "2 etcd members are an even number: quorum is 2, so they survive the loss of 0;"
        " 1 with a quorum of 1 survives the loss of 0 just as well. The extra member adds no fault tolerance, "
        "and a network partition into two halves of 1 stops etcd; list 1 of the hosts, or"
        " allow_even_etcd: true (or a waiver of even_etcd in k8n_waivers) to keep an even count"
    )


def test_error_for_four_listed_etcd_members_suggests_five_if_there_are_enough_hosts() -> None:
    assert "; list 3 or 5 of the hosts, or allow_even_etcd" in explain_even(4, 5, True)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the comparison of the hosts' CAs with the recorded ones."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import identity
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.installed import Installed

OWN = Installed(ca_keys={"etcd": ["e"], "kubernetes": ["k"]})
OTHER = Installed(ca_keys={"kubernetes": ["x"]})


@pytest.fixture
def folder(tmp_path):
    members = (deployed.Member("a", "192.0.2.1"),)
    deployed.STATE.write(
        tmp_path, deployed.Deployed(members, members, "all", ca=OWN.ca_keys).text()
    )
    return tmp_path


def problems(folder, hosts, confirmed=(), mixed=False):
    return [*identity.judge(folder, identity.compared(folder, hosts), confirmed, mixed)]


@pytest.mark.parametrize(
    "host",
    [
        OWN,
        Installed(),
        None,
        Installed(ca_keys={"kubernetes": ["rotated", "k"]}),
        Installed(ca_keys={"etcd": ["e"], "kubernetes": ["replaced by a recovery"]}),
    ],
)
def test_own_blank_and_unknown_hosts_are_accepted(folder, host):
    assert problems(folder, {"a": host}) == []


def test_host_of_another_cluster_blocks_until_it_is_confirmed(folder):
    hosts = {"a": OWN, "b": OTHER}
    (found,) = problems(folder, hosts)
    assert (found["id"], found["severity"]) == ("other_cluster", "block")
    assert found["message"].endswith(": b.")
    assert problems(folder, hosts, ["other_cluster"]) == problems(folder, hosts, mixed=True) == []
    assert problems(folder, {"b": OTHER}, mixed=True)


def test_nothing_is_compared_without_recorded_cas(tmp_path):
    assert identity.compared(tmp_path, {"b": OTHER}) == {}


def test_name_of_the_directory_can_be_typed_in_one_word(tmp_path):
    assert deployed.name_of(tmp_path / "Bob's prod") == "Bob-s-prod"

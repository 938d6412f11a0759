# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An inventory with two etcd members is refused, and is accepted once the user waives the even-count check."""

from __future__ import annotations

import json
import tarfile
from collections.abc import Callable
from pathlib import Path

import pytest
from _cluster import ADOPT, DEPLOY, NO_DOWNLOADS, SNAPSHOT, LabCluster, assert_hosts, well
from _kubernetes import assert_ready

ADDRESSES = ["10.107.61.11", "10.107.62.11"]
FIRST, SECOND = "node-10-107-61-11", "node-10-107-62-11"

WAIVER = {"check": "even_etcd", "reason": "the third member comes next week", "until": "2999-12-31"}


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    return closed("e2e-pair", ADDRESSES, etcd=2, vars=NO_DOWNLOADS)


def test_two_etcd_members_are_refused_before_any_host_is_contacted(cluster: LabCluster) -> None:
    ran = cluster.run(*DEPLOY)
    assert ran.code == 1
    assert ran.results == []
    said = " ".join(ran.output.split())
    assert "etcd: 2 etcd members are an even number: quorum is 2," in said
    assert (
        "allow_even_etcd: true (or a waiver of even_etcd in k8n_waivers) to keep an even count"
        in said
    )


def test_two_etcd_members_are_deployed_if_the_even_etcd_check_is_waived(
    cluster: LabCluster,
) -> None:
    given = ("-e", json.dumps({"k8n_waivers": [WAIVER]}))
    ran = cluster.run(*DEPLOY, *given)
    assert ran.code == 0, ran.output[-5000:]
    assert "until 2999-12-31: the third member comes next week" in ran.output
    # Allow the even member count in the inventory itself. The commands below pass no waiver, so the ip_list inventory
    # plugin would otherwise reject it.
    cluster.sets("allow_even_etcd", True)
    assert len(cluster.groups()["etcd"]) == 2
    assert_hosts(cluster)
    assert_ready(cluster)


def test_adopt_with_a_static_inventory_writes_the_same_state_file_as_deploy(
    cluster: LabCluster, tmp_path: Path
) -> None:
    hosts = str(tmp_path / "hosts.yaml")
    well(cluster.run("ansible-inventory", "--list", "--yaml", "--export", "--output", hosts))
    well(cluster.run(*ADOPT, "-i", hosts))
    assert json.loads((tmp_path / ".k8n" / "deployed.json").read_text()) == cluster.recorded()


def test_snapshot_taken_on_an_etcd_member_outside_the_control_plane_includes_the_ca_keys(
    cluster: LabCluster,
) -> None:
    for _twice in range(2):
        well(cluster.run(*SNAPSHOT, "--limit", SECOND, "-e", "k8n_snapshots_kept=1"))
    (archive,) = (cluster.directory / ".k8n" / "snapshots").glob("*Z.tar.gz")
    assert archive.stat().st_mode & 0o777 == 0o600
    with tarfile.open(archive) as tar:
        for name in ("etc/kubernetes/ssl/ca.key", "etc/ssl/etcd/ssl/ca-key.pem"):
            file = tar.extractfile(name)
            assert file
            assert file.read().decode().strip() == cluster.said(FIRST, f"sudo cat /{name}")

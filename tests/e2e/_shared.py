# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Clusters that several files use in turn, which saves a deploy for each; a file alone deploys its own.

Each file begins with a whole cluster and leaves one, with the same hosts in its list. Hosts beyond those are booted and
wait until a file adds them.
"""

from __future__ import annotations

from collections.abc import Callable

from _cluster import NO_DOWNLOADS, LabCluster

IN_TURN = (
    "test_one_host.py",
    "test_second_control_plane.py",
    "test_three_hosts.py",
    "test_imported.py",
    "test_broken.py",
    # Leaves the fourth host in the place of the third.
    "test_members.py",
    "test_three_control_planes.py",
    "test_in_batches.py",
    "test_two_members.py",
    "test_grows.py",
    "test_upgrade_three.py",
    "test_maintain.py",
    "test_rolling_settings.py",
    "test_recovery.py",
    # Leaves encryption at rest enabled.
    "test_restore.py",
    # Leaves one host.
    "test_lost_hosts.py",
)
ONE = ["10.107.11.11", "10.107.11.12"]
THREE = ["10.107.1.11", "10.107.1.12", "10.107.2.11", "10.107.2.12"]
FIVE = ["10.107.6.11", "10.107.6.12", "10.107.6.13", "10.107.7.11", "10.107.8.11"]
PAIR = ["10.107.61.11", *(f"10.107.62.{number}" for number in range(11, 16))]
STACKED = ["10.107.65.11", "10.107.65.12", "10.107.65.13", "10.107.65.14"]


def one(closed: Callable[..., LabCluster]) -> LabCluster:
    """One host."""
    made = closed("e2e-one", ONE)
    made.listed(ONE[:1])
    return made


def three(closed: Callable[..., LabCluster]) -> LabCluster:
    """Three hosts in two subnets. The control plane is the last one, in a subnet of its own."""
    made = closed("e2e-three", THREE, control_plane=[THREE[2]])
    made.listed(THREE[:3])
    return made


def five(closed: Callable[..., LabCluster]) -> LabCluster:
    """Five hosts in three subnets. The first one of each is a control plane host and a member of etcd."""
    firsts = [address for address in FIVE if address.endswith(".11")]
    return closed(
        "e2e-control", FIVE, control_plane=firsts, etcd_placement="spread", vars=NO_DOWNLOADS
    )


def pair(closed: Callable[..., LabCluster]) -> LabCluster:
    """Two hosts in two subnets, both of them members of etcd."""
    made = closed("e2e-pair", PAIR, etcd=2, vars=NO_DOWNLOADS)
    made.listed(PAIR[:2])
    return made


def stacked(closed: Callable[..., LabCluster], release: str = "") -> LabCluster:
    """Three hosts, each of them control plane, member of etcd and worker; release is as for closed."""
    made = closed("e2e-stacked", STACKED, release, control_plane=STACKED[:3], workers="all")
    made.listed(STACKED[:3])
    return made

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the collectors with output recorded on real systems, which the lab hosts do not all produce.

The source of each recording is noted next to it.
"""

from __future__ import annotations

from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._host import (
    kernel,
    packages,
    ports,
    sshd,
    system,
)

RECORDED = Path(__file__).parent / "recorded"


def text(name):
    return (RECORDED / name).read_text(encoding="utf-8")


def put(root, path, name):
    (root / path).parent.mkdir(parents=True, exist_ok=True)
    (root / path).write_text(text(name), encoding="utf-8")


def test_modules_of_debians_cloud_kernel_are_reported_as_loadable_builtin_or_missing(tmp_path):
    for name in ("builtin", "dep"):
        put(tmp_path, f"lib/modules/6.1.0/modules.{name}", f"modules.{name}.txt")
    loadable = ["br_netfilter", "nf_conntrack", "ip_vs", "ip_vs_rr", "dummy", "vxlan", "overlay"]

    found = kernel.collect(
        {"modules": [*loadable, "rng_core", "nf_conntrack_ipv4"]}, tmp_path, "6.1.0"
    )

    assert found["modules"] == {
        **dict.fromkeys(loadable, "loadable"),
        "rng_core": "builtin",
        # This module was removed in Linux 4.19, so it is not found.
        "nf_conntrack_ipv4": None,
    }


def test_hybrid_cgroup_hierarchy_is_reported_as_cgroup_v1(tmp_path):
    put(tmp_path, "proc/self/mountinfo", "mountinfo-hybrid.txt")

    assert system.collect({}, tmp_path)["cgroup"] == 1


def test_broken_packages_are_found_in_a_real_dpkg_status():
    assert packages.broken(text("dpkg-status.txt")) == ["unpacked", "half-configured", "torn"]


def test_used_ports_are_found_in_real_socket_tables(tmp_path):
    for name in ("tcp", "tcp6", "udp"):
        put(tmp_path, f"proc/net/{name}", f"proc-net-{name}.txt")
    wanted = [("tcp", 6443), ("tcp", 10257), ("tcp", 10259), ("tcp", 10250), ("udp", 4789)]

    found = ports.collect(
        {"ports": [{"protocol": protocol, "port": port} for protocol, port in wanted]}, tmp_path
    )

    assert [(each["address"], each["port"]) for each in found["taken"]] == [
        ("127.0.0.1", 6443),
        ("::1", 10257),
        ("::", 10259),
        ("0.0.0.0", 4789),
    ]


def test_maxsessions_and_maxstartups_are_parsed_from_real_sshd_output():
    assert sshd.parse(text("sshd-T.txt")) == {
        "max_sessions": 10,
        "max_startups": {"start": 200, "rate": 30, "full": 400},
    }

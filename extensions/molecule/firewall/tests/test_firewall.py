# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""ufw and firewalld admit SSH and the cluster's traffic, and nothing else."""

from __future__ import annotations

import socket

import pytest
from testinfra.host import Host

testinfra_hosts = ["ssh://f1", "ssh://f2"]
OWN_AND_PEER = {"f1": ("10.132.1.11", "10.132.1.12"), "f2": ("10.132.1.12", "10.132.1.11")}


def test_only_public_ports_are_open_from_outside_the_allowed_sources(host: Host) -> None:
    address = OWN_AND_PEER[host.backend.get_hostname()][0]
    socket.create_connection((address, 2222), 30).close()
    # Nothing listens on ports 443 and 10250, so "connection refused" shows that the firewall let the packet through.
    with pytest.raises(ConnectionRefusedError):
        socket.create_connection((address, 443), 30)
    with pytest.raises(OSError, match=r"timed out|No route"):
        socket.create_connection((address, 10250), 0.5)


@pytest.mark.parametrize(("port", "allowed"), [(10250, True), (31000, True), (9999, False)])
def test_only_cluster_ports_are_open_to_another_node(host: Host, port: int, allowed: bool) -> None:
    peer = OWN_AND_PEER[host.backend.get_hostname()][1]
    result = host.run(
        f"socat -u /dev/null TCP:{peer}:{port},connect-timeout={30 if allowed else 0.5}"
    )
    assert ("Connection refused" in result.stderr) is allowed


def test_pod_traffic_is_forwarded(host: Host) -> None:
    script = """sysctl -qw net.ipv4.ip_forward=1
        for n in 66 67; do
          ip netns add pod$n
          ip link add veth$n up type veth peer name eth0 netns pod$n
          ip addr add 10.233.$n.1/24 dev veth$n
          ip -n pod$n link set eth0 up
          ip -n pod$n addr add 10.233.$n.2/24 dev eth0
          ip -n pod$n route add default via 10.233.$n.1
        done
        ip netns exec pod66 socat -u /dev/null TCP:10.233.67.2:8080,connect-timeout=30"""
    assert "Connection refused" in host.run("sudo -n sh -c %s", script).stderr


def test_firewall_service_is_enabled_and_no_rollback_timer_remains(host: Host) -> None:
    assert host.service("ufw" if host.backend.get_hostname() == "f1" else "firewalld").is_enabled
    assert "k8n" not in host.check_output("systemctl list-timers --all")

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that collectors retry a command after a timeout, then report it. The commands are mock scripts."""

from __future__ import annotations

import os

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils import _commands
from ansible_collections.k8n.cluster.plugins.module_utils._host import (
    collect,
    downloads,
    firewall,
    kubeadm,
    launch,
    network,
    output,
    sshd,
)

HANG = "exec sleep 60"
UFW = "*filter\n:INPUT DROP [0:0]\n:ufw-before-input - [0:0]\n-A INPUT -j ufw-before-input\nCOMMIT"


@pytest.fixture
def command(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(sshd, "_SSHD", str(tmp_path / "sshd"))
    monkeypatch.setattr(kubeadm, "_COMMAND_SECONDS", 0.05)
    for module in (firewall, network, sshd):
        monkeypatch.setattr(module, "_TIMEOUT_SECONDS", 0.05)

    def install(name, script):
        path = tmp_path / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(f"#!/bin/sh\n{script}\n", encoding="utf-8")
        path.chmod(0o755)

    return install


@pytest.fixture
def slow(command, monkeypatch):
    """Return a function that installs a fake command which takes 0.2 s.

    That exceeds the first timeout. The retry's timeout is made so long that it is met even on a busy machine.
    """
    for module in (_commands, output):
        monkeypatch.setattr(module, "RETRY_FACTOR", 1000)
    return lambda name, text: command(name, f"sleep 0.2; echo '{text}'")


def test_firewall_rules_are_read_on_retry_if_iptables_save_times_out_once(slow, tmp_path):
    slow("iptables-save", UFW)
    slow("nft", '{"nftables": []}')
    found = firewall.collect({"ports": [{"protocol": "tcp", "port": 6443}]}, tmp_path)
    assert [(each["tool"], each["port"]) for each in found["closed"]] == [("ufw", 6443)]


def test_default_route_is_read_on_retry_if_ip_times_out_once(slow):
    slow("ip", '[{"dst": "default", "dev": "eth0", "gateway": "192.0.2.1"}]')
    assert network.collect({})["default"] == {"dev": "eth0", "via": "192.0.2.1"}


def test_sshd_limits_are_read_on_retry_if_sshd_times_out_once(slow):
    slow("sshd", "maxsessions 7\nmaxstartups 1:2:3")
    assert sshd.collect({})["limits"]["max_sessions"] == 7


def test_collector_fails_with_a_timeout_if_its_command_also_hangs_on_retry(command, tmp_path):
    for name in ("iptables-save", "ip", "sshd"):
        command(name, HANG)
    parts = {
        "iptables-save": collect.Part(lambda wants: firewall.collect(wants, tmp_path)),
        "ip -j address show": collect.PARTS["network"],
        "sshd -T": collect.PARTS["sshd"],
    }
    assert collect.collect({}, parts)["failed"] == {
        name: f"Timeout on the host: '{name}' did not finish in 0.05 s, nor in 0.2 s when retried"
        for name in parts
    }


def test_kubeadm_state_is_partly_returned_if_kubectl_and_etcd_time_out(command, tmp_path):
    for name in (
        "usr/local/bin/etcd",
        "usr/local/bin/kubectl",
        "etc/etcd.env",
        "etc/kubernetes/admin.conf",
        "var/lib/kubelet/config.yaml",
    ):
        command(name, HANG)

    found = kubeadm.state({}, tmp_path)

    assert (found["ran"], found["initialized"], found["versions"]) == (True, None, {"etcd": None})
    assert sorted(found["timeouts"]) == ["initialized", "versions"]


def test_routes_are_unknown_rather_than_empty_if_the_ipv4_table_cannot_be_read():
    assert network.parse("[]", [None, "[]"])["routes"] is None


def test_command_that_itself_exits_with_124_is_not_retried_as_a_timeout(tmp_path):
    argv = ["sh", "-c", f"echo >> {tmp_path}/runs; exit 124"]
    result = _commands.run_read_only({"kind": "command", "argv": argv}, 60)
    assert not _commands.timed_out(result)
    assert (tmp_path / "runs").read_text(encoding="utf-8") == "\n"


def test_exception_in_a_download_probe_is_raised_instead_of_reported_as_a_timeout():
    with pytest.raises(ZeroDivisionError):
        downloads._at_once([lambda: 1 / 0])


def test_collector_timeouts_are_long_enough_for_a_command_and_its_retry():
    first = max(
        kubeadm._COMMAND_SECONDS, *(each._TIMEOUT_SECONDS for each in (firewall, network, sshd))
    )
    assert first * (1 + _commands.RETRY_FACTOR) < collect.Part(dict).seconds
    assert collect.longest(collect.PARTS) + 2 < launch._SECONDS

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Kubespray's own validate_inventory and preinstall checks accept the inventories that ip_list generates."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest
from conftest import run

GATES = Path(__file__).parent / "kubespray_gates.yml"
ADDRESS = "10.96.1.2"


@pytest.fixture(scope="module")
def many_addresses(boot: Callable[[str], Path]) -> Path:
    """One real host with the addresses of all nodes, so that each address is local and answers pings."""
    state = boot(f"name: gates\nhosts:\n  - {{name: g1, address: {ADDRESS}}}\n")
    addresses = " ".join(f"10.96.1.{last}" for last in range(3, 253))
    # Raise sshd's MaxSessions: all nodes share one SSH connection, which allows only ten sessions by default.
    command = (
        f"for a in {addresses}; do sudo ip addr add $a/24 dev eth0; done; "
        "echo MaxSessions 100 | sudo tee /etc/ssh/sshd_config.d/05-gates.conf; sudo systemctl reload ssh"
    )
    subprocess.run(["ssh", "-F", str(state / "ssh_config"), "g1", command], check=True)
    return state


# Test cases as (number of nodes, layout, expected number of workers). Below 50 nodes, `auto` equals `stacked`. From 50
# nodes the three etcd members are no longer workers, and from 200 nodes neither is the control plane.
LAYOUTS = [
    *((nodes, "stacked", nodes) for nodes in (1, 2, 3, 4, 8)),
    pytest.param(50, "auto", 47, marks=pytest.mark.slow),
]
if os.environ.get("K8N_GATES") == "all":
    # The 200-node case runs only on request, because it takes five minutes on two cores.
    LAYOUTS.append((200, "auto", 196))


@pytest.mark.parametrize(("nodes", "layout", "workers"), LAYOUTS)
def test_kubesprays_assertions_pass_on_inventories_generated_by_ip_list(
    nodes: int, layout: str, workers: int, kubespray: Path, many_addresses: Path, tmp_path: Path
) -> None:
    (tmp_path / "nodes.k8n.yml").write_text(
        f"plugin: k8n.cluster.ip_list\nnodes: 10.96.1.2-{nodes + 1}\nlayout: {layout}\n"
    )
    variables = tmp_path / "group_vars" / "all"
    variables.mkdir(parents=True)
    login = (many_addresses / "vars.yml").read_text()
    # Add a dummy name server: Kubespray's preinstall role requires one, and the lab hosts have none.
    (variables / "login.yml").write_text(login + "upstream_dns_servers: [192.0.2.53]\n")
    ran = run(
        "ansible-playbook", "-i", "nodes.k8n.yml", str(GATES), "--tags", "asserts", "-f", "8",
        "-e", f"ansible_host={ADDRESS}",
        cwd=tmp_path,
        env={"ANSIBLE_PIPELINING": "1", "ANSIBLE_PYTHON_INTERPRETER": "/usr/bin/python3"},
    )  # fmt: skip
    assert ran.code == 0, ran.output[-3000:]
    checked = hosts_ok_by_task(ran.output)
    assert checked["validate_inventory : Stop if even number of etcd hosts"] == 1  # a run_once task
    for gate, hosts in (
        ("Stop if ip var does not match local ips", nodes),
        ("Stop if access_ip is not pingable", nodes),
        ("Stop if bad hostname", nodes),
        ("Stop if memory is too small for nodes", workers),
    ):
        assert checked[f"preinstall : {gate}"] == hosts, (
            f"Kubespray did not check every host: {gate}"
        )


def hosts_ok_by_task(output: str) -> dict[str, int]:
    """Count the hosts on which each task succeeded, keyed by `role : task` without the collection prefix."""
    _head, *parts = re.split(r"^TASK \[(?:\S*[./])?(.+?)\] \*+$", output, flags=re.M)
    return {
        name: len(re.findall(r"^(?:ok|changed): \[", block, re.M))
        for name, block in zip(parts[::2], parts[1::2], strict=True)
    }

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test peer_probe in a real ansible-playbook, with a fake ssh that logs its arguments."""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from ansible_collections.k8n.cluster.tests.unit.plugin_files import fqcn

# A fake ssh that logs its arguments and runs the last one locally, as sshd would on the host.
SSH = '#!/bin/sh\necho "$@" >> {log}\nfor last; do :; done\nexec /bin/sh -c "$last"\n'
HOSTS = {
    "m1": {"ip": "127.0.9.1"},
    "w1": {"ip": "127.0.9.2", "ansible_port": "{{ 2000 + 222 }}", "ansible_user": "joe"},
}
GROUPS = {"kube_control_plane": {"hosts": {"m1": None}}, "kube_node": {"hosts": {"w1": None}}}
PROBE = {"python": {"path": sys.executable}, "sudo": {"status": "password_ok"}}


@pytest.fixture
def probe(tmp_path: Path) -> Callable[..., dict[str, Any]]:
    """Return a function that runs the task with the given arguments and extra host variables."""

    (tmp_path / "ssh").write_text(SSH.format(log=tmp_path / "log"))
    (tmp_path / "ssh").chmod(0o755)
    (tmp_path / "ansible.cfg").write_text(
        f"[ssh_connection]\nssh_executable = {tmp_path}/ssh\ncontrol_path_dir = {tmp_path}/cp\n"
    )

    def run(
        arguments: dict[str, Any], *options: str, **variables: dict[str, Any]
    ) -> dict[str, Any]:
        hosts = {
            name: {**HOSTS.get(name, {}), **variables.get(name, {})}
            for name in {**HOSTS, **variables}
        }
        (tmp_path / "hosts.yml").write_text(
            json.dumps({"all": {"hosts": hosts, "children": GROUPS}})
        )
        tasks = [
            {fqcn("peer_probe"): arguments, "register": "found", "run_once": True, "ignore_errors": True},
            {"ansible.builtin.copy": {"content": "{{ found }}", "dest": f"{tmp_path}/found.json"},
             "delegate_to": "localhost", "run_once": True, "vars": {"ansible_connection": "local"}},
        ]  # fmt: skip
        play = [{"hosts": "all", "gather_facts": False, "tasks": tasks}]
        (tmp_path / "site.yml").write_text(json.dumps(play))
        done = isolated_ansible.ansible(
            tmp_path, "playbook", "-i", "hosts.yml", "site.yml", *options
        )
        assert done.returncode == 0, done.stdout
        found: dict[str, Any] = json.loads((tmp_path / "found.json").read_text())
        return found

    return run


def reasons(found: dict[str, Any], name: str) -> set[str]:
    return {each["reason"] for each in found["hosts"][name]["unknown"]}


def test_network_test_agents_are_started_with_each_hosts_ansible_ssh_options(
    probe: Callable[..., dict[str, Any]], tmp_path: Path
) -> None:
    found = probe({"probes": dict.fromkeys(HOSTS, PROBE)}, "-vvv")

    assert set(found["hosts"]) == {"m1", "w1"}
    # Look up the log lines by host, because the ssh calls run concurrently and their order varies.
    lines = (tmp_path / "log").read_text().splitlines()
    by_host = {name: line for line in lines for name in ("m1", "w1") if f" {name} exec " in line}
    assert "BatchMode=yes m1 exec " in by_host["m1"]
    assert "Port=2222" in by_host["w1"]
    assert 'User="joe"' in by_host["w1"]
    assert "Port=" not in by_host["m1"]
    assert "ControlPath=" in by_host["w1"]
    assert " -vvv " not in by_host["w1"]


def test_hosts_without_ssh_or_with_invalid_variables_are_not_tested(
    probe: Callable[..., dict[str, Any]],
) -> None:
    variables = {
        "c1": {"ansible_connection": "containers.podman.podman"},
        "l1": {"ansible_connection": "local"},
        "u1": {"ansible_port": "{{ nobody_knows }}"},
        "x1": {},
    }
    probes = {**dict.fromkeys(variables, PROBE), "x1": {"unreachable": True}}

    found = probe({"probes": probes}, **variables)

    said = "The network between this host and the others was not tested: "
    assert reasons(found, "c1") == {
        f"{said}its connection type is containers.podman.podman, but the network test requires ssh."
    }
    assert reasons(found, "l1") == {
        f"{said}its connection type is local, but the network test requires ssh."
    }
    # Ansible's message differs by version: 2.18 names the option, 2.19 the undefined variable.
    assert re.search("setting: port|'nobody_knows' is undefined", reasons(found, "u1").pop())
    assert reasons(found, "x1") == {f"{said}node_probe found no Python on the host."}
    assert found["failed"] is False


def test_all_invalid_options_are_reported_together(probe: Callable[..., dict[str, Any]]) -> None:
    found = probe(
        {
            "probes": {"nobody": {}},
            "settings": {"ports": [{"port": 0, "protocol": "tcp", "on": "etcd", "from": "etcd"}]},
            "thresholds": {"clock_offset_seconds": -1},
            "neighbours": 0,
            "timeout": -2,
        }
    )

    assert found["failed"] is True
    assert found["msg"] == (
        "peer_probe: probes contains nobody, which is not in the inventory; neighbours is 0; it must "
        "be a number above 0; timeout is -2.0; it must be a number above 0; settings.ports[0].port is 0; it must be "
        "a number from 1 to 65535; thresholds.clock_offset_seconds is -1; it must be a number above 0."
    )

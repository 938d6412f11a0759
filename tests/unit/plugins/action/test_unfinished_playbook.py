# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the kubespray playbook after interruptions from which Kubespray itself cannot resume."""

from __future__ import annotations

import re
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.causes.components import (
    NODES_READY,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.run import _KNOWS_OF_NETWORK
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible, real_kubespray

NAME = "Recover from an interrupted control plane installation"
GUARD = "Guard against settings that break stored data or API access"
OF_KUBELET = "Recover from an interrupted kubelet installation"
WAIT = "Wait for new control plane nodes to be Ready"
SECONDARY = "roles/kubernetes/control-plane/tasks/kubeadm-secondary.yml"
FACTS = "roles/kubernetes/preinstall/tasks/0020-set_facts.yml"
KUBELET = "roles/kubernetes/node/tasks/kubelet.yml"
MESSAGE = (
    "An earlier run stopped after kubeadm init and before the network plugin on {hosts}. Kubespray now resumes without "
    "waiting for Ready nodes first, and installs the plugin."
)
PLAIN = {
    "ansible_connection": "local",
    "ansible_become": False,
    "ansible_python_interpreter": sys.executable,
}


def own_play(name: str) -> dict[str, Any]:
    plays = yaml.safe_load((isolated_ansible.CHECKOUT / "playbooks" / "kubespray.yml").read_text())
    (play,) = (play for play in plays if play["name"] == name)
    return dict(play)


def run(
    folder: Path, found: dict[str, Any], *arguments: str, variables: dict[str, Any]
) -> tuple[int, str]:
    """Run the play that repairs an interrupted deployment, then a copy of Kubespray's wait for two Ready nodes.

    `found` replaces the data that the play would collect from the hosts.
    """
    play = own_play(NAME)
    asks, rest = own_play(GUARD)["tasks"][0], play["tasks"]
    assert asks.keys() >= {_KNOWS_OF_NETWORK, "register"}
    answer = {
        "name": asks["name"],
        "ansible.builtin.set_fact": {asks["register"]: "{{ answers[inventory_hostname] }}"},
        "when": "inventory_hostname in answers",
    }
    play = {**play, "become": False, "vars": {**play["vars"], "answers": found}}
    # The mock of Kubespray's wait task gets an empty node list, so it never succeeds.
    waits = {
        "name": WAIT,
        "ansible.builtin.command": "echo []",
        "run_once": True,
        "register": "nodes",
        "retries": "{{ control_plane_node_become_ready_tries }}",
        "delay": 0,
        "until": "nodes.stdout | from_json | length == 2",
        "changed_when": False,
    }
    kubespray = {"hosts": "kube_control_plane", "gather_facts": False, "tasks": [waits]}
    (folder / "site.yml").write_text(
        yaml.safe_dump([{**play, "tasks": [answer, *rest]}, kubespray])
    )
    inventory = {
        "kube_control_plane": {
            "hosts": {"n1": {}, "n2": {}},
            "vars": {**PLAIN, "control_plane_node_become_ready_tries": 2, **variables},
        }
    }
    (folder / "hosts.yml").write_text(yaml.safe_dump(inventory))
    done = isolated_ansible.ansible(
        folder, "playbook", "-i", "hosts.yml", "site.yml", *arguments, COLUMNS="500"
    )
    return done.returncode, done.stdout


WITHOUT, WITH = {"without_network": True}, {"without_network": False}


@pytest.mark.parametrize(
    ("found", "hosts"),
    [({"n1": WITHOUT, "n2": WITH}, "n1"), ({"n1": WITHOUT, "n2": WITHOUT}, "n1, n2"), ({"n2": WITHOUT}, "n2")],
)  # fmt: skip
def test_wait_for_ready_nodes_is_skipped_without_a_network_plugin(
    tmp_path: Path, found: dict[str, Any], hosts: str
) -> None:
    code, output = run(tmp_path, found, variables={})
    assert code == 0, output
    assert MESSAGE.format(hosts=hosts) in output
    assert output.count("An earlier run stopped") == 1


@pytest.mark.parametrize("found", [{"n1": WITH, "n2": WITH}, {"n1": {"failed": True}}, {}])
def test_wait_for_ready_nodes_still_runs_if_a_network_plugin_exists_or_its_state_is_unknown(
    tmp_path: Path, found: dict[str, Any]
) -> None:
    code, output = run(tmp_path, found, variables={})
    assert code == 2, output
    assert "An earlier run stopped" not in output
    # Match only up to the retry count, which differs between ansible-core versions.
    assert "FAILED - RETRYING: [n1]: Wait for new control plane nodes to be Ready (" in output


@pytest.mark.parametrize(
    ("deployment", "keep"), [("host", "--skip-phases=remove-etcd-member "), ("kubeadm", "")]
)
@pytest.mark.parametrize(
    ("command", "state"), [("init", {"initialized": False}), ("join", {"half_joined": True})]
)
def test_reset_suggested_after_an_interrupted_kubeadm_spares_a_standalone_etcd(
    tmp_path: Path, deployment: str, keep: str, command: str, state: dict[str, bool]
) -> None:
    found = {"n1": {**WITHOUT, **state}}
    code, output = run(tmp_path, found, variables={"etcd_deployment_type": deployment})
    assert code == 2, output
    assert (
        f"kubeadm {command} was interrupted on n1 in an earlier run, and Kubespray does not run it again. "
        "Reset the host, then run the playbook again.\nRun on n1 as root:\n  "
        f"/usr/local/bin/kubeadm reset -f {keep}--cert-dir /etc/kubernetes/ssl"
    ) in output
    assert WAIT not in output


@pytest.mark.parametrize("playbook", ["reset", "scale"])
def test_recovery_from_an_interrupted_install_is_skipped_for_reset_and_scale(
    tmp_path: Path, playbook: str
) -> None:
    code, output = run(tmp_path, {"n1": WITHOUT}, "-e", f"k8n_playbook={playbook}", variables={})
    assert code == 2, output
    assert "An earlier run stopped" not in output


@real_kubespray.needs_kubespray
def test_kubesprays_wait_for_ready_nodes_still_uses_the_retries_variable_that_we_override() -> None:
    tasks = yaml.safe_load((real_kubespray.ROOT / SECONDARY).read_text())
    waits = [task for task in tasks if re.search(NODES_READY, task["name"], re.I)]
    # Use a subset test, because Kubespray before 2.30 has no such task and `waits` is then empty.
    assert {task["retries"] for task in waits} <= {"{{ control_plane_node_become_ready_tries }}"}
    assert not any("failed_when" in task for task in waits)


@pytest.mark.parametrize("unit", [True, False])
def test_kubelet_env_is_removed_if_the_systemd_unit_is_missing(tmp_path: Path, unit: bool) -> None:
    play = own_play(OF_KUBELET)
    (task,) = play["tasks"]
    module = {**task["ansible.builtin.command"], "creates": str(tmp_path / "kubelet.service")}
    play = {**play, "become": False, "tasks": [{**task, "ansible.builtin.command": module}]}
    (tmp_path / "site.yml").write_text(yaml.safe_dump([play]))
    variables = {**PLAIN, "kube_config_dir": str(tmp_path)}
    inventory = {"k8s_cluster": {"hosts": {"n1": {}}, "vars": variables}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(inventory))
    (tmp_path / "kubelet.env").touch()
    if unit:
        (tmp_path / "kubelet.service").touch()
    # Run twice. The second run must change nothing.
    for changes in (int(not unit), 0):
        done = isolated_ansible.ansible(tmp_path, "playbook", "-i", "hosts.yml", "site.yml")
        assert done.returncode == 0, done.stdout
        assert f"ok=1    changed={changes} " in done.stdout, done.stdout
        assert (tmp_path / "kubelet.env").exists() == unit


@real_kubespray.needs_kubespray
def test_kubespray_still_writes_kubelet_env_before_the_systemd_unit() -> None:
    (task,) = own_play(OF_KUBELET)["tasks"]
    settings = "{{ kube_config_dir }}/kubelet.env"
    facts = yaml.safe_load((real_kubespray.ROOT / FACTS).read_text())
    assert settings in [each["stat"]["path"] for each in facts if "stat" in each]
    tasks = yaml.safe_load((real_kubespray.ROOT / KUBELET).read_text())
    written = [each["template"]["dest"] for each in tasks if "template" in each]
    unit = task["ansible.builtin.command"]["creates"]
    assert written.index(settings) < written.index(unit)

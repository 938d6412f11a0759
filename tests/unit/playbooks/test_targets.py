# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that a playbook stops before connecting if an option names another cluster or only some of the hosts.

ssh is a mock.
"""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible


@pytest.fixture
def run(tmp_path):
    for name, nodes in (("prod", "192.0.2.11-12"), ("staging", "192.0.2.21")):
        (tmp_path / name).mkdir()
        (tmp_path / name / "cluster.k8n.yml").write_text(
            f"plugin: k8n.cluster.ip_list\nnodes: {nodes}\n"
        )
        (tmp_path / name / "ansible.cfg").write_text("[defaults]\ninventory = cluster.k8n.yml\n")
    calls, ssh = tmp_path / "calls", tmp_path / "ssh"
    calls.touch()
    ssh.write_text(f'#!/bin/sh\necho "$*" >> {calls}\nexit 255\n')
    ssh.chmod(0o700)

    def playbook(name, variables, before=":"):
        line = f"{before}; ansible-playbook k8n.cluster.{name} -b -e k8n_reset=cluster.local -e '{variables}'"
        settings = {
            "ANSIBLE_CONFIG": f"{tmp_path}/prod/ansible.cfg",
            "ANSIBLE_SSH_EXECUTABLE": str(ssh),
        }
        return isolated_ansible.run(
            tmp_path, ["sh", "-c", line], **settings
        ).stdout, calls.read_text()

    return playbook


@pytest.mark.parametrize(
    "name", ["reset", "apply", "restore", "maintain", "renew", "kubespray", "deploy"]
)
def test_playbooks_that_change_the_whole_cluster_refuse_a_partial_k8n_hosts(run, name):
    output, calls = run(name, "k8n_hosts=node-192-0-2-12")
    assert "k8n_hosts leaves out node-192-0-2-11," in output
    assert not calls


@pytest.mark.parametrize("value", ["192.0.2.12", "192.0.2.21"])
def test_k8n_nodes_that_differs_from_the_inventory_is_refused(run, value):
    output, calls = run("reset", f"k8n_nodes={value}")
    assert "k8n_nodes leaves out node-192-0-2-11" in output
    assert not calls


def test_reset_is_refused_if_k8n_nodes_names_an_unreadable_file(run):
    output, calls = run("reset", "k8n_nodes=./missing.txt")
    assert "cannot read ./missing.txt" in output
    assert not calls


@pytest.mark.parametrize("name", ["snapshot", "verify", "plan", "audit"])
def test_read_only_playbooks_only_warn_if_k8n_hosts_or_k8n_nodes_differ_from_the_inventory(
    run, name
):
    output, calls = run(name, "k8n_hosts=node-192-0-2-12 k8n_nodes=./missing.txt k8n_etcd=5")
    assert "[WARNING]: k8n_hosts leaves out node-192-0-2-11," in output
    assert "Remove the option" not in output
    # The playbook must get as far as calling ssh, except for plan and audit, which stop earlier because Kubespray is
    # not installed in this test.
    assert calls or name in ("plan", "audit")


def test_k8n_dir_of_another_cluster_is_refused_with_a_working_command_to_switch_to_it(run):
    output, calls = run("renew", "k8n_dir=staging")
    assert not calls
    switch = output.partition("switch clusters first: ")[2].partition('"')[0]
    _output, calls = run("renew", "k8n_dir=staging", switch)
    assert "192.0.2.21" in calls
    assert "192.0.2.11" not in calls


@pytest.mark.parametrize("before", [":", "cd prod"])
def test_k8n_dir_k8n_nodes_and_k8n_hosts_are_accepted_if_they_match_the_active_cluster(run, before):
    _output, calls = run(
        "renew", "k8n_dir=prod k8n_nodes=192.0.2.11,192.0.2.12 k8n_hosts=all", before
    )
    assert "192.0.2.11" in calls

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test node_probe with Ansible's su plugin. The connection and the host's responses are mocks."""

from __future__ import annotations

import pytest
from ansible.errors import AnsibleError
from ansible_collections.k8n.cluster.plugins.action import node_probe
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block
from ansible_collections.k8n.cluster.tests.unit.plugins.action import test_checks

make = test_checks.make


def probe(make, answer, method="su"):
    action = make(node_probe, {"fail": False})

    def execute(_command):
        assert action._connection.become.get_option("become_pass") == "from -K"
        if isinstance(answer, Exception):
            raise answer
        return {"stdout": answer, "stderr": ""}

    def module(*_arguments):
        if action._connection.become:
            return {"sudo": {"status": "root"}}, []
        return {"sudo": {"status": "sudo_missing"}}, [block("sudo_missing", "None.", "Install.")]

    action._low_level_execute_command, action._probe = execute, module
    return action.run(None, {"inventory_hostname": "n1", "ansible_become_method": method})


def test_missing_sudo_is_not_a_problem_if_the_become_method_is_su(make):
    result = probe(make, "\r\n0\r\n")
    assert result["sudo"]["status"] == "root"
    assert "become_failed" in result["passed"]
    assert "sudo_missing" in [each["id"] for each in result["not_applicable"]]


@pytest.mark.parametrize(
    ("method", "answer", "reason"),
    [
        ("su", AnsibleError("Incorrect su password"), "Incorrect su password"),
        ("su", "1000", "id -u returned '1000'"),
        ("su", "from -K", "id -u returned '********'"),
        ("no.such.plugin", "0", "no such become plugin is installed"),
    ],
)
def test_become_failure_names_the_configured_method_instead_of_sudo(make, method, answer, reason):
    problems = probe(make, answer, method)["problems"]
    (problem,) = (each for each in problems if each["severity"] == "block")
    assert (problem["id"], problem["severity"]) == ("become_failed", "block")
    assert problem["message"].endswith(f"with {method}, which Kubespray needs: {reason}.")

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Render this collection's fail_with_fix tasks and run the action plugin on them, with a mock task and connection."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.k8n.cluster.plugins.action.__internal.guards.fail_with_fix import (
    ActionModule,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils import _controller_action
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.templates import trusted
from ansible_collections.k8n.cluster.tests.e2e._fixes import printed
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

ACTION = "k8n.cluster.__internal.guards.fail_with_fix"
VARIABLES = {
    "inventory_hostname": "n1",
    "__k8n_kubeadm": {},
    "bundle_serve_dir": "/a b",
    "prepare_python": True,
    "ansible_user": "admin",
    "__prepare_probe": {"stdout": "Not available."},
    "__bundle_serve_file": {"status": 403},
    "__bundle_serve_found": {"stat": {"exists": False}},
    "__prepare_host": {"sshd": "sshd", "python": "", "packages": ""},
    "_bundle_serve_mistakes": ["No."],
    "_prepare_mistakes": "No.",
    "_prepare_sshd_limits": ["maxsessions 2"],
}


def run(path, monkeypatch, **variables):
    """Run the fail_with_fix task in `path`. Return the result message and the printed output."""
    entries = yaml.safe_load((isolated_ansible.CHECKOUT / path).read_text())
    (given,) = (
        task[ACTION] for each in entries for task in each.get("tasks", [each]) if ACTION in task
    )
    templar = Templar(DataLoader(), {**VARIABLES, **variables})
    args = {
        name: templar.template(
            list(map(trusted, value)) if isinstance(value, list) else trusted(value)
        )
        for name, value in given.items()
    }
    output = []
    monkeypatch.setattr(_controller_action, "say", lambda text, _color: output.append(text))
    task = Mock(args=args, async_val=0, check_mode=False)
    result = ActionModule(task, Mock(), Mock(), None, templar, None).run(task_vars=dict(VARIABLES))
    assert result["failed"]
    return result["msg"], output


@pytest.mark.parametrize(
    ("path", "where", "line"),
    [
        (
            "playbooks/kubespray.yml",
            "n1",
            "/usr/local/bin/kubeadm reset -f --skip-phases=remove-etcd-member --cert-dir /etc/kubernetes/ssl",
        ),
        ("roles/prepare/tasks/probe.yml", "n1", "usermod -s /bin/bash admin"),
        ("roles/prepare/tasks/sshd.yml", "n1", "systemctl reload sshd"),
        (
            "roles/prepare/tasks/refuse.yml",
            "the control node",
            "ansible-playbook kubernetes_sigs.kubespray.facts -b",
        ),
        ("roles/bundle_serve/tasks/serve.yml", "n1", "chmod -R a+rX '/a b'"),
        (
            "roles/bundle_serve/tasks/main.yml",
            "the control node",
            """ansible-playbook k8n.cluster.bundle -e '{"k8n_bundle": "/a b"}'""",
        ),
    ],
)
def test_failing_task_prints_its_fix_command_and_the_host_to_run_it_on(
    monkeypatch, path, where, line
):
    message, output = run(path, monkeypatch)
    assert output == [message]
    assert [each[:2] for each in printed(message)] == [(line, where)]


def test_failure_without_fix_commands_returns_its_message_and_prints_nothing_else(monkeypatch):
    assert run("roles/prepare/tasks/refuse.yml", monkeypatch, prepare_python=False) == ("No.", [])

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run local playbooks with the progress callback, and check what is printed and what is only logged."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

SITE = """\
- name: As Kubespray's
  hosts: localhost:bastion
  gather_facts: false
  roles: [noise]
  tasks:
    - name: Mine {{ [secret] | map('register_secret') | first if secret is defined else '' }}
      ansible.builtin.debug:
        var: mine
      vars: {mine: true}
    - name: What there is
      k8n.cluster.__internal.verify.cluster_summary:
        host: n1
        nodes: [{name: n1, status: Ready, roles: [], version: v1.35.4, address: 10.1.1.2}]
    - name: The last task
      ansible.builtin.fail:
        msg: of no use
      when: broken | default(false)
"""
NOISE = """\
- name: Tell a developer
  ansible.builtin.debug:
    msg: "Pull x required is: False"
- name: Expect a failure
  ansible.builtin.fail:
    msg: not installed yet
  ignore_errors: true
- name: Tell a user
  ansible.builtin.debug:
    msg: "WARNING! => gone"
- name: Look where not every host has something
  ansible.builtin.find:
    paths: /nonexistent/patches
"""
SUMMARY = "NODES\nNAME  STATUS  ROLES   VERSION  ADDRESS\nn1    Ready   <none>  v1.35.4  10.1.1.2\n"


def run(folder: Path, *arguments: str, callback: str = "k8n.cluster.progress") -> tuple[str, str]:
    """Run the playbook, and return the screen output and the log."""
    role = folder / "roles" / "noise" / "tasks"
    role.mkdir(parents=True)
    (folder / "roles" / "kubespray_defaults").mkdir()
    (role / "main.yml").write_text(NOISE)
    (folder / "site.yml").write_text(SITE)
    (folder / "home").mkdir()
    done = isolated_ansible.ansible(
        folder, "playbook", "site.yml", *arguments, ANSIBLE_STDOUT_CALLBACK=callback, COLUMNS="200"
    )
    logs = list((folder / "logs").glob("*.log"))
    return done.stdout, logs[0].read_text() if logs else ""


def test_debug_noise_and_ignored_errors_go_to_the_log_but_not_the_screen(tmp_path: Path) -> None:
    screen, log = run(tmp_path)
    for text in (
        "required is: False",
        "Skipped '/nonexistent/patches' path due to this access issue",
        "ignoring: bastion",
        "not installed yet",
    ):
        assert text in log, log
        assert text not in screen
    assert "localhost: WARNING! => gone" in screen
    assert 'localhost: {"mine": true}' in screen


def test_successful_run_ends_with_the_node_summary(tmp_path: Path) -> None:
    screen, log = run(tmp_path, "-u", "admin")
    assert "  ansible-playbook -u admin k8n.cluster.verify -b" in screen
    end = (
        "\n"
        + SUMMARY
        + "\nTo use the cluster, run on n1 as root:\n  /usr/local/bin/kubectl get pods -A\n"
    )
    assert screen.count(end) == 1
    assert screen.index("DONE in ") < screen.index("Full log: ") < screen.index(end)
    assert log.endswith(screen[screen.index(end) :])


def test_failed_run_prints_the_failure_instead_of_the_node_summary(tmp_path: Path) -> None:
    screen, _log = run(tmp_path, "-e", "broken=true")
    assert "FAILED after " in screen
    assert "NODES" not in screen


def test_a_registered_secret_is_masked_in_the_log(tmp_path: Path) -> None:
    pytest.importorskip("ansible.module_utils.secrets", reason="needs ansible-core 2.22")
    (tmp_path / "secret.yml").write_text("secret: correct-horse")
    screen, log = run(tmp_path, "-e", "@secret.yml")
    assert "Mine $REDACTED$" in log
    written = [path.read_text() for path in (tmp_path / "logs").iterdir()]
    assert "correct-horse" not in "".join([screen, *written])


def test_node_summary_is_printed_before_the_recap_with_the_default_callback(tmp_path: Path) -> None:
    screen, _log = run(tmp_path, callback="default")
    assert f"\n{SUMMARY}" in screen
    assert screen.index("\nNODES") < screen.index("PLAY RECAP")


@pytest.mark.parametrize(("outcome", "is_advised"), [("refused", False), ("unhealthy", True)])
def test_no_retry_is_advised_after_a_refused_plan(tmp_path: Path, outcome, is_advised) -> None:
    """The module is a mock of the plan's result."""
    (tmp_path / "library").mkdir()
    (tmp_path / "home").mkdir()
    result = f'{{"failed": true, "msg": "No.", "outcome": "{outcome}"}}'
    (tmp_path / "library/plan").write_text(f"#!/bin/sh\necho '{result}'\n")
    (tmp_path / "site.yml").write_text("- {hosts: localhost, gather_facts: false, tasks: [plan: ]}")
    done = isolated_ansible.ansible(
        tmp_path, "playbook", "site.yml", ANSIBLE_STDOUT_CALLBACK="k8n.cluster.progress"
    )
    assert "FAILED after" in done.stdout
    assert ("To retry" in done.stdout) is is_advised

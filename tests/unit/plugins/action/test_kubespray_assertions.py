# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Audit a fake Kubespray that is small enough to predict every result. test_gates.py audits real releases."""

from __future__ import annotations

import json
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

VALIDATE = """
- name: Stop if few
  assert:
    that: groups.members | length > least
    msg: "only {{ groups.members | length }}"
  run_once: true
  when: not ignore_assert_errors
- name: Stop if small
  assert:
    that:
      - memory > 10
      - memory > limit
  when: not ignore_assert_errors
- name: Never here
  assert: {that: false}
  when: [far, not ignore_assert_errors]
- name: Stop if nothing says so
  assert: {that: ansible_nowhere.at.all}
  when: not ignore_assert_errors
- name: Work out
  set_fact:
    doubled: "{{ memory * 2 }}"
- name: Stop if odd
  assert: {that: doubled | int == 2 * memory}
  when: not ignore_assert_errors
- name: Change something
  command: touch /nowhere/at-all
  register: changed_it
- name: Stop if changed
  assert: {that: changed_it.rc == 0}
  when: not ignore_assert_errors
- name: Stop if no root
  command: "test -d {{ place }}"
  changed_when: false
  when: not ignore_assert_errors
- name: Plugins
  include_role: {name: "plugin/{{ plugin }}"}
"""
CHECK = "- name: Stop if {}\n  assert: {{that: {}}}\n  when: not ignore_assert_errors\n"
FILES = {
    "galaxy.yml": "{namespace: kubernetes_sigs, name: kubespray, version: 9.9.9}",
    "meta/runtime.yml": "requires_ansible: '>=2.17'",
    "playbooks/ansible_version.yml": "[]",
    "playbooks/cluster.yml": "- hosts: all\n  gather_facts: false\n  roles: [validate]\n",
    "roles/validate/tasks/main.yml": VALIDATE,
    "roles/validate/defaults/main.yml": "{least: 2, memory: 512, limit: 100, far: false, place: /, plugin: one}",
    "roles/plugin/one/tasks/main.yml": CHECK.format("one", "memory < 5"),
    "roles/plugin/two/tasks/main.yml": CHECK.format("two", "true"),
}
PLAY = """
- hosts: all
  gather_facts: false
  connection: local
  tasks:
    - k8n.cluster.__internal.kubespray.kubespray_assertions:
      register: plan
      run_once: true
    - k8n.cluster.__internal.kubespray.kubespray_commands:
        requests: "{{ plan.requests[inventory_hostname] }}"
      register: commands
    - k8n.cluster.__internal.kubespray.kubespray_assertions:
        measured: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'commands'))) }}"
      register: audit
      run_once: true
    - ansible.builtin.copy:
        content: "{{ audit | to_json }}"
        dest: "{{ out }}"
        mode: "0600"
      run_once: true
"""


def audit(folder: Path, **changed: str) -> tuple[dict[str, Any], str]:
    """Audit two hosts, `a` with too little memory and `b` with enough. Return the result and the output."""
    kubespray = folder / "collections" / "ansible_collections" / "kubernetes_sigs" / "kubespray"
    for name, content in {**FILES, **changed}.items():
        path = kubespray / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)
    hosts = {
        "hosts": {"a": {"memory": 50, "plugin": "two"}, "b": {"place": "/nowhere"}},
        "vars": {"ansible_python_interpreter": sys.executable},
        "children": {"members": {"hosts": {"a": None}}},
    }
    (folder / "hosts.yml").write_text(yaml.safe_dump({"all": hosts}))
    (folder / "play.yml").write_text(PLAY)
    out = folder / "out.json"
    ran = isolated_ansible.ansible(
        folder, "playbook", "-i", "hosts.yml", "play.yml", "-e", f"out={out}"
    )
    return (json.loads(out.read_text()) if out.is_file() else {}), ran.stdout


@pytest.fixture(scope="module")
def gates(tmp_path_factory: pytest.TempPathFactory) -> dict[str, dict[str, Any]]:
    result, printed = audit(tmp_path_factory.mktemp("audit"))
    assert result, printed
    return {gate["id"]: gate for gate in result["gates"]}


def test_assertions_are_found_in_all_roles(gates: dict[str, dict[str, Any]]) -> None:
    assert {name: gate["state"] for name, gate in gates.items()} == {
        "stop_if_one": "fails",
        "stop_if_two": "passes",
        "stop_if_few": "fails",
        "stop_if_small": "fails",
        "never_here": "not_run",
        "stop_if_nothing_says_so": "unknown",
        "stop_if_odd": "passes",
        "stop_if_changed": "unknown",
        "stop_if_no_root": "fails",
    }


def test_run_once_assertion_is_reported_once_with_values_and_message(
    gates: dict[str, dict[str, Any]],
) -> None:
    gate = gates["stop_if_few"]
    assert (gate["once"], gate["file"], gate["line"]) == (True, "roles/validate/tasks/main.yml", 2)
    assert gate["failures"] == [
        {
            "hosts": ["a"],
            "expression": "groups.members | length > least",
            "variables": {"least": "2"},
            "message": "only 1",
        }
    ]


def test_assertion_is_evaluated_separately_with_the_variables_of_each_host(
    gates: dict[str, dict[str, Any]],
) -> None:
    gate = gates["stop_if_small"]
    assert (gate["passes"], gate["failures"]) == (
        1,
        [
            {
                "hosts": ["a"],
                "expression": "memory > limit",
                "variables": {"memory": "50", "limit": "100"},
                "message": "Assertion failed",
            }
        ],
    )
    # This assertion is in a role that only one of the two hosts includes, so it passes on one and does not run on the
    # other.
    assert (gates["stop_if_two"]["passes"], gates["stop_if_two"]["not_run"]) == (1, 1)


def test_command_assertion_uses_the_result_from_the_host(gates: dict[str, dict[str, Any]]) -> None:
    gate = gates["stop_if_no_root"]
    assert gate["passes"] == 1
    assert [(each["hosts"], each["expression"]) for each in gate["failures"]] == [
        (["b"], "test -d /nowhere")
    ]


def test_assertion_that_depends_on_a_host_changing_task_is_unknown_with_a_reason(
    gates: dict[str, dict[str, Any]],
) -> None:
    [unknown] = gates["stop_if_changed"]["unknown"]
    assert unknown["reason"] == (
        "it depends on the result of the Kubespray task 'Change something' at roles/validate/tasks/main.yml:26: "
        "it runs command on the host, which the audit cannot simulate"
    )


def test_kubespray_task_file_with_invalid_yaml_is_reported_with_path_and_line(
    tmp_path: Path,
) -> None:
    result, printed = audit(tmp_path, **{"roles/validate/tasks/main.yml": "- name: a\n  when: [\n"})
    assert result == {}
    assert "roles/validate/tasks/main.yml, line 3: Kubespray's task file is not YAML:" in printed


def test_kubespray_without_any_assertion_is_an_error(tmp_path: Path) -> None:
    plain = "- debug: {msg: a}\n"
    files = {
        f"roles/{name}/tasks/main.yml": plain for name in ("validate", "plugin/one", "plugin/two")
    }
    result, printed = audit(tmp_path, **files)
    assert result == {}
    assert "no task of roles/*/tasks depends on ignore_assert_errors" in printed

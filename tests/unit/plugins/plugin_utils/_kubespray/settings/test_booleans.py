# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for detecting and reporting booleans given as strings, which Kubespray would misread."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible import constants as C
from ansible_collections.k8n.cluster.plugins.module_utils._problems import warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import wrong
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import versions
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.prediction import (
    string_booleans,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import booleans
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.booleans import AsText
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._kubespray.settings.host_variables import (
    host_values,
)
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import ROOT, needs_kubespray


def find(folder: Path, line: str, given: dict[str, Any]) -> list[AsText]:
    """Run booleans.find against a fake Kubespray whose task file contains `line`."""
    role = folder / "kubespray" / "roles" / "a" / "tasks"
    role.mkdir(parents=True, exist_ok=True)
    (role / "main.yml").write_text(f"---\n{line}\n")
    return booleans.find(given, folder / "kubespray", folder)


@pytest.mark.parametrize(
    ("line", "misread"),
    [
        ("  when: drain", True),
        ("    - drain", True),
        ("  when: not drain", True),
        ("  when: other is defined and drain", True),
        ("  when: (drain or other) and more", True),
        ("  when: drain | default(false)", True),
        ("{% if drain %}", True),
        ("{%- elif drain -%}", True),
        ("x: \"{{ 'a' if drain else 'b' }}\"", True),
        ('x: "{{ other and drain }}"', True),
        ("  when: drain | bool", False),
        ("  when: not (drain | default(false) | bool)", False),
        ("  when: drain is defined", False),
        ("  when: drain == 'false'", False),
        ("  when: drain_nodes", False),
        ("  when: no_drain", False),
        ("enabled: {{ drain | lower }}", False),
        ("enabled: {{ drain }}", False),
    ],
)
def test_boolean_given_as_a_string_is_reported_only_if_used_as_a_bare_condition(
    tmp_path: Path, line: str, misread: bool
) -> None:
    wanted = [AsText("drain", "false", False, ())] if misread else []
    assert find(tmp_path, line, {"drain": "false"}) == wanted


@pytest.mark.parametrize(
    ("value", "meant"),
    [("False", [False]), ("off", [False]), ("0", [False]), ("", [False]), ("true", [True]), ("flase", [None]),
     ("true;", [None]), (False, []), (True, []), ("{{ other }}", [])],
)  # fmt: skip
def test_any_string_in_a_boolean_variable_is_reported(tmp_path, value, meant):
    found = find(tmp_path, "drain: true\nx: {{ drain | bool }}", {"drain": value})
    assert [each.meant for each in found] == meant
    assert not any(each.is_condition for each in found)


@pytest.mark.parametrize("name", ["ignore_assert_errors", "ansible_become"])
def test_ignore_assert_errors_and_ansible_variables_are_not_reported(
    tmp_path: Path, name: str
) -> None:
    assert find(tmp_path, f"when: not {name}", {name: "no"}) == []


def test_string_boolean_is_reported_with_the_file_and_line_that_set_it(tmp_path: Path) -> None:
    (tmp_path / "hosts.ini").write_text("[all:vars]\ndrain=false\n")
    assert find(tmp_path, "when: drain", {"drain": "false"})[0].places == ("hosts.ini:2",)


def test_warning_for_a_string_boolean_explains_the_effect_and_how_to_write_a_boolean() -> None:
    found = [AsText("drain_nodes", "no", False, ("hosts.ini:2",)), AsText("a", "true", True, ())]
    judged = wrong.judge([], {}, versions.read("2.32.0", "", lambda _name: None), as_text=found)
    assert judged.problems == [
        warn(
            "boolean_as_text",
            "drain_nodes (hosts.ini:2) is the string 'no', and Kubespray uses it as a condition: any non-empty "
            "string counts as true, or fails the task on ansible-core 2.19 and later.",
            "Use a boolean: drain_nodes: false in group_vars, without quotes, or -e '{\"drain_nodes\": false}'.",
        ),
        warn(
            "boolean_as_text",
            "a is the string 'true', and Kubespray uses it as a condition: any non-empty string counts as true, or "
            "fails the task on ansible-core 2.19 and later.",
            "Use a boolean: a: true in group_vars, without quotes, or -e '{\"a\": true}'.",
        ),
    ]


# Before ansible-core 2.19, no condition fails because of its type.
IS_STRICT = not getattr(C, "ALLOW_BROKEN_CONDITIONALS", True)
GROUPS = {name: ["node"] for name in ("kube_control_plane", "etcd", "kube_node")}


def failure(root: Path, name: str, **given: Any) -> str:
    values = host_values(root, {name: "false", **given}, groups=GROUPS)
    return string_booleans.with_failures([AsText(name, "false", False, ())], root, values)[0].fails


@pytest.mark.parametrize(
    ("task", "fails"),
    [
        ("{ping: , when: drain}", True),
        ("{ping: , when: [enabled, drain]}", True),
        ('{ping: , when: ["inventory_hostname == groups.etcd[0]", drain]}', True),
        ('{ping: , when: ["inventory_hostname != groups.etcd[0]", drain]}', False),
        ("{ping: , when: [not enabled, drain]}", False),
        ("{ping: , when: not drain}", False),
        ("{ping: , when: [ansible_os_family == 'Debian', drain]}", False),
        ("{ping: , when: drain | length > 0 and undefined_name}", False),
        ("{ping: , when: drain, ignore_errors: true}", False),
        ("{ping: , when: drain, loop: []}", False),
        ("{ping: , when: drain, tags: [never]}", False),
        ("{block: [{ping: , when: drain}], when: not enabled}", False),
    ],
)
def test_failure_is_predicted_only_for_a_condition_that_is_certainly_evaluated(
    tmp_path: Path, task: str, fails: bool
) -> None:
    (tmp_path / "playbooks").mkdir()
    (tmp_path / "playbooks/cluster.yml").write_text(
        f"- hosts: k8s_cluster\n  tasks:\n    - {task}\n"
    )
    expected = "playbooks/cluster.yml" if fails and IS_STRICT else ""
    assert failure(tmp_path, "drain", enabled=True) == expected


@needs_kubespray
def test_string_boolean_blocks_if_the_installed_kubespray_fails_on_it() -> None:
    assert bool(failure(ROOT, "helm_enabled")) is IS_STRICT
    assert failure(ROOT, "cilium_encryption_enabled") == ""
    found = [AsText("a", "true", True, (), "roles/a/tasks/main.yml:3")]
    (problem,) = wrong.judge(
        [], {}, versions.read("2.32.0", "", lambda _name: None), as_text=found
    ).problems
    assert problem["severity"] == "block"
    assert "Kubespray fails at roles/a/tasks/main.yml:3" in problem["message"]


@needs_kubespray
def test_misspelled_boolean_blocks_but_a_keyword_of_kubespray_does_not(tmp_path):
    given = {
        "kube_encrypt_secret_data": "flase",
        "kubernetes_audit": "off",
        "kube_api_anonymous_auth": "undef",
        "cilium_kube_proxy_replacement": "strict",
        "kube_network_plugin": "flannel",
    }
    misspelled, off = booleans.find(given, ROOT, tmp_path)
    assert off == AsText("kubernetes_audit", "off", False, ())
    problem = wrong._boolean(misspelled)
    assert problem["severity"] == "block"
    assert problem["fix"] == "Set kube_encrypt_secret_data to true or false, without quotes."

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests that follow a fake Kubespray's playbook with the real Ansible, and evaluate its assertions ("gates")."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
from ansible.release import __version__ as core_version
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from packaging.version import Version

DRIVER = Path(__file__).parent / "audit_tree.py"
FACTS = {"ansible_os_family": "Debian", "ansible_facts": {"os_family": "Debian"}}
# True if templates keep their native types. Before ansible-core 2.19, a template evaluates to a string.
NATIVE = Version(core_version) >= Version("2.19")
ON = "  when: not ignore_assert_errors\n"


class Tree:
    """A fake Kubespray with one playbook and the roles that a test defines."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.root = folder / "collections" / "ansible_collections" / "kubernetes_sigs" / "kubespray"
        self.write("galaxy.yml", "namespace: kubernetes_sigs\nname: kubespray\nversion: 2.31.0\n")

    def write(self, name: str, content: str) -> None:
        """Write a file, given its path relative to the Kubespray root."""
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)

    def roles(self, *play: str, **tasks: str) -> None:
        """Write each role's tasks, and a playbook that runs the roles in `play` (default: all of them)."""
        for name, content in tasks.items():
            self.write(f"roles/{name}/tasks/main.yml", content)
        names = ", ".join(play or tasks)
        self.write(
            "playbooks/cluster.yml", f"- hosts: all\n  gather_facts: false\n  roles: [{names}]\n"
        )

    def audit(
        self,
        hosts: Mapping[str, Mapping[str, Any]] | None = None,
        facts: Mapping[str, Any] | None = None,
        playbook: str = "cluster",
        **given: Any,
    ) -> dict[str, Any]:
        """Audit `hosts`, a mapping of host names to variables. By default every host has facts."""
        hosts = {"h1": {}} if hosts is None else hosts
        inventory = self.folder / "inventory.json"
        inventory.write_text(json.dumps({"all": {"hosts": hosts}}))
        request = {
            "inventory": str(inventory),
            "facts": dict.fromkeys(hosts, FACTS) if facts is None else facts,
            "playbook": playbook,
            "play_vars": {},
            "limit": None,
            "measured": {},
            **given,
        }
        config = self.folder / "ansible.cfg"
        config.write_text("")
        done = subprocess.run(
            [sys.executable, str(DRIVER)],
            input=json.dumps(request),
            capture_output=True,
            text=True,
            check=False,
            env=isolated_ansible.environment(self.folder, ANSIBLE_CONFIG=str(config)),
        )
        assert done.returncode == 0, done.stderr
        result: dict[str, Any] = json.loads(done.stdout)
        return result


@pytest.fixture
def tree(tmp_path: Path) -> Tree:
    return Tree(tmp_path)


def states(result: dict[str, Any]) -> dict[str, dict[str, str]]:
    return {
        gate: {host: verdict["state"] for host, verdict in hosts.items()}
        for gate, hosts in result["verdicts"].items()
    }


def verdict(state: str, **more: Any) -> dict[str, Any]:
    nothing = {
        "expression": "",
        "values": [],
        "message": "",
        "reason": "",
        "fix": "",
        "broken": False,
        "error": "",
    }
    return {"state": state, **nothing, **more}


def test_assert_is_evaluated_per_host_and_reports_the_values_it_read(tree: Tree) -> None:
    tree.roles(
        check="- name: Enough\n  assert:\n    that: [memory > 1, memory >= wanted | int]\n"
        "    fail_msg: '{{ memory }} is too little'\n"
        "  when: [not ignore_assert_errors, checked | default(true)]\n"
    )
    result = tree.audit(
        {
            "good": {"memory": 4, "wanted": 4},
            "bad": {"memory": 3, "wanted": "{{ 2 + 2 }}"},
            "off": {"memory": 0, "checked": False},
        }
    )
    assert result["verdicts"] == {
        "enough": {
            "good": verdict("passes"),
            "bad": verdict(
                "fails",
                expression="memory >= wanted | int",
                values=[["memory", "3"], ["wanted", "4" if NATIVE else "'4'"]],
                message="3 is too little",
            ),
            "off": verdict("not_run"),
        }
    }
    (gate,) = result["report"]
    assert (gate["state"], gate["passes"], gate["not_run"]) == ("fails", 1, 1)
    assert gate["failures"] == [
        {
            "hosts": ["bad"],
            "expression": "memory >= wanted | int",
            "variables": {"memory": "3", "wanted": "4" if NATIVE else "'4'"},
            "message": "3 is too little",
        }
    ]


def test_run_once_assert_is_evaluated_on_the_first_host_only(tree: Tree) -> None:
    tree.roles(check="- name: Once\n  run_once: true\n  assert: {that: odd}\n" + ON)
    result = tree.audit({"h1": {"odd": True}, "h2": {"odd": False}})
    assert states(result) == {"once": {"h1": "passes"}}
    assert result["once"] == ["once"]
    assert result["report"][0]["once"] is True


def test_assert_on_an_undefined_variable_fails_unless_kubespray_may_set_it_at_run_time(
    tree: Tree,
) -> None:
    names = ("missing", "indirect", "included", "registered", "ansible_later")
    tree.write("roles/other/vars/debian.yml", "included: 2\n")
    tree.roles(
        "check",
        check="".join(f"- name: {name}\n  assert: {{that: {name} > 1}}\n{ON}" for name in names)
        + "- {name: condition, fail: {msg: Enable it.}, when: not missing}\n"
        + "- {name: guarded, fail: {}, when: [false, not missing]}\n"
        + "- {name: looped, fail: {}, when: item > 1, loop: [1]}\n",
        other="- {command: id, register: registered}\n",
    )
    verdicts = tree.audit({"h1": {"indirect": "{{ missing }}"}})["verdicts"]
    found = {name: hosts["h1"] for name, hosts in verdicts.items()}
    assert {name: each["state"] for name, each in found.items()} == {
        **dict.fromkeys(("missing", "indirect", "condition"), "fails"),
        **dict.fromkeys(("included", "registered", "ansible_later", "looped"), "unknown"),
        "guarded": "not_run",
    }
    assert found["indirect"]["values"] == [["missing", "undefined"]]
    assert found["condition"]["fix"] == (
        "Set missing in group_vars: Kubespray has no default for it in this task. The task's message is: Enable it."
    )
    assert (found["missing"]["broken"], found["condition"]["broken"]) == (False, True)
    assert "'included' is undefined" in found["included"]["reason"]


def test_assert_that_reads_facts_is_inconclusive_on_a_host_without_facts(tree: Tree) -> None:
    tree.roles(check="- name: Family\n  assert: {that: ansible_os_family == 'Debian'}\n" + ON)
    result = tree.audit({"h1": {}, "h2": {}}, facts={"h1": FACTS})
    assert result["verdicts"]["family"] == {
        "h1": verdict("passes"),
        "h2": verdict("unknown", reason="the facts of this host are not known"),
    }
    (gate,) = result["report"]
    assert (gate["state"], gate["unknown"]) == (
        "unknown",
        [{"hosts": ["h2"], "reason": "the facts of this host are not known"}],
    )


def test_facts_of_hosts_outside_the_limit_are_available(tree: Tree) -> None:
    """The assertion reads hostvars in the same way as Kubespray's check that requires a fact cache."""
    found = "hostvars | dict2items | selectattr('value.ansible_os_family', 'defined') | map(attribute='key') | list"
    tree.roles(check=f"- name: Cached\n  assert: {{that: \"{found} == ['h1', 'h2']\"}}\n{ON}")
    hosts: dict[str, Any] = {"h1": {}, "h2": {}, "h3": {}}
    result = tree.audit(hosts, facts=dict.fromkeys(["h1", "h2"], FACTS), limit="h1")
    assert states(result) == {"cached": {"h1": "passes"}}


def test_fail_task_reports_its_conditions_and_message(tree: Tree) -> None:
    tree.roles(
        check="- name: Stop\n  fail: {msg: 'too {{ size }}'}\n"
        "  when: [size == 'small', not ignore_assert_errors]\n"
    )
    result = tree.audit({"h1": {"size": "small"}, "h2": {"size": "big"}})
    assert result["verdicts"]["stop"] == {
        "h1": verdict(
            "fails",
            expression="not (size == 'small' and not ignore_assert_errors)",
            values=[["size", "'small'"], ["ignore_assert_errors", "False"]],
            message="too small",
        ),
        "h2": verdict("not_run"),
    }


def test_audit_overrides_ignore_assert_errors_with_false(tree: Tree) -> None:
    """The audit must report what Kubespray's assertions would do, even if the user has disabled them."""
    tree.roles(check="- name: Stop\n  fail: {msg: no}\n" + ON)
    result = tree.audit({"h1": {"ignore_assert_errors": True}}, play_vars={"size": "small"})
    assert states(result) == {"stop": {"h1": "fails"}}


def test_assert_can_read_variables_passed_to_import_playbook(tree: Tree) -> None:
    tree.roles(check="- name: Even\n  assert: {that: even}\n" + ON)
    assert states(tree.audit(play_vars={"even": True})) == {"even": {"h1": "passes"}}


def test_assert_can_read_set_fact_values_and_role_defaults(tree: Tree) -> None:
    tree.write("roles/check/defaults/main.yml", "base: 20\n")
    tree.roles(
        check="- set_fact:\n    sum: '{{ base | int + more | int }}'\n"
        "- name: Sum\n  assert: {that: sum | int == 25}\n" + ON
    )
    result = tree.audit({"h1": {"more": 5}, "h2": {"more": 6}})
    assert states(result) == {"sum": {"h1": "passes", "h2": "fails"}}
    assert result["verdicts"]["sum"]["h2"]["values"] == [["sum", "26" if NATIVE else "'26'"]]


MEASURING = (
    "- command: /bin/look --at '{{ what }}'\n  register: looked\n  changed_when: false\n"
    "- name: Look\n  assert: {that: looked.rc == 0}\n" + ON
)
LOOK = {"kind": "command", "argv": ["/bin/look", "--at", "a b"]}


def test_assert_on_a_registered_result_is_evaluated_once_the_command_has_run_on_the_host(
    tree: Tree,
) -> None:
    tree.roles(check=MEASURING)
    hosts = {"h1": {"what": "a b"}, "h2": {"what": "a b"}}
    first = tree.audit(hosts)
    assert states(first) == {"look": {"h1": "unknown", "h2": "unknown"}}
    assert first["requests"] == {"h1": [LOOK], "h2": [LOOK]}
    second = tree.audit(
        hosts,
        measured={
            "h1": [{"request": LOOK, "result": {"rc": 0}}],
            "h2": [{"request": LOOK, "result": {"rc": 1}}],
        },
    )
    assert states(second) == {"look": {"h1": "passes", "h2": "fails"}}
    assert second["requests"] == {}


def test_audit_does_not_run_a_command_that_may_change_the_host(tree: Tree) -> None:
    tree.roles(
        check=MEASURING.replace("  changed_when: false\n", "").replace(
            "- comm", "- name: Looking\n  comm"
        )
    )
    result = tree.audit({"h1": {"what": "a b"}})
    assert result["requests"] == {}
    assert result["verdicts"]["look"]["h1"] == verdict(
        "unknown",
        reason="it depends on the result of the Kubespray task 'Looking' at roles/check/tasks/main.yml:1: "
        "it runs command on the host, which the audit cannot simulate",
    )


COMMAND = "- name: Ping\n  command: ping -c1 '{{ at }}'\n  changed_when: false\n" + ON
PING = {"kind": "command", "argv": ["ping", "-c1", "10.0.0.1"]}


def test_check_implemented_as_a_command_passes_or_fails_by_its_exit_code(tree: Tree) -> None:
    tree.roles(check=COMMAND)
    hosts = {"h1": {"at": "10.0.0.1"}, "h2": {"at": "10.0.0.1"}}
    first = tree.audit(hosts)
    assert first["requests"] == {"h1": [PING], "h2": [PING]}
    assert first["verdicts"]["ping"]["h1"] == verdict("unknown", reason="it has not been run on h1")
    lost = {"rc": 1, "cmd": PING["argv"], "stderr": "", "stdout": "1 lost\n"}
    second = tree.audit(
        hosts,
        measured={
            "h1": [{"request": PING, "result": {"rc": 0, "cmd": PING["argv"]}}],
            "h2": [{"request": PING, "result": lost}],
        },
    )
    assert second["verdicts"]["ping"] == {
        "h1": verdict("passes"),
        "h2": verdict(
            "fails",
            expression="ping -c1 10.0.0.1",
            values=[["rc", "1"], ["output", "'1 lost'"]],
            message="1 lost",
        ),
    }


def test_check_that_uses_shell_a_loop_or_chdir_is_reported_as_inconclusive(tree: Tree) -> None:
    tree.roles(
        check="- name: In a shell\n  shell: a | b\n  changed_when: false\n"
        + ON
        + "- name: Loops\n  assert: {that: item}\n  loop: [true]\n"
        + ON
        + "- name: Elsewhere\n  command: {cmd: ls, chdir: /tmp}\n  changed_when: false\n"
        + ON
    )
    result = tree.audit()
    assert result["requests"] == {}
    assert {gate: hosts["h1"]["reason"] for gate, hosts in result["verdicts"].items()} == {
        "in_a_shell": "it runs shell on the host, which the audit cannot simulate",
        "loops": "the task has a loop",
        "elsewhere": "it runs a command with options that the audit does not support",
    }
    assert {gate["state"] for gate in result["report"]} == {"unknown"}


def test_templated_include_role_is_resolved_per_host(tree: Tree) -> None:
    tree.roles(
        "main",
        main="- include_role: {name: 'plugin_{{ plugin }}'}\n  when: plugin != 'none'\n",
        plugin_a="- name: Only a\n  assert: {that: fine}\n" + ON,
        plugin_b="- include_tasks: more.yml\n",
        plugin_c="- name: Only c\n  assert: {that: fine}\n" + ON,
    )
    tree.write("roles/plugin_b/tasks/more.yml", "- name: Only b\n  assert: {that: fine}\n" + ON)
    result = tree.audit({"h1": {"plugin": "a", "fine": True}, "h2": {"plugin": "b", "fine": False}})
    assert states(result) == {
        "only_a": {"h1": "passes", "h2": "not_run"},
        "only_b": {"h1": "not_run", "h2": "fails"},
    }
    # An assertion that the playbook never reaches is still listed in the report, as "not_run".
    assert {gate["id"]: gate["state"] for gate in result["report"]} == {
        "only_a": "passes",
        "only_b": "fails",
        "only_c": "not_run",
    }


def test_audit_follows_a_play_that_targets_a_group_created_by_group_by(tree: Tree) -> None:
    tree.roles(
        "group",
        group="- group_by: {key: made}\n  when: plugin != 'none'\n",
        use="- include_role: {name: 'plugin_{{ plugin }}'}\n",
        plugin_a="- name: Only a\n  assert: {that: fine}\n" + ON,
    )
    tree.write(
        "playbooks/cluster.yml",
        "- {hosts: all, gather_facts: false, roles: [group]}\n"
        "- {hosts: made, gather_facts: false, roles: [use]}\n",
    )
    result = tree.audit({"h1": {"plugin": "a", "fine": False}, "h2": {"plugin": "none"}})
    assert states(result) == {"only_a": {"h1": "fails"}}


def test_missing_role_is_not_an_error_if_its_include_is_skipped(tree: Tree) -> None:
    """This case is real: Kubespray has no role network_plugin/none, and skips that include on every host."""
    tree.roles(
        "main",
        main="- include_role: {name: 'plugin_{{ plugin }}'}\n  when: plugin != 'none'\n"
        "- include_tasks: '{{ plugin }}.yml'\n  when: plugin != 'none'\n",
        plugin_a="- name: Only a\n  assert: {that: fine}\n" + ON,
    )
    tree.write("roles/main/tasks/a.yml", "- name: Also a\n  assert: {that: fine}\n" + ON)
    result = tree.audit({"h1": {"plugin": "none"}, "h2": {"plugin": "a", "fine": False}})
    assert states(result) == {
        "only_a": {"h1": "not_run", "h2": "fails"},
        "also_a": {"h1": "not_run", "h2": "fails"},
    }


def test_checks_behind_an_include_with_an_undefined_role_name_are_inconclusive(tree: Tree) -> None:
    tree.roles(
        "main",
        main="- name: Choose\n  include_role: {name: 'plugin_{{ nobody_sets_it }}'}\n",
        plugin_a="- name: Only a\n  assert: {that: true}\n" + ON,
    )
    (gate,) = tree.audit()["report"]
    assert (gate["state"], gate["unknown"]) == (
        "unknown",
        [
            {
                "hosts": [],
                "reason": "the tasks that roles/main/tasks/main.yml:1 includes cannot be determined before the run",
            }
        ],
    )


def test_assert_in_a_role_newly_added_to_kubespray_is_found_and_evaluated(tree: Tree) -> None:
    tree.roles(old="- name: Old\n  assert: {that: true}\n" + ON)
    assert states(tree.audit()) == {"old": {"h1": "passes"}}
    tree.roles(
        "old", "brand_new",
        old="- name: Old\n  assert: {that: true}\n" + ON,
        brand_new="- import_tasks: deep/er.yml\n" + ON,
    )  # fmt: skip
    tree.write("roles/brand_new/tasks/deep/er.yml", "- name: New\n  assert: {that: false}\n")
    result = tree.audit()
    assert states(result) == {"old": {"h1": "passes"}, "new": {"h1": "fails"}}
    assert [(gate["file"], gate["line"]) for gate in result["report"]] == [
        ("roles/brand_new/tasks/deep/er.yml", 1),
        ("roles/old/tasks/main.yml", 1),
    ]


def test_missing_playbook_is_an_error(tree: Tree) -> None:
    tree.roles(check="- name: Stop\n  fail: {msg: no}\n" + ON)
    assert tree.audit(playbook="party") == {"error": "ROOT: Kubespray has no playbook 'party'."}


def test_missing_role_is_an_error_that_names_the_playbook(tree: Tree) -> None:
    tree.roles("check", "nowhere", check="- name: Stop\n  fail: {msg: no}\n" + ON)
    assert re.match(
        r"Ansible cannot load cluster\.yml of the Kubespray in ROOT: [Tt]he role 'nowhere' was not found",
        tree.audit()["error"],
    )


def test_checks_that_cannot_be_disabled_are_evaluated_too(tree: Tree) -> None:
    tree.roles(
        check="- name: Switched\n  assert: {that: true}\n"
        + ON
        + "- name: Fixed\n  assert:\n    that: mode in ['a', 'b']\n"
        "- name: Loud\n  fail: {msg: no}\n  when: mode == 'c'\n"
    )
    result = tree.audit({"h1": {"mode": "c"}, "h2": {"mode": "a"}})
    assert states(result) == {
        "switched": {"h1": "passes", "h2": "passes"},
        "fixed": {"h1": "fails", "h2": "passes"},
        "loud": {"h1": "fails", "h2": "not_run"},
    }
    assert {gate["id"]: (gate["fixed"], gate["waivable"]) for gate in result["report"]} == {
        "switched": (False, True),
        "fixed": (True, False),
        "loud": (True, False),
    }


def test_assert_that_raises_a_template_error_fails_and_cannot_be_waived(tree: Tree) -> None:
    tree.roles(
        check="- name: New enough\n  assert:\n    that: given is version('1.33.0', '>=')\n    msg: too old\n"
        + ON
    )
    result = tree.audit({"h1": {"given": "v1.33.1"}, "h2": {"given": "1.33.1"}})
    found = result["verdicts"]["new_enough"]
    assert (found["h1"]["state"], found["h1"]["broken"], found["h2"]["state"]) == (
        "fails",
        True,
        "passes",
    )
    # The assertion's own fail_msg must not be shown, because it would mislead: the version is malformed, not too old.
    assert "too old" not in found["h1"]["message"]
    assert found["h1"]["values"] == [["given", "'v1.33.1'"]]
    [gate] = result["report"]
    assert (gate["fixed"], gate["waivable"]) == (False, False)


def test_error_for_an_unsupported_kube_version_lists_the_supported_versions(tree: Tree) -> None:
    name = "Download_file | Check if requested Kubernetes are supported"
    tree.roles(
        check=f"- name: {name}\n  assert:\n    that: kube_version in kubelet_checksums[image_arch]\n"
        "- name: Switched\n  assert: {that: true}\n" + ON
    )
    checksums = {"amd64": {"1.33.0": "a", "1.33.1": "a"}}
    variables = {
        "kube_version": "v1.33.1",
        "image_arch": "amd64",
        **{f"{each}_checksums": checksums for each in ("kubeadm", "kubelet", "kubectl")},
    }
    gate = next(each for each in tree.audit({"h1": variables})["report"] if each["fixed"])
    assert gate["alias"] == "kube_version_unknown"
    assert gate["fix"] == (
        "kube_version is 'v1.33.1', and Kubespray 1.0.0 does not support that version; it supports 1.33.0 to "
        "1.33.1. Write kube_version: 1.33.1, without a prefix or suffix."
    )

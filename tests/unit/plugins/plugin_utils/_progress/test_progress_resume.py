# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the suggested resume command, and for when --limit or --start-at-task is safe."""

from __future__ import annotations

from types import SimpleNamespace as Made
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress import resume
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.resume import Failed, Step

ONE_OF_TWO = Failed(["node2"], others=True, task="Run it")


def task(**values: Any) -> Any:
    fields = {
        "action": "ansible.builtin.command", "register": None, "notify": None, "run_once": None, "delegate_to": None,
        "_role": None, **values,
    }  # fmt: skip
    source = fields.pop("source", {})
    return Made(get_name=lambda: "Run it", get_ds=lambda: source, **fields)


@pytest.mark.parametrize(
    ("values", "leaves", "shares"),
    [
        ({}, False, False),
        ({"register": "x"}, True, True),
        ({"notify": ["restart"]}, True, True),
        ({"action": "ansible.builtin.set_fact"}, True, True),
        ({"action": "include_tasks"}, True, True),
        ({"_role": "etcd"}, True, True),
        ({"run_once": True}, False, True),
        ({"delegate_to": "node1"}, False, True),
        ({"source": {"command": "echo {{ hostvars['a'].x }}"}}, False, True),
    ],
)
def test_task_is_flagged_if_subsequent_tasks_or_other_hosts_may_depend_on_it(
    values: dict[str, Any], leaves: bool, shares: bool
) -> None:
    assert resume.step(task(**values)) == Step("Run it", leaves, shares)


@pytest.mark.parametrize(
    ("values", "wanted"),
    [
        ({}, True),
        ({"roles": ["x"]}, False),
        ({"handlers": ["x"]}, False),
        ({"serial": [1]}, False),
        ({"strategy": "free"}, False),
        ({"any_errors_fatal": True}, False),
        ({"max_fail_percentage": 0}, False),
        ({"vars_prompt": [{"name": "x"}]}, False),
    ],
)
def test_play_can_be_partly_rerun_only_without_roles_handlers_serial_or_similar_keywords(
    values: dict[str, Any], wanted: bool
) -> None:
    play = {
        "roles": [], "handlers": [], "serial": [], "vars_prompt": [], "any_errors_fatal": False,
        "max_fail_percentage": None, "strategy": "linear", **values,
    }  # fmt: skip
    assert resume.plain(Made(**play)) is wanted


def test_start_at_task_is_suggested_only_for_a_unique_name_with_no_skipped_dependencies() -> None:
    steps = [Step("a", False, False), Step("b", False, True), Step("c", True, True)]
    assert resume.start_at(steps, "b")
    assert resume.start_at(steps, "c")  # starting at c skips no task whose result is needed
    assert not resume.start_at([*steps, Step("d", False, False)], "d")
    assert not resume.start_at([*steps, Step("a", False, False)], "a")  # the name is ambiguous
    assert not resume.start_at(steps, "Gathering Facts")
    assert not resume.start_at([Step("{{ x }}", False, False)], "{{ x }}")


def test_suggested_resume_command_is_the_original_command_by_default() -> None:
    assert resume.advice("ansible-playbook site.yml -b", False, ONE_OF_TWO) == [
        "To retry, fix the error above, then run:",
        "  ansible-playbook site.yml -b",
    ]


def test_resume_hint_explains_that_masked_secrets_must_be_filled_in() -> None:
    assert resume.advice("ansible-playbook x.yml", True, ONE_OF_TWO) == [
        "To retry, fix the error above, then run:",
        "  ansible-playbook x.yml",
        "  HIDDEN hides a value that may be a secret: replace it with the real value.",
    ]


def test_resume_command_adds_limit_and_start_at_task_if_they_are_safe() -> None:
    lines = resume.advice("ansible-playbook x.yml", False, ONE_OF_TWO, limit=True, start=True)
    assert lines == [
        "To retry, fix the error above, then run:",
        "  ansible-playbook x.yml --limit node2 --start-at-task 'Run it'",
        "  The other hosts are done, and no task depends on another host.",
        "  Later tasks do not depend on the skipped ones.",
    ]


def test_resume_command_has_no_limit_option_if_all_hosts_failed() -> None:
    lines = resume.advice(
        "x", False, Failed(["a", "b"], others=False, task="t"), limit=True, start=True
    )  # fmt: skip
    assert lines[1] == "  x --start-at-task t"


def test_resume_hint_after_ctrl_c_does_not_ask_to_fix_an_error() -> None:
    lines = resume.advice("x", False, Failed([], others=True, task=""), limit=True)
    assert lines[:2] == ["To resume, run:", "  x"]


NOT_READY = Failed(
    ["node1"],
    others=True,
    task="kubernetes/control-plane : Wait for new control plane nodes to be Ready",
)


def test_resume_command_skips_the_wait_for_ready_nodes_that_would_time_out_again() -> None:
    lines = resume.advice("ansible-playbook c.yml -b", False, NOT_READY, waits=True)
    assert lines[1:5] == [
        "  ansible-playbook c.yml -b -e control_plane_node_become_ready_tries=0",
        "  If the network plugin is not installed yet, Kubespray would wait for Ready",
        "  nodes before installing it, and time out again. The added variable skips that",
        "  wait.",
    ]


@pytest.mark.parametrize(
    ("command", "failed", "waits"),
    [
        # No option to skip the wait is added here, because this collection's playbooks (waits=False) skip it
        # themselves.
        ("x", NOT_READY, False),
        ("x", ONE_OF_TWO, True),
        ("x -e control_plane_node_become_ready_tries=0", NOT_READY, True),
    ],
)
def test_resume_command_skips_the_wait_for_ready_nodes_only_if_needed(
    command: str, failed: Failed, waits: bool
) -> None:
    assert resume.advice(command, False, failed, waits=waits)[1] == f"  {command}"


def test_resume_hint_warns_that_a_dev_fd_argument_cannot_be_reused() -> None:
    lines = resume.advice("x -i /dev/fd/63", False, ONE_OF_TWO, once=["/dev/fd/63"], columns=200)
    assert lines[2] == (
        "  /dev/fd/63 is temporary shell input, valid only for this run: use what you originally typed."
    )


@pytest.mark.parametrize(
    ("cause", "option"),
    [("Run the same command with -b, or", "-b"), ("Add -K to the command", "-K")],
)
def test_resume_command_adds_a_missing_become_option_without_duplicating_it(cause, option):
    for command in ("x", f"x {option}"):
        assert resume.advice(command, False, Failed(["a"], False, "t", cause))[1] == f"  x {option}"

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The last screen quotes the error, shows a first attempt that failed differently, and admits a fault of ours."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress import failure
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

NOISE = "".join(
    f"customresourcedefinition.apiextensions.k8s.io/kind{each} created\n" for each in range(20)
)
ERROR = "metadata.annotations: Too long"
ATTEMPT = "if [ -e left ]; then echo leftovers exist >&2; else touch left; echo the first reason >&2; fi; exit 1"
TASK = f"{{ansible.builtin.shell: '{ATTEMPT}', register: join"
FAULT = "This is a fault of k8n.cluster"


@pytest.mark.parametrize(
    "result",
    [
        {"msg": f"error running kubectl (apply) command (rc=1), out='{NOISE}', err='{ERROR}\n'"},
        {
            "msg": "non-zero return code",
            "rc": 1,
            "stdout": NOISE,
            "stderr": f"{NOISE}{ERROR}",
            "cmd": ["a"],
        },
        {"msg": "non-zero return code", "rc": 1, "stdout": f"{NOISE}{ERROR}", "cmd": ["a"]},
        {"rc": 1, "stderr": f"Error: {ERROR}\nUsage:\n{NOISE}"},
        {"msg": f"{NOISE.replace(chr(10), ' ')}{ERROR}"},
    ],
)
def test_error_is_quoted_wherever_the_output_has_it(result):
    text = failure.cause("FAILED", failure.Failure("n1", "Apply", "", failure.said(result)))
    assert ERROR in text
    assert len(text) < 300


def last_screen(folder, tasks, *arguments):
    (folder / "home").mkdir()
    (folder / "site.yml").write_text(
        f"[{{hosts: localhost, gather_facts: false, tasks: [{tasks}]}}]"
    )
    done = isolated_ansible.ansible(
        folder, "playbook", "site.yml", *arguments, ANSIBLE_STDOUT_CALLBACK="k8n.cluster.progress"
    )
    return " ".join(done.stdout.split())


@pytest.mark.parametrize(
    "tasks",
    [
        f"{TASK}, retries: 1, delay: 0, until: join is succeeded}}",
        f"{{block: [{TASK}}}], rescue: [{TASK}}}]}}",
    ],
)
def test_first_attempt_is_shown_before_the_last(tmp_path, tasks):
    before, _marker, after = last_screen(tmp_path, tasks).partition(
        "The last one failed differently:"
    )
    assert "stderr: the first reason" in before.rpartition("FAILED")[2]
    assert "stderr: leftovers exist" in after


@pytest.mark.parametrize(
    ("result", "is_ours"),
    [
        (
            {
                "msg": "Task failed: Conditional result (True) was derived from value of type 'list'."
            },
            True,
        ),
        ({"msg": "MODULE FAILURE", "module_stderr": "KeyError: 'pods'"}, True),
        ({"msg": "Task failed: Missing sudo password"}, False),
        ({"msg": "Task failed: Timed out", "timedout": {"period": 5}}, False),
        ({"msg": "The step stable failed on n1: not running: kubelet."}, False),
    ],
)
def test_only_a_task_that_raises_without_an_outside_cause_is_our_fault(result, is_ours):
    found = failure.Failure(
        "n1", "Ours", "", failure.said(result), has_crashed=failure.is_crash(result, None)
    )
    text = failure.cause("FAILED", found)
    assert (FAULT in text, "k8n.cluster.support" in text) == (is_ours, is_ours)


def test_error_in_a_task_of_the_collection_is_our_fault_and_in_the_users_own_it_is_not(tmp_path):
    # This file of the collection needs a variable that its playbook sets.
    file = isolated_ansible.CHECKOUT / "playbooks/__internal/tasks/await_workloads.yml"
    ours = f"{{ansible.builtin.import_tasks: {file}}}"
    for name, tasks in {
        "ours": ours,
        "theirs": "{ansible.builtin.debug: {msg: '{{ missing }}'}}",
    }.items():
        (tmp_path / name).mkdir()
        assert (FAULT in last_screen(tmp_path / name, tasks)) == (name == "ours")

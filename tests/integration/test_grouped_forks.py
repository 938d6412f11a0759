# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The callback k8n.cluster.grouped_forks with the real ansible-playbook."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from conftest import play, run

HOSTS = "node[1:5] ansible_connection=local ansible_python_interpreter=/usr/bin/python3\n"
ENABLED = {"ANSIBLE_CALLBACKS_ENABLED": "k8n.cluster.grouped_forks"}
SWITCHED_OFF = {**ENABLED, "K8N_GROUPED_FORKS": "false"}
# A callback plugin that logs what Ansible's main process does, in order: a host's number when that host's variables are
# ready, and F when a worker is forked.
WITNESS = """\
import os

from ansible.plugins.callback import CallbackBase


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "witness"

    def v2_playbook_on_start(self, playbook):
        self.did = []
        os.register_at_fork(after_in_parent=lambda: self.did.append("F"))

    def v2_runner_on_start(self, host, task):
        self.did.append(host.name[-1])

    def v2_playbook_on_stats(self, stats):
        self._display.display("did " + "".join(self.did))
"""
ONE_BY_ONE = "1F2F3F4F5F"


@pytest.mark.parametrize(
    ("settings", "of_play", "of_task", "did"),
    [
        ({}, "", "", ONE_BY_ONE),
        (SWITCHED_OFF, "", "", ONE_BY_ONE),
        (ENABLED, "", "", "12345FFFFF"),
        (ENABLED, "serial: 3,", "", "123FFF45FF"),
        (ENABLED, "", "run_once: true,", "1F"),
        (ENABLED, "", "throttle: 2,", ONE_BY_ONE),
        (ENABLED, "strategy: free,", "", ONE_BY_ONE),
        ({**ENABLED, "ANSIBLE_FORKS": "1"}, "", "", ONE_BY_ONE),
        # Accept two orders, because hosts 4 and 5 are forked together only if two earlier workers have already exited.
        ({**ENABLED, "ANSIBLE_FORKS": "3"}, "", "", "123FFF(45FF|4F5F)"),
    ],
    ids=["without", "switched off", "with", "serial", "once", "throttle", "free", "1 fork", "3 forks"],
)  # fmt: skip
def test_workers_are_forked_together_after_the_variables_of_all_their_hosts_are_ready(
    settings: dict[str, str], of_play: str, of_task: str, did: str, tmp_path: Path
) -> None:
    site = f"[{{hosts: all, gather_facts: false, {of_play} tasks: [{{{of_task} debug: {{}}}}]}}]"
    output = play(tmp_path, site, HOSTS, settings, WITNESS)
    assert re.search(f"^did {did}$", output, re.MULTILINE), output
    assert output.count("Hello world!") == (1 if "once" in of_task else 5)


@pytest.mark.parametrize(
    ("loop", "did"),
    [("", "12345FFFFF"), ("loop: [a],", ONE_BY_ONE), ("with_items: [a],", ONE_BY_ONE)],
)
def test_workers_for_a_looped_include_tasks_are_forked_one_host_at_a_time(
    loop: str, did: str, tmp_path: Path
) -> None:
    (tmp_path / "a.yml").write_text("- debug: {}")
    site = f"[{{hosts: all, gather_facts: false, tasks: [{{{loop} include_tasks: a.yml}}]}}]"
    assert f"did {did}12345FFFFF\n" in play(tmp_path, site, HOSTS, ENABLED, WITNESS)


WAYS = """\
- hosts: all
  gather_facts: false
  tasks:
    - set_fact: {number: "{{ inventory_hostname[-1] | int }}"}
    - debug: {msg: "{{ groups.all | map('extract', hostvars, 'number') | map('int') | sum }}"}
    - {debug: {msg: "{{ item }}"}, loop: [a, b], when: number | int is odd, throttle: "{{ number | int % 3 }}"}
    - block:
        - {fail: {}, when: number | int is even}
        - {command: "true", notify: Handler}
      rescue:
        - debug: {msg: rescued}
    - meta: flush_handlers
    - {meta: end_host, when: number | int == 1}
    - include_tasks: "{{ number | int % 2 }}.yml"
  handlers:
    - {name: Handler, debug: {msg: handled}}
"""


@pytest.mark.parametrize("forks", ["2", "5"])
def test_task_results_are_the_same_with_and_without_the_callback(
    forks: str, tmp_path: Path
) -> None:
    for name in "01":
        (tmp_path / f"{name}.yml").write_text(f"- debug: {{msg: included {name}}}")
    one_line = {"ANSIBLE_FORKS": forks, "ANSIBLE_STDOUT_CALLBACK": "oneline"}
    without, with_it = (
        sorted(re.findall(r"^node.*", play(tmp_path, WAYS, HOSTS, {**one_line, **each}), re.MULTILINE))
        for each in ({}, ENABLED)
    )  # fmt: skip
    assert with_it == without
    said = "\n".join(with_it)
    assert [said.count(word) for word in ("15", "rescued", "handled", "included")] == [5, 2, 3, 4]


EXCHANGE = """\
- hosts: node1,node2
  gather_facts: false
  tasks:
    - set_fact: {value: "{{ inventory_hostname }}"}
    # The first host runs until the second is queued.
    - set_fact: {value: "{{ lookup('pipe', 'until test -e queued; do sleep 0.05; done') }}{{ hostvars[other].value }}"}
      timeout: 300
      vars: {other: "{{ 'node2' if inventory_hostname == 'node1' else 'node1' }}"}
    - debug: {msg: "{{ inventory_hostname }}={{ value }}"}
"""
SIGNAL = """\
from pathlib import Path

from ansible.plugins.callback import CallbackBase
from ansible.plugins.strategy import StrategyBase


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "witness"

    def v2_playbook_on_play_start(self, play):
        queue = StrategyBase._queue_task

        def signal(strategy, host, task, *rest):
            if host.name == "node2" and "other" in task.vars:
                Path("queued").touch()
            queue(strategy, host, task, *rest)

        StrategyBase._queue_task = signal
"""


def test_worker_with_a_deferred_fork_uses_the_hostvars_from_when_its_task_was_queued(
    tmp_path: Path,
) -> None:
    output = play(tmp_path, EXCHANGE, HOSTS, {**ENABLED, "ANSIBLE_FORKS": "1"}, SIGNAL)
    assert re.findall(r'"msg": "(.*)"', output) == ["node1=node2", "node2=node1"]


def test_redo_in_the_ansible_debugger_works_with_the_callback_enabled(tmp_path: Path) -> None:
    (tmp_path / "hosts").write_text(HOSTS)
    task = "{assert: {that: fixed is defined or inventory_hostname != 'node5'}}"
    site = f"[{{hosts: all, gather_facts: false, debugger: on_failed, tasks: [{task}]}}]"
    (tmp_path / "site.yml").write_text(site)
    (tmp_path / "typed").write_text("task_vars['fixed'] = 1\nredo\n")
    # Use a timeout: if the callback kept deferring the fork for the debugger's `redo`, Ansible would wait forever.
    command = "timeout 300 ansible-playbook -i hosts site.yml < typed"
    ran = run("sh", "-c", command, cwd=tmp_path, env=ENABLED)
    assert (ran.code, ran.output.count("All assertions passed")) == (0, 5), ran.output


def test_template_error_on_one_host_fails_the_run_before_the_task_starts_on_any_host(
    tmp_path: Path,
) -> None:
    (tmp_path / "hosts").write_text(HOSTS)
    module = "{{ 1 / (inventory_hostname != 'node3') and 'command' }}"
    task = f'{{action: {{module: "{module}", cmd: touch begun}}}}'
    site = f"[{{hosts: all, gather_facts: false, tasks: [{task}]}}]"
    (tmp_path / "site.yml").write_text(site)
    ran = run("ansible-playbook", "-i", "hosts", "site.yml", cwd=tmp_path, env=ENABLED)
    assert ran.code != 0
    assert "division by zero" in ran.output
    assert not (tmp_path / "begun").exists()


COLLECTED = """\
import gc

from ansible.utils.display import Display


class FilterModule:
    def filters(self):
        # The one Display is from the main process.
        return {"collected": lambda _value: any(each is Display() for each in gc.get_objects())}
"""


@pytest.mark.parametrize(
    ("settings", "collected"),
    [({}, True), (ENABLED, False), (SWITCHED_OFF, True)],
    ids=["without", "with", "switched off"],
)
def test_garbage_collector_of_a_worker_skips_inherited_objects(
    settings: dict[str, str], collected: bool, tmp_path: Path
) -> None:
    (tmp_path / "filter_plugins").mkdir()
    (tmp_path / "filter_plugins" / "collected.py").write_text(COLLECTED)
    site = "[{hosts: node1, gather_facts: false, tasks: [debug: {msg: 'collected: {{ 0 | collected }}'}]}]"
    assert f'"msg": "collected: {collected}"' in play(tmp_path, site, HOSTS, settings)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The callback k8n.cluster.loaded_filters with the real ansible-playbook."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from conftest import play

SITE = """\
- name: Filters and tests beside the playbook, and in a role that comes later
  hosts: all
  gather_facts: false
  tasks:
    - name: The playbook's
      ansible.builtin.debug: {msg: "{{ 'a' | marked }} {{ 'a' is marked }}"}
    - name: The role's
      ansible.builtin.include_role: {name: later}
  handlers:
    - name: Of the play
      ansible.builtin.debug: {msg: "{{ 'c' | marked }}"}
"""
ROLE = """\
- ansible.builtin.debug: {msg: "{{ 'b' | marked_later }} {{ 'b' | marked }}"}
  changed_when: true
  notify: Of the play
"""
# Whoever loads it leaves a line: its process, and its parent's.
PLUGIN = """\
import os

with open({log!r}, "a") as file:
    file.write(f"{kind} {{os.getpid()}} {{os.getppid()}}\\n")


class {kind}Module:
    def {method}s(self):
        return {{{name!r}: lambda value: {value}}}
"""
HOSTS = "node[1:3] ansible_connection=local ansible_python_interpreter=/usr/bin/python3\n"
ENABLED = {"ANSIBLE_CALLBACKS_ENABLED": "k8n.cluster.loaded_filters"}


@pytest.mark.parametrize(
    ("settings", "by_main"),
    [({}, False), (ENABLED, True), ({**ENABLED, "K8N_LOADED_FILTERS": "false"}, False)],
    ids=["without", "with", "switched off"],
)
def test_the_main_process_loads_them(
    settings: dict[str, str], by_main: bool, tmp_path: Path
) -> None:
    log = tmp_path / "log"
    for folder, kind, name, value in (
        ("filter_plugins", "Filter", "marked", "value + '!'"),
        ("test_plugins", "Test", "marked", "value == 'a'"),
        ("roles/later/filter_plugins", "Filter", "marked_later", "value + '?'"),
    ):
        (tmp_path / folder).mkdir(parents=True)
        text = PLUGIN.format(log=str(log), kind=kind, method=kind.lower(), name=name, value=value)
        (tmp_path / folder / f"{name}.py").write_text(text)
    (tmp_path / "roles/later/tasks").mkdir()
    (tmp_path / "roles/later/tasks/main.yml").write_text(ROLE)
    output = play(tmp_path, SITE, HOSTS, settings)
    assert re.findall(r'"msg": "(.*)"', output) == ["a! True"] * 3 + ["b? b!"] * 3 + ["c!"] * 3
    loads = [line.split() for line in log.read_text().splitlines()]
    processes = {process for _kind, process, _parent in loads}
    if by_main:
        # The playbook's filter, its test, and the role's filter.
        assert (len(processes), len(loads)) == (1, 3)
    else:
        # For each host the tasks of the playbook, the role and the handler, whose processes have one parent.
        assert len(processes) == 9
        assert len({parent for _kind, _process, parent in loads}) == 1


OF_A_COLLECTION = """\
- hosts: all
  gather_facts: false
  tasks:
    - debug: {msg: "{{ 'a' | some.more.marked | upper }}"}
    - debug: {msg: "{{ 'b' | some.more.marked | upper }}"}
    - include_role: {name: later}
"""


@pytest.mark.parametrize(("settings", "loads"), [({}, 9), (ENABLED, 4)], ids=["without", "with"])
def test_a_collections_filter_is_loaded_after_its_first_use_and_a_role_still_replaces_one_of_jinja2(
    settings: dict[str, str], loads: int, tmp_path: Path
) -> None:
    for folder, name, value in (
        ("collections/ansible_collections/some/more/plugins/filter", "marked", "value + '!'"),
        ("roles/later/filter_plugins", "upper", "value + '?'"),
    ):
        (tmp_path / folder).mkdir(parents=True)
        log = str(tmp_path / name)
        text = PLUGIN.format(log=log, kind="Filter", method="filter", name=name, value=value)
        (tmp_path / folder / f"{name}.py").write_text(text)
    (tmp_path / "roles/later/tasks").mkdir()
    task = """- debug: {msg: "{{ 'c' | some.more.marked | upper }}"}"""
    (tmp_path / "roles/later/tasks/main.yml").write_text(task)
    output = play(tmp_path, OF_A_COLLECTION, HOSTS, settings)
    assert re.findall(r'"msg": "(.*)"', output) == ["A!"] * 3 + ["B!"] * 3 + ["c!?"] * 3
    # Each of three tasks on three hosts; or the first task on each, and then the main process.
    assert len((tmp_path / "marked").read_text().splitlines()) == loads

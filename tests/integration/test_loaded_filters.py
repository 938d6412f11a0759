# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The callback k8n.cluster.loaded_filters with the real ansible-playbook."""

from __future__ import annotations

import re
from pathlib import Path

from conftest import play

HOSTS = "node[1:2] ansible_connection=local\n"
ENABLED = {"ANSIBLE_CALLBACKS_ENABLED": "k8n.cluster.loaded_filters,k8n.cluster.compiled_templates"}
# A test plugin whose filter `origin` returns "inherited" if Ansible's main process imported it, and "own" if the worker
# did.
PLUGIN = """\
import itertools, os

try:
    from installed_later import STATE
except ImportError:
    STATE = "missing"
IMPORTER, CALLS = os.getpid(), itertools.count()


def origin(_value):
    return "own" if IMPORTER == os.getpid() else "inherited"


class FilterModule:
    def filters(self):
        return {"origin": origin, "json_query": origin, "library": lambda x: STATE, "lower": lambda x: next(CALLS)}


class TestModule:
    def tests(self):
        return {"own": lambda value: origin(value) == "own"}
"""


def write(path: Path, text: str = PLUGIN) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def collection(root: Path, name: str) -> None:
    """Create a mock collection, which takes precedence over an installed one of that name."""
    write(root / "collections/ansible_collections" / name / "plugins/filter/mock.py")


def messages(root: Path, tasks: str, **settings: str) -> list[str]:
    """Run the tasks and return each debug message, asserting that both hosts print the same."""
    site = f"- hosts: all\n  gather_facts: false\n  vars: {{x: A}}\n  tasks:{tasks}"
    found = re.findall(r'"msg": "(.*)"', play(root, site, HOSTS, {**ENABLED, **settings}))
    assert found[::2] == found[1::2]
    return found[::2]


def test_ansible_utils_is_the_only_preloaded_collection(tmp_path):
    for name in ("ansible/utils", "some/other", "community/general"):
        collection(tmp_path, name)
    task = """
    - debug: {msg: "{{ x | ansible.utils.origin }} {{ x | some.other.origin }} {{ x | json_query }}"}
    """
    assert messages(tmp_path, task * 2) == ["own own own", "inherited own own"]


def test_filters_and_libraries_installed_by_a_task_are_available_to_later_tasks(tmp_path):
    collection(tmp_path, "ansible/utils")
    write(tmp_path / "later.py")
    for name in ("lib", "filter_plugins"):
        (tmp_path / name).mkdir()
    tasks = """
    - &show {debug: {msg: "{{ x | ansible.utils.library }} {{ x | ansible.utils.origin }} {{ x | lower }}"}}
    - raw: echo 'STATE = "found"' > {{ playbook_dir }}/lib/installed_later.py
    - *show
    - {raw: "cp {{ playbook_dir }}/later.py {{ playbook_dir }}/filter_plugins", run_once: true}
    - debug: {msg: "{{ x | origin }} {{ x | lower }}"}
    """
    assert messages(tmp_path, tasks, PYTHONPATH=str(tmp_path / "lib")) == [
        "missing own a",
        "found inherited a",
        "own 0",
    ]


def test_each_worker_imports_custom_plugins_and_their_results_are_not_cached(tmp_path):
    write(tmp_path / "configured/nested/custom.py")
    write(tmp_path / "roles/later/filter_plugins/custom.py")
    write(tmp_path / "roles/later/tasks/main.yml", '- debug: {msg: "{{ x | origin }}"}')
    tasks = """
    - debug: {msg: "{{ x is own }} {{ x | lower }}"}
    - include_role: {name: later}
    - debug: {msg: "{{ first }} {{ second }}"}
      vars: {first: "{{ counted }}", second: "{{ counted }}", counted: "{{ x | lower }}"}
    """
    found = messages(tmp_path, tasks, ANSIBLE_TEST_PLUGINS=str(tmp_path / "configured"))
    assert found == ["True a", "own", "0 1"]

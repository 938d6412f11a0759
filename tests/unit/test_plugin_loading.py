# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every name that the collection's own code uses resolves, and ansible-doc lists only the modules for users."""

from __future__ import annotations

import json
import re
import sys

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import playbooks
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible, plugin_files

pytestmark = pytest.mark.quick

ROOT = plugin_files.ROOT
# It runs in a separate process, because Ansible's collection loader would take over the imports of all other tests.
RESOLVE = """
import json, sys
from ansible.plugins import loader
from ansible.utils.collection_loader._collection_finder import _get_collection_playbook_path, _get_collection_role_path

loader.init_plugin_loader()
kinds = ("action", "module", "lookup", "callback", "inventory", "fragment")
found = {}
for name in sys.argv[1:]:
    found[name] = [kind for kind in kinds if getattr(loader, f"{kind}_loader").find_plugin(name)]
    found[name] += ["playbook"] * bool(_get_collection_playbook_path(name))
    found[name] += ["role"] * bool(_get_collection_role_path(name))
with open("found.json", "w") as file:
    json.dump(found, file)
"""
NAME = r"(?<![\w./])k8n\.cluster\.\w+(?:\.\w+)*"
# Each kind of use, and what it must resolve to. A module without its action would return a host's facts unfiltered.
USES = {
    rf"(?m)^ +(?:- )?({NAME}):": {"action"},
    rf"(?:lookup|query)\('({NAME})'": {"lookup"},
    rf"import_playbook: ({NAME})": {"playbook"},
    rf"\[\"({NAME})\"": {"playbook"},
    rf"_execute_module\(\s*\"({NAME})\"": {"module"},
    rf"({NAME})": set(),
}
# The parts of documentation fragments, the test suite of a JUnit report, and the name of the callback k8n_evidence.
NO_PLUGINS = re.compile(r"k8n\.cluster\.((attributes|checks|places)\.\w+|evidence|__internal)")


def test_every_name_that_the_collection_uses_resolves(tmp_path):
    wanted = {}
    for folder in ("plugins", "playbooks", "roles"):
        for path in (ROOT / folder).rglob("*"):
            if path.suffix in (".py", ".yml", ".j2"):
                for pattern, kinds in USES.items():
                    for name in re.findall(pattern, path.read_text()):
                        wanted.setdefault(name, set()).update(kinds)
    wanted = {name: kinds for name, kinds in wanted.items() if not NO_PLUGINS.fullmatch(name)}
    # plan.json stores these short names.
    stored = "activate api_endpoint etcd_leave etcd_rejoin etcd_restore renew __internal.rollback"
    wanted |= {playbooks.named(each): {"playbook"} for each in stored.split()}
    assert len(wanted) > 150

    done = isolated_ansible.run(tmp_path, [sys.executable, "-c", RESOLVE, *wanted])

    assert done.returncode == 0, done.stdout
    found = json.loads((tmp_path / "found.json").read_text())
    assert [name for name in wanted if not found[name] or wanted[name] - {*found[name]}] == []


def test_every_module_that_a_task_calls_has_its_action_in_the_same_folder():
    modules, actions = plugin_files.dotted("modules"), plugin_files.dotted("action")
    # Only actions run the two agents.
    assert [name for name in sorted(modules) if modules[name] != actions.get(name)] == [
        "change_agent",
        "workload_agent",
    ]


def test_ansible_doc_lists_only_the_modules_for_users(tmp_path):
    done = isolated_ansible.ansible(tmp_path, "doc", "-l", "k8n.cluster")
    assert done.returncode == 0, done.stdout
    assert re.findall(r"(?m)^k8n\.cluster\.(\S+)", done.stdout) == [
        "batches", "hostname_check", "node_probe", "quorum", "ssh_latency", "sudo_check",
    ]  # fmt: skip

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""ansible_become in group_vars/all must not cause sudo on the control node."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible, plugin_files

ROOT = isolated_ansible.CHECKOUT
NO_CONNECTION = {"assert", "debug", "fail", "meta", "set_fact", "import_tasks", "import_playbook"}
# The playbooks that may use sudo on localhost. bundle_serve installs packages there. The others run on localhost only
# if no cluster host matches, and then fail in their first task.
EXEMPT = {"bundle_serve", "etcd_leave", "etcd_rejoin", "etcd_restore", "snapshot"}


def walk(entries, directory, inherited=None):
    """Yield each play and task with its variables, including those in blocks and static imports."""
    for entry in entries or ():
        variables = {**(inherited or {}), **entry.get("vars", {})}
        yield entry, variables
        for key in ("pre_tasks", "tasks", "post_tasks", "block", "rescue", "always"):
            yield from walk(entry.get(key), directory, variables)
        path = directory / entry.get("ansible.builtin.import_tasks", "")
        if path.is_file():
            yield from walk(yaml.safe_load(path.read_text()), path.parent, variables)


def entries_of(path):
    return walk(yaml.safe_load(path.read_text()), path.parent)


def connects(task):
    action = next((key for key in task if key.count(".") >= 2), "")
    name = action.rpartition(".")[2]
    if action.startswith("k8n."):
        module = plugin_files.imported("action", name)
        return not issubclass(module.ActionModule, ControllerAction)
    return bool(action) and name not in NO_CONNECTION


def test_tasks_delegated_to_localhost_disable_become():
    found = [
        (task["name"], variables.get("ansible_become"))
        for path in (*ROOT.glob("playbooks/**/*.yml"), *ROOT.glob("roles/*/tasks/*.yml"))
        for task, variables in entries_of(path)
        if task.get("delegate_to") == "localhost"
    ]
    assert found
    assert [name for name, become in found if become is not False] == []


@pytest.mark.parametrize("name", sorted(set(plugin_files.playbook_names()) - EXEMPT))
def test_plays_on_localhost_disable_become_or_run_no_module(name):
    plays = yaml.safe_load((ROOT / f"playbooks/{name}.yml").read_text())
    local = [play for play in plays if "localhost" in play.get("hosts", "").split(":")]
    assert not [
        task["name"]
        for task, variables in walk(local, (ROOT / "playbooks" / name).parent)
        if connects(task)
        and "delegate_to" not in task
        and variables.get("ansible_become") is not False
    ]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ansible's own loader finds every released module with its action, and lists only the modules for users."""

from __future__ import annotations

import json
import runpy
import sys
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible, plugin_files
from ansible_collections.k8n.cluster.tests.unit.test_released_names import released_names

pytestmark = pytest.mark.quick

# A script that resolves plugin names. It runs in a separate process, because Ansible's collection loader would take
# over the imports of all other tests.
RESOLVE = """
import json, sys
from ansible.plugins import loader

loader.init_plugin_loader()
found = {}
for name in sys.argv[1:]:
    module = loader.module_loader.find_plugin_with_context(f"k8n.cluster.{name}")
    action = loader.action_loader.get(f"k8n.cluster.{name}", class_only=True)
    found[name] = [module.plugin_resolved_path, action and sys.modules[action.__module__].__file__]
with open("found.json", "w") as file:
    json.dump(found, file)
"""


def files(kind: str) -> dict[str, Path]:
    return {path.stem: path for path in plugin_files.ROOT.glob(f"plugins/{kind}/**/[!_]*.py")}


def test_ansible_finds_every_released_module_and_its_action_plugin_by_name(tmp_path: Path) -> None:
    """If the action's redirect in meta/runtime.yml were missing, the module would still run without its action plugin.

    Ansible would then accept the facts that a host returns, unfiltered.
    """
    names = {group.split()[1] for group in released_names() if group.startswith("modules ")}
    names |= plugin_files.redirects("modules").keys()
    assert {"cluster_plan", "node_probe"} <= names

    done = isolated_ansible.run(tmp_path, [sys.executable, "-c", RESOLVE, *names])

    assert done.returncode == 0, done.stdout
    found = {
        name: [path and Path(path).resolve() for path in paths]
        for name, paths in json.loads((tmp_path / "found.json").read_text()).items()
    }
    modules, actions = files("modules"), files("action")
    assert found == {name: [modules[name], actions.get(name)] for name in names}


def test_every_action_is_in_the_same_folder_as_its_module() -> None:
    """An internal module has no redirects, so Ansible finds its action by the path alone."""
    plugins = plugin_files.ROOT / "plugins"
    paths = [path.relative_to(plugins / "action") for path in plugins.glob("action/**/[!_]*.py")]
    assert paths
    assert [path for path in paths if not (plugins / "modules" / path).is_file()] == []


def test_ansible_doc_lists_only_the_modules_for_users(tmp_path: Path) -> None:
    expected = runpy.run_path(str(plugin_files.ROOT / "docs/generate.py"))["USER_MODULES"]
    done = isolated_ansible.ansible(tmp_path, "doc", "-l", "k8n.cluster")
    assert done.returncode == 0, done.stdout
    listed = [line.split()[0] for line in done.stdout.splitlines() if line.startswith("k8n.")]
    assert listed == [f"k8n.cluster.{name}" for name in expected]

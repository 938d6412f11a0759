# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that a copy of Kubespray's sample does not silently outrank the user's settings."""

from __future__ import annotations

import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.vars.manager import VariableManager
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import wrong
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import overridden
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.values import Values

SAMPLE = "group_vars/k8s_cluster/k8s-cluster.yml"


@pytest.mark.parametrize(
    ("file", "text", "is_lost"),
    [
        ("group_vars/all/z-mine.yml", "kube_encrypt_secret_data: true", True),
        ("group_vars/k8s_cluster/custom.yml", "kube_encrypt_secret_data: true", True),
        ("group_vars/k8s_cluster/z-mine.yml", "kube_encrypt_secret_data: true", False),
        ("group_vars/all/z-mine.yml", "kube_encrypt_secret_data: false", False),
        ("group_vars/web/z-mine.yml", "kube_encrypt_secret_data: true", False),
    ],
)
def test_both_lines_are_named_and_a_first_installation_is_blocked(tmp_path, file, text, is_lost):
    files = {
        "hosts": "[k8s_cluster]\na\n",
        SAMPLE: "---\nkube_encrypt_secret_data: false\n",
        file: text,
    }
    for name, content in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(content)

    def find():
        loader = DataLoader()
        inventory = InventoryManager(loader, [str(tmp_path / "hosts")])
        manager = VariableManager(loader, inventory)
        values = Values(manager.get_vars(host=inventory.get_host("a")), loader)
        return [*overridden.find(tmp_path, [SAMPLE], manager, loader, values)]

    found = find()

    assert found == [("kube_encrypt_secret_data", f"{file}:1", f"{SAMPLE}:2")] * is_lost
    judged = [*wrong._overridden(found, False), *wrong._overridden(found, True)]
    assert [(each["id"], each["severity"]) for each in judged] == [
        ("variable_overridden", "block"),
        ("variable_overridden", "warn"),
    ] * is_lost
    (tmp_path / SAMPLE).write_text("---\n")
    assert find() == []

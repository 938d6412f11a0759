# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for ansible.cfg settings that deprive Kubespray of facts or of privilege escalation."""

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node import (
    plugin_keys,
    run,
    values,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.origins import Key

PLUGIN = """
    ini:
      - section: defaults
        version_added: 1.0.0
        key: remote_port
      - key: become
        section: privilege_escalation
    ini: [{section: 'one', key: "A"}, {key: b, section: two}]
"""


def test_ini_keys_in_plugin_documentation_are_collected_per_ansible_cfg_section():
    assert plugin_keys.documented_keys(PLUGIN) == {
        "defaults": {"remote_port"},
        "privilege_escalation": {"become"},
        "one": {"a"},
        "two": {"b"},
    }


def test_disabling_inject_facts_as_vars_blocks():
    key = Key("defaults", "inject_facts_as_vars", "/a/ansible.cfg")
    assert not list(run.check_injected_facts(values.Value(True, "default", key)))
    (problem,) = run.check_injected_facts(values.Value(False, "/a/ansible.cfg", key))
    assert (problem["id"], problem["severity"]) == ("facts_not_injected", "block")
    assert "inject_facts_as_vars = true" in problem["fix"]

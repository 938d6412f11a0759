# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for selecting the host facts that are needed to evaluate one of Kubespray's assertions."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.assertions import facts

FACTS = {
    "ansible_kernel": "6.1",
    "ansible_default_ipv4": {"address": "10.1.1.1"},
    "ansible_env": {},
}


@pytest.mark.parametrize(
    ("text", "kept"),
    [
        ("{{ ansible_kernel }}", ["ansible_kernel"]),
        ("{{ ansible_facts['kernel'] }} {{ env }}", ["ansible_kernel", "ansible_env"]),
        # The fact's name appears only as a filter argument.
        ("{{ groups.all | map('extract', hostvars, 'ansible_default_ipv4') }}", ["ansible_default_ipv4"]),
        # If the template mentions no fact, all facts are kept, because an empty set would look as if none had been
        # gathered.
        ("{{ nothing }}", list(FACTS)),
    ],
)  # fmt: skip
def test_only_facts_that_a_template_mentions_are_selected_or_all_if_it_mentions_none(
    text: str, kept: list[str]
) -> None:
    assert list(facts.mentioned(FACTS, text)) == kept


def test_string_values_of_indirectly_referenced_variables_are_collected() -> None:
    variables = {"a": "{{ b }}", "b": ["{{ c.d }}", "eth0"], "c": {"d": 5}, "e": "{{ never }}"}
    assert facts.texts(["{{ a }}"], variables) == {"{{ b }}", "{{ c.d }}", "eth0"}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that every conditional gives a boolean, which ansible-core 2.19 and later require.

Many tasks run only on a live cluster, so the test reads the expressions instead of running them.
"""

from __future__ import annotations

import jinja2
import pytest
import yaml
from ansible_collections.k8n.cluster.tests.unit.plugin_files import ROOT
from jinja2 import nodes

JINJA = jinja2.Environment()
KEYWORDS = {"when", "that", "until", "failed_when", "changed_when", "break_when"}
# Values that are known to be true or false.
BOOLEANS = (
    "ansible_check_mode",
    "__k8n_downloads_skipped",
    "__k8n_selected",
    "__k8n_runtime.drains | default(false)",
)


def conditionals(node):
    if isinstance(node, yaml.SequenceNode):
        for item in node.value:
            yield from conditionals(item)
    elif isinstance(node, yaml.MappingNode):
        for key, value in node.value:
            if key.value not in KEYWORDS:
                yield from conditionals(value)
            else:
                yield from value.value if isinstance(value, yaml.SequenceNode) else [value]


def is_boolean(node):
    # `and` and `or` return one of their operands.
    if isinstance(node, (nodes.And, nodes.Or)):
        return is_boolean(node.left) and is_boolean(node.right)
    return (
        isinstance(node, (nodes.Compare, nodes.Not, nodes.Test))
        or (isinstance(node, nodes.Const) and isinstance(node.value, bool))
        or (isinstance(node, nodes.Filter) and node.name == "bool")
        or node in map(parsed, BOOLEANS)
    )


def parsed(text):
    return JINJA.parse("{{ " + text + " }}").body[0].nodes[0]


@pytest.mark.parametrize("folder", ["playbooks", "roles", "examples", "extensions"])
def test_every_conditional_is_a_boolean(folder):
    paths = sorted((ROOT / folder).rglob("*.yml"))
    assert paths
    wrong = [
        f"{path.relative_to(ROOT)}:{each.start_mark.line + 1}: {each.value}"
        for path in paths
        for each in conditionals(yaml.compose(path.read_bytes()))
        if not is_boolean(parsed(each.value))
    ]
    assert not wrong, "Use a comparison or a test, such as `is truthy`:\n" + "\n".join(wrong)


@pytest.mark.parametrize(
    "text", ["a.hosts", "a | default(false)", "a and b == 1", "not a or b", "a | length", "'true'"]
)
def test_conditional_of_unknown_type_is_found(text):
    (found,) = conditionals(yaml.compose(yaml.safe_dump([{"block": [{"when": [text]}]}])))
    assert not is_boolean(parsed(found.value))

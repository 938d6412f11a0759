# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that the init modules document the options that their action plugins accept."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
import yaml
from ansible.plugins.action import ActionBase
from ansible_collections.k8n.cluster.plugins.action.__internal.setup import (
    cluster_directory as directory_action,
)
from ansible_collections.k8n.cluster.plugins.action.__internal.setup import (
    cluster_inputs as inputs_action,
)
from ansible_collections.k8n.cluster.plugins.action.__internal.setup import host_keys as keys_action
from ansible_collections.k8n.cluster.plugins.modules.__internal.setup import (
    cluster_directory,
    cluster_inputs,
    host_keys,
)

ACTIONS = {
    cluster_directory: directory_action,
    cluster_inputs: inputs_action,
    host_keys: keys_action,
}


class Specified(Exception):
    """Raised to capture the argument spec of an action plugin."""


def shape(options, key):
    """Return the names, types and defaults of options, from documentation or from an argument spec."""
    return {
        name: (
            option["type"],
            option.get("elements"),
            option.get("required", False),
            option.get("default"),
            shape(option.get(key, {}), key),
        )
        for name, option in options.items()
    }


@pytest.mark.parametrize("module", ACTIONS, ids=lambda module: module.__name__.rpartition(".")[2])
def test_documented_options_match_the_argument_spec_of_the_action_plugin(module, monkeypatch):
    def specified(self, argument_spec):
        raise Specified(argument_spec)

    monkeypatch.setattr(ActionBase, "run", lambda self, tmp, task_vars: {})
    monkeypatch.setattr(ActionBase, "validate_argument_spec", specified)
    task = SimpleNamespace(args={}, async_val=0)
    with pytest.raises(Specified) as raised:
        ACTIONS[module].ActionModule(task, None, None, None, None, None).run()
    documented = yaml.safe_load(module.DOCUMENTATION)["options"]
    assert shape(documented, "suboptions") == shape(raised.value.args[0], "options")

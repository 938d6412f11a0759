# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the retry of a module whose cached Python no longer exists. The module run is a mock."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.interpreter import (
    FACT,
    rediscovering,
)

OLD = "/usr/bin/python3.9"
MISSING = {"failed": True, "rc": 127, "module_stderr": f"/bin/sh: 1: {OLD}: not found"}


@pytest.mark.parametrize(
    ("facts", "result", "expected"),
    [
        ({FACT: OLD}, MISSING, [OLD, None]),
        ({}, MISSING, [None]),
        # The missing interpreter is the one in ansible_python_interpreter.
        ({FACT: "/opt/bin/python"}, MISSING, ["/opt/bin/python"]),
        ({FACT: OLD}, {"failed": True, "rc": 127, "msg": "kubectl: not found"}, [OLD]),
    ],
)
def test_module_runs_again_only_if_the_cached_interpreter_is_missing(facts, result, expected):
    variables, used = {"ansible_facts": facts}, []

    def run():
        used.append(variables["ansible_facts"].get(FACT))
        return result

    rediscovering(run, variables)
    assert used == expected

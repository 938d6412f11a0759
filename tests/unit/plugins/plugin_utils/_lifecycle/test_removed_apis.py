# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that an upgrade is refused if the API server's metrics show requests to an API that the new version removes."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import deprecated_apis
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.model import Plan
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.upgrade import Upgrade
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.upgrades import removed_apis


@pytest.mark.parametrize(
    ("target", "confirmed", "steps"),
    [("1.35.4", (), 1), ("1.36.0", (), 0), ("1.36.0", ["removed_apis"], 1)],
)
def test_upgrade_that_removes_a_deprecated_api_still_in_use_needs_confirmation(
    target, confirmed, steps
):
    series = 'apiserver_requested_deprecated_apis{group="%s",removed_release="%s",resource="things",version="v1"} 1\n'
    results = {
        "one": {
            "requested": deprecated_apis.parse(series % ("old.k8s.io", "1.36") + series % ("", ""))
        }
    }
    plan = removed_apis.checked(
        Plan((Upgrade((), "upgrade_cluster"),), (), "", ""), results, ["one"], target, confirmed
    )
    assert len(plan.steps) == steps
    assert ("things.v1.old.k8s.io" in plan.text()) == (target == "1.36.0")

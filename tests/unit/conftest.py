# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Set-up for all unit tests."""

from __future__ import annotations

import os

import pytest
from ansible_collections.k8n.cluster.tests.sessions import _inherited
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

# Reset the environment at import time, not in a fixture, because Ansible reads its configuration as soon as the first
# test module imports it.
_inherited.clear_user_settings()
_inherited.reset_process()
# A date on which every Kubernetes version of the supported Kubespray releases was maintained.
os.environ["K8N_END_OF_LIFE_DATE"] = "2026-01-01"


@pytest.fixture(autouse=True)
def _allow_ansible_in_quick_tests(
    request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch
) -> None:
    if request.node.get_closest_marker("quick"):
        monkeypatch.setattr(isolated_ansible, "QUICK", False)

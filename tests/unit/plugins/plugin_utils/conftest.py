# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fixtures that the tests of several packages share."""

from __future__ import annotations

import pytest
from ansible.release import __version__ as CORE
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection


@pytest.fixture
def tested_core(monkeypatch: pytest.MonkeyPatch) -> None:
    """Treat the running ansible-core as the version that the tested Kubespray requires."""
    monkeypatch.setattr(collection, "DEFAULT_CORE", ".".join(CORE.split(".")[:2]))

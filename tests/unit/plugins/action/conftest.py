# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from pathlib import Path

import pytest


@pytest.fixture
def no_cluster() -> None:
    """Skip the test if this machine is, or has been, a cluster node."""
    if Path("/etc/kubernetes").exists() or Path("/etc/etcd.env").exists():
        pytest.skip("this machine has a cluster or had one")

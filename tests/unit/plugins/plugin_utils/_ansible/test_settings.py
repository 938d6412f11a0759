# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the number of forks for a given host count and control node size."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible import settings


@pytest.mark.parametrize(
    ("hosts", "cores", "memory_mb", "wanted"),
    [
        (8, 2, 4096, 8),  # limited by the number of hosts
        (300, 2, 24576, 20),  # limited by the CPU cores
        (300, 16, 8192, 40),  # limited by half of the memory
        (300, 1, 512, 5),  # never fewer than Ansible's default
        (1, 1, 512, 1),
        (0, 1, 512, 1),
    ],
)
def test_forks_are_limited_by_hosts_cores_and_memory(
    hosts: int, cores: int, memory_mb: int, wanted: int
) -> None:
    assert settings.forks(hosts, cores, memory_mb) == wanted

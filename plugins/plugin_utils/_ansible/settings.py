# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Recommended Ansible settings for a cluster, shared by the generated ansible.cfg and the preflight checks."""

from __future__ import annotations

# Files that Ansible's main process keeps open per worker, and in addition (ansible-core 2.18, with 10 and 40 workers).
FILES_PER_FORK = 4
FILES_BESIDE = 40
# The size of an Ansible worker process that holds Kubespray's variables.
MEMORY_PER_FORK_MB = 100
# The main process's memory per host: 0.3 MiB in preflight (docs/automation.md), and more with facts.
MEMORY_PER_HOST_MB = 1
# More workers per core only wait for each other, because starting a module costs CPU time on the control node.
FORKS_PER_CORE = 10
# Ansible's default; fewer forks have no benefit.
LEAST_FORKS = 5

# Ansible's default timeout, even with its 2 s extra for sudo, is shorter than the 20 s that sudo waits for an
# unresponsive name server.
TIMEOUT_SECONDS = 60
LEAST_TIMEOUT_SECONDS = 30

# kubeadm alone may take 300 s, and pulling all images takes longer.
LEAST_TASK_TIMEOUT_SECONDS = 900

# The fact cache plugins whose connection setting is a directory.
FILE_CACHES = ("jsonfile", "pickle", "yaml", "toml")

# The same value as in Kubespray's ansible.cfg.
CONTROL_PERSIST = "30m"
# The limit for a Unix socket path, minus the 17-character suffix that ssh appends while it creates the socket.
LONGEST_CONTROL_PATH = 108 - 1 - 17


def forks(hosts: int, cores: int, memory_mb: int) -> int:
    """Return the recommended forks for this many hosts on a control node of this size.

    `memory_mb` is the total memory in MiB. Workers may use half of it.
    """
    by_memory = memory_mb // 2 // MEMORY_PER_FORK_MB
    return max(min(hosts, cores * FORKS_PER_CORE, by_memory), min(LEAST_FORKS, max(hosts, 1)))


def hosts_of_a_run(wanted: int, available_mb: int | None, workers: int) -> int:
    """Return `wanted`, capped at the number of hosts that fit in `available_mb` (None if unknown)."""
    if available_mb is None:
        return wanted
    most = (available_mb - workers * MEMORY_PER_FORK_MB) // MEMORY_PER_HOST_MB
    if most < workers:
        # With fewer hosts than forks, each host needs its own worker.
        most = available_mb // (MEMORY_PER_FORK_MB + MEMORY_PER_HOST_MB)
    return max(min(wanted, most), 1)

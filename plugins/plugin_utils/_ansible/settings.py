# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Recommended Ansible settings for a cluster, shared by the generated ansible.cfg and the preflight checks."""

from __future__ import annotations

# Ansible's main process keeps FILES_PER_FORK files open for each worker, plus a fixed FILES_BESIDE (measured with
# ansible-core 2.18, with 10 and 40 workers).
FILES_PER_FORK = 4
FILES_BESIDE = 40
# The size of an Ansible worker process that holds Kubespray's variables.
MEMORY_PER_FORK_MB = 100
# The memory that Ansible's main process needs per host. Preflight takes 0.3 MiB (tests/bench/README.md); the value is
# rounded up because gathered facts take more.
MEMORY_PER_HOST_MB = 1
# The most Ansible forks to recommend per CPU core. Starting a module costs CPU time on the control node, so additional
# workers would only wait for the CPU.
FORKS_PER_CORE = 10
# The lowest forks value to recommend. It is Ansible's default, and a lower one has no benefit.
LEAST_FORKS = 5

# The most forks in the generated ansible.cfg, which every clone shares. A control node with two cores can handle them.
SHARED_FORKS = 2 * FORKS_PER_CORE
# The recommended and the lowest acceptable connection timeout. Ansible's default is too short: even with the 2 s that
# Ansible adds for sudo, it expires during the 20 s that sudo waits for an unresponsive name server.
TIMEOUT_SECONDS = 60
LEAST_TIMEOUT_SECONDS = 30

# The lowest acceptable task_timeout. A single kubeadm task may take 300 s, and pulling all images takes longer.
LEAST_TASK_TIMEOUT_SECONDS = 900

# The fact cache plugins whose connection setting is a directory.
FILE_CACHES = ("jsonfile", "pickle", "yaml", "toml")

# How long ssh keeps an idle connection open (ControlPersist). Kubespray's ansible.cfg has the same value.
CONTROL_PERSIST = "30m"
# The longest usable SSH ControlPath: the limit for a Unix socket path, minus the 17-character suffix that ssh appends
# while it creates the socket.
LONGEST_CONTROL_PATH = 108 - 1 - 17


def forks(hosts: int, cores: int, memory_mb: int) -> int:
    """Return the recommended forks for this many hosts on a control node of this size.

    `memory_mb` is the total memory in MiB. Workers may use half of it.
    """
    by_memory = memory_mb // 2 // MEMORY_PER_FORK_MB
    return max(min(hosts, cores * FORKS_PER_CORE, by_memory), min(LEAST_FORKS, max(hosts, 1)))


def hosts_of_a_run(wanted: int, available_mb: int | None, workers: int) -> int:
    """Return how many hosts one ansible-playbook process can handle in `available_mb` of memory, at most `wanted`.

    `workers` is the number of forks. If `available_mb` is None (unknown), return `wanted`.
    """
    if available_mb is None:
        return wanted
    most = (available_mb - workers * MEMORY_PER_FORK_MB) // MEMORY_PER_HOST_MB
    if most < workers:
        # Fewer hosts fit than there are forks. Ansible then starts only one worker per host, so recompute with the
        # memory of one worker for each host.
        most = available_mb // (MEMORY_PER_FORK_MB + MEMORY_PER_HOST_MB)
    return max(min(wanted, most), 1)

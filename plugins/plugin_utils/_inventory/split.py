# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Split hosts into batches of about the same size."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping, Sequence

from .._text.lines import table
from .._text.words import some

# The CPU seconds that one batch costs: a fixed start, plus a share per inventory host and per host of the batch.
# Measured with preflight; see tests/bench/README.md.
_START_SECONDS = 2.7  # the docs give 3.6 s, which includes reading a 300-host inventory
_SECONDS_PER_HOST_OF_THE_INVENTORY = 0.003
_SECONDS_PER_HOST_OF_THE_BATCH = 0.10


def size_by_cpu(hosts: int) -> int:
    """Return the batch size at which startup takes a quarter of a batch's CPU time, rounded to a multiple of 50.

    Each batch starts Ansible and reads the whole inventory of `hosts` hosts, so a larger inventory needs larger
    batches.
    """
    start = _START_SECONDS + hosts * _SECONDS_PER_HOST_OF_THE_INVENTORY
    return 50 * round(3 * start / _SECONDS_PER_HOST_OF_THE_BATCH / 50)


def split(hosts: Sequence[str], size: int) -> list[list[str]]:
    """Split the hosts into equal parts of at most `size`. Without hosts, return one empty part."""
    count = max(1, -(-len(hosts) // size))
    return [list(hosts[part::count]) for part in range(count)]


def plan(
    hosts: Sequence[str],
    core_hosts: Collection[str],
    zone_of: Mapping[str, str],
    size: int,
    interrupts: bool,
) -> list[list[str]]:
    """Return the batches: first the control plane and etcd hosts, then the workers.

    Each zone's workers are spread evenly over the batches. `interrupts` is true if the playbook may disrupt hosts. Each
    control plane or etcd host then gets its own batch, because etcd loses quorum if two of three members are down.
    """
    first = [host for host in hosts if host in core_hosts]
    # split() assigns hosts round-robin, so sorting by zone spreads each zone over the batches.
    workers = sorted((host for host in hosts if host not in core_hosts), key=zone_of.__getitem__)
    return [*filter(None, [*split(first, 1 if interrupts else size), *split(workers, size)])]


def lines(
    batches: Sequence[Sequence[str]], core_hosts: Collection[str], zone_of: Mapping[str, str]
) -> list[str]:
    """The batches as a table."""
    rows = []
    for number, hosts in enumerate(batches, 1):
        what = "control plane, etcd" if hosts[0] in core_hosts else "workers"
        zones = Counter(zone_of[host] for host in hosts)
        shares = some(f"{zone}: {count}" for zone, count in zones.items())
        rows.append((str(number), str(len(hosts)), what, shares, some(hosts)))
    return table(("BATCH", "HOSTS", "", "ZONES", "NAMES"), rows)

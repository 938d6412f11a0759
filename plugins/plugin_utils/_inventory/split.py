# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Many hosts in parts of about the same size."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping, Sequence

from .._text.lines import table
from .._text.words import some

# Seconds of CPU of one batch, measured with a preflight: docs/automation.md, "Sizing".
_START_SECONDS = 2.7  # the 3.6 s there hold an inventory of 300 hosts
_SECONDS_PER_HOST_OF_THE_INVENTORY = 0.003
_SECONDS_PER_HOST_OF_THE_BATCH = 0.10


def size_by_cpu(hosts: int) -> int:
    """The size of a batch that spends three quarters of its CPU on its own hosts, to the nearest 50.

    Each batch starts Ansible and reads all hosts of the inventory, so small ones waste more as it grows.
    """
    start = _START_SECONDS + hosts * _SECONDS_PER_HOST_OF_THE_INVENTORY
    return 50 * round(3 * start / _SECONDS_PER_HOST_OF_THE_BATCH / 50)


def split(hosts: Sequence[str], size: int) -> list[list[str]]:
    """The hosts in parts of about the same size, none larger; one empty part where there are none."""
    count = max(1, -(-len(hosts) // size))
    return [list(hosts[part::count]) for part in range(count)]


def plan(
    hosts: Sequence[str],
    heads: Collection[str],
    zone_of: Mapping[str, str],
    size: int,
    interrupts: bool,
) -> list[list[str]]:
    """The hosts in batches: heads, which are those of etcd and the control plane, and then the workers.

    Each batch of workers has its share of each zone. Where the work interrupts a host, each of the heads is alone:
    etcd stops if it loses two of three members.
    """
    first = [host for host in hosts if host in heads]
    # As split() deals them out in turn, neighbours come into different batches.
    workers = sorted((host for host in hosts if host not in heads), key=zone_of.__getitem__)
    return [*filter(None, [*split(first, 1 if interrupts else size), *split(workers, size)])]


def lines(
    batches: Sequence[Sequence[str]], heads: Collection[str], zone_of: Mapping[str, str]
) -> list[str]:
    """The batches as a table."""
    rows = []
    for number, hosts in enumerate(batches, 1):
        what = "control plane, etcd" if hosts[0] in heads else "workers"
        zones = Counter(zone_of[host] for host in hosts)
        shares = some(f"{zone}: {count}" for zone, count in zones.items())
        rows.append((str(number), str(len(hosts)), what, shares, some(hosts)))
    return table(("BATCH", "HOSTS", "", "ZONES", "NAMES"), rows)

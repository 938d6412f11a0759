# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that an etcd member's disk is fast enough."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._host.etcd_disk import IN_USE
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, warn

from ..model import Check, Finding, Host, Skipped, Stage, Unknown

CHECKS: tuple[Check, ...] = (
    Check(
        "etcd_disk_slow",
        "the etcd data disk is fast enough",
        "warn",
        Stage.ETCD,
        escalates=True,
    ),
)
# The check warns if the 99th percentile of the fsync latency exceeds etcd_fsync_p99_ms. It blocks at
# etcd_fsync_block_times times that value, where the members keep losing their leader. For the 10 ms, see
# https://etcd.io/docs/latest/faq/#what-does-the-etcd-warning-failed-to-send-out-heartbeat-on-time-mean
THRESHOLDS: dict[str, float] = {"etcd_fsync_p99_ms": 10.0, "etcd_fsync_block_times": 20.0}


def wants(host: Host) -> dict[str, Any]:
    """Return the fsync latency limit for the disk test on the host.

    The test's other inputs, etcd_member and the data directory, come from other check modules.
    """
    return {"fsync_enough_ms": host.thresholds["etcd_fsync_p99_ms"]}


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Report a slow etcd disk. `found` is the data from module_utils/_host/etcd_disk.py."""
    if not host.is_etcd_member:
        yield Skipped("etcd_disk_slow", "The host is not an etcd member.")
        return
    if found["reason"] == IN_USE:
        yield Skipped("etcd_disk_slow", f"The disk was not measured: {IN_USE}.")
        return
    if found["p99_ms"] is None:
        yield Unknown(
            "etcd_disk_slow",
            f"The disk was not measured: {found['reason'] or 'the test was not requested'}.",
        )
        return
    limit = host.thresholds["etcd_fsync_p99_ms"]
    if found["p99_ms"] <= limit:
        return
    unusable = found["p99_ms"] > limit * host.thresholds["etcd_fsync_block_times"]
    yield (block if unusable else warn)(
        "etcd_disk_slow",
        f"The fsync latency of {found['folder']} is {found['p99_ms']:g} ms (99th percentile; median "
        f"{found['p50_ms']:g} ms) in the best of {found['rounds']} rounds with {found['writes']} writes; etcd "
        f"requires at most {limit:g} ms"
        + (", and would keep losing its leader." if unusable else "."),
        "Set etcd_data_dir to a faster disk, ideally a dedicated SSD.",
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test a host's record of the last snapshot, and the pruning of Kubespray's snapshots."""

from __future__ import annotations

import os

from ansible_collections.k8n.cluster.plugins.module_utils._cluster import last_snapshot


def test_the_record_is_written_once_and_only_on_a_host_with_kubernetes(tmp_path):
    assert [last_snapshot.write(str(tmp_path), 5, "ab") for _run in range(2)] == [True, False]
    assert last_snapshot.read(str(tmp_path)) == {"taken": 5, "sha256": "ab"}
    assert not last_snapshot.write(str(tmp_path / "blank"), 5, "ab")
    (tmp_path / "k8n-last-snapshot.json").write_text("[")
    assert last_snapshot.read(str(tmp_path)) is None


def test_only_kubesprays_snapshots_are_pruned_and_the_newest_stays_for_a_week(tmp_path):
    old, new, edited = (f"etcd-2026-01-0{day}_10:00:00" for day in (1, 2, 3))
    for name in (old, new, edited, "etcd-mine"):
        (tmp_path / name).mkdir()
        (tmp_path / name / "snapshot.db").touch()
    (tmp_path / edited / "KEEP").touch()
    (tmp_path / "etcd-2025-01-01_10:00:00").symlink_to("etcd-mine")
    assert last_snapshot.prune(str(tmp_path)) == [str(tmp_path / old)]
    os.utime(tmp_path / new, (0, 0))
    assert last_snapshot.prune(str(tmp_path)) == [str(tmp_path / new)]
    assert len([*tmp_path.glob("*/snapshot.db")]) == 3

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for estimating the remaining time, and for the timings file behind the estimate."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress import timings
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.timings import Estimate, Run

RUN = Run(100.0, {0: 3, 2: 1}, [("a", 0.0), ("b", 10.0), ("c", 70.0), ("b", 90.0)])


def test_remaining_time_is_estimated_from_when_the_current_task_started_in_the_previous_run() -> (
    None
):
    estimate = Estimate(RUN)
    assert estimate.rest(0) is None
    estimate.task_started("a", 5)
    assert estimate.rest(5) == 100
    assert estimate.rest(9) == 96
    assert estimate.rest(500) == 90  # a took 10 s last time; the later tasks still need 90 s
    estimate.task_started("never seen", 510)
    assert estimate.rest(510) == 90
    estimate.task_started("b", 520)
    assert estimate.rest(550) == 60
    estimate.task_started("b", 560)  # the second run of b
    assert estimate.rest(560) == 10


def test_no_estimate_on_the_first_run() -> None:
    estimate = Estimate(None)
    estimate.task_started("a", 1)
    assert estimate.rest(2) is None


def test_timings_are_keyed_by_playbook_plays_host_count_range_and_options() -> None:
    keys = [timings.key("site.yml", ["a", "b"], hosts, ()) for hosts in (0, 1, 2, 3, 4, 7, 8)]
    assert keys == [f"site.yml a949a1043b hosts<{less}" for less in (1, 2, 4, 4, 8, 8, 16)]
    assert timings.key("site.yml", ["a", "b"], 3, ["limit=etcd"]) == f"{keys[3]} limit=etcd"
    # The key must differ if the plays differ, because one playbook can run different plays, as with -e
    # k8n_playbook=scale.
    assert timings.key("site.yml", ["a", "c"], 3, ()) != keys[3]
    assert timings.task_key(1, "a.yml:3", "x") != timings.task_key(2, "a.yml:3", "x")


def test_saved_timings_can_be_loaded(tmp_path: Path) -> None:
    timings.save(tmp_path, "one", RUN)
    timings.save(tmp_path, "two", Run(5.04, {}, []))
    assert timings.load(tmp_path, "one") == RUN
    assert timings.load(tmp_path, "two") == Run(5.0, {}, [])
    assert timings.load(tmp_path, "three") is None
    assert (tmp_path / "timings.json").stat().st_mode & 0o777 == 0o600
    assert [path.name for path in tmp_path.iterdir()] == ["timings.json"]


def test_timings_file_retains_only_the_20_most_recent_runs(tmp_path: Path) -> None:
    for number in range(25):
        timings.save(tmp_path, str(number), RUN)
    timings.save(tmp_path, "5", RUN)
    kept = json.loads((tmp_path / "timings.json").read_text())["runs"]
    assert list(kept) == [str(number) for number in range(6, 25)] + ["5"]


@pytest.mark.parametrize(
    "content",
    ['{"version":2,"runs":{"k":{"seconds":"x"}}}',
     '{"version":2,"runs":{"k":{"seconds":1,"more":{"0":1e999},"starts":[]}}}',
     '{"version":2,"runs":{"k":{"seconds":1,"more":[7],"starts":[]}}}'],
)  # fmt: skip
def test_corrupt_run_entry_is_ignored_and_replaced(tmp_path: Path, content: str) -> None:
    (tmp_path / "timings.json").write_text(content)
    assert timings.load(tmp_path, "k") is None
    timings.save(tmp_path, "k", RUN)
    assert timings.load(tmp_path, "k") == RUN


def test_saving_timings_to_an_unwritable_directory_raises_state_error(tmp_path: Path) -> None:
    (tmp_path / "missing").touch()
    with pytest.raises(StateError):
        timings.save(tmp_path / "missing", "k", RUN)


def test_included_task_counts_of_previous_runs_are_reused_for_other_cluster_sizes(
    tmp_path: Path,
) -> None:
    def key(hosts: int, *options: str, plays: str = "ab") -> str:
        return timings.key("site.yml", plays, hosts, options)

    assert timings.more(tmp_path, key(5)) == {}
    timings.save(tmp_path, key(5), Run(5.0, {0: 9, 1: 9}))
    timings.save(tmp_path, key(3, "limit=n1, n2"), Run(5.0, {1: 7}))
    timings.save(tmp_path, key(3, "tags=etcd", "limit=n1"), Run(5.0, {0: 2}))
    timings.save(tmp_path, key(3, plays="ac"), Run(5.0, {0: 1}))
    assert timings.more(tmp_path, key(1)) == {0: 9, 1: 7}  # from the newest run that had each play
    assert timings.more(tmp_path, key(5)) == {0: 9, 1: 9}
    assert timings.more(tmp_path, key(8, "tags=etcd")) == {0: 2}


@pytest.mark.parametrize("content", ["", "{", '{"version": 3}', '{"version": 2, "runs": [1]}'])
def test_unreadable_timings_file_is_ignored_and_not_overwritten(
    tmp_path: Path, content: str
) -> None:
    (tmp_path / "timings.json").write_text(content)
    assert timings.load(tmp_path, "k") is None
    with pytest.raises(StateError, match="cannot be read"):
        timings.save(tmp_path, "k", RUN)
    assert (tmp_path / "timings.json").read_text() == content

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the result pages in .cache after a partial run of the end-to-end tests or benchmarks."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.tests.bench.kubespray import page as bench
from ansible_collections.k8n.cluster.tests.e2e import _measured


def test_partial_e2e_run_replaces_only_its_own_rows_in_the_timing_table(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    page = tmp_path / ".cache" / "e2e.md"
    monkeypatch.setattr(_measured, "PAGE", page)

    def measure(day: str, *runs: tuple[str, str]) -> None:
        """Update the results page as a fresh clone would that has only the measurements of `runs`, taken on `day`."""
        (tmp_path / day).mkdir()
        monkeypatch.setattr(_measured, "RESULTS", tmp_path / day)
        numbers = {"hosts": 1, "seconds": 61, "tasks": 9, "changed": 2}
        for name, what in runs:
            run = {"name": name, "what": what, "day": day, "plays": {}, "versions": {}, **numbers}
            (tmp_path / day / f"{name}-{what}.json").write_text(json.dumps(run))
        _measured.page()

    measure("Monday", ("one", "run 2"), ("one", "max_pods"), ("three", "run 2"))
    measure("Friday", ("one", "run 3"))

    assert [line for line in page.read_text().splitlines() if "1:01" in line or "##" in line] == [
        "| one | max_pods | Monday | 1 | 1:01 | 9 | 2 |",
        "| one | run 3 | Friday | 1 | 1:01 | 9 | 2 |",
        "| three | run 2 | Monday | 1 | 1:01 | 9 | 2 |",
        "## one: max_pods",
        "## one: run 3",
        "## three: run 2",
    ]


def test_benchmark_replaces_only_the_result_row_of_its_ansible_core_minor_version(
    tmp_path, monkeypatch
):
    monkeypatch.setattr(bench, "PAGE", tmp_path / ".cache" / "bench.md")
    for core, wall in (("2.18.1", 20), ("2.19.1", 30), ("2.18.2", 40)):
        took = {"b": bench.Median(wall, 1), "d": bench.Median(10, 1)}
        bench.write(core, "3, near", "v2.31.0", 1, took)

    rows = [line.split(" | ") for line in bench.PAGE.read_text().splitlines()[2:]]
    assert [(row[0], row[7]) for row in rows] == [("| 2.18", "**4.00**"), ("| 2.19", "**3.00**")]

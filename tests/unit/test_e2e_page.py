# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""docs/e2e.md after a run of some of the end-to-end tests."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.tests.e2e import _measured


def test_a_run_replaces_only_what_it_has_measured_again(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    page = tmp_path / "e2e.md"
    page.write_text(f"# Measured\n\n{_measured._HEAD}")
    monkeypatch.setattr(_measured, "PAGE", page)

    def measure(day: str, *runs: tuple[str, str]) -> None:
        """In a new clone: nothing is noted there but this."""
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

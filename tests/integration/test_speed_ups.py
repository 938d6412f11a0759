# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The early plays of the real Kubespray give the same results with and without the speed-up callbacks."""

from __future__ import annotations

import re
import sys

import pytest
from conftest import ROOT, run


@pytest.mark.usefixtures("kubespray")
def test_task_results_are_the_same_with_and_without_the_speed_ups() -> None:
    bench = ROOT / "tests" / "bench" / "control_node" / "bench.py"
    ran = run(
        sys.executable, str(bench), "--only", "none,all", "--rounds", "1",
        "--", "--skip-tags", "container-engine,download",
    )  # fmt: skip
    assert ran.code == 0, ran.output
    compared = re.search(r"^(\d+) results, the same in all runs", ran.output, re.M)
    assert compared, ran.output
    assert int(compared[1]) > 200, ran.output

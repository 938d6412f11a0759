# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import clock
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts.clock import Clock
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts.measure import (
    Exchange,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Skipped, Unknown

LIMITS = clock.THRESHOLDS


def only(findings: Iterable[Any]) -> Any:
    """Return the only finding."""
    (finding,) = findings
    return finding


def test_clock_offset_is_computed_from_the_time_query_with_the_shortest_round_trip():
    # Recorded on a control node that was busy with 100 hosts. The queried host's clock is 2 s ahead.
    exchanges = [
        Exchange(100.0, 100.9, 102.85),
        Exchange(101.0, 101.01, 103.004),
        Exchange(102.0, 102.4, 104.1),
    ]

    found = clock.read(exchanges)

    assert found.offset == pytest.approx(1.999)
    assert found.error == pytest.approx(0.005)


def clocks(*offsets, error=0.001):
    return {f"n{number}": Clock(offset, error) for number, offset in enumerate(offsets, 1)}


@pytest.mark.parametrize(
    ("offsets", "median"),
    [((3.0,), 3.0), ((1.0, 2.0, 90.0), 2.0), ((0.1, 90.0), 0.1), ((-5.0, -5.1, -5.2, -5.3), -5.1)],
)
def test_median_clock_offset_of_an_even_host_count_is_the_middle_value_closer_to_zero(
    offsets, median
):
    assert clock.median(clocks(*offsets)) == median


def test_clocks_that_agree_pass():
    """The hosts pass even if they all differ from the control node, which is not part of the cluster."""
    found = clocks(40.0, 40.1, 40.2)

    assert [list(clock.judge(name, found, LIMITS)) for name in found] == [[], [], []]


def test_only_the_host_whose_clock_differs_from_the_median_gets_a_warning():
    found = clocks(0.0, 0.01, -1.7)

    assert list(clock.judge("n1", found, LIMITS)) == []
    problem = only(clock.judge("n3", found, LIMITS))
    assert (problem["id"], problem["severity"]) == ("clock_offset", "warn")
    assert problem["message"] == (
        "The clock is 1.700 s behind the median of all hosts, give or take 0.001 s (expected: at most 0.5 s)."
    )
    assert "timedatectl set-ntp true" in problem["fix"]


def test_clock_offset_of_an_hour_blocks():
    problem = only(clock.judge("n2", clocks(0.0, 3600.4, 0.0), LIMITS))

    assert problem["severity"] == "block"
    assert problem["message"].startswith("The clock is 3600 s ahead of the median of all hosts")


def test_of_two_hosts_with_different_clocks_the_one_further_from_the_control_node_is_reported():
    found = clocks(0.002, 7.0)

    assert list(clock.judge("n1", found, LIMITS)) == []
    assert len(list(clock.judge("n2", found, LIMITS))) == 1


def test_offset_within_the_measurement_error_passes():
    found = clocks(0.0, 0.0, 0.6, error=0.2)

    assert list(clock.judge("n3", found, LIMITS)) == []


def test_large_measurement_error_makes_the_offset_unknown():
    found = {**clocks(0.0, 0.0), "n3": Clock(0.9, 0.8)}

    assert list(clock.judge("n3", found, LIMITS)) == [
        Unknown(
            "clock_offset",
            "The clock was read with an uncertainty of 0.800 s, which exceeds the allowed offset of 0.5 s.",
        )
    ]


def test_raising_the_clock_offset_seconds_threshold_suppresses_the_warning():
    assert (
        list(clock.judge("n3", clocks(0.0, 0.0, 1.5), {**LIMITS, "clock_offset_seconds": 2.0}))
        == []
    )


def test_check_is_skipped_for_a_single_host():
    assert list(clock.judge("n1", clocks(5.0), LIMITS)) == [
        Skipped("clock_offset", "No other host reported its time for comparison.")
    ]


@pytest.mark.parametrize(
    ("offset", "severities"),
    [(0.502, ["warn"]), (0.5, []), (60.0, ["warn"]), (60.002, ["block"]), (-60.002, ["block"])],
)
def test_clock_offset_above_half_a_second_warns_and_above_a_minute_blocks(offset, severities):
    """The measurement error, here 0.001 s, is subtracted from the offset before it is compared with the limits."""
    found: list[Any] = list(clock.judge("n3", clocks(0.0, 0.0, offset), LIMITS))

    assert [problem["severity"] for problem in found] == severities


def test_clock_check_still_passes_with_a_measurement_error_of_half_a_second():
    found = {**clocks(0.0, 0.0), "n3": Clock(0.0, 0.5)}

    assert list(clock.judge("n3", found, LIMITS)) == []


def test_lowering_clock_offset_block_seconds_makes_a_small_offset_block():
    found = clocks(0.0, 0.0, 3.0)

    problem = only(clock.judge("n3", found, {**LIMITS, "clock_offset_block_seconds": 2.0}))
    assert problem["severity"] == "block"

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import levels
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Judged,
    Skipped,
    Unknown,
)


@pytest.fixture(autouse=True)
def _thresholds(monkeypatch: pytest.MonkeyPatch) -> None:
    """Use two fixed thresholds, so that these tests do not depend on the real ones."""
    monkeypatch.setattr(levels, "THRESHOLDS", {"wait_ms": 10.0, "memory_mb": 1500.0})


def mistakes(checks: object, thresholds: object = None) -> list[str]:
    with pytest.raises(levels.LevelsError) as caught:
        levels.read(checks, thresholds)
    return list(caught.value.mistakes)


def test_default_thresholds_apply_if_k8n_checks_and_k8n_thresholds_are_unset() -> None:
    assert levels.read(None, None) == levels.Overrides({}, {"wait_ms": 10.0, "memory_mb": 1500.0})


def test_false_in_k8n_checks_means_off_and_a_numeric_string_is_accepted_as_a_threshold() -> None:
    overrides = levels.read(
        {"sudo_slow": False, "zone_loss": "off", "even_etcd": "warn"}, {"wait_ms": "20"}
    )
    assert overrides.levels == {"sudo_slow": "off", "zone_loss": "off", "even_etcd": "warn"}
    assert overrides.thresholds == {"wait_ms": 20.0, "memory_mb": 1500.0}


def test_all_errors_in_k8n_checks_and_k8n_thresholds_are_reported_together() -> None:
    found = mistakes(
        {
            "sudo_slwo": "off",
            "sudo_slow": True,
            "zone_loss": ["warn"],
            "unreachable": "off",
            5: "off",
        },
        {"wait_m": 5, "wait_ms": 0, "memory_mb": "much"},
    )
    assert found == [
        "k8n_checks: there is no check 'sudo_slwo'; did you mean sudo_slow?",
        "k8n_checks: sudo_slow is True; it must be off, warn or block.",
        "k8n_checks: zone_loss is ['warn']; it must be off, warn or block.",
        "k8n_checks: unreachable cannot be off, because the other checks of a host depend on it; exclude the host "
        "with --limit.",
        "k8n_checks: there is no check '5'; docs/reference.md lists all checks.",
        "k8n_thresholds: there is no threshold 'wait_m'; did you mean wait_ms?",
        "k8n_thresholds: wait_ms is 0; it must be a number above 0, such as 10.",
        "k8n_thresholds: memory_mb is 'much'; it must be a number above 0, such as 1500.",
    ]


@pytest.mark.parametrize(
    "value", [True, float("nan"), float("inf"), -1, None, [], "1e999", 10**400]
)
def test_invalid_threshold_is_rejected(value: object) -> None:
    assert len(mistakes(None, {"wait_ms": value})) == 1


@pytest.mark.parametrize("value", ["off", ["swap_on"], 5, False])
def test_k8n_checks_or_k8n_thresholds_that_is_not_a_dictionary_is_rejected(value: object) -> None:
    assert mistakes(value, value) == [
        f"k8n_checks is {value!r}; it must be a dictionary, such as k8n_checks: {{swap_on: warn}}.",
        f"k8n_thresholds is {value!r}; it must be a dictionary, such as k8n_thresholds: {{etcd_fsync_p99_ms: 20}}.",
    ]


def test_k8n_checks_overrides_the_severity_of_findings_and_marks_disabled_checks_as_skipped() -> (
    None
):
    judged = Judged(
        [block("a", "A.", "Fix A."), warn("b", "B.", "Fix B."), block("c", "C.", "Fix C.")],
        ["d", "e"],
        [Unknown("f", "no f"), Unknown("g", "no g")],
        [Skipped("h", "no h"), Skipped("i", "no i")],
    )
    applied = levels.apply(
        judged,
        {"a": "warn", "b": "block", "c": "off", "d": "off", "f": "off", "h": "off", "z": "off"},
    )
    assert applied == Judged(
        [warn("a", "A.", "Fix A."), block("b", "B.", "Fix B.")],
        ["e"],
        [Unknown("g", "no g")],
        [Skipped("i", "no i"), *(Skipped(name, levels.SWITCHED_OFF) for name in "cdfh")],
    )
    again = levels.apply(applied, {"a": "warn", "b": "block", "c": "off"})
    assert set(again.skipped) == set(applied.skipped)
    assert (again.problems, again.passed) == (applied.problems, applied.passed)


def test_k8n_checks_accepts_kubespray_assertion_ids_as_aliases() -> None:
    assert levels.read(
        {
            "stop_if_memory_is_too_small_for_nodes": "warn",
            "stop_if_bad_hostname": "warn",
            "ip_not_on_interface": False,
        },
        None,
    ).levels == {"memory_low": "warn", "hostname_invalid": "warn", "ip_not_on_interface": "off"}
    assert levels.read(
        {"stop_if_memory_is_too_small_for_nodes": "warn", "memory_low": "warn"}, None
    ).levels == {"memory_low": "warn"}
    assert mistakes({"stop_if_memory_is_too_small_for_nodes": "warn", "memory_low": "block"}) == [
        "k8n_checks: stop_if_memory_is_too_small_for_nodes and memory_low are the same check but have "
        "different levels; keep memory_low."
    ]


def test_k8n_checks_accepts_a_check_that_exists_only_as_a_kubespray_assertion() -> None:
    assert levels.read({"string_booleans": "warn"}, None).levels == {"string_booleans": "warn"}


def test_waiver_lowers_a_check_to_warn_and_conflicts_with_an_explicit_block_level() -> None:
    overrides = levels.read({"sudo_slow": "off", "zone_loss": "block", "swap_on": "warn"}, None)
    assert levels.with_waivers(
        overrides, ["memory_low", "sudo_slow", "swap_on", "stop_if_new"]
    ) == (
        {**overrides.levels, "memory_low": "warn"},
        [],
    )
    assert levels.with_waivers(overrides, ["zone_loss"])[1] == [
        "k8n_checks: zone_loss is set to block, but k8n_waivers waives it; keep one of the two."
    ]


@pytest.mark.parametrize(
    ("former", "current"),
    [
        ("os", "os_unsupported"),
        ("hostname", "hostname_invalid"),
        ("ip_not_local", "ip_not_on_interface"),
        ("cilium_kernel", "kernel_old"),
        ("control_plane_memory", "memory_low"),
        ("fact_cache", "limit_without_fact_cache"),
    ],
)
def test_unknown_id_is_answered_with_the_nearest_ids(former: str, current: str) -> None:
    (mistake,) = mistakes({former: "warn"})
    assert current in mistake.partition("did you mean")[2]

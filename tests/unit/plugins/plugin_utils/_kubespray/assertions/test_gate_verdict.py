# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for merging several results of the same Kubespray assertion on the same host."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.assertions.verdict import (
    FAILS,
    NOT_RUN,
    PASSES,
    UNKNOWN,
    Findings,
    Verdict,
)


@pytest.mark.parametrize(
    ("states", "counts"),
    [
        ((PASSES, FAILS), FAILS),
        ((FAILS, PASSES), FAILS),
        ((UNKNOWN, FAILS), FAILS),
        ((FAILS, UNKNOWN), FAILS),
        ((NOT_RUN, FAILS), FAILS),
        ((FAILS, NOT_RUN), FAILS),
        ((NOT_RUN, PASSES), PASSES),
        ((NOT_RUN, UNKNOWN), UNKNOWN),
        ((PASSES, NOT_RUN), PASSES),
        ((UNKNOWN, PASSES), UNKNOWN),
        ((PASSES, UNKNOWN), PASSES),
        ((NOT_RUN, PASSES, UNKNOWN, FAILS, PASSES), FAILS),
    ],
)
def test_repeated_check_fails_if_any_run_fails_and_otherwise_uses_the_first_result(
    states: tuple[str, ...], counts: str
) -> None:
    findings = Findings()
    for state in states:
        findings.add("gate", "n1", Verdict(state))
    assert findings.verdicts == {"gate": {"n1": Verdict(counts)}}


def test_check_results_are_stored_per_check_and_host() -> None:
    findings = Findings()
    findings.add("one", "n1", Verdict(FAILS))
    findings.add("one", "n2", Verdict(PASSES))
    findings.add("two", "n1", Verdict(UNKNOWN))
    assert findings.verdicts == {
        "one": {"n1": Verdict(FAILS), "n2": Verdict(PASSES)},
        "two": {"n1": Verdict(UNKNOWN)},
    }


def test_identical_probe_requests_for_a_host_are_deduplicated() -> None:
    findings = Findings()
    for host in ("n1", "n1", "n2"):
        findings.request(host, {"kind": "stat", "path": "/x"})
    assert findings.requests == {
        "n1": [{"kind": "stat", "path": "/x"}],
        "n2": [{"kind": "stat", "path": "/x"}],
    }

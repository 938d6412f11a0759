# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import datetime

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit import waivers as _waivers
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit.waivers import Waiver

TODAY = datetime.date(2026, 2, 1)
DAY = datetime.date(2026, 12, 31)


def parse(text: str) -> tuple[list[Waiver], list[str]]:
    """Parse `text` as the YAML value of k8n_waivers and return the waivers and errors."""
    return _waivers.parse(yaml.safe_load(text), "k8n_waivers", TODAY)


def waiver(check: str, reason: str | None = None, until: datetime.date | None = None) -> Waiver:
    return Waiver(check, reason, until, "k8n_waivers")


@pytest.mark.parametrize("text", ["", "null", "[]", "''"])
def test_empty_k8n_waivers_yields_no_waivers_and_no_errors(text: str) -> None:
    assert parse(text) == ([], [])


@pytest.mark.parametrize(
    ("text", "waivers"),
    [
        ("[even_etcd]", [waiver("even_etcd")]),
        ("even_etcd", [waiver("even_etcd")]),
        ("even_etcd, memory", [waiver("even_etcd"), waiver("memory")]),
        ("[{check: even_etcd}]", [waiver("even_etcd")]),
        ("[{check: even_etcd, reason: null, until: null}]", [waiver("even_etcd")]),
        (
            "[memory, {check: even_etcd, reason: 'a member\n  more', until: 2026-12-31}]",
            [waiver("memory"), waiver("even_etcd", "a member more", DAY)],
        ),
        ("[{check: even_etcd, until: '2026-12-31'}]", [waiver("even_etcd", None, DAY)]),
        ("[{check: even_etcd, until: 2026-12-31 23:00:00}]", [waiver("even_etcd", None, DAY)]),
        # A waiver is still valid on its expiry date.
        ("[{check: even_etcd, until: 2026-02-01}]", [waiver("even_etcd", None, TODAY)]),
    ],
)
def test_k8n_waivers_accepts_a_string_a_list_of_ids_or_a_list_of_mappings(
    text: str, waivers: list[Waiver]
) -> None:
    assert parse(text) == (waivers, [])


def test_waiver_records_whether_it_came_from_extra_vars() -> None:
    extra = {"k8n_waivers": "even_etcd"}
    assert _waivers.source(extra) == "the extra variable k8n_waivers"
    assert _waivers.source({}) == "k8n_waivers"
    assert _waivers.parse("even_etcd", _waivers.source(extra), TODAY)[0] == [
        Waiver("even_etcd", None, None, "the extra variable k8n_waivers")
    ]


@pytest.mark.parametrize(
    ("text", "mistakes"),
    [
        (
            "true",
            [
                "k8n_waivers: found a boolean (True); expected a list of ids, or of mappings with check, reason and "
                "until."
            ],
        ),
        (
            "{check: even_etcd}",
            [
                "k8n_waivers: found a mapping ({'check': 'even_etcd'}); expected a list of ids, or of mappings with "
                "check, reason and until."
            ],
        ),
        (
            "even_etcd,",
            ["k8n_waivers[1]: the id is empty; expected the id of a check, such as even_etcd."],
        ),
        (
            "[7, ' ', null]",
            [
                "k8n_waivers[0]: found a number (7); expected the id of a check, such as even_etcd, or a mapping "
                "with check, reason and until.",
                "k8n_waivers[1]: the id is empty; expected the id of a check, such as even_etcd.",
                "k8n_waivers[2]: found nothing; expected the id of a check, such as even_etcd, or a mapping with "
                "check, reason and until.",
            ],
        ),
        (
            "[{reason: why}, {check: ''}, {check: [even_etcd]}]",
            [
                "k8n_waivers[0]: check is missing; expected the id of a check, such as even_etcd.",
                "k8n_waivers[1].check: the id is empty; expected the id of a check, such as even_etcd.",
                "k8n_waivers[2].check: found a list (['even_etcd']); expected the id of a check, such as even_etcd.",
            ],
        ),
        (
            "[{check: even_etcd, untill: 2026-12-31, colour: red, 5: 6}]",
            [
                "k8n_waivers[0].untill: there is no such key; did you mean until?",
                "k8n_waivers[0].colour: there is no such key; the keys are check, reason, until.",
                "k8n_waivers[0].5: there is no such key; the keys are check, reason, until.",
            ],
        ),
        (
            "[a, {check: even_etcd, reason: 5, until: soon}]",
            [
                "k8n_waivers[1].reason: found a number (5); expected a string.",
                "k8n_waivers[1].until: found a string ('soon'); expected a date such as 2026-12-31.",
            ],
        ),
        (
            "[{check: even_etcd, until: '2026-02-30'}, {check: b, until: 20261231}, {check: c, until: '20261231'}]",
            [
                "k8n_waivers[0].until: found a string ('2026-02-30'); expected a date such as 2026-12-31.",
                "k8n_waivers[1].until: found a number (20261231); expected a date such as 2026-12-31.",
                "k8n_waivers[2].until: found a string ('20261231'); expected a date such as 2026-12-31.",
            ],
        ),
        (
            "[{check: even_etcd, until: 2026-01-31}]",
            [
                "k8n_waivers[0]: the waiver of even_etcd expired on 2026-01-31. Set a later until date, or fix the "
                "problem and remove the waiver."
            ],
        ),
    ],
)
def test_malformed_or_expired_waiver_is_reported_with_its_position_in_k8n_waivers(
    text: str, mistakes: list[str]
) -> None:
    assert parse(text)[1] == mistakes


def test_duplicate_waiver_is_reported() -> None:
    assert parse("[even_etcd, memory, {check: even_etcd, until: 2026-12-31}, memory]") == (
        [waiver("even_etcd"), waiver("memory")],
        [
            "k8n_waivers[2]: even_etcd is already waived at k8n_waivers[0]; keep one of the two.",
            "k8n_waivers[3]: memory is already waived at k8n_waivers[1]; keep one of the two.",
        ],
    )


def test_one_invalid_waiver_does_not_prevent_parsing_the_valid_ones() -> None:
    waivers, mistakes = parse("[{check: even_etcd, until: soon}, memory]")
    assert waivers == [waiver("memory")]
    assert len(mistakes) == 1


def test_waivers_for_two_names_of_one_check_are_not_reported_as_duplicates() -> None:
    waivers, mistakes = parse("[stop_if_memory_is_too_small_for_nodes, memory_low]")
    assert ([each.check for each in waivers], mistakes) == (["memory_low", "memory_low"], [])

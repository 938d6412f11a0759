# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for deciding which failing Kubespray checks are waived, and for the text of the audit report."""

from __future__ import annotations

import datetime
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit import decide, text, waivers
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit.waivers import Waiver
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.assertions.verdict import (
    NO_FACTS,
)


def gate(name: str, state: str, alias: str | None = None, **more: Any) -> dict[str, Any]:
    return {
        "id": name,
        "alias": alias,
        "task": name.capitalize(),
        "file": "roles/x/tasks/main.yml",
        "line": 7,
        "fixed": False,
        "waivable": True,
        "once": False,
        "state": state,
        "failures": [],
        "unknown": [],
        "meaning": "It matters.",
        "fix": "Fix it.",
        **more,
    }


FAILING = gate(
    "stop_if_small",
    "fails",
    "small",
    failures=[
        {
            "hosts": ["n1", "n2"],
            "expression": "memory > 1024",
            "variables": {"memory": "512"},
            "message": "Assertion failed",
        }
    ],
)
UNKNOWN = gate("ask_the_cluster", "unknown", unknown=[{"hosts": ["n1"], "reason": "it runs shell"}])
PASSING = gate("stop_if_old", "passes")


def waiver(check: str, source: str = "k8n_waivers") -> Waiver:
    return Waiver(check, None, None, source)


def test_kubespray_assertions_stay_enabled_if_none_fails_and_some_cannot_be_evaluated() -> None:
    decision = decide.decide([PASSING, UNKNOWN], [])
    assert not decision.ignore_assert_errors
    assert (decision.accepted, decision.blocking, decision.idle) == ([], [], [])


@pytest.mark.parametrize("check", ["small", "stop_if_small"])
def test_failing_kubespray_assertion_can_be_waived_by_its_id_or_alias(check: str) -> None:
    given = waiver(check)
    decision = decide.decide([FAILING, PASSING], [given])
    assert decision.ignore_assert_errors
    assert decision.accepted == [(FAILING, given)]


def test_one_failure_without_a_waiver_blocks_the_run() -> None:
    other = gate("stop_if_bad", "fails")
    decision = decide.decide([FAILING, other], [waiver("small")])
    assert not decision.ignore_assert_errors
    assert decision.blocking == [other]


def test_unevaluated_assertion_also_needs_a_waiver_once_a_failing_assertion_is_waived() -> None:
    assert decide.decide([FAILING, UNKNOWN], [waiver("small")]).blocking == [UNKNOWN]
    both = [waiver("small"), waiver("ask_the_cluster")]
    assert decide.decide([FAILING, UNKNOWN], both).ignore_assert_errors


def test_waiver_of_a_passing_assertion_is_reported_as_unneeded() -> None:
    idle = waiver("stop_if_old")
    assert decide.decide([PASSING, FAILING], [waiver("small"), idle]).idle == [idle]


def test_waiver_implied_by_the_inventory_is_never_reported_as_unneeded_or_misspelled() -> None:
    decision = decide.decide([PASSING], [waivers.BY_INVENTORY])
    assert decision.idle == []
    assert decide.unknown_ids([PASSING], [waivers.BY_INVENTORY], "2.31.0") == []


def test_unknown_waiver_id_is_reported_with_a_suggestion() -> None:
    gates = [FAILING, PASSING]
    assert decide.unknown_ids(gates, [waiver("smal"), waiver("small")], "2.31.0") == [
        "k8n_waivers: Kubespray 2.31.0 has no check 'smal'; did you mean small?"
    ]
    assert decide.unknown_ids(gates, [waiver("zzz")], "2.31.0") == [
        "k8n_waivers: Kubespray 2.31.0 has no check 'zzz'; its checks are: small, stop_if_old."
    ]


@pytest.mark.parametrize(
    ("given", "said"),
    [
        (
            "no",
            "-e ignore_assert_errors=no is the string 'no', not a boolean. Kubespray tests it with `when: not "
            "ignore_assert_errors`, and any non-empty string counts as true, so all its checks would be disabled. "
            "Remove this option; nothing fails on this cluster.",
        ),
        (
            True,
            "-e ignore_assert_errors=True would disable all of Kubespray's checks, not only the failing "
            "ones. Remove this option; nothing fails on this cluster.",
        ),
        (
            0,
            "-e ignore_assert_errors=0 would override k8n_waivers. Remove this option; nothing fails on this cluster.",
        ),
    ],
)
def test_ignore_assert_errors_as_an_extra_variable_is_rejected(given: object, said: str) -> None:
    assert decide.extra_var_error(given, decide.decide([PASSING], [])) == said


def test_ignore_assert_errors_error_does_not_claim_that_unevaluated_assertions_pass() -> None:
    assert decide.extra_var_error(0, decide.decide([PASSING, UNKNOWN], [])).endswith(
        "Remove this option; no check that can be evaluated before the run fails on this cluster."
    )


def test_error_about_ignore_assert_errors_recommends_k8n_waivers_instead() -> None:
    assert decide.extra_var_error(True, decide.decide([FAILING], [])).endswith(
        "Remove this option; use the waivers shown above to skip only the failing checks."
    )
    waived = decide.decide([FAILING], [waiver("small")])
    assert decide.extra_var_error(False, waived) == (
        "-e ignore_assert_errors=False would override k8n_waivers. Remove this option; your k8n_waivers already "
        "cover every failing check on this cluster."
    )


def test_report_is_short_if_all_checks_pass() -> None:
    assert text.audit([PASSING], decide.decide([PASSING], []), "2.31.0", 200) == (
        "KUBESPRAY'S OWN CHECKS: Kubespray 2.31.0 has 1 that ignore_assert_errors would switch off. 1 pass, 0 do not "
        "apply here, 0 fail.\n"
        "\n"
        "Kubespray runs with all of its checks enabled."
    )


def test_report_lists_blocking_assertions_and_the_extra_vars_option_that_waives_them() -> None:
    gates = [FAILING, UNKNOWN]
    assert text.audit(gates, decide.decide(gates, []), "2.31.0", 80) == (
        "KUBESPRAY'S OWN CHECKS: Kubespray 2.31.0 has 2 that ignore_assert_errors would\n"
        "switch off. 0 pass, 0 do not apply here, 1 fail, 1 cannot be evaluated before\n"
        "the run (ask_the_cluster).\n"
        "\n"
        "FAILS    small: Stop_if_small\n"
        "         expected: memory > 1024\n"
        "         on n1, n2: memory is 512\n"
        "         It matters. fix: Fix it.\n"
        "         roles/x/tasks/main.yml:7\n"
        "\n"
        "UNKNOWN  ask_the_cluster: Ask_the_cluster\n"
        "         cannot be evaluated before the run: it runs shell\n"
        "         on n1\n"
        "         roles/x/tasks/main.yml:7\n"
        "\n"
        "Kubespray does not start: 1 of its checks would stop it and 1 cannot be\n"
        "evaluated before the run, and no waiver covers them. Correct them as described\n"
        "above, or waive them by name in k8n_waivers.\n"
        "\n"
        '  To waive these checks for this run only:  -e \'{"k8n_waivers": ["small", "ask_the_cluster"]}\''
    )


def test_no_waiver_is_offered_if_host_facts_are_missing() -> None:
    unseen = [{"hosts": ["n3", "n2"], "reason": NO_FACTS}]
    gates = [FAILING, {**UNKNOWN, "unknown": unseen}]
    decision = decide.decide(gates, [])
    assert " ".join(text.audit(gates, decision, "2.31.0", 80).split()).endswith(
        "Kubespray does not start: 1 of its checks would stop it and 1 cannot be evaluated before the run, and no "
        "waiver covers them. First fix fact gathering on n2, n3; see the failed task above."
    )
    assert decide.extra_var_error(True, decision).endswith(
        "Remove this option; first fix the failures in the report above."
    )


def test_waived_check_is_shown_with_source_expiry_and_reason() -> None:
    given = Waiver("small", "only a test", datetime.date(2027, 1, 31), "k8n_waivers")
    shown = text.audit([FAILING], decide.decide([FAILING], [given]), "2.31.0", 120)
    assert "WAIVED   small: Stop_if_small\n" in shown
    assert "         accepted by k8n_waivers until 2027-01-31: only a test\n" in shown
    assert " ".join(shown.split()).endswith(
        "Kubespray runs with ignore_assert_errors: true, which switches off all of its checks; only the checks "
        "listed above would have failed."
    )


@pytest.mark.parametrize("gates", [[FAILING], [PASSING]])
def test_report_of_a_refused_run_states_that_kubespray_was_not_started(
    gates: list[dict[str, Any]],
) -> None:
    decision = decide.decide(gates, [waiver("small")])
    shown = text.audit(gates, decision, "2.31.0", 120, refused=True)
    assert shown.endswith("\n\nKubespray was not started; see the error below.")


def test_report_contains_no_terminal_escape_sequences() -> None:
    failure = {**FAILING["failures"][0], "variables": {"memory": "\x1b[31mred"}}
    gates = [{**FAILING, "failures": [failure]}]
    assert "\x1b" not in text.audit(gates, decide.decide(gates, []), "2.31.0", 80)


FIXED = gate("options", "fails", fixed=True, waivable=False, failures=FAILING["failures"])
# A Kubespray assertion that fails because evaluating one of its values raises an error.
BROKEN = gate("version", "fails", waivable=False, failures=FAILING["failures"])


@pytest.mark.parametrize("failing", [FIXED, BROKEN])
def test_failing_assertion_that_cannot_be_waived_blocks_and_no_waiver_is_offered(
    failing: dict[str, Any],
) -> None:
    decision = decide.decide([failing], [waiver(failing["id"])])
    assert decision.blocking == [failing]
    assert not decision.ignore_assert_errors
    shown = " ".join(text.audit([failing], decide.decide([failing], []), "2.31.0", 80).split())
    assert shown.endswith(
        "Kubespray does not start: 1 of its checks would stop it, and no waiver covers it. Correct it as described "
        "above; you cannot waive it."
    )


def test_suggested_waivers_exclude_unwaivable_checks() -> None:
    gates = [FAILING, FIXED]
    shown = text.audit(gates, decide.decide(gates, []), "2.31.0", 200)
    assert shown.endswith("""this run only:  -e '{"k8n_waivers": ["small"]}'""")
    assert "waive them by name in k8n_waivers, except options, which cannot be waived." in shown
    assert (
        "1 that ignore_assert_errors would switch off. 0 pass, 0 do not apply here, 1 fail. Of the 1 that cannot"
        in shown
    )


def test_unevaluated_assertion_needs_no_waiver_if_ignore_assert_errors_does_not_disable_it() -> (
    None
):
    later = gate("at_the_end", "unknown", fixed=True, waivable=False)
    assert decide.decide([FAILING, later], [waiver("small")]).ignore_assert_errors
    shown = text.audit([PASSING, later], decide.decide([PASSING, later], []), "2.31.0", 300)
    assert (
        "Of the 1 that cannot be disabled, 0 pass, 0 do not apply here, 0 fail, 1 cannot be evaluated before the "
        "run.\n" in shown
    )


def test_waiver_of_a_check_that_cannot_be_disabled_is_rejected() -> None:
    assert decide.unknown_ids([FAILING, FIXED], [waiver("options")], "2.31.0") == [
        "k8n_waivers: Kubespray 2.31.0 runs the check 'options' regardless of ignore_assert_errors, so it cannot be "
        "waived; fix its cause."
    ]


def small(kind: str, host: str, expression: str) -> dict[str, Any]:
    """Return one of Kubespray's two memory assertions, which users can both waive under the name memory_low."""
    return gate(
        f"stop_if_memory_is_too_small_for_{kind}",
        "fails",
        "memory_low",
        failures=[
            {
                "hosts": [host],
                "expression": expression,
                "variables": {"memory": "900"},
                "message": "Assertion failed",
            }
        ],
    )


SMALL = [
    small("nodes", "n1", "memory >= 1024"),
    small("control_plane_nodes", "n1", "memory >= 1500"),
]


@pytest.mark.parametrize("name", ["memory_low", "stop_if_memory_is_too_small_for_nodes"])
def test_one_waiver_covers_all_assertions_with_the_same_alias(name: str) -> None:
    decision = decide.decide(SMALL, [waiver(name)])
    assert decision.ignore_assert_errors
    assert decide.unknown_ids(SMALL, [waiver(name)], "2.31.0") == []


def test_assertions_with_the_same_alias_share_one_report_entry() -> None:
    decision = decide.decide(SMALL, [])
    assert decision.blocking_names == ["memory_low"]
    assert text.audit(SMALL, decision, "2.31.0", 200) == (
        "KUBESPRAY'S OWN CHECKS: Kubespray 2.31.0 has 2 that ignore_assert_errors would switch off. 0 pass, 0 do not "
        "apply here, 2 fail.\n"
        "\n"
        "FAILS    memory_low: Stop_if_memory_is_too_small_for_nodes; "
        "Stop_if_memory_is_too_small_for_control_plane_nodes\n"
        "         expected: memory >= 1024\n"
        "         on n1: memory is 900\n"
        "         expected: memory >= 1500\n"
        "         on n1: memory is 900\n"
        "         It matters. fix: Fix it.\n"
        "         roles/x/tasks/main.yml:7\n"
        "         roles/x/tasks/main.yml:7\n"
        "\n"
        "Kubespray does not start: 1 of its checks would stop it, and no waiver covers it. Correct it as described "
        "above, or waive it by name in k8n_waivers.\n"
        "\n"
        '  To waive these checks for this run only:  -e \'{"k8n_waivers": ["memory_low"]}\''
    )


def test_host_failure_already_shown_by_preflight_is_not_repeated() -> None:
    other = small("nodes", "n2", "memory >= 1024")
    decision = decide.decide([SMALL[0], other], [waiver("memory_low")])
    told = frozenset({("n1", "memory_low"), ("n2", "swap_on")})
    shown = text.audit([SMALL[0], other], decision, "2.31.0", 200, told=told)
    assert (
        "WAIVED   memory_low: Stop_if_memory_is_too_small_for_nodes; Stop_if_memory_is_too_small_for_nodes\n"
        "         on n1: see the preflight finding above\n"
        "         expected: memory >= 1024\n"
        "         on n2: memory is 900\n"
        "         It matters. fix: Fix it.\n"
    ) in shown
    shown = text.audit([SMALL[0]], decide.decide(SMALL[:1], []), "2.31.0", 200, told=told)
    assert "finding above\n         roles/x/tasks/main.yml:7\n\nKubespray does not start" in shown


def test_failing_run_once_assertion_refers_to_the_preflight_finding_of_any_host() -> None:
    once = {**SMALL[0], "once": True}
    decision = decide.decide([once], [])
    told = frozenset({("(controller)", "memory_low")})
    assert "on the cluster as a whole: see the preflight finding above" in text.audit(
        [once], decision, "2.31.0", 200, told=told
    )


def level(check: str, *hosts: str) -> Waiver:
    return Waiver(check, None, None, "k8n_checks", frozenset(hosts))


def test_level_in_k8n_checks_waives_an_assertion_only_if_set_on_every_failing_host() -> None:
    assert decide.decide(SMALL, [level("memory_low", "n1", "n3")]).ignore_assert_errors
    assert decide.decide(SMALL, [level("memory_low", "n3")]).blocking_names == ["memory_low"]
    assert decide.decide([FAILING], [level("small", "n1")]).blocking_names == ["small"]
    accepted = decide.decide(SMALL, [level("memory_low", "n1")])
    assert decide.extra_var_error(False, accepted).endswith(
        "your k8n_checks already cover every failing check on this cluster."
    )


def test_waiver_is_reported_as_unneeded_only_if_both_kubespray_and_preflight_checks_pass() -> None:
    passing = gate("stop_if_memory_is_too_small_for_nodes", "passes", "memory_low")
    given = waiver("memory_low")
    assert decide.decide([passing], [given]).idle == []
    assert decide.decide([passing], [given], frozenset()).idle == [given]
    assert decide.decide([passing], [given], frozenset({("n1", "memory_low")})).idle == []
    assert decide.decide([passing], [level("memory_low", "n1")], frozenset()).idle == []


def test_id_of_a_preflight_check_without_a_kubespray_assertion_is_accepted_in_k8n_waivers() -> None:
    assert decide.unknown_ids([FAILING], [waiver("swap_on")], "2.31.0") == []
    assert decide.unknown_ids([FAILING], [waiver("swp_on")], "2.31.0") == [
        "k8n_waivers: Kubespray 2.31.0 has no check 'swp_on'; did you mean swap_on?"
    ]
    assert decide.unknown_ids([FAILING], [waiver("string_booleans")], "2.31.0") == [
        "k8n_waivers: Kubespray 2.31.0 has no check 'string_booleans'; its checks are: small."
    ]


def test_cause_for_the_last_screen_names_the_blocking_check_with_its_hosts_and_fix() -> None:
    assert text.cause(decide.decide([FAILING, PASSING], [])) == (
        "small fails on n1, n2. It matters.\nfix: Fix it."
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._report import model
from ansible_collections.k8n.cluster.plugins.plugin_utils._report.between import measured
from ansible_collections.k8n.cluster.plugins.plugin_utils._report.terminal import table
from ansible_collections.k8n.cluster.tests.unit.preflight_sample import (
    DNS,
    SLOW,
    hostile,
    large,
    peers,
    probed,
)


def test_blocking_findings_are_printed_before_warnings_and_followed_by_numbered_fixes() -> None:
    report = model.build({"a": probed(DNS), "b": probed(DNS, SLOW), "c": probed()}, {})
    assert table(report, 80) == (
        "PREFLIGHT: 1 of 3 hosts without findings. Found: 1 blocking, 2 warnings.\n"
        "\n"
        "HOST           FIX  FOUND\n"
        "b     block      1  sudo_slow: One sudo takes 20.0 s.\n"
        "a, b  warn       2  hostname_not_in_hosts: Not in /etc/hosts.\n"
        "\n"
        "No findings on: c.\n"
        "\n"
        "FIXES, in this order:\n"
        "1. Run k8n.cluster.prepare.\n"
        "   on b\n"
        "2. Add it.\n"
        "   on a, b"
    )


def test_report_without_findings_is_short() -> None:
    report = model.build(
        {"a": probed(passed=["swap_on", "sudo_slow"]), "b": probed(passed=["swap_on"])}, {}
    )
    assert table(report, 80) == ("PREFLIGHT: 2 of 2 hosts without findings.\nChecks: 3 passed.")


def test_problem_that_the_prepare_role_fixes_has_no_numbered_fix() -> None:
    report = model.build({"a": probed(SLOW)}, {"a": ["own_name_lookup"]})
    assert table(report, 80) == (
        "PREFLIGHT: 0 of 1 host without findings. Found: 1 that prepare fixes.\n"
        "\n"
        "HOST           FIX  FOUND\n"
        "a     prepare       sudo_slow: One sudo takes 20.0 s."
    )


def test_unknown_and_disabled_checks_and_excluded_hosts_are_listed() -> None:
    run = model.Run(levels={"swap_on": "off", "zone_loss": "block"}, left_out=("n7", "n8"))
    probe = probed(
        passed=["swap_on"],
        unknown=[
            {"id": name, "reason": "sudo does not work."} for name in ("w", "x", "y", "z", "z")
        ],
    )
    report = model.build({"a": probe, "b": probe}, {}, run=run)
    assert table(report, 100) == (
        "PREFLIGHT: 2 of 2 hosts without findings. 10 checks could not run: sudo does not work.\n"
        "Checks: 0 passed, 10 unknown.\n"
        "Unknown on a, b: w, x, y and 1 more. Reason: sudo does not work.\n"
        "1 check switched off: swap_on.\n"
        "1 check with a custom level: zone_loss block.\n"
        "Left out of this run: n[7-8]; these hosts and their connections were not checked."
    )


def test_per_host_k8n_checks_overrides_are_listed_with_their_hosts() -> None:
    own = {"a": {"swap_on": "off", "memory_low": "warn"}, "b": {}, "c": {"zone_loss": "block"}}
    run = model.Run(levels={"zone_loss": "block"}, host_levels=own)
    text = table(model.build(dict.fromkeys("abc", probed()), {}, run=run), 100)
    assert text.split("\n")[1:] == [
        "1 check with a custom level: zone_loss block.",
        "Check levels specific to a: memory_low warn, swap_on off.",
        "Check levels specific to b: the defaults.",
    ]


@pytest.mark.parametrize(
    ("result", "said"),
    [
        (peers(4), "24 of 24 tested ports are open across all 12 pairs of hosts."),
        (
            peers(3, 497),
            "8,958 of 8,958 tested ports are open across 4,479 of 249,500 pairs of hosts: all control plane and etcd "
            "hosts with each other, and each of 497 workers with 3 of those and 3 workers.",
        ),
        # Without workers the text must not mention sampling: the untested pairs are those with a host that could not be
        # tested.
        (
            {**peers(3), "sample": {**peers(3)["sample"], "pairs": 2}},
            "12 of 12 tested ports are open across 2 of 6 pairs of hosts.",
        ),
        (
            {**peers(2), "ports": {"pairs": {}, "tried": 0, "open": 0, "blocked": []}},
            "No ports were tested across all 2 pairs of hosts.",
        ),
        (peers(1), ""),
        ({"skipped": True}, ""),
    ],
)
def test_number_of_tested_ports_and_host_pairs_is_summarised_in_one_line(
    result: dict[str, Any], said: str
) -> None:
    run = model.Run(between=measured([{"hosts": {}}, result]))
    text = table(model.build({"a": probed()}, {}, between=[result], run=run), 300)
    assert text.split("\n")[1:] == ([f"Between hosts: {said}"] if said else [])


def test_host_data_cannot_inject_terminal_control_characters() -> None:
    evil = block("x", "\x1b[2Jgone\r\n\x07", "no\tway")
    text = table(model.build({"a": probed(evil)}, {}), 80)
    assert "block      1  x:  [2Jgone" in text
    for each in (text, table(hostile(), 80)):
        assert all(char.isprintable() for line in each.split("\n") for char in line)


def test_lines_fit_the_width_and_long_names_are_not_truncated() -> None:
    name = "a-very-long-name-of-a-host.in.a.long.domain.example.org"
    problem = block("sudo_slow", "word " * 60, "fix " * 40)
    text = table(model.build({name: probed(problem)}, {}), 80)
    assert max(len(line) for line in text.split("\n")) <= 80
    assert "".join(line[:24].strip() for line in text.split("\n")[3:6]) == name


def test_report_of_hundreds_of_hosts_fits_one_screen() -> None:
    text = table(large(500, 90), 80)
    assert text.startswith("PREFLIGHT: 428 of 500 hosts without findings. Found: 72 warnings.")
    assert len(text.split("\n")) < 40
    assert max(len(line) for line in text.split("\n")) <= 80


def test_output_is_capped_at_a_hundred_findings() -> None:
    words = ["".join(chr(97 + int(digit)) for digit in str(number)) for number in range(150)]
    probes = {"a": probed(*(warn("x", f"Found {word}.", f"Fix {word}.") for word in words))}
    text = table(model.build(probes, {}), 80)
    assert "\n... and 50 more findings.\n" in text
    assert "\n... and 50 more fixes." in text


def test_control_node_problems_are_printed_before_inventory_problems() -> None:
    lines = table(model.build({"a": probed()}, {}, probed(DNS), probed(SLOW)), 80).split("\n")
    assert [line.split()[0] for line in lines[3:5]] == ["(controller)", "(inventory)"]


def test_second_preflight_report_shows_which_findings_were_resolved_and_which_remain() -> None:
    mount = block("mount_noexec", "/var is noexec.", "Mount it otherwise.")
    first = model.build(
        {"a": probed(SLOW, DNS), "b": probed(DNS, mount)}, {"a": ["own_name_lookup"]}
    )
    before = [(row.host, row.problem["id"]) for row in first.rows]
    swap = warn("swap_on", "Swap is on.", "Switch it off.")
    second = model.build(
        {"a": probed(DNS, passed=["sudo_slow"]), "b": probed(DNS, mount, swap)}, {}
    )
    assert table(second, 100, before) == (
        "PREFLIGHT: 0 of 2 hosts without findings. Found: 1 blocking, 3 warnings.\n"
        "Since the first preflight: sudo_slow on a is gone.\n"
        "Still unresolved (see the fixes above): hostname_not_in_hosts on a, b.\n"
        "\n"
        "HOST           FIX  FOUND\n"
        "b     block      1  mount_noexec: /var is noexec.\n"
        "      warn       2  swap_on: Swap is on.\n"
        "\n"
        "FIXES, in this order:\n"
        "1. Mount it otherwise.\n"
        "   on b\n"
        "2. Switch it off.\n"
        "   on b\n"
        "\n"
        "Checks: 1 passed."
    )
    assert "Since the first preflight" not in table(second, 100, [])


def test_finding_that_could_not_be_rechecked_is_not_reported_as_gone() -> None:
    before = [(host, "sudo_slow") for host in "abc"]
    unknown = [{"id": "sudo_slow", "reason": "No root."}]
    second = model.build(
        {
            "a": probed(passed=["sudo_slow"]),
            "b": probed(passed=["swap_on"], unknown=unknown),
            # preflight_report produces this result for a host on which prepare failed.
            "c": {"msg": "this host failed earlier in this run."},
        },
        {},
    )
    assert (
        table(second, 100, before).splitlines()[1]
        == "Since the first preflight: sudo_slow on a is gone."
    )


def test_headline_counts_unknown_checks_and_gives_the_main_reason() -> None:
    unknown = [{"id": name, "reason": "No root."} for name in ("x", "y")]
    one = model.build({"a": probed(unknown=unknown)}, {})
    assert table(one, 200).splitlines()[0] == (
        "PREFLIGHT: 1 of 1 host without findings. 2 checks could not run: No root."
    )
    other = model.build({"a": probed(unknown=[*unknown, {"id": "z", "reason": "No idea."}])}, {})
    assert table(other, 200).splitlines()[0].endswith("3 checks could not run, mostly: No root.")

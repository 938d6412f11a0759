# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that tests/integration/faults/faults.yml covers every check, and that its README is up to date."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import ASSERTION, DEPLOYED
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.registry import REGISTRY
from ansible_collections.k8n.cluster.tests.integration.faults import table
from ansible_collections.k8n.cluster.tests.unit import asserted_findings

FAULTS = table.load()
SEAMS = table.seams()
FOUND = {find.id for fault in FAULTS for find in fault.finds}


def test_generated_fault_readme_matches_the_fault_table() -> None:
    wanted = table.page(FAULTS, SEAMS)
    assert table.PAGE.read_text(encoding="utf-8") == wanted, "run python docs/generate.py"


def test_every_fault_injection_script_is_listed_in_the_fault_table() -> None:
    assert {fault.script for fault in FAULTS if fault.script} == {
        path.stem for path in table.SCRIPTS.glob("*.sh")
    }


def test_every_preflight_check_is_covered_by_an_injected_fault_or_a_listed_test_file() -> None:
    checks = {check.id for check in REGISTRY.values() if check.place not in (DEPLOYED, ASSERTION)}
    elsewhere = [seam["check"] for seam in SEAMS]
    assert sorted(checks - FOUND) == sorted(elsewhere)


@pytest.mark.parametrize("seam", SEAMS, ids=lambda seam: seam["check"])
def test_preflight_check_without_an_injected_fault_is_asserted_in_its_listed_test_file(
    seam: dict[str, str],
) -> None:
    source = (table.ROOT / seam["test"]).read_text(encoding="utf-8")
    assert seam["check"] in asserted_findings.findings(source)
    if "recorded" in seam:
        assert (table.ROOT / seam["recorded"]).is_file()


@pytest.mark.parametrize(
    ("source", "wanted"),
    [
        ("def test_it(): assert judge() == [warn('a_check', 'Text.', 'Fix.')]", True),
        ("def test_it(): assert (it['id'], it['severity']) == ('a_check', 'block')", True),
        (
            "FOUND = {'id': 'a_check', 'severity': 'warn'}\ndef test_it(): assert judge() == FOUND",
            True,
        ),
        (
            "def made(): return block('a_check', 'Text.', 'Fix.')\ndef test_it(): assert made()",
            True,
        ),
        ("def test_it(): assert of['a_check']['problems'] == [{'message': 'Text.'}]", True),
        ("def test_it(): assert of['a_check']['status'] == 'passed'", False),
        ("def test_it(): assert judge().passed == ['a_check']", False),
        ("def test_it(): assert judge() == [Unknown('a_check', 'warn')]", False),
        ("FOUND = {'id': 'a_check', 'severity': 'warn'}\ndef test_it(): pass", False),
        ("# a_check is made elsewhere\ndef test_it(): pass", False),
    ],
)
def test_source_scanner_finds_only_check_ids_that_a_test_asserts_with_a_severity(
    source: str, wanted: bool
) -> None:
    assert ("a_check" in asserted_findings.findings(source)) is wanted


def test_host_names_and_addresses_in_the_fault_table_are_unique() -> None:
    hosts = [host for fault in FAULTS for host in fault.hosts.items()]
    for values in zip(*hosts, strict=True):
        assert len(set(values)) == len(hosts)


@pytest.mark.parametrize(
    ("wanted", "message", "fits"),
    [
        ("port ... is taken", "port 6443 is taken", True),
        ("port ... is taken", "port is taken", False),
        ("...it", "it", True),
        ("port ... is taken", "port 6443 is taken twice", False),
        ("a (b)", "a (b)", True),
    ],
)
def test_only_an_ellipsis_is_a_wildcard_in_expected_messages(
    wanted: str, message: str, fits: bool
) -> None:
    expected = table.Expected("some_check", "warn", wanted, "Fix it.")
    problem = {"severity": "warn", "message": message, "fix": "Fix it."}
    assert (expected.differences(problem) == []) is fits


def test_fault_script_can_declare_its_expected_findings_in_its_header_comment(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(table, "SCRIPTS", tmp_path)
    monkeypatch.setattr(table, "_read", lambda: {"faults": []})
    head = "#!/bin/sh\n# SPDX-License-" + "Identifier: none\n# It is broken.\n"
    (tmp_path / "one.sh").write_text(head + "set -eu\n")
    (tmp_path / "two.sh").write_text(
        f"{head}# finds:\n# - id: a_check\n#   severity: warn\n#   message: >-\n#     It is\n#     broken.\n"
        "#   fix: Fix it.\nset -eu\n# not of it\n"
    )
    (fault,) = table.load()
    assert (fault.name, fault.script, fault.text) == ("two", "two", "It is broken.")
    assert fault.finds == (table.Expected("a_check", "warn", "It is broken.", "Fix it."),)

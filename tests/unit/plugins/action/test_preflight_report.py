# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test preflight_settings and preflight_report in a real ansible-playbook. No host is contacted."""

from __future__ import annotations

import json
import re
import stat
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

PLAYBOOK = """\
- hosts: k8s_cluster
  gather_facts: false
  tasks:
    - k8n.cluster.__internal.preflight.preflight_settings: {hosts: "{{ ansible_play_hosts }}"}
      run_once: true
      register: wanted
    - k8n.cluster.__internal.preflight.preflight_report:
        probes: "{{ dict(ansible_play_hosts | product([{'problems': [], 'passed': ['swap_on', 'sudo_slow']}])) }}"
        checks: "{{ wanted.run.levels }}"
        host_checks: "{{ wanted.levels }}"
        started: "{{ wanted.started }}"
        dest: "{{ k8n_report_dir | default(omit) }}"
      run_once: true
"""
HOSTS = {
    "all": {
        "children": {
            "k8s_cluster": {
                "children": {
                    "kube_control_plane": {"hosts": {"n1": {"ip": "10.105.1.11"}}},
                    "kube_node": {"hosts": {"n2": {"k8n_zone": "attic"}, "n3": {}}},
                }
            }
        }
    }
}
Play = Callable[..., tuple[int, str]]


@pytest.fixture
def play(tmp_path: Path) -> Play:
    """Return a function that runs the playbook in tmp_path and returns its exit code and output."""
    (tmp_path / "home").mkdir()
    (tmp_path / "site.yml").write_text(PLAYBOOK)
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(HOSTS))

    def run(*arguments: str) -> tuple[int, str]:
        done = isolated_ansible.ansible(
            tmp_path, "playbook", "-i", "hosts.yml", "site.yml", *arguments, COLUMNS="100"
        )
        return done.returncode, done.stdout

    return run


def test_each_invalid_check_variable_is_reported_once_with_the_hosts_that_set_it(
    play: Play, tmp_path: Path
) -> None:
    folder = tmp_path / "host_vars"
    folder.mkdir()
    (folder / "n2.yml").write_text("k8n_checks: {sudo_slow: off, zone_los: off}\n")
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars" / "all.yml").write_text("k8n_thresholds: [1]\n")
    code, output = play()
    assert code == 2
    assert (
        "- k8n_thresholds is [1]; it must be a dictionary, such as k8n_thresholds: {etcd_fsync_p99_ms: 20}.\n"
        "- k8n_checks: there is no check 'zone_los'; did you mean zone_loss? (on n2)\n"
    ) in output
    assert '"msg": "2 errors in the check variables, listed above."' in output
    assert "preflight_report" not in output


def test_k8n_checks_and_k8n_thresholds_follow_ansibles_variable_precedence(
    play: Play, tmp_path: Path
) -> None:
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars" / "all.yml").write_text("k8n_thresholds: [1]\nk8n_checks: [1]\n")
    (tmp_path / "host_vars").mkdir()
    (tmp_path / "host_vars" / "n2.yml").write_text("k8n_thresholds: [2]\n")
    of_play = "  gather_facts: false\n  vars: {k8n_thresholds: [3]}\n"
    (tmp_path / "site.yml").write_text(PLAYBOOK.replace("  gather_facts: false\n", of_play))
    _code, output = play("-e", '{"k8n_checks": [4]}')
    said = re.findall(r"- (\S+) is (\S+); ", output)
    assert said == [("k8n_checks", "[4]"), ("k8n_thresholds", "[3]")]


def test_error_names_the_variable_and_host_if_k8n_checks_cannot_be_templated(
    play: Play, tmp_path: Path
) -> None:
    (tmp_path / "host_vars").mkdir()
    (tmp_path / "host_vars" / "n2.yml").write_text("k8n_checks: '{{ nowhere }}'\n")
    code, output = play()
    assert code == 2
    assert "Cannot evaluate k8n_checks for n2: " in output and "'nowhere' is undefined" in output


def test_report_files_are_written_by_default_in_a_cluster_directory(
    play: Play, tmp_path: Path
) -> None:
    (tmp_path / ".k8n").mkdir()
    code, output = play("-e", '{"k8n_checks": {"swap_on": false}}', "--limit", "n1,n2")
    assert code == 0
    assert (
        "PREFLIGHT: 2 of 2 hosts without findings.\n"
        "Checks: 2 passed.\n"
        "1 check switched off: swap_on.\n"
        "Left out of this run: n3; this host and its connections were not checked.\n"
        "Full report: reports/preflight.html\n"
    ) in output
    written: dict[str, Any] = json.loads((tmp_path / "reports" / "preflight.json").read_text())
    assert [
        (host["name"], host["zone"], host["address"], host["roles"]) for host in written["hosts"]
    ] == [
        ("n1", "10.105.1.0/24", "10.105.1.11", ["control plane"]),
        ("n2", "attic", None, ["worker"]),
    ]
    assert written["left_out"] == ["n3"]
    assert written["levels"] == {"swap_on": "off"}
    assert written["started"].startswith("20")
    assert stat.S_IMODE((tmp_path / "reports").stat().st_mode) == 0o700


def test_k8n_checks_can_set_a_different_severity_per_inventory_group(
    play: Play, tmp_path: Path
) -> None:
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars" / "kube_control_plane.yml").write_text("k8n_checks: {swap_on: off}\n")
    (tmp_path / "group_vars" / "kube_node.yml").write_text("k8n_checks: {sudo_slow: warn}\n")
    _code, output = play("-e", f"k8n_report_dir={tmp_path}")
    # swap_on passed on every host, but must be shown as switched off, because k8n_checks turns it off for n1.
    assert "Checks: 5 passed.\n1 check switched off: swap_on.\n" in output
    assert "Check levels specific to n[2-3]: sudo_slow warn.\n" in output
    written: dict[str, Any] = json.loads((tmp_path / "preflight.json").read_text())
    assert [host["checks"]["swap_on"]["status"] for host in written["hosts"]] == [
        "off", "passed", "passed",
    ]  # fmt: skip


def test_waiver_lowers_a_check_to_a_warning(play: Play, tmp_path: Path) -> None:
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars" / "all.yml").write_text(
        "k8n_waivers: [{check: swap_on, until: 2999-12-31}, stop_if_new]\nk8n_checks: {os_unsupported: warn}\n"
    )
    _code, output = play("-e", f"k8n_report_dir={tmp_path}")
    written = json.loads((tmp_path / "preflight.json").read_text())
    assert written["levels"] == {"os_unsupported": "warn", "swap_on": "warn"}
    assert written["host_levels"] == []
    code, output = play("-e", '{"k8n_checks": {"swap_on": "block"}}')
    assert code == 2
    assert (
        "- k8n_checks: swap_on is set to block, but k8n_waivers waives it; keep one of the two.\n"
        in output
    )
    _code, output = play("-e", '{"k8n_waivers": [{"check": "swap_on", "until": "2020-01-01"}]}')
    assert "k8n_waivers[0]: the waiver of swap_on expired on 2020-01-01." in " ".join(
        output.split()
    )


def test_report_files_are_written_outside_a_cluster_directory_only_with_k8n_report_dir(
    play: Play, tmp_path: Path
) -> None:
    _code, output = play()
    assert (
        "To save the full report as HTML, JSON and JUnit, add: -e k8n_report_dir=reports\n"
        in output
    )
    _code, output = play("-e", "k8n_report_dir=there", "--check")
    assert "No report is written in check mode.\n" in output
    assert not (tmp_path / "there").exists()
    play("-e", f"k8n_report_dir={tmp_path}/there")
    assert sorted(path.name for path in (tmp_path / "there").iterdir()) == [
        ".gitignore", "preflight.html", "preflight.json", "preflight.junit.xml",
    ]  # fmt: skip


def test_unwritable_report_directory_is_reported_without_failing(
    play: Play, tmp_path: Path
) -> None:
    (tmp_path / "file").touch()
    code, output = play("-e", "k8n_report_dir=file")
    assert code == 0
    assert "The report cannot be written: file: File exists.\n" in output
    assert "To write the report elsewhere, add -e k8n_report_dir=DIRECTORY.\n" in output


BY_NAME = """\
- hosts: k8s_cluster
  gather_facts: false
  tasks:
    - ansible.builtin.fail: {msg: gone}
      when: inventory_hostname == 'n3'
    - ansible.builtin.set_fact:
        probe: {problems: [], passed: [swap_on]}
        compared: {hosts: {n1: {problems: [], passed: [twin], unknown: [], not_applicable: []}}}
    - k8n.cluster.__internal.preflight.preflight_report:
        probes: probe
        between: [compared]
        controller: "{{ controller | default(omit) }}"
        settings: "{{ settings | default({}) }}"
        dest: .
      run_once: true
"""


def test_report_reads_results_from_named_variables_and_lists_a_host_that_failed_earlier(
    play: Play, tmp_path: Path
) -> None:
    (tmp_path / "site.yml").write_text(BY_NAME)
    _code, output = play()
    written: dict[str, Any] = json.loads((tmp_path / "preflight.json").read_text())
    checks = {host["name"]: host["checks"] for host in written["hosts"]}
    passed = {"status": "passed"}
    assert checks["n1"] == {"swap_on": passed, "twin": passed}
    [problem] = checks["n3"]["probe_failed"]["problems"]
    assert problem["message"] == "The check did not run: this host failed earlier in this run."
    assert "PREFLIGHT: 2 of 3 hosts without findings." in output


def test_report_option_that_names_an_undefined_variable_is_rejected(
    play: Play, tmp_path: Path
) -> None:
    (tmp_path / "site.yml").write_text(BY_NAME)
    code, output = play("-e", '{"controller": "nothing", "settings": [1]}')
    wanted = "it must be a dictionary, or the name of a registered variable that holds one"
    assert code == 2
    assert (
        f"preflight_report: controller is 'nothing', {wanted}; settings is [1], {wanted}." in output
    )
    assert not (tmp_path / "preflight.json").exists()

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Skipped, Unknown
from ansible_collections.k8n.cluster.plugins.plugin_utils._report import model
from ansible_collections.k8n.cluster.tests.unit.preflight_sample import DNS, SLOW, probed


def rows(report: model.Report) -> list[tuple[str, str, str]]:
    return [(row.host, row.severity, row.problem["id"]) for row in report.rows]


def test_problem_does_not_block_on_hosts_where_the_prepare_role_will_fix_it() -> None:
    report = model.build(
        {"a": probed(SLOW), "b": probed(SLOW)}, {"a": ["own_name_lookup"], "b": []}
    )
    assert rows(report) == [("b", "block", "sudo_slow"), ("a", "prepare", "sudo_slow")]
    assert report.count(model.BLOCK) == 1


def test_warning_is_still_reported_as_a_warning_if_the_prepare_role_will_fix_it() -> None:
    report = model.build({"a": probed(DNS)}, {"a": ["hosts_line"]})
    assert rows(report) == [("a", "warn", "hostname_not_in_hosts")]


@pytest.mark.parametrize(
    ("result", "said"),
    [
        (
            {"unreachable": True, "msg": "Host key\nverification failed."},
            "Host key verification failed.",
        ),
        ({}, "it returned nothing"),
        (None, "it returned nothing"),
        ("text", "it returned nothing"),
        ({"problems": None, "msg": 5}, "5"),
        ({"problems": [{"id": "a"}]}, "it returned nothing"),
        ({"problems": [{**SLOW, "severity": "error"}]}, "it returned nothing"),
    ],
)
def test_invalid_probe_result_is_reported_as_a_blocking_probe_failed_finding(
    result: object, said: str
) -> None:
    report = model.build({"a": result}, {"a": None})
    assert [row.problem for row in report.rows] == [
        block(
            "probe_failed",
            f"The check did not run: {said}",
            "Fix the error of this host's failed task above, or run it again with -vvv on this host.",
        )
    ]


def test_inventory_problem_is_listed_under_the_inventory_and_leaves_the_hosts_ready() -> None:
    report = model.build({"a": probed()}, {}, probed(DNS))
    assert rows(report) == [("(inventory)", "warn", "hostname_not_in_hosts")]
    assert report.ready == ["a"]


def test_cross_host_finding_is_listed_under_its_host_or_under_the_cluster_if_that_is_unknown() -> (
    None
):
    between = {
        "hosts": {
            "a": {"problems": [SLOW], "unknown": [{"id": "mtu_path", "reason": "no answer"}]},
            "stranger": {"problems": [DNS]},
            "b": "nonsense",
        },
        "cluster": {"problems": [DNS], "passed": ["pod_network_small"]},
    }
    report = model.build({"a": probed(), "b": probed(passed=["x"])}, {}, between=[between])
    assert rows(report) == [
        ("a", "block", "sudo_slow"),
        ("(cluster)", "warn", "hostname_not_in_hosts"),
        ("(cluster)", "warn", "hostname_not_in_hosts"),
    ]
    assert report.hosts[0].judged.unknown == [Unknown("mtu_path", "no answer")]
    assert report.others[0].judged.passed == ["pod_network_small"]


@pytest.mark.parametrize(("result", "failed"), [({"skipped": True}, False), ({"msg": "no"}, True)])
def test_failed_cross_host_check_blocks_and_a_skipped_one_does_not(
    result: dict[str, Any], failed: bool
) -> None:
    report = model.build({"a": probed()}, {}, between=[result])
    wanted = block(
        "between_failed",
        "A check between the hosts did not run: no",
        "Fix the error of the failed task above, or run it again with -vvv.",
    )
    assert [row.problem for row in report.rows] == ([wanted] if failed else [])


def test_k8n_checks_levels_apply_to_host_inventory_and_control_node_findings() -> None:
    run = model.Run(levels={"sudo_slow": "warn", "hostname_not_in_hosts": "off"})
    report = model.build({"a": probed(SLOW, DNS)}, {}, probed(SLOW), probed(DNS), run=run)
    assert rows(report) == [("(inventory)", "warn", "sudo_slow"), ("a", "warn", "sudo_slow")]


def test_per_host_k8n_checks_apply_to_that_host_and_global_ones_to_all_other_findings() -> None:
    run = model.Run(
        levels={"sudo_slow": "off"},
        host_levels={
            "a": {"sudo_slow": "off"},
            "b": {},
            "c": {"sudo_slow": "warn"},
            "d": {"sudo_slow": "warn"},
        },
    )
    # Host a has sudo_slow switched off by its k8n_checks, which node_probe has already applied. A check between hosts
    # adds a problem for host c.
    probes = {
        "a": probed(not_applicable=[{"id": "sudo_slow", "reason": "switched off by k8n_checks"}]),
        "b": probed(SLOW),
        "c": probed(),
        "d": probed(),
    }
    said = {name: probed(SLOW) for name in ("a", "c")}
    between = [{"hosts": said, "cluster": probed(SLOW)}]
    report = model.build(probes, {}, probed(SLOW), probed(SLOW), between, run=run)
    assert rows(report) == [("b", "block", "sudo_slow"), ("c", "warn", "sudo_slow")]
    for place in (*report.others, report.hosts[0]):
        assert place.judged.skipped == [Skipped("sudo_slow", "switched off by k8n_checks")]
    assert report.own_levels == [({}, ["b"]), ({"sudo_slow": "warn"}, ["c", "d"])]


def test_report_lists_passed_unknown_and_skipped_checks_of_the_control_node_and_inventory() -> None:
    unknown = [{"id": "sshd_max_sessions", "reason": "no root"}]
    controller = probed(passed=["forks_low"], unknown=unknown, not_applicable=[{"id": "x"}])
    report = model.build({}, {}, probed(passed=["even_etcd"]), controller)
    assert [(place.name, place.judged.passed) for place in report.others] == [
        ("(controller)", ["forks_low"]),
        ("(inventory)", ["even_etcd"]),
    ]
    assert report.others[0].judged.unknown == [Unknown("sshd_max_sessions", "no root")]
    assert report.others[0].judged.skipped == [Skipped("x", "")]


def test_failed_control_node_or_inventory_check_blocks() -> None:
    failed = {"failed": True, "msg": "The etcd members are none."}
    report = model.build({}, {}, failed, {})
    assert [row.problem for row in report.rows] == [
        block(
            "controller_unknown",
            "The control node check did not run: it returned nothing",
            "Fix the error of the failed task above.",
        ),
        block(
            "etcd_members",
            "The etcd members are none.",
            "Put an odd number of hosts in the etcd inventory group.",
        ),
    ]


def test_report_copies_measurements_but_not_the_module_invocation_from_a_probe_result() -> None:
    probe = probed(SLOW, host={"memory": 5}, invocation={"proxies": "secret"}, sudo=None)
    report = model.build({"a": probe}, {})
    assert report.hosts[0].measured == {"host": {"memory": 5}}

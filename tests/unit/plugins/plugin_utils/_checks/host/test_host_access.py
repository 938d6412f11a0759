# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host.access import judge, renames
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.listed import OF_ACCESS

LATENCY = {"local": False, "connect_seconds": 0.2, "method": "channel"}
HEALTHY = {
    "latency": LATENCY,
    "sudo": {"status": "passwordless"},
    "hostname": {"kernel": "n1", "resolved": "n1"},
}
ALL = [check.id for check in OF_ACCESS]


def named(prefix):
    return [name for name in ALL if name.startswith(prefix)]


def test_healthy_host_passes():
    judged = judge(HEALTHY, [])

    assert judged.passed == ALL
    assert (judged.problems, judged.unknown, judged.skipped) == ([], [], [])


def test_problem_reported_by_the_host_is_included_and_only_its_check_does_not_pass():
    problem = warn("sudo_slow", "One sudo takes 3 s.", "Fix it.")

    judged = judge(HEALTHY, [problem])

    assert judged.problems == [problem]
    assert judged.passed == [name for name in ALL if name != "sudo_slow"]


@pytest.mark.parametrize("status", ["password_required", "requires_tty", "timed_out"])
def test_other_sudo_checks_are_unknown_if_sudo_does_not_work(status):
    judged = judge(
        {**HEALTHY, "sudo": {"status": status}}, [block("sudo_" + status, "No.", "Fix.")]
    )

    assert {each.reason for each in judged.unknown} == {"sudo does not work for the SSH user."}
    assert [each.id for each in judged.unknown] == [
        name for name in named(("sudo_", "become_")) if name != f"sudo_{status}"
    ]


def test_sudo_checks_are_skipped_if_the_ssh_user_is_root():
    judged = judge({**HEALTHY, "sudo": {"status": "root"}}, [])

    assert judged.skipped == [
        (name, "The SSH user is root.") for name in named(("sudo_", "become_"))
    ]


def test_ssh_login_time_checks_are_skipped_if_the_connection_was_already_open():
    judged = judge({**HEALTHY, "latency": {**LATENCY, "connect_seconds": None}}, [])

    assert judged.skipped == [
        ("ssh_slow_connect", "The SSH connection was already open."),
        ("ssh_timeout_short", "The SSH connection was already open."),
    ]
    assert "ssh_high_rtt" in judged.passed


def test_ssh_round_trip_check_is_unknown_if_latency_was_measured_only_with_whole_commands():
    judged = judge({**HEALTHY, "latency": {**LATENCY, "method": "command"}}, [])

    assert judged.unknown == [
        (
            "ssh_high_rtt",
            "Round trips can only be measured through an open SSH connection.",
        )
    ]


def test_ssh_checks_are_skipped_on_the_control_node():
    latency = {"local": True, "connect_seconds": None, "method": None}

    judged = judge({**HEALTHY, "latency": latency}, [])

    assert judged.skipped == [
        (name, "The host is the control node itself.") for name in named("ssh_")
    ]


@pytest.mark.parametrize(
    ("lost", "passed"),
    [
        ("unreachable", []),
        ("python_missing", ["unreachable"]),
        ("probe_failed", ["unreachable"]),
    ],
)
def test_remaining_access_checks_are_unknown_if_the_host_could_not_be_probed(lost, passed):
    values = {"latency": None, "sudo": None, "hostname": None}

    judged = judge(values, [block(lost, "No.", "Fix it.")])

    assert judged.passed == passed
    assert [each.id for each in judged.unknown] == [
        name for name in ALL if name not in (lost, *passed)
    ]


def test_fqdn_check_is_unknown_if_the_host_cannot_resolve_its_name():
    judged = judge({**HEALTHY, "hostname": {"kernel": "n1", "resolved": None}}, [])
    assert judged.unknown == [("hostname_fqdn_differs", "The host cannot resolve its own FQDN.")]


def test_hostname_mismatch_check_is_skipped_if_override_system_hostname_is_false():
    # The check is skipped even if the host reported a mismatch.
    mismatch = block("hostname_mismatch", "No.", "Rename it.")

    judged = judge(HEALTHY, [mismatch], renamed=False)

    assert judged.problems == []
    assert judged.skipped == [
        (
            "hostname_mismatch",
            "Kubespray keeps the current hostname (override_system_hostname is false).",
        )
    ]
    assert "hostname_mismatch" not in judged.passed


@pytest.mark.parametrize(
    ("value", "renamed"), [(True, True), (False, False), ("no", False), ("yes", True), ("0", False)]
)
def test_override_system_hostname_is_parsed_as_a_boolean(value, renamed):
    assert renames(value) is renamed

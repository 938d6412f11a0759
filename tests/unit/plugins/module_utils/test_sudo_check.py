# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    block,
    on_control_node,
    on_host,
    problem_of,
    warn,
)
from ansible_collections.k8n.cluster.plugins.module_utils._sudo import Finding, Login, SudoRuns
from ansible_collections.k8n.cluster.plugins.module_utils._sudo_check import (
    Control,
    control_from,
    hide,
    judge,
)

MEMBER = Login("server", ["server", "sudo"])
STRANGER = Login("server", ["server"])
PREPARE = "Run the playbook k8n.cluster.prepare"
NAME_FIX = Fix(
    f"{PREPARE}, which adds the missing entry, or add a line with the host's address and 'renamed' to "
    "its /etc/hosts.",
    [on_control_node("ansible-playbook k8n.cluster.prepare")],
)


def grant(*lines):
    playbook = "ansible-playbook k8n.cluster.prepare -e prepare_passwordless_sudo=true -e prepare_grant_via="
    return Fix(
        "Give the user sudo rights. If sudo then asks for a password, provide it with -K (--ask-become-pass) or in "
        "ansible_become_password.",
        [
            *map(on_host, lines),
            on_control_node(
                f"{playbook}su", purpose="Or, with root's password in prepare_su_password"
            ),
            on_control_node(f"{playbook}root_login", purpose="Or, if root can log in over SSH"),
        ],
    )


COMMAND = {"become_command": ["sudo"], "wrapped_prompt": False}


def check(finding, login=MEMBER, resolves=True, pipelining=False, timeout=10.0):
    runs = SudoRuns(finding, login, "renamed", resolves)
    control = Control(None, pipelining, timeout)
    return judge(runs, control, timeout=30.0, slow_seconds=2.0)


def only(problems):
    assert len(problems) == 1
    return problems[0]


@pytest.mark.parametrize("status", ["root", "passwordless", "password_ok"])
def test_working_sudo_has_no_problems(status):
    values, problems = check(Finding(status, [0.03, 0.01, 0.0204], ""))

    assert problems == []
    assert values == {
        "status": status,
        "seconds": {"min": 0.01, "median": 0.02},
        "user": "server",
        "groups": ["server", "sudo"],
        "in_sudo_group": True,
        "hostname_resolves": True,
    }


def test_sudo_duration_is_none_if_sudo_was_not_run():
    values, _problems = check(Finding("root", [], ""))

    assert values["seconds"] is None


@pytest.mark.parametrize(
    ("status", "login", "problem_id", "message", "fix"),
    [
        (
            "password_required",
            MEMBER,
            "sudo_password_required",
            "sudo asks the user server for a password, but no become password is set.",
            Fix(
                "Run ansible-playbook with -K (--ask-become-pass), or set ansible_become_password, or allow "
                "passwordless sudo.",
                [
                    on_host(
                        "echo 'server ALL=(ALL:ALL) NOPASSWD: ALL' | EDITOR='tee -a' visudo -f "
                        "/etc/sudoers.d/90-server",
                        purpose="To allow passwordless sudo",
                    )
                ],
            ),
        ),
        (
            "password_required",
            STRANGER,
            "sudo_password_required",
            "sudo asks the user server for a password, but no become password is set. The user is in none of the "
            "groups sudo, wheel, admin (only in server), and so probably has no sudo rights.",
            grant("usermod -aG sudo server"),
        ),
        (
            "password_wrong",
            MEMBER,
            "sudo_password_wrong",
            "sudo rejected the become password for the user server.",
            "Provide the password of server with -K (--ask-become-pass) or in ansible_become_password for this "
            "host. If sudoers sets targetpw, as on openSUSE, provide root's password instead.",
        ),
        (
            "not_permitted",
            STRANGER,
            "sudo_not_permitted",
            "sudo does not let the user server run commands as root: it is no good.",
            grant("usermod -aG sudo server"),
        ),
        (
            "not_permitted",
            MEMBER,
            "sudo_not_permitted",
            "sudo does not let the user server run commands as root: it is no good.",
            Fix(
                "Check the sudoers files for errors, and add a rule for the user.",
                [
                    on_host("visudo -c"),
                    on_host(
                        "echo 'server ALL=(ALL:ALL) NOPASSWD: ALL' | EDITOR='tee -a' visudo -f "
                        "/etc/sudoers.d/90-server",
                        purpose="To allow passwordless sudo",
                    ),
                ],
            ),
        ),
        (
            "not_permitted",
            Login("server", ["server"], "wheel"),
            "sudo_not_permitted",
            "sudo does not let the user server run commands as root: it is no good.",
            grant("usermod -aG wheel server"),
        ),
        (
            "sudo_missing",
            MEMBER,
            "sudo_missing",
            "The sudo command was not found for the user server on this host.",
            grant(
                "apt-get install sudo || dnf install sudo || zypper install sudo",
                "usermod -aG sudo server",
            ),
        ),
    ],
)
def test_unusable_sudo_is_a_blocking_problem_with_a_suggested_fix(
    status, login, problem_id, message, fix
):
    _values, problems = check(Finding(status, [0.01], "it is no good."), login=login)

    assert only(problems) == problem_of(problem_id, "block", message, fix)


def test_requiretty_is_a_blocking_problem_if_pipelining_is_on():
    finding = Finding("requires_tty", [0.01], "", "passwordless")

    values, problems = check(finding, pipelining=True)

    assert values["status"] == "requires_tty"
    assert only(problems) == block(
        "sudo_requires_tty",
        "sudo requires a terminal (requiretty in its sudoers file), but pipelining is on for this host, so Ansible "
        "does not allocate one.",
        Fix(
            "Disable requiretty for the user, or set ansible_pipelining to false for this host.",
            [on_host("echo 'Defaults:server !requiretty' | EDITOR='tee -a' visudo")],
        ),
    )


def test_requiretty_is_only_a_warning_if_pipelining_is_off():
    _values, problems = check(Finding("requires_tty", [0.01], "", "passwordless"))

    assert only(problems)["severity"] == "warn"


def test_requiretty_does_not_hide_other_sudo_problems():
    _values, problems = check(Finding("requires_tty", [0.01], "asks", "password_required"))

    assert [(problem["id"], problem["severity"]) for problem in problems] == [
        ("sudo_requires_tty", "warn"),
        ("sudo_password_required", "block"),
    ]


def test_sudo_that_times_out_is_a_blocking_problem():
    values, problems = check(Finding("timed_out", [30.0], ""), resolves=False)

    assert values["hostname_resolves"] is False
    assert only(problems) == block(
        "sudo_timed_out",
        "sudo was still running after 30 s (measured on the host, so network latency is excluded). The host does not "
        "resolve its own name 'renamed', so sudo waits for the name servers.",
        NAME_FIX,
    )


@pytest.mark.parametrize(
    ("median", "timeout", "severity"),
    [
        (2.0, 10.0, None),
        (2.1, 10.0, "warn"),
        (9.9, 10.0, "warn"),
        (10.0, 10.0, "block"),
        (20.0, 30.0, "warn"),
        (20.0, None, "warn"),
    ],
)
def test_slow_sudo_is_a_warning_below_the_connection_timeout_and_blocking_from_there(
    median, timeout, severity
):
    _values, problems = check(Finding("passwordless", [median], ""), timeout=timeout)

    assert [problem["severity"] for problem in problems] == ([severity] if severity else [])


def test_slow_sudo_is_attributed_to_an_unresolved_hostname():
    _values, problems = check(Finding("passwordless", [20.04], ""), resolves=False)

    assert only(problems) == block(
        "sudo_slow",
        "Each sudo call takes 20.0 s on the host itself (expected at most 2 s), and the connection's timeout is 10 s: "
        "Ansible will stop with 'Timeout (12s) waiting for privilege escalation prompt'. The host does not resolve "
        "its own name 'renamed', so sudo waits for the name servers.",
        NAME_FIX,
    )


def test_slow_sudo_with_a_resolved_hostname_suggests_other_causes():
    _values, problems = check(Finding("passwordless", [3.0], ""))

    assert only(problems) == warn(
        "sudo_slow",
        "Each sudo call takes 3.0 s on the host itself (expected at most 2 s). The host resolves its own name, so the "
        "delay has another cause, such as PAM modules, LDAP account lookups or high load.",
        Fix(
            "Find out why sudo is slow.",
            [on_host("time sudo -k true", user="server", purpose="To time sudo")],
        ),
    )


def test_slow_sudo_that_needs_a_password_is_reported_as_two_problems():
    _values, problems = check(Finding("password_required", [20.0], "asks"), resolves=False)

    assert [problem["id"] for problem in problems] == ["sudo_password_required", "sudo_slow"]


@pytest.mark.parametrize("password", ["secret", "pä ss'\"word\\", "password"])
def test_obfuscated_become_password_is_decoded_to_the_original(password):
    hidden = hide(password)

    assert password not in hidden
    assert control_from(
        {"become_password": hidden, "pipelining": True, "timeout": 10.0, **COMMAND}
    ) == Control(password, True, 10.0)


def test_unset_become_password_is_decoded_as_none():
    params = {"become_password": None, "pipelining": False, "timeout": None, **COMMAND}

    assert control_from(params) == Control(None, False, None)


@pytest.mark.parametrize(
    ("asked", "whose", "exe"),
    [
        (
            "[sudo: k8n-cluster-password:] Password:",
            "'[sudo: PROMPT] Password:', set by sudo-rs.",
            "or set ansible_become_exe: sudo.ws for this host if sudo.ws is installed (Ubuntu ships it with sudo-rs), ",
        ),
        (
            "Verification code:",
            "'Verification code:', set by PAM or the sudo configuration.",
            "",
        ),
    ],
)
def test_password_prompt_that_ansible_does_not_recognize_is_a_blocking_problem(asked, whose, exe):
    [problem] = check(Finding("prompt_unknown", [0.01], asked))[1]

    assert problem == block(
        "sudo_prompt_unknown",
        f"The sudo password prompt for the user server is {whose} This ansible-core expects its own PROMPT at "
        "the start of a line, so become fails with 'Timeout waiting for privilege escalation prompt', even with "
        "the correct password.",
        Fix(
            f"Allow passwordless sudo, {exe or 'or '}{'or ' if exe else ''}use an ansible-core that recognizes this "
            "prompt.",
            [
                on_host(
                    "echo 'server ALL=(ALL:ALL) NOPASSWD: ALL' | EDITOR='tee -a' visudo -f /etc/sudoers.d/90-server",
                    purpose="To allow passwordless sudo",
                )
            ],
        ),
    )

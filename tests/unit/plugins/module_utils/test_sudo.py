# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._sudo import (
    Finding,
    Login,
    classify,
    current_login,
    finds,
    measure,
    probe,
)
from ansible_collections.k8n.cluster.plugins.module_utils._sudo_run import PROMPT, Attempt

# sudo's error output, with the expected status and reason. Recorded on Debian 13 with sudo 1.9.16p2 and sudo-rs 0.2.5,
# without the prompts. The last entries are taken from the source code of sudo and sudo-rs.
RECORDED = [
    ("sudo: a password is required", "password_required", "sudo requires a password"),
    ("server is not in the sudoers file.", "not_permitted", "the user is not in the sudoers file"),
    (
        "Sorry, try again.\nsudo: no password was provided\nsudo: 1 incorrect password attempt",
        "password_wrong",
        "the password is wrong",
    ),
    ("sudo: sorry, you must have a tty to run sudo", "requires_tty", "sudo requires a terminal"),
    (
        "sudo: unable to resolve host renamed-server: Temporary failure in name resolution\n"
        "sudo: a password is required",
        "password_required",
        "sudo requires a password",
    ),
    (
        "sudo-rs: interactive authentication is required",
        "password_required",
        "sudo requires a password",
    ),
    (
        "[sudo: ] Password:\nsudo: Authentication failed, try again.\n[sudo: ] Password:\n"
        "sudo-rs: Maximum 3 incorrect authentication attempts",
        "password_wrong",
        "the password is wrong",
    ),
    (
        "sudo-rs: I'm sorry server. I'm afraid I can't do that",
        "not_permitted",
        "the user is not in the sudoers file",
    ),
    (
        "Sorry, user server is not allowed to execute '/usr/bin/true' as root on node1.",
        "not_permitted",
        "sudoers does not permit Ansible's commands",
    ),
    (
        "sudo: /usr/bin/sudo must be owned by uid 0 and have the setuid bit set",
        "not_permitted",
        "sudo: /usr/bin/sudo must be owned by uid 0 and have the setuid bit set",
    ),
    (
        "sudo: Account or password is expired, reset your password and try again",
        "not_permitted",
        "sudo: Account or password is expired, reset your password and try again",
    ),
    ("", "not_permitted", "sudo exited with status 1"),
]


@pytest.mark.parametrize(("text", "status", "reason"), RECORDED)
def test_recorded_sudo_error_messages_are_mapped_to_a_status_and_reason(text, status, reason):
    assert classify(Attempt(1, 0.01, text)) == (status, reason)


def test_sudo_exit_0_is_classified_as_ok_and_no_exit_status_as_timed_out():
    assert classify(Attempt(0, 0.01, "sudo: unable to resolve host x: ...")) == ("ok", "")
    assert classify(Attempt(None, 30.0, "")) == ("timed_out", "")


OK = (0, "")
ASKS = (1, "sudo: a password is required")
WRONG = (1, "Sorry, try again.\nsudo: 1 incorrect password attempt")
NO_TTY = (1, "sudo: sorry, you must have a tty to run sudo")
NOT_NAMED = (1, "server is not in the sudoers file.")


class Recording:
    """A fake sudo that replies through `answer`, and records its calls."""

    def __init__(self, answer, seconds=0.3, refusal_seconds=0.01):
        self.answer = answer
        self.seconds = seconds
        self.refusal_seconds = refusal_seconds
        self.calls = []

    def __call__(self, password, timeout, tty):
        self.calls.append((password, tty))
        returncode, text = self.answer(password, tty)
        seconds = self.seconds if returncode == 0 else self.refusal_seconds
        return Attempt(returncode, seconds, text)


def test_passwordless_sudo_is_run_and_timed_the_requested_number_of_times():
    sudo = Recording(lambda password, tty: OK)

    assert probe(sudo, None, 3, 30) == Finding("passwordless", [0.3, 0.3, 0.3], "")
    assert sudo.calls == [(None, False)] * 3


def test_password_is_not_sent_if_sudo_does_not_ask_for_it():
    sudo = Recording(lambda password, tty: OK)

    assert probe(sudo, "secret", 2, 30).status == "passwordless"
    assert sudo.calls == [(None, False)] * 2


def test_sudo_timing_stops_after_one_fast_sample():
    sudo = Recording(lambda password, tty: OK, seconds=0.05)

    assert probe(sudo, None, 3, 30) == Finding("passwordless", [0.05], "")
    assert len(sudo.calls) == 1


def test_sudo_timing_is_repeated_after_a_slow_sample_until_one_is_fast():
    times = iter([0.9, 0.1, 0.1])
    sudo = Recording(lambda password, tty: OK)

    def timed(password, timeout, tty):
        return sudo(password, timeout, tty)._replace(seconds=next(times))

    assert probe(timed, None, 3, 30).seconds == [0.9, 0.1]


def test_sudo_timing_stops_after_one_very_slow_sample():
    sudo = Recording(lambda password, tty: OK, seconds=20.04)

    assert probe(sudo, None, 3, 30) == Finding("passwordless", [20.04], "")
    assert len(sudo.calls) == 1


def test_correct_password_is_reported_as_password_ok():
    sudo = Recording(lambda password, tty: OK if password else ASKS, refusal_seconds=0.5)

    assert probe(sudo, "secret", 3, 30) == Finding("password_ok", [0.3, 0.3, 0.3], "")
    assert sudo.calls == [(None, False), *[("secret", False)] * 3]


def test_missing_password_is_reported_as_password_required():
    sudo = Recording(lambda password, tty: ASKS, refusal_seconds=0.02)

    expected = Finding("password_required", [0.02], "sudo requires a password")
    assert probe(sudo, None, 3, 30) == expected
    assert sudo.calls == [(None, False)]


def test_wrong_password_is_tried_only_once_and_excluded_from_the_sudo_timing():
    times = iter([0.02, 2.4])
    sudo = Recording(lambda password, tty: WRONG if password else ASKS)

    def timed(password, timeout, tty):
        return sudo(password, timeout, tty)._replace(seconds=next(times))

    assert probe(timed, "nope", 3, 30) == Finding("password_wrong", [0.02], "the password is wrong")
    assert sudo.calls == [(None, False), ("nope", False)]


def test_user_missing_from_sudoers_is_reported_as_not_permitted_after_the_password_is_sent():
    sudo = Recording(lambda password, tty: NOT_NAMED if password else ASKS)

    finding = probe(sudo, "secret", 3, 30)

    assert finding == Finding("not_permitted", [0.01], "the user is not in the sudoers file")


@pytest.mark.parametrize(
    ("behind", "password", "seconds", "reason", "with_tty"),
    [
        (lambda password: OK, None, [0.3] * 3, "", "passwordless"),
        (lambda password: ASKS, None, [0.01], "sudo requires a password", "password_required"),
        (lambda password: OK if password else ASKS, "pw", [0.3] * 3, "", "password_ok"),
        (lambda password: NO_TTY, None, [0.01], "sudo requires a terminal", "requires_tty"),
    ],
)
def test_sudo_is_retried_with_a_terminal_if_sudoers_sets_requiretty(
    behind, password, seconds, reason, with_tty
):
    sudo = Recording(lambda password, tty: behind(password) if tty else NO_TTY)

    assert probe(sudo, password, 3, 30) == Finding("requires_tty", seconds, reason, with_tty)
    assert sudo.calls[0] == (None, False)
    assert sudo.calls[1] == (None, True)


def test_hanging_sudo_is_reported_as_timed_out():
    def sudo(password, timeout, tty):
        return Attempt(None, timeout, "")

    assert probe(sudo, "secret", 3, 4) == Finding("timed_out", [4], "")


@pytest.mark.parametrize(
    ("error", "finding"),
    [
        (FileNotFoundError(2, "No such file"), Finding("sudo_missing", [], "")),
        (
            PermissionError(13, "Permission denied"),
            Finding("not_permitted", [], "cannot execute sudo: Permission denied"),
        ),
    ],
)
def test_missing_or_unexecutable_sudo_is_reported(error, finding):
    def sudo(password, timeout, tty):
        raise error

    assert probe(sudo, None, 3, 30) == finding


@pytest.mark.parametrize(
    ("groups", "member"),
    [
        (["server"], False),
        (["server", "sudo"], True),
        (["wheel"], True),
        (["admin"], True),
        (["sudoers", "adm"], False),
    ],
)
def test_only_the_groups_sudo_wheel_and_admin_are_treated_as_granting_sudo(groups, member):
    assert Login("server", groups).in_sudo_group is member


def test_current_user_and_groups_are_read():
    login = current_login()

    assert login.user
    assert login.groups


def test_sudo_is_not_probed_if_the_ssh_user_is_root(monkeypatch):
    monkeypatch.setattr("os.getuid", lambda: 0)

    runs = measure(None, 3, 30)

    assert runs.finding == Finding("root", [], "")
    assert runs.login.groups
    assert runs.kernel_name


WRAPPED = f"[sudo: {PROMPT}] Password:"


@pytest.mark.parametrize(
    ("asked", "wrapped", "found"),
    [
        (PROMPT, False, True),
        (f"{PROMPT} more", False, True),
        (WRAPPED, False, False),
        (WRAPPED, True, True),
        # Ansible recognizes neither PAM's own prompt, nor a prompt that sudo sent through another channel (the empty
        # text).
        ("Verification code:", True, False),
        ("", True, False),
    ],
)
def test_status_is_prompt_unknown_if_ansible_would_not_recognize_the_password_prompt(
    asked, wrapped, found
):
    assert finds(asked, wrapped) is found

    def sudo(password, timeout, tty):
        return Attempt(*(ASKS if password is None else OK)[:1], 0.05, ASKS[1], asked)

    finding = probe(sudo, "secret", 3, 30, wrapped)
    assert finding.status == ("password_ok" if found else "prompt_unknown")
    assert found or finding.reason == asked
    # If sudo asks for no password, the prompt does not matter.
    assert (
        probe(lambda password, timeout, tty: Attempt(0, 0.05, "", asked), "secret", 3, 30).status
        == "passwordless"
    )

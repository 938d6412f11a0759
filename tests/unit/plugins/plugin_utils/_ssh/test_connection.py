# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible import constants as C
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_host, problem_of
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh import connection as _connection
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.connection import (
    ShellError,
    measure,
    through_channel,
    timeouts_of,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.latency import Timeouts


class Connection:
    def __init__(self, transport, timeout=10, origin="default"):
        self.transport = transport
        self.timeout = timeout
        self.origin = origin
        self.resets = 0

    def get_option(self, name):
        assert name == "timeout"
        if self.timeout is None:
            raise KeyError(name)
        return self.timeout

    def get_option_and_origin(self, name):
        return self.get_option(name), self.origin

    def reset(self):
        self.resets += 1


class Shell:
    """A fake shell that runs echo. Each command advances a mocked clock by 0.125 s."""

    def __init__(self, monkeypatch, stdout=None, rc=0):
        self.now = 100.0
        self.commands = []
        self.stdout = stdout
        self.rc = rc
        monkeypatch.setattr("time.perf_counter", lambda: self.now)

    def __call__(self, command):
        self.now += 0.125
        self.commands.append(command)
        stdout = command.split()[-1] if self.stdout is None else self.stdout
        return {"rc": self.rc, "stdout": stdout, "stderr": ""}


def half_second_round_trips(_connection, samples):
    """Fake a channel measurement in which every round trip takes half a second."""
    return [0.5] * samples


def test_round_trips_are_measured_over_one_open_ssh_session_after_a_reconnect(monkeypatch):
    connection, shell = Connection("ssh"), Shell(monkeypatch)

    measured = measure(connection, shell, 4, True, half_second_round_trips)

    assert measured == ("ssh", False, 0.125, [0.5] * 4, "channel", Timeouts(10, "default", 12))
    assert connection.resets == 1
    assert len(shell.commands) == 1


@pytest.mark.parametrize("transport", ["ssh", "paramiko_ssh"])
def test_latency_is_measured_with_whole_commands_if_no_ssh_session_can_be_held_open(
    monkeypatch, transport
):
    connection, shell = Connection(transport), Shell(monkeypatch)
    monkeypatch.setattr(_connection, "channel_command", lambda _connection: None)

    measured = measure(connection, shell, 3, True, through_channel)

    assert (measured.method, measured.round_trips) == ("command", [0.125] * 3)
    assert len(shell.commands) == 4


def test_latency_is_measured_with_whole_commands_if_the_ssh_echo_session_fails(monkeypatch):
    monkeypatch.setattr(_connection, "channel_command", lambda _connection: [b"false"])

    measured = measure(Connection("ssh"), Shell(monkeypatch), 2, True, through_channel)

    assert (measured.method, len(measured.round_trips)) == ("command", 2)


def test_latency_is_not_measured_for_a_local_connection(monkeypatch):
    connection = Connection("local", timeout=None)

    measured = measure(connection, Shell(monkeypatch), 3, True, through_channel)

    assert measured == ("local", True, None, [], None, Timeouts(None, None, None))
    assert connection.resets == 0


def test_open_ssh_connection_is_reused_without_a_reset_if_reconnect_is_false(monkeypatch):
    connection, shell = Connection("ssh"), Shell(monkeypatch)
    monkeypatch.setattr(_connection, "is_open", lambda _connection: True)

    measured = measure(connection, shell, 1, False, half_second_round_trips)

    assert measured == ("ssh", False, None, [0.5], "channel", Timeouts(10, "default", 12))
    assert (connection.resets, shell.commands) == (0, [])


def test_connect_time_is_measured_without_a_reset_if_no_ssh_connection_is_open(monkeypatch):
    connection, shell = Connection("ssh"), Shell(monkeypatch)
    monkeypatch.setattr(_connection, "is_open", lambda _connection: False)

    measured = measure(connection, shell, 1, False, half_second_round_trips)

    assert (measured.connect_seconds, measured.method) == (0.125, "channel")
    assert connection.resets == 0


def test_broken_shell_is_detected_on_an_open_connection(monkeypatch):
    monkeypatch.setattr(_connection, "is_open", lambda _connection: True)
    monkeypatch.setattr(_connection, "channel_command", lambda _connection: [b"false"])

    with pytest.raises(ShellError, match="not available"):
        measure(
            Connection("ssh"),
            Shell(monkeypatch, stdout="not available", rc=1),
            1,
            False,
            through_channel,
        )


def test_connect_time_is_unknown_with_paramiko_if_reconnect_is_false(monkeypatch):
    connection = Connection("paramiko_ssh")

    measured = measure(connection, Shell(monkeypatch), 2, False, through_channel)

    assert (measured.connect_seconds, measured.method) == (None, "command")
    assert connection.resets == 0


@pytest.mark.parametrize("transport", ["ssh", "local"])
def test_shell_that_refuses_commands_blocks(monkeypatch, transport):
    shell = Shell(monkeypatch, stdout="This account is currently not available.\n", rc=1)

    with pytest.raises(ShellError) as caught:
        measure(Connection(transport), shell, 3, True, through_channel)

    assert caught.value.as_problem("server") == problem_of(
        "probe_failed",
        "block",
        "The SSH user server can log in, but its shell does not run commands: This account is currently not "
        "available.",
        Fix(
            "Give the user a shell, and make sure that its profile files neither print nor exit in non-interactive "
            "sessions.",
            [on_host("usermod -s /bin/bash server")],
        ),
    )


def test_shell_without_output_is_reported_with_its_exit_status(monkeypatch):
    with pytest.raises(ShellError, match="it gave no output and exited with status 7"):
        measure(Connection("ssh"), Shell(monkeypatch, stdout="", rc=7), 3, True, through_channel)


def test_expired_password_fix_suggests_passwd():
    said = (
        "You are required to change your password immediately. WARNING: Your password has expired."
    )

    fix = "Set a new password for the user.\nRun on this host as root:\n  passwd server"
    assert ShellError(said).as_problem("server")["fix"] == fix


def test_shell_error_message_omits_the_ssh_user_name_if_it_is_unknown():
    message = ShellError("no").as_problem(None)["message"]

    assert message == "The SSH user can log in, but its shell does not run commands: no."


@pytest.mark.parametrize(
    ("connection", "timeouts"),
    [
        (Connection("ssh", 7, "var: ansible_ssh_timeout"), (7.0, "var: ansible_ssh_timeout", 9.0)),
        (Connection("paramiko_ssh", 10, "default"), (10.0, "default", None)),
        (Connection("docker", None), (None, None, None)),
    ],
)
def test_timeouts_are_read_from_the_connection_plugin(connection, timeouts):
    assert timeouts_of(connection) == timeouts


@pytest.mark.parametrize(
    ("cli", "default", "origin"),
    [
        (None, (10, "default"), "default"),
        (None, (10, "/etc/ansible/ansible.cfg"), "/etc/ansible/ansible.cfg"),
        (10, (30, "default"), "--timeout"),
        (None, (30, "default"), "a variable of the host"),
    ],
)
def test_timeout_keyword_is_traced_back_to_the_cli_option_ansible_cfg_or_a_host_variable(
    monkeypatch, cli, default, origin
):
    monkeypatch.setattr("ansible.context.CLIARGS", {"timeout": cli})
    monkeypatch.setattr(C.config, "get_config_value_and_origin", lambda name: default)

    assert timeouts_of(Connection("ssh", 10, "keyword: timeout")).origin == origin

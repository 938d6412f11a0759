# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the agents that test the network between hosts as local processes, with a shell in place of ssh."""

from __future__ import annotations

import asyncio
import errno
import os
import socket
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils import _peer_agent
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts.agents import (
    Agent,
    end,
    remote_command,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts.answers import (
    AgentError,
)

SOURCE = Path(_peer_agent.__file__).read_bytes()
FIRST = {"token": "k8n-token", "nonce": "ab" * 16, "idle": 30}
REAL = remote_command(sys.executable, through_sudo=False)


def shell(text):
    return (b"/bin/sh", b"-c", text.encode())


def talk(command, *questions, timeout=30.0):
    """Start an agent, return its greeting and its answers to `questions`, and assert that it exits."""

    async def all_of_it():
        agent = Agent(shell(command))
        try:
            answered: list[Any] = [await agent.greet(SOURCE, FIRST, timeout)]
            for question in questions:
                answered.append(await agent.ask(question, timeout))
            return answered
        finally:
            await end([agent])
            assert agent.process.returncode is not None

    return asyncio.run(all_of_it())


def test_python_path_in_the_command_that_starts_the_agent_is_shell_quoted():
    assert remote_command("/usr/bin/python3", through_sudo=False) == (
        "exec /usr/bin/python3 -I -S -c 'import sys;i=sys.stdin.buffer;"
        'exec(compile(i.read(int(i.readline())),"k8n","exec"))\''
    )
    assert remote_command("/opt/my python/bin/python3; reboot", through_sudo=True).startswith(
        "exec sudo -n -- '/opt/my python/bin/python3; reboot' -I -S -c "
    )


def test_network_test_agent_starts_and_returns_the_current_time_on_request():
    greeting, answer = talk(REAL, {"do": "time"})

    assert greeting.root is (os.geteuid() == 0)
    assert abs(answer["time"] - time.time()) < 60


def test_login_banner_and_sudo_warnings_before_the_first_agent_message_are_ignored():
    noise = "echo 'Welcome to \x1b[31mhost'; echo 'sudo: unable to resolve host n1' >&2; printf 'no line: '"

    assert len(talk(f"{noise}; {REAL}", {"do": "time"})) == 2


@pytest.mark.parametrize(
    ("command", "text"),
    [
        ("echo hello; echo 'sh: python3: not found.' >&2; exit 127",
         "the network test agent did not start: sh: python3: not found"),
        ("exit 255", "the network test agent did not start: no printable output"),
        ("yes 'garbage'", "the network test agent did not start: garbage"),
        ("head -c 3000000 /dev/zero", "the host returned a line that is too long"),
        ("cat >/dev/null & echo '{\"k8n-token\": '",
         "the host returned an unexpected response: {\"k8n-token\":"),
        ("cat >/dev/null & echo '\"k8n-token\"'",
         "the host returned an unexpected response: \"k8n-token\""),
        ("cat >/dev/null & echo '[\"k8n-token\"]'",
         r"the host returned an unexpected response: \[\"k8n-token\"\]"),
        ("cat >/dev/null & echo '\"k8n-token\" {'", "the host returned an unexpected response: {"),
        ("cat >/dev/null & printf '\"k8n-token\" \\377\\0{}x\\n'",
         "the host returned an unexpected response: {}x"),
    ],
)  # fmt: skip
def test_agent_startup_failure_is_reported(command, text):
    started = time.monotonic()

    with pytest.raises(AgentError, match=f"^{text}$"):
        talk(command)

    assert time.monotonic() - started < 25


def test_agent_that_never_responds_at_startup_raises_a_timeout_error():
    started = time.monotonic()

    with pytest.raises(AgentError, match=r"^the network test agent did not start within 1 s$"):
        talk("exec sleep 60", timeout=1.0)

    assert time.monotonic() - started < 30


# Shell prefix for a fake agent that sends a valid greeting and discards its input.
GREETS = "cat >/dev/null & echo '{\"k8n-token\": true}'; "


@pytest.mark.parametrize(
    ("does", "text"),
    [
        ("exit", "the connection to the host was lost"),
        ("kill -9 $$", "the connection to the host was lost"),
        ("echo 'Connection to n1 closed.'",
         "the host returned an unexpected response: Connection to n1 closed"),
        ("echo '[1]'", r"the host returned an unexpected response: \[1\]"),
        ("echo '{\"error\": \"ValueError\"}'", "the network test agent failed: ValueError"),
        ("head -c 3000000 /dev/zero", "the host returned a line that is too long"),
    ],
)  # fmt: skip
def test_agent_that_exits_or_sends_garbage_after_startup_raises_an_error_with_the_cause(does, text):
    started = time.monotonic()

    with pytest.raises(AgentError, match=f"^{text}$"):
        talk(GREETS + does, {"do": "time"})

    assert time.monotonic() - started < 25


@pytest.mark.slow
def test_request_times_out_if_the_agent_stops_responding():
    started = time.monotonic()

    # The timeout leaves enough time for the greeting, even on a busy machine.
    with pytest.raises(AgentError, match=r"^the network test agent did not answer within 5 s$"):
        talk(f"{GREETS} exec sleep 60", {"do": "time"}, timeout=5.0)

    assert time.monotonic() - started < 30


def test_missing_ssh_binary_is_reported():
    with pytest.raises(AgentError, match=r"^cannot start ssh: No such file or directory$"):
        Agent((b"/nowhere/ssh",))


def test_reaching_the_open_file_limit_when_starting_ssh_raises_an_agent_error(monkeypatch):
    def refuse():
        raise OSError(errno.EMFILE, os.strerror(errno.EMFILE))

    monkeypatch.setattr(socket, "socketpair", refuse)

    with pytest.raises(AgentError, match=r"^cannot start ssh: Too many open files$"):
        Agent((b"/bin/true",))


def test_agent_that_does_not_exit_is_killed():
    async def start_and_end():
        agent = Agent(shell("trap '' TERM HUP PIPE; exec sleep 60"))
        await end([agent])
        return agent

    started = time.monotonic()
    assert asyncio.run(start_and_end()).process.returncode == -9
    assert time.monotonic() - started < 30


def test_agent_command_line_does_not_contain_the_token():
    """Nothing secret can appear there, because the agent's source code and all requests are sent on standard input."""
    process = subprocess.Popen(
        shell(REAL), stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True
    )
    assert process.stdin
    assert process.stdout
    try:
        process.stdin.write(
            b"%d\n%s" % (len(SOURCE), SOURCE) + b'{"token": "t", "nonce": "ab", "idle": 9}\n'
        )
        process.stdin.flush()
        process.stdout.readline()
        argv = Path(f"/proc/{process.pid}/cmdline").read_bytes().split(b"\0")
        assert argv[:-1][:4] == [sys.executable.encode(), b"-I", b"-S", b"-c"]
        assert len(argv) == 6
        assert b"token" not in argv[4]
    finally:
        process.communicate()

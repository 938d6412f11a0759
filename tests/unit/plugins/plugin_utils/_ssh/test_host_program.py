# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests that send node_probe's code through a channel, with a local process in place of the host."""

from __future__ import annotations

import os
import shlex
import sys
from pathlib import Path
from typing import Any

import pytest
from ansible.plugins.shell.sh import ShellModule
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh import channel, program
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.latency import TOKEN, ChannelError

REQUEST: dict[str, Any] = {
    "sudo": {"samples": 1, "timeout": 30.0, "slow_seconds": 2.0},
    "hostname": {"expected": "n1", "timeout": 5.0},
    "control": {
        **{"become_password": None, "become_command": ["sudo"], "wrapped_prompt": False},
        **{"pipelining": True, "timeout": 10.0, "wants": None},
    },
    "remote_tmp": "/tmp",
}


def login_shell(remote: str) -> list[bytes]:
    """Return the argv that runs a remote command through a shell, as sshd does."""
    return [b"/bin/sh", b"-c", remote.encode()]


def pipe(remote: str, samples: int = 3, seconds: float = 60.0) -> program.Piped:
    return program.pipe(login_shell(remote), REQUEST, samples, seconds)


SHELL = ShellModule()


@pytest.mark.parametrize(
    ("greeting", "environment"),
    [("", {}), ("echo Welcome, and k8n-cluster-python; ", {"LC_ALL": "C", "X": "a 'b"})],
)
def test_probe_piped_to_the_remote_python_returns_round_trip_times_and_host_data(
    greeting: str, environment: dict[str, str]
) -> None:
    prefix = SHELL.env_prefix(**environment)

    piped = pipe(greeting + program.remote_command(sys.executable, "", prefix))

    assert len(piped.round_trips) == 3
    assert all(0 < seconds < 5 for seconds in piped.round_trips)
    assert piped.found["measured"]["hostname"]["names"]["kernel"] == os.uname().nodename
    assert (piped.python, piped.found["python"]["path"]) == (sys.executable, sys.executable)
    # No part failed, which shows that the subprocess that collects the host data also received all of its code.
    assert piped.found["answer"]["failed"] == {}


def test_task_environment_reaches_the_remote_python(tmp_path: Path) -> None:
    python = tmp_path / "python"
    python.write_text(f'#!/bin/sh\necho "$X" > {tmp_path}/heard\n')
    python.chmod(0o755)

    with pytest.raises(ChannelError):
        pipe(program.remote_command(str(python), "", SHELL.env_prefix(A="b", X="a 'b")))

    assert (tmp_path / "heard").read_text() == "a 'b\n"


def test_python_is_discovered_if_no_path_is_given() -> None:
    search = f"command -v /no/python3 || command -v {shlex.quote(sys.executable)}"

    assert pipe(program.remote_command(None, search, "")).python == sys.executable


MARK = "echo k8n-cluster-python /usr/bin/python3; "
SAY = f"printf {shlex.quote(TOKEN.decode())}; sleep 0.5; "
ECHO = f"{MARK}sleep 0.5; {SAY}"
# A shell suffix that closes stdout but keeps reading stdin. If the shell exited instead, the test's writes would hit a
# broken pipe at a random time.
KEEP_READING = "; exec >&-; cat > /dev/null"


@pytest.mark.parametrize(
    ("remote", "reason"),
    [
        (":" + KEEP_READING, "the channel was closed"),
        (MARK + ":" + KEEP_READING, "the channel was closed"),
        ("echo k8n-cluster-python not found" + KEEP_READING, "the channel was closed"),
        (
            MARK + "echo I am Python; " + SAY + ":" + KEEP_READING,
            "unexpected output preceded the response",
        ),
        (
            MARK + "sleep 0.5; echo I am Python; " + SAY + ":" + KEEP_READING,
            "unexpected output preceded the response",
        ),
        (program.remote_command("/no/python3", "", "") + KEEP_READING, "the channel was closed"),
        (ECHO + ":" + KEEP_READING, "the response is not JSON"),
        (ECHO + "echo garbage" + KEEP_READING, "the response is not JSON"),
        (
            ECHO + "head -c 2000000 /dev/zero & :" + KEEP_READING,
            "more than 1048576 bytes were received on the channel",
        ),
        (ECHO + "cat > /dev/null", "no response was received on the channel"),
        (ECHO + "echo []" + KEEP_READING, "the response has an unexpected format"),
        (
            ECHO + """echo '{"measured": 1}'""" + KEEP_READING,
            "the response has an unexpected format",
        ),
    ],
)
def test_unexpected_or_missing_output_from_the_remote_python_raises_a_channel_error(
    remote: str, reason: str
) -> None:
    with pytest.raises(ChannelError) as raised:
        # Only the no-response case waits for its timeout. The others get a long one, for busy machines.
        pipe(remote, samples=0, seconds=2.0 if reason.startswith("no response") else 60.0)

    assert str(raised.value) == reason


def test_sending_to_a_host_that_does_not_read_times_out(monkeypatch):
    monkeypatch.setattr(channel, "_OPEN_SECONDS", 0.1)
    monkeypatch.setattr(channel, "_END_SECONDS", 0)
    stalled = channel.Channel([b"sleep", b"60"])
    with stalled, pytest.raises(ChannelError, match="stopped reading"):
        stalled.send(bytes(2**21))


def test_probe_code_is_neither_in_argv_nor_written_to_disk(tmp_path: Path) -> None:
    remote = program.remote_command("/usr/bin/python3", "", "")

    assert len(remote) < 200
    assert shlex.split(remote)[:2] == ["/bin/sh", "-c"]
    pipe(f"cd {tmp_path}; HOME={tmp_path} {program.remote_command(sys.executable, '', '')}")
    assert list(tmp_path.iterdir()) == []

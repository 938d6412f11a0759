# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The code that replaces Linux-only calls. It runs on Linux here, with poll() or /proc taken away."""

from __future__ import annotations

import os
import pty
import select
import shutil
import signal
import subprocess
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import hangup, processes


def test_closed_terminal_is_detected_without_poll(monkeypatch):
    monkeypatch.delattr(select, "poll")
    master, terminal = os.openpty()
    assert not hangup.is_lost(terminal)
    os.close(master)
    assert hangup.is_lost(terminal)
    os.close(terminal)


def test_pipe_is_lost_with_its_reader_and_a_file_never(tmp_path):
    reader, writer = os.pipe()
    assert not hangup.is_lost(writer)
    os.close(reader)
    assert hangup.is_lost(writer)
    os.close(writer)
    for path in (tmp_path / "log", Path(os.devnull)):
        with path.open("w") as file:
            assert not hangup.is_lost(file.fileno())


@pytest.fixture(params=["proc", "ps"])
def source(request, monkeypatch):
    if request.param == "ps":
        if not shutil.which("ps"):
            pytest.skip("ps is not installed: apt-get install procps")
        monkeypatch.setattr(processes, "_PROC", Path("/nowhere"))
        monkeypatch.setattr(processes, "_PS_SECONDS", 1e-9)


@pytest.mark.usefixtures("source")
def test_suspended_and_exited_processes_are_recognized():
    with subprocess.Popen(["sleep", "600"], start_new_session=True) as child:
        try:
            assert processes.is_alive(child.pid)
            assert processes.is_foreground(child.pid)
            assert not processes.is_suspended(child.pid)
            child.send_signal(signal.SIGSTOP)
            os.waitid(os.P_PID, child.pid, os.WSTOPPED | os.WNOWAIT)
            assert processes.is_suspended(child.pid)
        finally:
            child.kill()
        os.waitid(os.P_PID, child.pid, os.WEXITED | os.WNOWAIT)
        assert not processes.is_alive(child.pid)


@pytest.mark.usefixtures("source")
def test_background_job_is_not_in_the_foreground():
    shell, master = pty.fork()
    if shell == 0:
        os.execvp("bash", ["bash", "-c", "set -m; sleep 600 & echo $!; wait"])
    job = int(os.read(master, 100))
    try:
        assert processes.is_foreground(shell)
        assert not processes.is_foreground(job)
    finally:
        os.kill(job, signal.SIGKILL)
        os.waitpid(shell, 0)
        os.close(master)

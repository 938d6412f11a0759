# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the shell scripts that stop a lost runner machine from running further commands on a host ("fencing").

The host is a directory, and ssh is a mock that runs commands locally.
"""

from __future__ import annotations

import os
import subprocess
import time

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches.workers import fence
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.lock import lease


class Host:
    def __init__(self, home):
        self.home, self.fences = home, []
        self.tokens = home / ".ansible/k8n-fence"
        self.options = {
            "env": {"HOME": str(home), "PATH": f"{home}:{os.environ['PATH']}"},
            "cwd": home, "text": True, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT,
        }  # fmt: skip
        (home / "ssh").write_text('#!/bin/sh\n[ $1 = -O ] && exec echo "$@"\nexec sh -c "$2"\n')
        (home / "ssh").chmod(0o700)

    def execute(self, _name, script):
        done = subprocess.run(["sh", "-c", script], check=False, **self.options)
        if done.returncode:
            raise lease.HostError(done.stdout.strip())
        return done.stdout

    def granted(self, run="a", number=1):
        self.fences.append(fence.Fence(run, number, ["w1"], self.execute))
        assert self.fences[-1].grant() == {}
        return self.fences[-1]

    def start(self, token, *words):
        command = ["sh", "-c", token.ssh(), "ssh", *words]
        return subprocess.Popen(command, stdin=subprocess.PIPE, **self.options)

    def run(self, token, command, text=""):
        with self.start(token, "w1", command) as process:
            return process.communicate(text)[0], process.returncode


@pytest.fixture
def host(tmp_path, monkeypatch):
    monkeypatch.setattr(fence, "WAIT_SECONDS", 0)
    made = Host(tmp_path)
    yield made
    for each in made.fences:
        each.revoke()


def test_ssh_commands_run_unchanged_until_the_fencing_token_is_revoked(host):
    token, other = host.granted(), host.granted(number=2)
    command = "printf %s \"it's\" '$x \\'\ncat; exit 7"
    assert host.run(token, command, "input") == ("it's$x \\input", 7)
    assert host.start(token, "-O", "stop", "w1").communicate()[0] == "-O stop w1\n"
    assert token.revoke() == {}
    assert host.run(token, "touch ran")[1] == 255
    assert not (host.home / "ran").exists()
    assert host.run(other, "true") == ("", 0)
    assert os.listdir(host.tokens) == [other.token]


def test_command_still_running_on_a_host_blocks_the_batch_retry_and_the_next_run(host):
    token = host.granted()
    with host.start(token, "w1", "echo started; cat") as process:
        process.stdout.readline()
        assert "still running" in token.revoke()["w1"]
        assert host.run(token, "true")[1] == 255
        assert "still running" in fence.Fence("b", 1, ["w1"], host.execute).grant()["w1"]
    assert token.revoke() == {}


@pytest.mark.parametrize(("name", "blocks"), [("async_wrapper.py", True), ("daemon", False)])
def test_fencing_a_host_is_blocked_by_a_running_async_task_but_not_by_a_daemon(host, name, blocks):
    token = host.granted()
    command = f"exec 3<&0; sh -c 'echo; read x <&3' ansible-tmp-1.5-{os.getpid()}-7/{name} &"
    with host.start(token, "w1", command) as process:
        process.stdout.readline()
        assert process.wait() == 0
        assert bool(token.revoke()) == blocks


def test_revoking_a_fencing_token_closes_only_the_ssh_sessions_that_use_it(host, monkeypatch):
    monkeypatch.setattr(fence, "HANG_UP_SECONDS", 0)
    (host.home / "sshd-mock").symlink_to("/bin/sh")
    (host.home / "ssh").write_text('#!/bin/sh\nexec sshd-mock -c "$2; true"\n')
    token, other = (host.granted(f"r{os.getpid()}", number) for number in (1, 10))
    with host.start(token, "w1", "echo; cat") as dead, host.start(
        other, "w1", "echo; cat"
    ) as alive:
        assert dead.stdout.readline() == alive.stdout.readline()
        token.revoke()
        assert dead.wait(120) < 0
    assert alive.returncode == 0


def test_new_run_invalidates_the_fencing_tokens_of_an_earlier_run(host):
    old = host.granted()
    host.granted("b")
    assert host.run(old, "true")[1] == 255


def test_fencing_token_expires_before_the_cluster_lock_does(host, monkeypatch):
    assert fence.EXPIRY_SECONDS < lease.EXPIRY_SECONDS - lease.RENEW_SECONDS
    monkeypatch.setattr(fence, "RENEW_SECONDS", 3600)
    token = host.granted()
    os.utime(host.tokens / token.token, (0, time.time() - fence.EXPIRY_SECONDS - 2))
    assert host.run(token, "true")[1] == 255


def test_control_node_renews_the_fencing_token_periodically(host, monkeypatch):
    monkeypatch.setattr(fence, "RENEW_SECONDS", 0.05)
    token, deadline = host.granted(), time.monotonic() + 120
    os.utime(host.tokens / token.token, (0, 0))
    while host.run(token, "true")[1]:
        assert time.monotonic() < deadline

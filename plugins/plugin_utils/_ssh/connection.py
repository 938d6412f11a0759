# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Measure the login time and round-trip times of a task's connection."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any

from ansible import constants as C
from ansible import context
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    Problem,
    block,
    on_host,
)

from .._text import origins
from .channel import Channel, channel_command, is_open
from .latency import ChannelError, Measured, Timeouts, ping_pong

# The ssh plugin waits for become this much longer than the connection timeout.
_BECOME_EXTRA_SECONDS = 2
_MARK = "k8n-cluster-shell-works"


class ShellError(Exception):
    """The SSH login succeeded, but the user's shell does not run commands."""

    def as_problem(self, user: str | None) -> Problem:
        """Convert this error to a probe_failed problem."""
        login = f"The SSH user {user}" if user else "The SSH user"
        said = str(self).rstrip(".")
        fix = Fix(
            "Give the user a shell, and make sure that its profile files neither print nor exit in non-interactive "
            "sessions.",
            [on_host(["usermod", "-s", "/bin/bash", user or "USER"])],
        )
        if "password has expired" in said:
            fix = Fix("Set a new password for the user.", [on_host(["passwd", user or "USER"])])
        return block(
            "probe_failed",
            f"{login} can log in, but its shell does not run commands: {said}.",
            fix,
        )


def measure(
    connection: Any,
    execute: Callable[[str], dict[str, Any]],
    samples: int,
    reconnect: bool,
    through: Callable[[Any, int], list[float]],
) -> Measured:
    """Measure the login time and round-trip times of a connection.

    `execute` runs a shell command over it, without become. The login is timed if `reconnect` is true or no connection
    is open; otherwise connect_seconds is None. `through(connection, samples)` returns the round-trip times; it is
    normally through_channel.

    Raises AnsibleConnectionFailure if the host is unreachable, and ShellError.
    """
    name = connection.transport
    timeouts = timeouts_of(connection)
    if name == "local":
        _run_command(execute)
        return Measured(name, True, None, [], None, timeouts)
    if reconnect:
        connection.reset()
    is_new = reconnect or (name == "ssh" and not is_open(connection))
    connect_seconds = _run_command(execute) if is_new else None
    round_trips = through(connection, samples) if name == "ssh" else []
    method = "channel"
    if not round_trips:
        method = "command"
        round_trips = [_run_command(execute) for _number in range(samples)]
    return Measured(name, False, connect_seconds, round_trips, method, timeouts)


def _run_command(execute: Callable[[str], dict[str, Any]]) -> float:
    """Run a trivial command and return its duration in seconds. Raises ShellError."""
    started = time.perf_counter()
    done = execute(f"echo {_MARK}")
    seconds = time.perf_counter() - started
    if _MARK not in done["stdout"]:
        said = " ".join(f"{done['stdout']} {done['stderr']}".split())[:200]
        raise ShellError(said or f"it gave no output and exited with status {done['rc']}")
    return seconds


def through_channel(connection: Any, samples: int) -> list[float]:
    """Return round-trip times in seconds, or [] if no channel can be opened."""
    command = channel_command(connection)
    if command is None:
        return []
    try:
        with Channel(command) as channel:
            return ping_pong(channel.send, channel.receive, samples, time.perf_counter)
    except ChannelError:
        return []


def timeouts_of(connection: Any) -> Timeouts:
    """Return the effective timeouts of a connection plugin."""
    try:
        seconds = float(connection.get_option("timeout"))
    except KeyError:
        return Timeouts(None, None, None)
    become = seconds + _BECOME_EXTRA_SECONDS if connection.transport == "ssh" else None
    return Timeouts(seconds, _timeout_origin(connection, seconds), become)


def _timeout_origin(connection: Any, seconds: float) -> str:
    """Return where the timeout was set."""
    value, origin = connection.get_option_and_origin("timeout")
    # Trust the origin that Ansible reports only if its value is the effective one and it is not "keyword". Ansible
    # labels a value from the play context as a keyword, and ansible-core 2.17 ignores variables in this call.
    if value == seconds and not str(origin).startswith("keyword"):
        return str(origin)
    if context.CLIARGS.get("timeout"):
        return "--timeout"
    value, origin = C.config.get_config_value_and_origin("DEFAULT_TIMEOUT")
    return str(origin) if value == seconds else origins.A_VARIABLE

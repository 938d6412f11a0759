# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read sshd's session and connection limits from its effective configuration."""

from __future__ import annotations

import re
from typing import Any, Mapping

from .._commands import CommandTimeoutError
from .output import output

# `sshd -T` reads the host keys, so it requires root.
_SSHD = "/usr/sbin/sshd"
_TIMEOUT_SECONDS = 4.0
_SESSIONS = re.compile(r"^maxsessions (\d+)$", re.MULTILINE)
_STARTUPS = re.compile(r"^maxstartups (\d+):(\d+):(\d+)$", re.MULTILINE)


def parse(text: str) -> dict[str, Any] | None:
    """Parse MaxSessions and MaxStartups from the output of `sshd -T`. Return None if either is missing.

    "max_sessions" is per connection. sshd accepts "start" unauthenticated connections, then drops "rate" percent at
    random, and drops all once there are "full".
    """
    sessions, startups = _SESSIONS.search(text), _STARTUPS.search(text)
    if sessions is None or startups is None:
        return None
    start, rate, full = map(int, startups.groups())
    return {
        "max_sessions": int(sessions.group(1)),
        "max_startups": {"start": start, "rate": rate, "full": full},
    }


def collect(wants: Mapping[str, Any]) -> dict[str, Any]:
    """Return sshd's limits for the user in wants["login"]. They are None without root, or if sshd fails."""
    # Pass the SSH user, in case the configuration has a Match block for that user.
    login = f"user={wants.get('login', 'root')},host=localhost,addr=127.0.0.1"
    argv = [_SSHD, "-T", "-C", login]
    try:
        return {"limits": parse(output(argv, _TIMEOUT_SECONDS) or "")}
    except CommandTimeoutError:
        # Omit the user name from the message, so that the report can group all hosts with this timeout.
        raise CommandTimeoutError("sshd -T", _TIMEOUT_SECONDS) from None

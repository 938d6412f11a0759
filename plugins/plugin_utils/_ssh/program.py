# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run node_probe's host-side code through the SSH channel that also measures the round trips.

Running it as an Ansible module would double the cost per host: two commands to discover Python, an archive to unpack,
and the imports that every module needs.
"""

from __future__ import annotations

import json
import re
import shlex
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._host import boot

from .channel import Channel
from .latency import TOKEN, ChannelError, ping_pong

_PROBE = f"{boot.PACKAGE}.probe"
_MOST_ANSWER = 2**20
# A marker that the remote command prints just before it starts Python. Output before it comes from the login shell and
# is skipped; unexpected output after it comes from Python and is an error.
_MARK = "k8n-cluster-python"
_MARK_LINE = re.compile(rb"k8n-cluster-python (/.*)\n")
_START_SECONDS = 30.0


def _sources() -> dict[str, str]:
    """Return the source of each host-side module that node_probe may need, by module name."""
    folder = Path(boot.__file__).parent
    above = boot.PACKAGE.rpartition(".")[0]
    files = {f"{boot.PACKAGE}.{path.stem}": path for path in folder.glob("[!_]*.py")}
    files.update((f"{above}.{path.stem}", path) for path in folder.parent.glob("_*.py"))
    del files[f"{above}._peer_agent"]  # not needed by node_probe, and a fifth of the total size
    return {name: path.read_text(encoding="utf-8") for name, path in sorted(files.items())}


# The packed source code that is sent to each host. It is built at import, so that forked workers inherit it instead of
# each building it again.
PROGRAM = boot.pack(_sources())


class Piped(NamedTuple):
    """The round-trip times in seconds, the probe's result, and the path of the Python that ran it."""

    round_trips: list[float]
    found: dict[str, Any]
    python: str


def remote_command(python: str | None, search: str, environment: str) -> str:
    """Return the command that starts Python on the host.

    `python` is the interpreter's path, or None to find it with the shell command `search`. `environment` holds the
    variable assignments to prepend.
    """
    path = f'"$({search})"' if python is None else shlex.quote(python)
    prefix = f"{environment.strip()} " if environment.strip() else ""
    options = shlex.join(boot.OPTIONS)
    return shlex.join(
        ["/bin/sh", "-c", f'p={path}; echo {_MARK} "$p"; {prefix}exec "$p" {options}']
    )


def _wait_for_python(channel: Channel) -> str:
    """Skip the login shell's output and return Python's path. Raises ChannelError if Python prints anything."""
    end = time.monotonic() + _START_SECONDS
    heard, line = b"", None
    while line is None:
        # Enforce an overall deadline, because a shell profile could keep printing slowly.
        if time.monotonic() > end:
            raise ChannelError("the SSH user's shell did not exit")
        heard = (heard + channel.receive())[-65536:]
        line = _MARK_LINE.search(heard)
    if line.end() != len(heard):
        raise ChannelError("unexpected output preceded the response")
    return line[1].decode(errors="replace")


def pipe(
    command: Sequence[bytes], request: Mapping[str, Any], samples: int, seconds: float
) -> Piped:
    """Start Python with `command`, measure `samples` round trips to it, then run the probe on the host.

    `seconds` is the time limit of the probe. Raises ChannelError on any failure.
    """
    with Channel(command) as channel:
        python = _wait_for_python(channel)
        channel.send(boot.opening(PROGRAM, len(TOKEN) + samples))
        round_trips = ping_pong(
            channel.send, channel.receive, samples, time.perf_counter, strict=True
        )
        channel.send(boot.rest(PROGRAM, _PROBE, request))
        try:
            found = json.loads(channel.receive_all(_MOST_ANSWER, seconds))
        except (ValueError, RecursionError) as exc:
            raise ChannelError("the response is not JSON") from exc
    if not isinstance(found, dict) or not isinstance(found.get("measured"), dict):
        raise ChannelError("the response has an unexpected format")
    return Piped(round_trips, found, python)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read the logs of units and containers with their times, and pick the errors that still occur."""

from __future__ import annotations

import calendar
import json
import re
from typing import Any, Iterable, Iterator, NamedTuple

from .._cluster import static_pod
from .._commands import run

# An error counts as current if it was logged this recently. Kubernetes clients retry at least once a minute.
CURRENT_SECONDS = 75
MAX_LINE = 1000
# An error persists if it was logged over this long. A short burst is usually a race that has resolved itself.
_PERSISTS_SECONDS = 8
_MAX_ERRORS, _TIMEOUT_SECONDS, _MAX_OUTPUT = 3, 6.0, 2**22
_ERROR = re.compile(
    r'^([EF]\d{4} |[Ee]rror\b|panic|fatal)|"level":"(error|fatal|panic)"|level=(error|fatal)'
    r"|\[(ERROR|FATAL|ALERT|emerg|crit|error)\]|is forbidden"
)
_WARNING = re.compile(
    r'(^W\d{4} |"level":"warn"|level=warn|\[WARNING\]).*(?i:error|err=|fail|unable|cannot|could not)'
)
# These lines only report that something else has failed.
_DERIVED = re.compile(
    r"CrashLoopBackOff|Main process exited|Failed with result|Scheduled restart|Failed to start \S+\.service"
    r"|Start request repeated|Consumed .* CPU time|^(Start(ed|ing)|Stopp(ed|ing)) |Referenced but unset"
    r"|code = NotFound|Deactivated successfully|because it is being terminated|pods \S+ not found"
)
_PREFIX = re.compile(
    r'^[IWEF]\d{4} [\d:.]+ +\d+ \S+\] |^time="[^"]+" level=\w+ |^\d{4}/\d\d/\d\d [\d:]+ '
)
_VARYING = re.compile(r"[0-9a-f-]{12,}|\d+")
# The further lines of a message have no time.
_JOURNAL = re.compile(r"(?:(\d+)\.\d+ \S+ [^:]+: )?(.*)")
_STAMP = re.compile(r"(\d{4})-(\d\d)-(\d\d)T(\d\d):(\d\d):(\d\d)[.\d]*(?:([+-])(\d\d):(\d\d))?")
_ETCD_NOISE = ("level", "ts", "caller", "logger", "msg", "stacktrace")


class Entry(NamedTuple):
    """A line of a log. `at` is in seconds since the epoch."""

    at: float
    text: str


def journal(*filters: str) -> list[Entry]:
    """Return the last entries of the journal that match journalctl's `filters`."""
    argv = ["journalctl", "-q", "-a", "-o", "short-unix", "-n", "1500", *filters]
    output = run({"kind": "command", "argv": argv}, _TIMEOUT_SECONDS, _MAX_OUTPUT)["stdout"]
    matches = (_JOURNAL.match(line) for line in output.splitlines() if line.strip())
    return [Entry(int(each[1] or 0), " ".join(each[2].split())) for each in matches if each]


def container(path: str) -> list[Entry]:
    """Return the last entries of a container's log file."""
    return [
        Entry(seconds(line), " ".join(static_pod.message(line).split()))
        for line in static_pod.last_lines(path)
    ]


def seconds(text: str) -> float:
    """Return the first RFC 3339 time in `text` in seconds since the epoch, or 0."""
    found = _STAMP.search(text)
    if not found:
        return 0
    offset = int(f"{found[7]}1") * (int(found[8]) * 3600 + int(found[9]) * 60) if found[7] else 0
    return calendar.timegm(tuple(map(int, found.groups()[:6]))) - offset


def last_error(entries: Iterable[Entry]) -> str:
    """Return the line that best explains why a program has exited, or ""."""
    lines = [each.text for each in entries if each.text and not _DERIVED.search(each.text)]
    return plain(static_pod.most_relevant(lines))


def current_errors(entries: Iterable[Entry], now: float) -> Iterator[tuple[str, bool]]:
    """Yield the distinct errors that still occur, each with whether it persists. Persistent errors come first."""
    alike: dict[str, list[Entry]] = {}
    for each in entries:
        if (_ERROR.search(each.text) or _WARNING.search(each.text)) and not _DERIVED.search(
            each.text
        ):
            alike.setdefault(pattern(plain(each.text)), []).append(each)
    current = [
        (same[-1], same[-1].at - same[0].at >= _PERSISTS_SECONDS)
        for same in alike.values()
        if same[-1].at > now - CURRENT_SECONDS
    ]
    current.sort(key=lambda pair: (not pair[1], not _ERROR.search(pair[0].text), -pair[0].at))
    for last, persists in current[:_MAX_ERRORS]:
        yield plain(last.text), persists


def pattern(line: str) -> str:
    """Return the line without its numbers and IDs, so that repetitions of one error compare as equal."""
    return _VARYING.sub("#", line)


def plain(line: str) -> str:
    """Return a log line without its time and source location."""
    try:
        fields: Any = json.loads(line) if line.startswith('{"level"') else None
    except ValueError:
        fields = None
    if fields:
        others = (f"{key}={value}" for key, value in fields.items() if key not in _ETCD_NOISE)
        line = " ".join([f"{fields.get('msg', '')}:", *others]).rstrip(":")
    return _PREFIX.sub("", line).replace('\\"', '"').replace("\\\\", "")[:MAX_LINE]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read the logs of units and containers with their times, and pick the errors that still occur."""

from __future__ import annotations

import calendar
import glob
import json
import os
import re
from typing import Any, Iterable, Iterator, NamedTuple

from .._cluster import static_pod
from .._commands import run

# An error counts as current if it was logged this recently. Kubernetes clients retry at least once a minute.
CURRENT_SECONDS = 75
MAX_LINE = 1000
# An error persists if it was logged over this long. A short burst is usually a race that has resolved itself.
_PERSISTS_SECONDS = 8
# A component repeats some warnings at each start, so fewer than this many show nothing.
_LEAST_WARNINGS = 3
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
_POD_LOGS = "/var/log/pods/kube-system_*/*/*.log"
_ETCD_NOISE = ("level", "ts", "caller", "logger", "msg", "stacktrace")


class Entry(NamedTuple):
    """A line of a log. `at` is in seconds since the epoch."""

    at: float
    text: str


class Error(NamedTuple):
    """An error that still occurs. `first` and `last` are the times of its first and last line in the log."""

    line: str
    first: float
    last: float
    times: int
    is_warning: bool

    @property
    def persists(self) -> bool:
        return self.last - self.first >= _PERSISTS_SECONDS


def journal(*filters: str) -> list[Entry]:
    """Return the last entries of the journal that match journalctl's `filters`."""
    # Before systemd 254, -n with --since gives the first entries unless the order is reversed.
    argv = ["journalctl", "-q", "-a", "-o", "short-unix", "--reverse", "-n", "1500", *filters]
    output = run({"kind": "command", "argv": argv}, _TIMEOUT_SECONDS, _MAX_OUTPUT)["stdout"]
    messages = reversed(re.split(r"\n(?=\d)", output))
    lines = (line for each in messages for line in each.splitlines() if line.strip())
    matches = map(_JOURNAL.match, lines)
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


def of_last_run(entries: Iterable[Entry]) -> str:
    """Return last_error() for a unit's journal. An error of an earlier run counts only if the later ones have none."""
    runs: list[list[Entry]] = [[]]
    for each in entries:
        if each.text.startswith(("Starting ", "Started ")):
            runs.append([])
        runs[-1].append(each)
    return next(filter(None, map(last_error, reversed(runs))), "")


def current_errors(entries: Iterable[Entry], now: float, since: float = 0) -> list[Error]:
    """Return the distinct errors that still occur. Those that began after `since` come first, then persistent ones."""
    alike: dict[str, list[Entry]] = {}
    for each in entries:
        if (_ERROR.search(each.text) or _WARNING.search(each.text)) and not _DERIVED.search(
            each.text
        ):
            alike.setdefault(pattern(plain(each.text)), []).append(each)
    found = (
        Error(
            plain(same[-1].text),
            same[0].at,
            same[-1].at,
            len(same),
            not _ERROR.search(same[-1].text),
        )
        for same in alike.values()
    )
    current = [
        each
        for each in found
        if each.last > now - CURRENT_SECONDS
        and (each.times >= _LEAST_WARNINGS or not each.is_warning)
    ]
    current.sort(
        key=lambda each: (each.first < since, not each.persists, each.is_warning, -each.last)
    )
    return current[:_MAX_ERRORS]


def of_system_pods(
    now: float, pattern_of_files: str = _POD_LOGS
) -> Iterator[tuple[str, str, list[Entry]]]:
    """Yield the pod, the name and the log of each container of kube-system that has logged recently.

    This reads files, so it needs no container runtime.
    """
    by_container: dict[str, list[str]] = {}
    for path in sorted(glob.glob(pattern_of_files), key=static_pod.modified):
        if static_pod.modified(path) > now - CURRENT_SECONDS:
            by_container.setdefault(os.path.dirname(path), []).append(path)
    for directory, paths in by_container.items():
        pod, name = directory.split("/")[-2].split("_")[1], os.path.basename(directory)
        yield pod, name, [each for path in paths[-2:] for each in container(path)]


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

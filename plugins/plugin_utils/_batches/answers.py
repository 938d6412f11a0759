# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read and write the result file of a batch, which is a run of one playbook on a subset of the hosts.

preflight writes a report. verify and audit write raw host results, which the merge playbook evaluates.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import fix_of, problem_of

from .._checks.levels import BLOCK, WARN
from .._checks.model import HOST, Judged, Skipped, Unknown
from .._checks.registry import REGISTRY
from .._checks.settings import kept
from .._files.state.store import StateFile
from .._report.document import SCHEMA_VERSION
from .._report.model import PASSED, UNKNOWN
from .._text.outside import OutsideError, read_bytes

REPORT, FILE = "preflight.json", "answers.json"
# The size limit for a result file. It is generous: the results of a hundred hosts take a few MiB.
_MOST_BYTES = 2**30
_LONGEST = timedelta(days=1)
_TIME = "%Y-%m-%dT%H:%M:%SZ"
# Keys that Ansible, not the host, adds to a registered result. They are not stored, and since ansible-core 2.19 some of
# them are not JSON-serializable.
_ANSIBLE_KEYS = {"invocation", "ansible_facts", "warnings", "deprecations", "exception"}
# The IDs of the checks that need data from all hosts. A batch sees only some hosts, so its findings for these checks
# are discarded.
_OF_ALL = {check.id for check in REGISTRY.values() if check.place != HOST} | {
    check.id for check in kept.HOST_CHECKS
}
_UNREADABLE = (OSError, OutsideError, ValueError, KeyError, TypeError, AttributeError, RecursionError)  # fmt: skip


class HostEntry(NamedTuple):
    """A host's entry in a batch: the checked address, its results by name, and when its facts were gathered."""

    address: str
    results: Mapping[str, Any]
    gathered: str = ""


class Batch(NamedTuple):
    """The output of one batch: its start time, its duration and its hosts."""

    started: datetime
    took: timedelta
    hosts: Mapping[str, HostEntry]


def written(time: datetime) -> str:
    """Format a UTC time in ISO 8601, such as 2026-01-31T12:00:00Z."""
    return time.strftime(_TIME)


def gathered(variables: Mapping[str, Any]) -> str:
    """Return when a host's facts were gathered, in ISO 8601 by the host's clock, or "" if it has none."""
    time = variables.get("ansible_date_time")
    return str(time.get("iso8601_micro", "")) if isinstance(time, Mapping) else ""


def _time(given: str) -> datetime:
    return datetime.strptime(given, _TIME).replace(tzinfo=timezone.utc)


def _parse(data: Mapping[str, Any]) -> Batch:
    hosts = {}
    for host, said in data["hosts"].items():
        # Default the workload result to {}, because files from release 0.1.0 have none.
        results = {name: dict(each) for name, each in {"workload": {}, **said["results"]}.items()}
        hosts[host] = HostEntry(str(said["address"]), results, str(said.get("gathered", "")))
    started = _time(data["started"])
    return Batch(started, _time(data["ended"]) - started, hosts)


STATE = StateFile(Path(FILE), 1, _parse, "Run the affected batch again.", max_bytes=_MOST_BYTES)


def text(started: str, ended: datetime, hosts: Mapping[str, HostEntry]) -> str:
    """Return the content of answers.json. `started` is empty if no result depends on the time."""
    end = written(ended)
    said = {
        host: {
            "address": each.address,
            "gathered": each.gathered,
            "results": {name: _own(result) for name, result in each.results.items()},
        }
        for host, each in hosts.items()
    }
    return STATE.dumps({"started": started or end, "ended": end, "hosts": said})


def _own(result: Mapping[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in result.items() if name not in _ANSIBLE_KEYS}


def read(directory: Path, names: Collection[str], now: datetime) -> Batch | None:
    """Read a batch's answers.json, keeping each host's results in `names`. Raises StateError.

    Return None if the file is missing, damaged or lacks one of those results; the batch must then run again.
    """
    batch = STATE.read(directory, adopt=True)
    if batch is None or any({*names} - {*said.results} for said in batch.hosts.values()):
        return None
    ago = round((now - batch.started - batch.took).total_seconds())
    hosts = {
        host: said._replace(results={name: _as_now(said.results[name], ago) for name in names})
        for host, said in batch.hosts.items()
    }
    # Cap the duration, because subtracting a bogus one from the current time could overflow.
    return Batch(batch.started, min(batch.took, _LONGEST), hosts)


def arrived(content: bytes, now: datetime) -> bytes:
    """Shift the times in a runner's answers.json so that it ends `now`, since the runner's clock may differ.

    Invalid content is returned unchanged.
    """
    try:
        data = json.loads(content)
        took = min(_time(data["ended"]) - _time(data["started"]), _LONGEST)
        return json.dumps({**data, "started": written(now - took), "ended": written(now)}).encode()
    except _UNREADABLE:
        return content


def _as_now(result: dict[str, Any], ago: int) -> dict[str, Any]:
    """Add `ago`, the age of the result in seconds, to the host's clock reading in it.

    verify compares the clocks of all hosts, so batches that ran at different times would otherwise look like clock
    skew.
    """
    clock = result.get("clock")
    if isinstance(clock, int) and not isinstance(clock, bool):
        result["clock"] = clock + ago
    return result


def of_report(path: Path) -> Batch | None:
    """Read a preflight report as a Batch. Return None if it is missing, invalid or of another schema version."""
    try:
        report = json.loads(read_bytes(path, _MOST_BYTES))
        if report["schema_version"] != SCHEMA_VERSION:
            return None
        hosts = {
            each["name"]: HostEntry(each["address"] or "", {"probes": _probe(each)})
            for each in report["hosts"]
        }
        return Batch(_time(report["started"]), timedelta(), hosts)
    except _UNREADABLE:
        return None


def _probe(host: Mapping[str, Any]) -> dict[str, Any]:
    """Convert a host's entry in a report back to the format that node_probe returns."""
    judged = Judged()
    for name, said in host["checks"].items():
        if name in _OF_ALL:
            continue
        for each in said.get("problems", ()):
            # Treat every finding other than a warning as blocking, even one that the prepare playbook could fix. A
            # preflight run after prepare does the same.
            severity = WARN if each["severity"] == WARN else BLOCK
            judged.problems.append(problem_of(name, severity, each["message"], fix_of(each)))
        if said["status"] == PASSED:
            judged.passed.append(name)
        elif said["status"] == UNKNOWN:
            judged.unknown.append(Unknown(name, said["reason"]))
        elif "reason" in said:
            judged.skipped.append(Skipped(name, said["reason"]))
    return {**host["measured"], **judged.as_result()}

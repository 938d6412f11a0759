# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Store the measurements of the end-to-end runs, and render them as .cache/e2e.md."""

from __future__ import annotations

import itertools
import json
import re
import time
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from _cluster import Ran

ROOT = Path(__file__).resolve().parent.parent.parent
RESULTS = ROOT / ".cache" / "e2e"
PAGE = ROOT / ".cache" / "e2e.md"
_HEAD = """\
| cluster | run | day | hosts | time | tasks | changes |
|---|---|---|---|---|---|---|
"""
# Matches the status line that the progress callback prints without a terminal: tasks done, total tasks and elapsed
# time.
_POSITION = re.compile(r"\d+/(?P<total>\d+)(?: \| |  )(?P<minutes>\d+):\d\d\b")
_DONE = re.compile(r"^DONE in [\d:]+: (\d+) tasks", re.MULTILINE)


def total_off(output: str) -> float:
    """Return the largest relative error of the progress line's estimated task count, after the first minute."""
    done = _DONE.search(output)
    assert done, output[-5000:]
    totals = [
        int(found["total"]) for found in _POSITION.finditer(output) if int(found["minutes"]) >= 1
    ]
    assert totals, output
    return max(abs(total / int(done[1]) - 1) for total in totals)


def plays(ran: Ran) -> dict[str, int]:
    """Return the seconds spent in each play.

    If a task starts another ansible-playbook, that process's startup time is added to the first play it runs.
    """
    found: dict[str, float] = {}
    for before, result in itertools.pairwise(ran.results):
        found[result.play] = found.get(result.play, 0.0) + result.at - before.at
    return {play: round(seconds) for play, seconds in found.items()}


def split(ran: Ran) -> dict[str, int]:
    """Return the seconds of Kubespray's changing, unchanged and skipped tasks, and of all the rest, which is ours."""
    found = dict.fromkeys(("changing", "unchanged", "skipped"), 0.0)
    tasks = [
        [*results]
        for _key, results in itertools.groupby(ran.results, lambda each: (each.place, each.task))
    ]
    for before, results in itertools.pairwise(tasks):
        if not results[0].ours:
            is_skipped = all(each.state == "not_run" for each in results)
            is_changed = any(each.changed for each in results)
            kind = "changing" if is_changed else "skipped" if is_skipped else "unchanged"
            found[kind] += results[-1].at - before[-1].at
    found["ours"] = ran.seconds - sum(found.values())
    return {kind: round(seconds) for kind, seconds in found.items()}


def keep(name: str, what: str, ran: Ran, hosts: int, versions: Mapping[str, str]) -> None:
    """Save the measurements of one run. `name` identifies the test, and `what` the run within it."""
    RESULTS.mkdir(parents=True, exist_ok=True)
    tasks = {(result.play, result.place, result.task) for result in ran.results}
    kept = {
        "name": name,
        "what": what,
        "day": time.strftime("%Y-%m-%d"),
        "hosts": hosts,
        "seconds": round(ran.seconds),
        "tasks": len(tasks),
        "changed": sum(result.changed for result in ran.results),
        "plays": plays(ran),
        "versions": dict(versions),
    }
    path = RESULTS / f"{name}-{what}.json".replace(" ", "-")
    path.write_text(json.dumps(kept, indent=1), encoding="utf-8")


def kept() -> list[dict[str, Any]]:
    """Return all saved measurements, sorted by file name."""
    return [json.loads(path.read_text(encoding="utf-8")) for path in sorted(RESULTS.glob("*.json"))]


def page() -> None:
    """Update .cache/e2e.md with the saved measurements. Rows of runs that have no saved measurement are kept."""
    runs = kept()
    here = {_kind(run["name"], run["what"]) for run in runs}
    PAGE.parent.mkdir(parents=True, exist_ok=True)
    before = PAGE.read_text(encoding="utf-8") if PAGE.exists() else _HEAD
    top, *parts = before.split("\n## ")
    above, _head, rows = top.partition(_HEAD)
    table = [
        row for row in rows.splitlines() if row and _kind(*row[2:].split(" | ")[:2]) not in here
    ]
    parts = [
        part.strip() for part in parts if _kind(*part.partition("\n")[0].split(": ")) not in here
    ]
    for run in runs:
        minutes = _minutes(run["seconds"])
        table.append(
            "| {name} | {what} | {day} | {hosts} | {minutes} | {tasks} | {changed} |".format(
                minutes=minutes, **run
            )
        )
        versions = ", ".join(f"{name} {version}" for name, version in run["versions"].items())
        lines = [
            f"{run['name']}: {run['what']}",
            "",
            f"{versions}.",
            "",
            "| play | seconds |",
            "|---|---|",
        ]
        lines += [f"| {play} | {took} |" for play, took in run["plays"].items() if took >= 1]
        parts.append("\n".join(lines))
    text = above + _HEAD + "\n".join(sorted(table))
    PAGE.write_text("\n\n## ".join([text, *sorted(parts)]) + "\n", encoding="utf-8")


def _kind(name: str, what: str) -> tuple[str, str]:
    """Return the key under which a new measurement replaces an older one in the report.

    The key omits the number in "run 3", because that number changes whenever the test is edited.
    """
    return name, re.sub(r"^run \d+$", "run", what)


def _minutes(seconds: int) -> str:
    minutes, rest = divmod(seconds, 60)
    return f"{minutes}:{rest:02}"


if __name__ == "__main__":
    page()

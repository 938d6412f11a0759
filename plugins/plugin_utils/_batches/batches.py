# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A directory of batches: write the plan and its script, and read the batches' results for the merge."""

from __future__ import annotations

import json
import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from .._files import private_file
from .._files.state import git
from .._files.state.store import StateError, StateFile, deleting
from .._text.words import MistakesError, some
from . import answers

PROGRAM = "ansible-playbook"
PREFLIGHT, MERGE = "k8n.cluster.preflight", "k8n.cluster.merge"
VERIFY, AUDIT = "k8n.cluster.verify", "k8n.cluster.audit"
# The playbooks whose batches can be merged, with the names of their per-host results. preflight stores evaluated
# findings; the others store raw results.
MERGED = {PREFLIGHT: ("probes",), VERIFY: ("probes", "states", "workload"), AUDIT: ("commands",)}
PLAN, SCRIPT, _HOSTS, _FACTS = "batches.json", "run.sh", "hosts", "facts"
# Warn about batches older than this, because their hosts may have changed.
_OLD_SECONDS = 3600
_HEAD = """\
#!/bin/sh
# Made by k8n.cluster.batches. Arguments such as -b or -e @more.yml are passed to each run. Lines can also run alone,
# several at a time, and on any machine that has these directories.

# If sh is bash, Ctrl-C would end one run and start the next.
trap 'exit 130' INT
"""


class Parts(NamedTuple):
    """The combined results of all batches, in the same format as the results of a single run on all hosts.

    `results` is keyed by result name (see MERGED), then by host. `left_out` lists the hosts without results. `started`
    is when the first batch began. `asked_since` is the start time that the slowest batch would have had if it had ended
    just now. `missing` and `old` are messages about hosts without usable results and about outdated batches.
    """

    playbook: str
    results: dict[str, dict[str, Any]]
    left_out: list[str]
    started: str
    asked_since: str
    missing: list[str]
    old: list[str]


def _parse(data: Mapping[str, Any]) -> tuple[str, list[tuple[list[str], list[str]]]]:
    batches = [
        ([*map(str, each["hosts"])], [*map(str, each["command"])]) for each in data["batches"]
    ]
    if not all(PROGRAM in command for _hosts, command in batches):
        raise ValueError(f"a batch does not run {PROGRAM}")
    return str(data["playbook"]), batches


STATE = StateFile(
    Path(PLAN),
    1,
    _parse,
    deleting("Delete the file, then run k8n.cluster.batches again."),
    oldest=0,
)


def needs_facts(playbook: str) -> bool:
    """Return True if the playbook needs the facts of hosts outside --limit, as Kubespray does."""
    return playbook not in (PREFLIGHT, VERIFY)


def shared_facts(playbook: str, folder: Path) -> dict[str, str]:
    """Return the environment variables that give all batches of a playbook a shared fact cache, if needed."""
    if not needs_facts(playbook):
        return {}
    return {
        "ANSIBLE_CACHE_PLUGIN": "jsonfile",
        "ANSIBLE_CACHE_PLUGIN_CONNECTION": str(folder / _FACTS),
    }


def assigned(environment: Mapping[str, str]) -> list[str]:
    """Return the `env NAME=value ...` prefix that runs a command with this environment."""
    return ["env", *(f"{name}={value}" for name, value in environment.items())] if environment else []  # fmt: skip


def _commands(
    batches: int, playbook: str, inventories: Sequence[str], folder: Path
) -> list[list[str]]:
    """Return the ansible-playbook command for each batch.

    A playbook in MERGED is told to write a result file, and to leave checks that compare hosts to the merge playbook.
    """
    found = []
    for number in range(1, batches + 1):
        part = folder / str(number)
        words = _ansible(inventories, playbook, "--limit", f"@{part / _HOSTS}")
        if playbook in MERGED:
            words += ["-e", json.dumps({"k8n_batch": True, "k8n_report_dir": str(part)})]
        found.append(words)
    return found


def _ansible(inventories: Sequence[str], *words: str) -> list[str]:
    return ["ansible-playbook", *(word for each in inventories for word in ("-i", each)), *words]


def _with_options(run: Sequence[str]) -> str:
    """Format a command as a script line. The script's arguments come first, so that the batch's own -e values win."""
    program, *words = run
    return f'{program} "$@" {shlex.join(words)}'


def write(
    folder: Path,
    batches: Sequence[Sequence[str]],
    playbook: str,
    inventories: Sequence[str],
    environment: Mapping[str, str],
    before: Sequence[Sequence[str]] = (),
) -> None:
    """Write the plan as JSON, and as a script that runs in the current directory. Raises OSError, StateError.

    `before` holds the arguments of each run that precedes the batches.
    """
    first = [_ansible(inventories, *words) for words in before]
    runs = _commands(len(batches), playbook, inventories, folder)
    lines = [f"cd {shlex.quote(str(Path.cwd()))} || exit"]
    lines += [f"export {name}={shlex.quote(value)}" for name, value in environment.items()]
    # For a playbook in MERGED, the script continues after a failed batch, so that all findings are collected. Any other
    # playbook may disrupt hosts, so the script stops at the first failure.
    end = "" if playbook in MERGED else " || exit"
    lines += [f"{_with_options(run)}{end}" for run in [*first, *runs]]
    if playbook in MERGED:
        # Delete old results first; otherwise the merge would use them if a batch fails or a host is lost.
        old = [report_of(folder, playbook, number) for number in range(1, len(batches) + 1)]
        old += [folder / _FACTS] if environment else []
        lines.insert(1, shlex.join(["rm", "-rf", *map(str, old)]))
        merge = _ansible(inventories, MERGE, "-e", json.dumps({"k8n_batches_dir": str(folder)}))
        lines.append(_with_options(merge))
    git.make_private(folder)
    # Read the existing plan first, so that an unreadable one raises StateError before any file is changed.
    STATE.read(folder)
    for number, hosts in enumerate(batches, 1):
        part = folder / str(number)
        part.mkdir(mode=0o700, exist_ok=True)
        private_file.write(part / _HOSTS, "".join(f"{host}\n" for host in hosts))
    listed = [
        {"hosts": list(hosts), "command": [*assigned(environment), *run]}
        for hosts, run in zip(batches, runs)
    ]
    commands = [[*assigned(environment), *run] for run in first]
    data = {"playbook": playbook, "first": commands, "batches": listed}
    STATE.write(folder, STATE.dumps(data))
    private_file.write(folder / SCRIPT, _HEAD + "\n".join(lines) + "\n", 0o700)


def report_of(folder: Path, playbook: str, number: int) -> Path:
    """Return the path of a batch's result file."""
    return folder / str(number) / (answers.REPORT if playbook == PREFLIGHT else answers.FILE)


def read(
    folder: Path,
    hosts: Mapping[str, str],
    now: datetime,
    gathered: Callable[[str], str] | None = None,
) -> Parts:
    """Read the results of all batches in `folder`. Raises MistakesError.

    `hosts` maps each inventory host to its address, or to "". `gathered` returns the timestamp of a host's facts in
    this run's cache, in the format of answers.gathered().
    """
    again = _again(folder)
    playbook, planned = plan_in(folder)
    if playbook not in MERGED:
        raise MistakesError(
            f"The batches of {folder / PLAN} run {playbook}, whose results cannot be merged. Merging supports "
            f"{', '.join(MERGED)}."
        )
    batches = [(set(names), shlex.join(command)) for names, command in planned]
    if playbook != PREFLIGHT:
        again += f" -e k8n_batch_playbook={playbook}"
    results: dict[str, dict[str, Any]] = {name: {} for name in MERGED[playbook]}
    known: set[str] = set()
    began: dict[int, datetime] = {}
    longest = timedelta()
    missing = []
    for number, (wanted, command) in enumerate(batches, 1):
        batch = _batch(folder, playbook, number, now)
        found = {
            name: each for name, each in batch.hosts.items() if name in wanted and name in hosts
        }
        usable, why = _usable(
            found, hosts, gathered if needs_facts(playbook) else None, number, command
        )
        missing += why
        known.update(usable)
        for host, each in usable.items():
            for name, result in each.results.items():
                results[name][host] = result
        if usable:
            began[number] = batch.started
            longest = max(longest, batch.took)
        if left := [host for host in hosts if host in wanted and host not in found]:
            missing.append(f"Batch {number} has no report for {some(left)}." + _run(command))
    in_any = set().union(*(wanted for wanted, _command in batches))
    if new := [host for host in hosts if host not in in_any]:
        missing.append(f"No batch includes {some(new)}. {again}, then run the batches.")
    if not known:
        raise MistakesError(*missing)
    return Parts(
        playbook,
        results,
        [host for host in hosts if host not in known],
        answers.written(min(began.values())),
        answers.written(now - longest),
        missing,
        list(_old(began, now, [command for _wanted, command in batches])),
    )


def _again(folder: Path) -> str:
    return f"Run k8n.cluster.batches with -e k8n_batches_dir={shlex.quote(str(folder))}"


def plan_in(folder: Path) -> tuple[str, list[tuple[list[str], list[str]]]]:
    """Return the plan's playbook, and each batch's hosts and command. Raises MistakesError."""
    try:
        plan = STATE.read(folder)
    except StateError as exc:
        raise MistakesError(str(exc)) from exc
    if plan is None:
        raise MistakesError(
            f"{folder / PLAN} cannot be read: No such file or directory. {_again(folder)}."
        )
    return plan


def _batch(folder: Path, playbook: str, number: int, now: datetime) -> answers.Batch:
    """Return a batch's results, or a Batch without hosts if there are none."""
    path = report_of(folder, playbook, number)
    judged = playbook == PREFLIGHT
    try:
        found = (
            answers.of_report(path) if judged else answers.read(path.parent, MERGED[playbook], now)
        )
    except StateError as exc:
        raise MistakesError(str(exc)) from exc
    return found or answers.Batch(now, timedelta(), {})


def _usable(
    found: Mapping[str, answers.HostEntry],
    hosts: Mapping[str, str],
    gathered: Callable[[str], str] | None,
    number: int,
    command: str,
) -> tuple[dict[str, answers.HostEntry], list[str]]:
    """Return the batch's usable host results, and messages that explain why the others are not."""
    usable, others, stale, why = {}, [], [], []
    for name, each in found.items():
        # A different address means that the result is from another cluster: host names such as node1 occur in many
        # inventories.
        if each.address and hosts[name] and each.address != hosts[name]:
            others.append(name)
        elif gathered and gathered(name) < each.gathered:
            stale.append(name)
        else:
            usable[name] = each
    if others:
        why.append(
            f"Batch {number} checked {some(others)} at an address that differs from this inventory. If the directory "
            "belongs to another cluster, set a different k8n_batches_dir."
            + _run(command, "Otherwise")
        )
    if stale:
        why.append(
            f"The facts that batch {number} gathered for {some(stale)} are not in the fact cache of this run. Use "
            "the same cache for both (fact_caching_connection), and run that batch again."
        )
    return usable, why


def _old(began: Mapping[int, datetime], now: datetime, runs: Sequence[str]) -> Iterator[str]:
    for number, start in began.items():
        seconds = (now - start).total_seconds()
        if seconds > _OLD_SECONDS:
            yield (
                f"Batch {number} ran {seconds / 3600:.0f} h ago, and its hosts may have changed since."
                + _run(runs[number - 1])
            )


def _run(line: str, purpose: str = "") -> str:
    return Fix("", [on_control_node(line, purpose=purpose)])

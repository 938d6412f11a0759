# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The closing lines of a run."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from pathlib import Path

from .._text.lines import clip, counted, duration, short, wrapped
from . import last_screen
from .count import Count
from .state import State

_MOST_HOSTS = 3


def closing(
    state: State,
    count: Count,
    log: Path | None,
    resume: Sequence[str],
    *,
    interrupted: bool = False,
    check: bool = False,
    columns: int = 79,
    recent: Sequence[str] = (),
) -> list[tuple[str, str]]:
    """Return the result, the cause, the log path and the next command, as (text, kind) pairs.

    The kind is good, bad, interrupted or plain. `recent` holds the lines that were printed last.
    """
    wrong = sorted(state.failed.keys() | state.unreachable.keys())
    # Ansible sends no event if Ctrl-C or an error ends the run. Only its last message tells them apart.
    is_ctrl_c = any("User interrupted execution" in line for line in recent)
    has_error = interrupted and not is_ctrl_c and not state.has_running_children
    kind = "bad" if has_error else "interrupted" if interrupted else "bad" if wrong else "good"
    sentences = [_headline(state, count, kind, check, has_error), *_no_host_left(state)]
    head = [line for sentence in sentences for line in wrapped(sentence, columns, "")]
    lines = []
    if wrong and not state.is_explained:
        shown = wrong[:_MOST_HOSTS]
        wide = max(len(host) for host in shown)
        lines += ["", "WHERE IT FAILED"]
        lines += [f"  {host.ljust(wide)}  {_wrong(state, host)}" for host in shown]
        if more := len(wrong) - len(shown):
            lines.append(f"  and {more} more")
    end = ["", f"Full log: {log}" if log else "There is no log of this run."]
    if resume:
        end += ["", *resume]
    if wrong:
        free = last_screen.ROWS - last_screen.rows(["", *head, *lines, *end])
        lines += last_screen.cause(state.cause, free, recent)
    return [("\n" + "\n".join(head), kind), ("\n".join([*lines, *end]), "plain")]


def slowest(state: State) -> str:
    """Return the list of the slowest tasks for the log, or "" if no task took a second."""
    rows = [
        f"  {_took(seconds).rjust(7)}  {clip(short(name), 68)}" for seconds, name in state.slowest()
    ]
    return "\n".join(["\nSLOWEST TASKS", *rows]) if rows else ""


def _headline(state: State, count: Count, kind: str, check: bool, has_error: bool) -> str:
    took = duration(state.elapsed) + (" in check mode, which changes nothing" if check else "")
    if kind == "good":
        return (
            f"{'Finished' if state.has_own_result else 'DONE'} in {took}: {counted(count.done, 'task')} on "
            f"{_counted(state.hosts)}, {_changes(state)}."
        )
    if kind == "interrupted" and state.has_running_children:
        return f"INTERRUPTED after {took}. The log shows what has changed."
    if kind == "interrupted":
        return (
            f"INTERRUPTED after {took}, at task {count.done} of {count.total}, {_changes(state)}."
        )
    if has_error:
        return f"FAILED after {took} with the Ansible error above; {_changes(state)}."
    if state.is_explained:
        return f"FAILED after {took}; {_changes(state)}."
    return (
        f"FAILED after {took}, first failure at task {state.first_failed_at} of {count.total}: {len(state.failed)} "
        f"failed, {len(state.unreachable)} unreachable of {_counted(state.hosts)}; {_changes(state)}."
    )


def _changes(state: State) -> str:
    if not state.changed:
        return "nothing changed"
    return f"{counted(sum(state.changed.values()), 'change')} on {_counted(state.changed)}"


def _counted(hosts: Collection[str]) -> str:
    """Count the hosts without the implicit localhost, unless it is the only one."""
    return counted(len({*hosts} - {"localhost"} or hosts))


def _no_host_left(state: State) -> list[str]:
    """Return a warning if all hosts are unreachable.

    In that case Ansible's recap shows failed=0, and the headers of later, empty plays look like progress.
    """
    others = state.hosts - {"localhost"} or state.hosts
    if others and others <= state.unreachable.keys():
        return [
            f"ALL {len(others)} HOSTS ARE UNREACHABLE: the remaining tasks did not run on any of them."
            if len(others) > 1
            else f"{next(iter(others))} IS UNREACHABLE: the remaining tasks did not run.",
        ]
    return []


def _wrong(state: State, host: str) -> str:
    parts = []
    if host in state.unreachable:
        parts.append(f"unreachable at {short(state.unreachable[host])}")
    if host in state.failed:
        parts.append(f"failed at {short(state.failed[host])}")
    if state.changed[host]:
        parts.append(counted(state.changed[host], "change"))
    return ", ".join(parts)


def _took(seconds: float) -> str:
    return duration(seconds) if seconds >= 60 else f"{seconds:.1f} s"

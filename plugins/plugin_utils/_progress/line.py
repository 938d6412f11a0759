# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Format the status line: live at the bottom of a terminal, or periodic in a pipe."""

from __future__ import annotations

from .._text.lines import clip, duration, short, width
from .count import Count
from .state import State

# If the play's and the task's names do not both fit in the status line, the play's name gets this share of the space.
_PLAY_SHARE = 0.4


def position(count: Count) -> str:
    """Return "done/total"."""
    return f"{count.done}/{count.total}"


def times(state: State, rest: float | None) -> str:
    """Return the elapsed time, and the estimated remaining time if `rest` (in seconds) is known."""
    elapsed = duration(state.seconds_before + state.elapsed)
    return elapsed if rest is None else f"{elapsed} ~{duration(rest)} left"


def hosts(state: State) -> str:
    """Return the numbers of busy and waiting hosts. A single busy host is shown by name."""
    busy, waiting = state.busy(), state.waiting()
    parts = []
    if len(busy) == 1:
        parts.append(f"{clip(busy[0], 20)} busy")
    elif busy:
        parts.append(f"{len(busy)} busy")
    if waiting:
        parts.append(f"{waiting} waiting")
    return ", ".join(parts)


def live(count: Count, state: State, rest: float | None, columns: int) -> str:
    """Return the status line for a terminal. It leaves the last column empty, where some terminals would wrap."""
    room = columns - 1
    fixed = " | ".join(
        part for part in (position(count), times(state, rest), hosts(state), state.retry) if part
    )
    left = room - width(fixed) - 3
    if left < 8:
        return clip(fixed, room)
    task = short(state.task)
    where = " > ".join(part for part in (state.play, task) if part)
    if width(where) > left and task:
        play = clip(state.play, max(int(left * _PLAY_SHARE), left - 3 - width(task)))
        where = f"{play} > {task}"
    return f"{fixed} | {clip(where, left)}"


def plain(count: Count, state: State, rest: float | None) -> str:
    """Return the status line for a pipe or file, without a width limit."""
    parts = (position(count), times(state, rest), hosts(state), state.retry, short(state.task))
    return " | ".join(part for part in parts if part)

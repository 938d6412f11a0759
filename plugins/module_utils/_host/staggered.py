# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Try alternatives in order, without waiting for one that hangs."""

from __future__ import annotations

import queue
import threading
from typing import Callable, Iterator, Sequence, TypeVar

_Item = TypeVar("_Item")
_Result = TypeVar("_Result")


def staggered(
    attempt: Callable[[_Item], _Result], items: Sequence[_Item], head_start: float
) -> Iterator[tuple[int, _Result]]:
    """Run `attempt` on each item in a thread, and yield (index, result) as the attempts finish.

    Each attempt starts when an earlier one finishes, or `head_start` seconds after the previous one started.
    """
    finished: queue.Queue[int] = queue.Queue()
    results: dict[int, _Result] = {}
    errors: dict[int, Exception] = {}

    def run(number: int) -> None:
        try:
            results[number] = attempt(items[number])
        except Exception as exc:  # raised below, in the calling thread
            errors[number] = exc
        finished.put(number)

    waiting, left = list(range(len(items))), len(items)
    while left:
        if waiting:
            threading.Thread(target=run, args=(waiting.pop(0),), daemon=True).start()
        try:
            number = finished.get(timeout=head_start)
        except queue.Empty:
            continue
        if number in errors:
            raise errors[number]
        left -= 1
        yield number, results[number]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Remember the first attempt of a task. A later one often fails only on what the first has left behind."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.k8n.cluster.plugins.module_utils._evidence.logs import pattern

from .failure import Failure, error_lines


class Attempts:
    """The first failed attempt on each host: one that `until` repeats, or that a rescue section follows."""

    def __init__(self) -> None:
        self._first: dict[str, Failure] = {}

    def retried(self, failure: Failure) -> bool:
        """Note a failed attempt, and return whether it is the first."""
        if self._first_of(failure):
            return False
        self._first[failure.host] = failure
        return True

    def with_first(self, failure: Failure) -> Failure:
        """Return a task's final failure, with the output of the first attempt if that failed differently."""
        first = self._first_of(failure)
        if failure.rescue:
            self.retried(failure)
        if first is None or _kind(first) == _kind(failure):
            return failure
        return replace(failure, said=first.said, last_attempt=failure.said)

    def _first_of(self, failure: Failure) -> Failure | None:
        first = self._first.get(failure.host)
        return first if first and first.attempt_of & failure.attempt_of else None


def _kind(failure: Failure) -> str:
    return pattern("\n".join(error_lines(failure.said)))

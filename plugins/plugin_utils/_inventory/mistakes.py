# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

from __future__ import annotations

from collections.abc import Sequence

from .._text.outside import printable

# The maximum length of one error or warning, in characters.
_LONGEST = 2000
_MAX_SHOWN = 20


class IpListError(Exception):
    """The inventory source is invalid. Lists every error with its location and fix."""

    def __init__(self, mistakes: Sequence[str]) -> None:
        super().__init__(*mistakes)
        self.mistakes = tuple(mistakes)

    def __str__(self) -> str:
        if len(self.mistakes) == 1:
            return self.mistakes[0]
        numbered = [f"\n  {number}. {text}" for number, text in enumerate(self.mistakes, 1)]
        return f"{len(self.mistakes)} errors:" + "".join(numbered)


class Mistakes:
    """Collects errors and warnings, so that one run reports many of them."""

    def __init__(self, is_new_cluster: bool = False) -> None:
        # If true, an ambiguous node list is an error. For an existing cluster it is only a warning, so that a list that
        # has worked before keeps working.
        self.is_new_cluster = is_new_cluster
        self._found: list[str] = []
        self._count = 0
        self.warnings: list[str] = []
        # The addresses that a table's role column calls control plane hosts. They can be checked only once the roles
        # are assigned.
        self.stated_control_plane: list[str] = []

    def __len__(self) -> int:
        return self._count

    def add(self, place: str, message: str) -> None:
        # Sanitize the message with printable(): it quotes user input, which may contain terminal escape sequences.
        if self._count < _MAX_SHOWN:
            self._found.append(printable(f"{place}: {message}", _LONGEST))
        self._count += 1

    def warn(self, place: str, message: str) -> None:
        """Record input that is valid but probably not what the user meant."""
        self.warnings.append(printable(f"{place}: {message}", _LONGEST))

    def raise_if_any(self) -> None:
        if self._found:
            more = self._count - len(self._found)
            raise IpListError(
                [*self._found, *([f"and {more} more: fix the errors above first"] if more else [])]
            )


class AddressMistakes:
    """Collects one kind of address error, and reports it once per list entry.

    A range of ten thousand bad addresses produces one error, not ten thousand.
    """

    def __init__(self, mistakes: Mistakes) -> None:
        self._mistakes = mistakes
        self._found: dict[str, list[str]] = {}

    def add(self, place: str, message: str) -> None:
        self._found.setdefault(place, []).append(message)

    def report(self) -> None:
        for place, messages in self._found.items():
            more = len(messages) - 1
            rest = f" ({more} more like it in this entry)" if more else ""
            self._mistakes.add(place, messages[0] + rest)

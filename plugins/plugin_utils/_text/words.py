# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Helpers for error messages: describe a value, suggest a spelling, shorten a list, and collect errors."""

from __future__ import annotations

import difflib
from collections.abc import Iterable, Mapping

from .outside import show

_NAMED = 3

# The maximum length of a misspelled word for which did_you_mean() makes a suggestion.
_LONGEST_WORD = 60


class MistakesError(Exception):
    """Reports several input errors at once. Each message gives the location, the value found and the fix."""

    def __init__(self, *mistakes: str) -> None:
        super().__init__(*mistakes)
        self.mistakes = mistakes

    def __str__(self) -> str:
        return "\n".join(f"- {text}" for text in self.mistakes)


def describe(value: object) -> str:
    """Return the YAML type of `value` in words, followed by the value, such as "a number (3)"."""
    return "nothing" if value is None else f"{_kind(value)} ({show(value)})"


def _kind(value: object) -> str:
    if isinstance(value, bool):
        return "a boolean"
    if isinstance(value, (int, float)):
        return "a number"
    if isinstance(value, str):
        return "a string"
    if isinstance(value, Mapping):
        return "a mapping"
    return "a list" if isinstance(value, (list, tuple)) else "another type"


def did_you_mean(found: object, known: Iterable[str]) -> str:
    """Return "; did you mean X?" to append to a message, or "" if no known word is similar."""
    if not isinstance(found, str) or len(found) > _LONGEST_WORD:
        return ""
    near = difflib.get_close_matches(found, list(known), n=1, cutoff=0.75)
    return f"; did you mean {near[0]}?" if near else ""


def nearest(found: str, known: Iterable[str]) -> list[str]:
    """Return up to five ids that resemble `found`. If none is a likely typo, those that share a word with it."""
    known, words = sorted(known), {*found.split("_")}
    # A word counts for less the more ids have it.
    weights = {word: 1 / (sum(word in each.split("_") for each in known) or 1) for word in words}
    scores = {each: sum(weights.get(word, 0) for word in each.split("_")) for each in known}
    sharing = sorted(filter(scores.get, known), key=lambda each: -scores[each])
    typos = difflib.get_close_matches(found, known, n=1, cutoff=0.85)
    return typos or [*dict.fromkeys([*sharing, *difflib.get_close_matches(found, known)])][:5]


def some(names: Iterable[str], most: int = _NAMED) -> str:
    """Join the first `most` names and count the rest, as in "a, b, c and 7 more"."""
    names = list(names)
    more = len(names) - most
    return ", ".join(names[:most]) + (f" and {more} more" if more > 0 else "")

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The definition of a fuzz target, and assertions on its output."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import fix_of
from hypothesis import strategies as st

# Control characters other than tab and newline, and bidi controls.
_HARM = re.compile("[\x00-\x08\x0b-\x1f\x7f-\x9f\u200e\u200f\u202a-\u202e\u2066-\u2069]")


@dataclass(frozen=True)
class Target:
    """A function to fuzz, with its inputs and allowed exceptions. `weight` is its share of all inputs."""

    name: str
    inputs: st.SearchStrategy[Any]
    call: Callable[[Any], object]
    may_raise: tuple[type[Exception], ...] = ()
    weight: int = 1


def shown(text: object, longest: int = 100_000) -> None:
    """Assert that `text` is safe to print on a terminal and not too long."""
    assert isinstance(text, str), text
    # Use a pattern instead of isprintable(), which would also reject harmless characters that are newer than this
    # Python's Unicode tables.
    assert not _HARM.search(text), ascii(text)
    assert len(text) <= longest, len(text)


def all_shown(judged: Any) -> None:
    """Assert that all messages, fixes and reasons in a check result are safe to print."""
    for problem in judged.problems:
        assert set(problem) - {"commands"} == {"id", "severity", "message", "fix"}
        shown(problem["message"])
        shown(fix_of(problem).text)
    for _check, reason in [*judged.unknown, *judged.skipped]:
        shown(reason)

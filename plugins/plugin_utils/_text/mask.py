# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Mask secrets in text from hosts and logs: the values that this run knows, and anything that looks like a secret."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Iterable, Iterator
from functools import lru_cache
from typing import ClassVar
from urllib.parse import quote

from . import secrets

try:
    from ansible.module_utils.secrets import mask_secrets
except ImportError:  # ansible-core before 2.22
    mask_secrets = None

# A shorter value would also match harmless text.
_SHORTEST = 4


def registered(text: str) -> str:
    """Mask only the secrets that Ansible has registered, as its Display does. This suits text of our own."""
    return str(mask_secrets(text)) if mask_secrets else text


def remember(values: Iterable[str]) -> None:
    """Add secret values to every later Mask of this process, and of the workers that it forks."""
    Mask.of_run |= frozenset(values)


class Mask:
    """A function that replaces the secrets in a text with HIDDEN."""

    of_run: ClassVar[frozenset[str]] = frozenset()

    def __init__(self, values: Iterable[str] = ()) -> None:
        own = frozenset(values)
        self._known = _pattern(own | self.of_run if own else self.of_run)

    def __call__(self, text: str) -> str:
        # Known values come first, because a pattern may replace only the start of one.
        text = self._known.sub(secrets.HIDDEN, text) if self._known else text
        return secrets.masked(registered(text))


@lru_cache(maxsize=8)
def _pattern(values: frozenset[str]) -> re.Pattern[str] | None:
    # Whole words only, so that a password such as "admin" does not damage "administrator".
    known = {
        form: rf"(?<![A-Za-z0-9]){re.escape(form)}(?![A-Za-z0-9])"
        if len(form) < 8
        else re.escape(form)
        for each in values
        if len(each) >= _SHORTEST
        for form in _forms(each)
        if len(form) >= _SHORTEST
    }
    longest_first = (known[form] for form in sorted(known, key=len, reverse=True))
    return re.compile("|".join(longest_first)) if known else None


def _forms(value: str) -> Iterator[str]:
    """Yield a secret as it may appear in a log: plain, line by line, in JSON, in a URL and in Base64."""
    yield from (
        value,
        *map(str.strip, value.splitlines()),
        json.dumps(value)[1:-1],
        quote(value, safe=""),
    )
    raw = value.encode(errors="replace")
    yield base64.b64encode(raw).decode()
    # Inside a longer encoded text, such as USER:PASSWORD, the value starts at one of three offsets.
    for start in range(3):
        yield base64.b64encode(raw[start:][: (len(raw) - start) // 3 * 3]).decode()

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Format host lists and host-reported values for messages."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from ..._text.outside import printable
from ..._text.words import some

# A message names at most this many hosts and only counts the rest.
_MOST_HOSTS = 100
_LONGEST = 80


def listed(hosts: Collection[str]) -> str:
    """Join the host names, up to _MOST_HOSTS of them."""
    return some(hosts, _MOST_HOSTS)


def texts(values: Iterable[object]) -> list[str]:
    """Return the distinct non-empty strings among `values`, truncated and made printable."""
    shown = (printable(value.strip(), _LONGEST) for value in values if isinstance(value, str))
    return list(dict.fromkeys(text for text in shown if text))
